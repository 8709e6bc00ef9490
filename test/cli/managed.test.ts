/** Clusters whose nodes come and go: what happens to an address, and what people are told. */
import assert from 'node:assert/strict';
import { status } from '../../cli/status/status.ts';
import { why } from '../../cli/why/why.ts';
import { EGRESS_IPCONFIG, type Labels } from '../../core/annotations.ts';
import { EGRESSIPS, INFRASTRUCTURES, NODES } from '../../core/kinds.ts';
import { readSelector } from '../../core/selector.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { assistWorld } from '../worlds/assist.ts';
import { labelled, World } from '../worlds/world.ts';
import { logOf, screenAt } from './stage.ts';

const pool: Labels = { egress: 'true' };
const subnet: string = JSON.stringify([
  { ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ipv4: 14 } },
]);

let world: World;
let cloud: SimulatedCloud;

function join(name: string, labels: Labels = pool, isAnnotated: boolean = true): void {
  world.node(name, { labels, annotations: isAnnotated ? { [EGRESS_IPCONFIG]: subnet } : {} });
}

/** On AWS, the node `old` has the address of `shop`. */
async function start(way: 'assist' | 'a takeover' = 'assist', drainOn = ['cordon']): Promise<void> {
  cloud = new SimulatedCloud({ delayMs: 4_000 });
  const egressNodes = readSelector('egress=true');
  world =
    way === 'assist'
      ? assistWorld({ cloud, settings: { drainOn, egressNodes } })
      : new World({ cloud, settings: { drainOn } });
  world.cluster.set(INFRASTRUCTURES, 'cluster', { status: { platform: 'AWS' } });
  join('old', way === 'assist' ? pool : labelled);
  if (way === 'assist') world.builtIn.start();
  world.start();
  await world.advance(15_000);
  world.egressIP('shop', ['10.0.1.200']);
  await world.advance(20_000);
  assert.equal(world.nodesOf('shop'), 'old');
}

/** The output of `sluice why`, or without a target that of `sluice status`. */
async function ask(target?: string): Promise<string> {
  const screen = screenAt(world.nowMs);
  const [log, settings] = [logOf(world.events), { excluded: undefined }];
  const ofStatus = { output: 'table', watch: false, headers: true, place: 'here' } as const;
  const ofWhy = { output: 'text', address: undefined, all: false } as const;
  if (target === undefined) await status(log, { ...ofStatus, settings }, screen);
  else await why(log, { ...ofWhy, target, settings }, screen);
  return screen.text();
}

const taint = (key: string): void =>
  world.patch(`${NODES}/old`, { spec: { taints: [{ key, effect: 'NoSchedule' }] } });

const hold = (): void =>
  world.patch(`${NODES}/old`, { metadata: { finalizers: ['karpenter.sh/termination'] } });

function setReady(isReady: boolean): void {
  world.cluster.set(NODES, 'old', {
    ...world.cluster.get(NODES, 'old'),
    status: readiness(isReady),
  });
}

