/** In a cloud, nodes move one by one to an FRRConfiguration with a new ASN, or to new neighbors. */
import assert from 'node:assert/strict';
import { configView } from '../../../analysis/bgp.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { HOSTNAME } from '../../../core/annotations.ts';
import type { PeerReplacement } from '../../../core/events/aws.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { canonicalJson } from '../../../core/json.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { BgpBench } from './bench.ts';
import { givenAws, givenConfig, givenRouting, neighbor, zone } from './givens.ts';
import { azure, cloudAddresses, inCloud } from './cloud-givens.ts';
import { theirs } from './networks.ts';

const nodes = ['worker-a', 'worker-b', 'worker-c'];
const [OLD, NEW] = [65_001, 65_002];

/** As bgp-cloud-connector leaves it: without the timers of Sluice. */
const inherited = canonicalJson({
  nodeSelector: { matchLabels: { bgp_router: 'true' } },
  bgp: {
    routers: [
      {
        asn: OLD,
        neighbors: ['10.0.0.5', '10.0.0.6'].map((address) => ({
          ...{ address, asn: 64_512, disableMP: true, ebgpMultiHop: true },
          toReceive: { allowed: { mode: 'all' } },
        })),
      },
    ],
  },
});

async function running(isInherited: boolean, region: string = azure): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('abc');
  for (const node of nodes) cluster.label(node, HOSTNAME, node);
  if (isInherited) cluster.put('FRRConfiguration', 'bgp-cc-1', { labels: theirs, spec: inherited });
  await inCloud(cluster, region).namespace('app1', 'prod').routing(givenRouting()).rest();
  await cluster.pass(300_000);
  return cluster;
}

const configOf = ({ configs }: BgpBench): BgpConfig => configs.get('cluster') ?? assert.fail();

function edit(cluster: BgpBench, localASN: number): void {
  const config = configOf(cluster);
  cluster.config({ ...config, localASN, generation: config.generation + 1 });
}

const nodesWith = ({ state }: BgpBench, asn: number): readonly string[] =>
  ownFrrConfigurations(state)
    .filter(({ spec }) => parseFrrSpec(spec).routers[0]?.asn === asn)
    .flatMap(({ spec }) => nodesOf(state, selectorOf(spec)));

/** aws-sync replaces the peers of a node as soon as it has the new ASN, unless it is `slow`. */
function report(cluster: BgpBench, slow?: string): void {
  cluster.decide();
  const { localASN, generation } = configOf(cluster);
  const moved = nodesWith(cluster, localASN);
  const due = nodes
    .filter((node) => node === slow || !moved.includes(node))
    .map(
      (node): PeerReplacement => ({
        node,
        state: moved.includes(node) ? 'changing' : 'replaceable',
        because: '',
      }),
    );
  const last = cluster.state.neighbors ?? assert.fail();
  cluster.observeAws({ ...last, replacements: { generation, nodes: due } });
}

/** Runs for 15 minutes at most. Returns the nodes that were interrupted, which never overlap. */
async function interrupted(
  cluster: BgpBench,
  isDone: () => boolean,
  slow?: string,
): Promise<readonly string[]> {
  const lost = new Set<string>();
  for (let round = 0; round < 90; round++) {
    report(cluster, slow);
    do {
      cluster.decide();
      const advertising = new Set([...cluster.state.copies.all()].map(({ node }) => node));
      const sessions = [...cluster.sessions.keys()];
      const down = nodes.filter(
        (node) => !advertising.has(node) || !sessions.some((name) => name.startsWith(node)),
      );
      assert.ok(down.length <= 1, down.join());
      for (const node of down) lost.add(node);
    } while (await cluster.react());
    if (isDone()) break;
    // An answer counts after two seconds.
    cluster.nowMs += round % 2 === 0 ? 2_000 : 18_000;
  }
  return [...lost];
}

const APPLIED = 'FRRConfigurationApplied';

const untilApplied = (cluster: BgpBench, slow?: string): Promise<readonly string[]> =>
  interrupted(cluster, () => cluster.condition(APPLIED) === 'True Applied', slow);

describe('nodes in a cloud that get another ASN', () => {
  for (const [whose, isInherited] of Object.entries({ Sluice: false, 'the connector': true }))
    for (const [how, asn] of Object.entries({ 'move one by one': NEW, 'move back': OLD }))
      it(`${how} without disturbing the others, from an object of ${whose}`, async () => {
        const cluster = await running(isInherited);
        edit(cluster, NEW);
        const firstTwo = nodes.slice(0, 2);
        const haveMoved = (): boolean => nodesWith(cluster, NEW).length === 2;
        assert.deepEqual(await interrupted(cluster, haveMoved), firstTwo);
        if (asn === OLD) edit(cluster, OLD);
        const later = await untilApplied(cluster);
        assert.deepEqual(later.toSorted(), asn === OLD ? firstTwo : ['worker-c']);
        assert.equal(cluster.message('SessionsEstablished'), '6 sessions established');
        const [name = '', ...others] = cluster.names('FRRConfiguration');
        assert.match(cluster.object('FRRConfiguration', name)?.spec ?? '', RegExp(`"asn":${asn}`));
        assert.deepEqual([others, cluster.denied], [[], []]);
        assert.equal(cluster.condition(APPLIED), 'True Applied');
      });

  for (const restarts of [false, true])
    it(`distrust a report about a replaced peer${restarts ? ' after a restart' : ''}`, async () => {
      const cluster = await running(false);
      await cluster.removeNode('worker-c').rest();
      report(cluster, 'worker-b');
      // The peer of b is deleted, and frr-k8s has not noticed that yet.
      edit(cluster, NEW);
      report(cluster);
      const replaced = cluster.log
        .filter(({ event }) => event.kind === 'NeighborsObserved')
        .slice(0, -1);
      if (restarts) cluster.restart(cluster.log.filter((one) => !replaced.includes(one)));
      await cluster.rest();
      assert.ok(nodesWith(cluster, OLD).includes('worker-a'), 'the only working router has left');
    });

  it('are no zone of their own that is down while they wait for their peers', async () => {
    const cluster = await running(false);
    cluster.refusedAsns.add(NEW);
    edit(cluster, NEW);
    assert.deepEqual(await untilApplied(cluster, 'worker-a'), ['worker-a']);
    assert.equal(cluster.condition('SessionsEstablished'), 'False SessionsDown');
    const { zones = [] } = configView(new Snapshot({ excluded: undefined }, cluster.log)) ?? {};
    assert.deepEqual(
      zones.map((one) => [one.zone, one.sessions.length]),
      [['edge', 6]],
    );
  });
});

