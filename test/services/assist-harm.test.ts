/** Assist keeps or returns a label wherever its removal would cost an address its node. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { labelled } from '../simulation/built-in-scene.ts';
import { AssistScene } from './assist-scene.ts';

const WEB = `${EGRESSIPS}/web`;

describe('assist beside a controller that assigns less than Sluice would', function () {
  this.timeout(60_000);
  let scene: AssistScene;
  afterEach(() => scene.end());

  beforeEach(async () => {
    scene = new AssistScene();
    for (const node of ['a', 'b']) scene.node(node);
    scene.placed('web', 1, 'a');
    await scene.begin();
  });

  const now = (): readonly string[] => [scene.labels, scene.nodesOf('web')];

  /** A node joins after Sluice has decided, and before the label of a is removed. */
  async function drainIntoJoiningNode(): Promise<void> {
    scene.cluster.fault = ({ method, path }) => {
      if (method !== 'PATCH' || !path.startsWith(NODES)) return undefined;
      scene.cluster.fault = () => undefined;
      scene.joining('new');
      return undefined;
    };
    scene.drain('a');
    await scene.advance(1_000);
    assert.deepEqual(now(), ['a b', '']);
  }

  const ends = {
    completed: () => scene.node('new', {}),
    deleted: () => scene.delete(`${NODES}/new`),
  };

  for (const [how, end] of Object.entries(ends)) {
    it(`lets a drain wait until a joining node is ${how}`, async () => {
      scene.joining('new');
      scene.drain('a');
      await scene.advance(60_000);
      assert.deepEqual([...now(), scene.writes], ['a b', 'a', []]);
      assert.match(scene.notes('LabelKept'), /while node new has no valid k8s.ovn.org\/host-cidrs/);
      end();
      await scene.advance(500);
      assert.deepEqual(now(), ['(a) b', 'b']);
      await scene.verify();
    });

    for (const isUndone of [false, true])
      it(`has a lost address assigned once that node is ${how}; undone: ${isUndone}`, async () => {
        await drainIntoJoiningNode();
        if (isUndone) scene.drain('a', false);
        await scene.advance(30_000);
        await scene.stop();
        end();
        scene.start();
        await scene.advance(8_000);
        assert.equal(scene.labels, isUndone ? 'a b' : '(a) b');
        assert.match(scene.nodesOf('web'), isUndone ? /^[ab]$/ : /^b$/);
        const { length } = scene.writes;
        await scene.advance(300_000);
        assert.equal(scene.writes.length, length);
        await scene.verify();
      });
  }

  it('leaves a dead node its label beside a joining node', async () => {
    scene.joining('new');
    scene.prober.setReachable('a', false);
    await scene.advance(3_000);
    scene.prober.setReachable('a', true);
    await scene.advance(10_000);
    assert.deepEqual([...now(), scene.writes], ['a b', 'a', []]);
  });

  it('lets a drain wait until an invalid address is corrected', async () => {
    scene.joining('new');
    scene.drain('a');
    await scene.advance(1_000);
    scene.patch(WEB, { spec: { egressIPs: ['10.0.1.1', '10.0.1.300'] } });
    await scene.settle();
    scene.delete(`${NODES}/new`);
    await scene.advance(10_000);
    assert.deepEqual([...now(), scene.writes], ['a b', 'a', []]);
    assert.match(scene.notes('LabelKept'), /skips EgressIP web .* invalid address "10.0.1.300"/);
    scene.patch(WEB, { spec: { egressIPs: ['10.0.1.1'] } });
    await scene.advance(500);
    assert.deepEqual(now(), ['(a) b', 'b']);
    await scene.verify();
  });

  it('keeps the label for an address that another node has as its own', async () => {
    scene.node('other', { networks: ['10.0.1.1/16'] });
    scene.drain('a');
    await scene.advance(10_000);
    assert.deepEqual([...now(), scene.writes], ['a b', 'a', []]);
    assert.match(scene.notes('LabelKept'), /10.0.1.1 is a host address of other/);
  });

  it('lets a drain wait until that controller has probed a recovered node', async () => {
    scene.drain('a');
    scene.prober.setReachable('b', false);
    await scene.advance(31_000);
    assert.equal(scene.nodesOf('web'), 'a');
    const seen = new Set<string>();
    scene.prober.setReachable('b', true);
    for (let step = 0; step < 48; step++) {
      await scene.advance(250);
      seen.add(scene.nodesOf('web'));
    }
    assert.deepEqual([...seen], ['a', 'b']);
  });

  it('returns the label for good when an address is lost for an unknown cause', async () => {
    await scene.builtIn.stop();
    scene.drain('a');
    await scene.advance(1_000);
    scene.patch(WEB, { status: { items: [] } });
    await scene.advance(4_000);
    assert.equal(scene.labels, '(a) b');
    await scene.advance(1_500);
    assert.equal(scene.labels, 'a b');
    assert.match(scene.notes('LabelKept'), /gave 10.0.1.1 no other node in time/);
    scene.patch(WEB, { status: { items: [{ egressIP: '10.0.1.1', node: 'a' }] } });
    scene.builtIn.start();
    await scene.restart();
    await scene.advance(300_000);
    assert.deepEqual(
      [...now(), ...scene.writes],
      ['a b', 'a', 'nodes/a', 'egressips/web', 'nodes/a'],
    );
    for (const isDrained of [false, true]) {
      scene.drain('a', isDrained);
      await scene.advance(500);
    }
    assert.deepEqual(now(), ['(a) b', 'b']);
    await scene.verify();
  });
});