describe('managed clusters', () => {
  afterEach(() => world.end());

  describe('SLUICE_DRAIN_ON=cordon', () => {
    const announcements: Readonly<Record<string, () => void>> = {
      'a deletion that a finalizer holds': () => {
        hold();
        world.delete(`${NODES}/old`);
      },
      'the taint of Karpenter': () => taint('karpenter.sh/disrupted'),
      'the taint of the Cluster Autoscaler': () => taint('ToBeDeletedByClusterAutoscaler'),
    };

    for (const [title, announce] of Object.entries(announcements)) {
      for (const way of ['assist', 'a takeover'] as const)
        it(`moves the address after ${title}, once a replacement works, in ${way}`, async () => {
          await start(way);
          announce();
          await world.advance(60_000);
          assert.equal(world.nodesOf('shop'), 'old');
          join('new', way === 'assist' ? pool : labelled);
          await world.advance(60_000);
          assert.equal(world.nodesOf('shop'), 'new');
        });

      it(`is needed for ${title}`, async () => {
        await start('assist', []);
        join('new');
        announce();
        await world.advance(60_000);
        assert.equal(world.nodesOf('shop'), 'old');
      });
    }

    it('moves nothing for a finalizer, or for a mere candidate of the autoscaler', async () => {
      await start();
      join('new');
      hold();
      taint('DeletionCandidateOfClusterAutoscaler');
      await world.advance(60_000);
      assert.equal(world.nodesOf('shop'), 'old');
    });
  });

  describe('a node of the pool that gets no label', () => {
    const obstacles: Readonly<Record<string, readonly [() => void, string]>> = {
      "lacks the cloud's annotation": [() => join('new', pool, false), 'egress-ipconfig'],
      'is behind a firewall': [
        () => {
          world.prober.setReachable('new', false);
          join('new');
        },
        'did not answer',
      ],
    };

    for (const [title, [cause, words]] of Object.entries(obstacles))
      it(`is named by each command if it ${title}`, async () => {
        await start();
        cause();
        await world.advance(60_000);
        for (const target of [undefined, 'node/new', 'shop'])
          assert.match(await ask(target), new RegExp(`new .*${words}.*gets no egress label`));
        world.delete(`${NODES}/old`);
        await world.advance(30_000);
        assert.match(await ask('shop'), /See: sluice why node\/new/);
      });

    it('is not confused with Windows workers, other nodes, or new nodes that work', async () => {
      await start();
      join('windows', { ...pool, 'kubernetes.io/os': 'windows' }, false);
      join('other', {}, false);
      join('new');
      await world.advance(60_000);
      assert.doesNotMatch(await ask(), /^NODES/m);
      assert.doesNotMatch(await ask('shop'), /gets no egress label/);
    });
  });

  describe('a move in the cloud', () => {
    for (const way of ['assist', 'a takeover'] as const)
      it(`that fails at the release is explained with its error, in ${way}`, async () => {
        await start(way);
        join('new', way === 'assist' ? pool : labelled);
        await world.advance(20_000);
        cloud.releaseFailures.set('old', 'the instance has no interface');
        setReady(false);
        for (const ms of [60_000, 400_000]) {
          await world.advance(ms);
          for (const text of [await ask(), await ask('shop')]) {
            assert.match(text, /not released it from old \(.*the instance has no interface/);
            assert.match(text, /cloud-network-config-controller/);
            assert.doesNotMatch(text, /new annotation|log of the cluster manager/);
          }
        }
      });

    it('that only takes its time gets no such advice', async () => {
      await start();
      join('new');
      await world.advance(20_000);
      setReady(false);
      for (let second = 0; second < 20; second++) {
        await world.advance(1_000);
        assert.doesNotMatch(await ask('shop'), /not released/);
      }
      assert.equal(world.nodesOf('shop'), 'new');
    });
  });

  describe('the cause of a move in assist', () => {
    const firstLine = async (): Promise<string> => (await ask('shop')).split('\n')[0] ?? '';

    it('is the deletion of its node, and not the answer that made the label due', async () => {
      await start();
      world.delete(`${NODES}/old`);
      await world.advance(60_000);
      assert.match(await firstLine(), /has no node since .*: old is gone/);
      assert.doesNotMatch(await ask('shop'), /SERVING/);
    });

    it('is the removal of the label, also from a node that was once not ready', async () => {
      await start();
      for (const isReady of [false, true]) {
        setReady(isReady);
        await world.advance(60_000);
      }
      assert.equal(world.nodesOf('shop'), 'old');
      const labels = { egress: null, 'k8s.ovn.org/egress-assignable': null };
      world.patch(`${NODES}/old`, { metadata: { labels } });
      await world.advance(60_000);
      assert.match(await firstLine(), /has no node since .*: old lost label/);
    });

    it('is no fact on the node if the EgressIP was edited', async () => {
      await start();
      const { length } = world.events;
      world.patch(`${EGRESSIPS}/shop`, { spec: { egressIPs: ['10.0.1.201'] } });
      await world.advance(60_000);
      const earlier = world.events.slice(0, length).filter(({ stream }) => stream === 'watcher');
      const causes = world.events.slice(length).flatMap((stored) => stored.causes);
      const old = causes.filter(
        (one) => one.stream === 'watcher' && one.sequence <= earlier.length,
      );
      assert.deepEqual(old, []);
    });

    it('stays the death of its node, although Sluice has removed the label', async () => {
      await start();
      join('new');
      await world.advance(20_000);
      world.prober.setReachable('old', false);
      await world.advance(30_000);
      assert.match(await ask('shop'), /← watcher .* probe\/old .*: unreachable/);
    });
  });
});