describe('a move that aws-sync holds', () => {
  function reportMove(cluster: BgpBench, heldBecause: string): void {
    const last = cluster.state.neighbors ?? assert.fail();
    const groups = last.groups.map((group) => ({ ...group, neighbors: [neighbor('10.0.0.9')] }));
    const move = { origin: ['edge'], oldNeighbors: cloudAddresses, heldBecause };
    cluster.observeAws({ ...last, groups, move });
  }

  it('begins no turn for a timer of the same edit before aws-sync has seen it', async () => {
    const region = 'us-east-1';
    const cluster = await running(false, region);
    const place = { state: 'available', subnet: '', zone: '', because: '' };
    const endpoints = cloudAddresses.map((address) => ({ ...place, id: address, address }));
    const server = { id: 'edge', state: 'available', asn: 64_512, persistRoutes: false, endpoints };
    cluster.observeAws({ kind: 'RouteServersObserved', region, servers: [server] });
    const aws = { ...givenAws, region, routeServerIDs: ['next'] };
    cluster.config({ ...configOf(cluster), aws, holdTime: '9s', generation: 2 });
    await cluster.rest();
    assert.match(cluster.message(APPLIED), /worker-a is Queued \(until aws-sync/);
    reportMove(cluster, 'rtb-a is missing');
    assert.deepEqual(await untilApplied(cluster), []);
    reportMove(cluster, '');
    await untilApplied(cluster);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });

  for (const [what, asn] of Object.entries({ 'the same ASN': OLD, 'a new ASN': NEW }))
    for (const end of ['propagation', 'consent'])
      it(`keeps the old sessions until there is ${end}, with ${what}`, async () => {
        const cluster = await running(false, 'us-east-1');
        const before = [...cluster.sessions.keys()];
        edit(cluster, asn);
        reportMove(cluster, 'rtb-a is missing');
        assert.deepEqual(await untilApplied(cluster), []);
        assert.ok(before.every((name) => cluster.sessions.has(name)));
        assert.equal(cluster.condition(APPLIED), 'False RolloutHeld');
        const command = /rtb-a is missing.* (\S+)=(continue-\w+)$/.exec(cluster.message(APPLIED));
        const [, key = '', value = ''] = command ?? assert.fail(cluster.message(APPLIED));
        if (end === 'propagation') reportMove(cluster, '');
        else cluster.config({ ...configOf(cluster), annotations: { [key]: value } });
        await untilApplied(cluster);
        assert.deepEqual(
          [...cluster.sessions.keys()].toSorted(),
          nodes.map((node) => `${node}-10.0.0.9`),
        );
      });
});

describe('the quick undo of a new neighbor, with both writes on their way', () => {
  const KIND = 'FRRConfiguration';

  for (const [what, more] of Object.entries({ alone: {}, 'with a timer': { connectTime: '7s' } }))
    it(`comes to rest ${what}`, async () => {
      const config = givenConfig({ zones: [zone('a', '10.0.1.47')] });
      const cluster = BgpBench.withNodes('a').addNode('worker-d', 'a').config(config);
      await cluster.namespace('app1', 'prod').routing(givenRouting()).rest();
      await cluster.pass(300_000);
      cluster.silentPeers.add('10.0.1.9');
      const [name = ''] = cluster.names(KIND);
      const writes: string[] = [];
      const decide = (): void => {
        cluster.decide();
        writes.push(cluster.desired.get(`${KIND}/${name}`)?.spec ?? '');
      };
      cluster.config({ ...configOf(cluster), zones: [zone('a', '10.0.1.9')], generation: 2 });
      decide();
      cluster.config({ ...configOf(cluster), zones: config.zones, ...more, generation: 3 });
      decide();
      // Each write arrives only after bgp has decided on the one before it.
      for (let step = 0; step < 8; step++) {
        cluster.put(KIND, name, { spec: writes[step] ?? '' });
        decide();
      }
      assert.equal(new Set(writes.slice(2)).size, 1);
      await cluster.pass(600_000);
      assert.deepEqual([...cluster.sessions.keys()].toSorted(), [
        'worker-a-10.0.1.47',
        'worker-d-10.0.1.47',
      ]);
      assert.equal(cluster.condition(APPLIED), 'True Applied');
    });
});