describe('assist with selectors', function () {
  this.timeout(60_000);
  let scene: AssistScene;
  beforeEach(() => void (scene = new AssistScene()));
  afterEach(() => scene.end());

  /** The nodes a and b are in the pool, c is not. The EgressIP web is on a. */
  async function begin(obeys: boolean, requiresLabel: boolean): Promise<void> {
    scene.builtIn.obeysSelectors = obeys;
    for (const node of ['a', 'b']) scene.node(node, { labels: { ...labelled, pool: 'dmz' } });
    scene.node('c');
    scene.placed('web', 1, 'a');
    scene.select('web', 'dmz', requiresLabel);
    await scene.begin();
  }

  const now = (): readonly string[] => [scene.labels, scene.nodesOf('web')];

  it('fails over within a pool', async () => {
    await begin(true, true);
    scene.prober.setReachable('a', false);
    await scene.advance(2_500);
    assert.deepEqual(now(), ['(a) b c', 'b']);
    await scene.verify();
  });

  for (const obeys of [true, false])
    it(`keeps the last node of a pool while nothing shows that it obeys: ${obeys}`, async () => {
      await begin(obeys, true);
      scene.drain('b');
      await scene.advance(1_000);
      scene.drain('a');
      await scene.advance(30_000);
      assert.deepEqual(now(), ['a (b) c', 'a']);
      assert.match(scene.notes('LabelKept'), /10.0.1.1 \(selector .*pool=dmz\) if OVN-Kub/);
      await scene.verify();
    });

  it('drains the last node of a pool once selectors are seen to be ignored', async () => {
    scene.placed('db', 2, 'c');
    scene.select('db', 'dmz', true);
    await begin(false, true);
    await scene.restart();
    for (const node of ['a', 'b']) scene.drain(node);
    await scene.advance(1_000);
    assert.deepEqual(now(), ['(a) (b) c', 'c']);
    scene.builtIn.obeysSelectors = true;
    await scene.builtIn.restart();
    await scene.advance(15_000);
    assert.match(`${scene.nodesOf('web')} ${scene.nodesOf('db')}`, /^[ab] [ab]$/);
    await scene.verify();
  });

  it('names an EgressIP that stays on a drained node, with the line to add', async () => {
    await begin(true, false);
    scene.drain('a');
    await scene.advance(11_000);
    assert.deepEqual(now(), ['(a) b c', 'a']);
    const line = `- {key: ${EGRESS_ASSIGNABLE}, operator: Exists}`;
    assert.match(scene.notes('DrainFailed'), /cannot move EgressIP web, because/);
    assert.ok(scene.notes('DrainFailed').includes(line));
    scene.select('web', 'dmz', true);
    await scene.advance(500);
    assert.deepEqual(now(), ['(a) b c', 'b']);
    await scene.verify();
  });

  it('probes a selected node without the label, whose drain fails at once', async () => {
    scene.node('d', { labels: { pool: 'lan' } });
    scene.placed('db', 2, 'd');
    scene.select('db', 'lan', false);
    await begin(true, true);
    const probes = scene.events.flatMap(({ event }) =>
      event.kind === 'ReachabilityObserved' ? [event.name] : [],
    );
    assert.ok(probes.includes('d'));
    scene.drain('d');
    await scene.advance(200);
    assert.match(scene.notes('DrainFailed'), /cannot move EgressIP db/);
    assert.deepEqual(scene.writes, []);
    await scene.verify();
  });

  it('drains as ever where a selector without the label is ignored', async () => {
    await begin(false, false);
    scene.drain('a');
    await scene.advance(30_000);
    assert.match(scene.nodesOf('web'), /^[bc]$/);
    assert.deepEqual(scene.reasons, ['LabelRemoved']);
  });
});
