/** In a cloud, nodes move one by one to an FRRConfiguration with a new ASN (ADR 75). */
import assert from 'node:assert/strict';
import { configView } from '../../../analysis/bgp.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { HOSTNAME } from '../../../core/annotations.ts';
import type { NeighborGroup } from '../../../core/events/aws.ts';
import { canonicalJson } from '../../../core/json.ts';
import { BgpBench } from '../bgp/bench.ts';
import { givenRouting } from '../bgp/givens.ts';
import { azure, inCloud } from './cloud-givens.ts';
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

async function running(isInherited: boolean): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('abc');
  for (const node of nodes) cluster.label(node, HOSTNAME, node);
  if (isInherited) cluster.put('FRRConfiguration', 'bgp-cc-1', { labels: theirs, spec: inherited });
  await inCloud(cluster, azure).namespace('app1', 'prod').routing(givenRouting()).rest();
  return cluster;
}

/** aws-sync reports that this many nodes have the new ASN. */
function report(cluster: BgpBench, moved: number): void {
  const { uid = '', groups: [first] = [] } = cluster.state.neighbors ?? {};
  assert.ok(first);
  const group = (key: string, localASN: number, own: string[]): NeighborGroup => ({
    ...{ ...first, key, localASN, nodes: own },
  });
  const groups =
    moved % nodes.length === 0
      ? [group('edge', moved === 0 ? OLD : NEW, [])]
      : [group('edge', OLD, nodes.slice(moved)), group('edge-as2', NEW, nodes.slice(0, moved))];
  cluster.observeAws({ kind: 'NeighborsObserved', uid, groups });
}

/** The nodes that have lost a session or their routes on the way. */
async function interrupted(cluster: BgpBench): Promise<readonly string[]> {
  const lost = new Set<string>();
  for (let round = 0; round < 12; round++) {
    cluster.decide();
    await cluster.react();
    const advertising = new Set([...cluster.state.copies.all()].map(({ node }) => node));
    for (const node of nodes)
      if (!cluster.sessions.has(`${node}-10.0.0.5`) || !advertising.has(node)) lost.add(node);
  }
  return [...lost];
}

describe('nodes in a cloud that get another ASN', () => {
  for (const [whose, isInherited] of Object.entries({ Sluice: false, 'the connector': true }))
    for (const [how, steps, asn] of [
      ['move one by one', [1, 2, 3], NEW],
      ['move back', [1, 2, 1, 0], OLD],
    ] as const)
      it(`${how} without disturbing the others, from an object of ${whose}`, async () => {
        const cluster = await running(isInherited);
        let before = 0;
        for (const moved of steps) {
          report(cluster, moved);
          assert.deepEqual(await interrupted(cluster), [nodes[Math.min(before, moved)]]);
          assert.equal(cluster.message('SessionsEstablished'), '6 sessions established');
          before = moved;
        }
        const [name = '', ...others] = cluster.names('FRRConfiguration');
        assert.match(cluster.object('FRRConfiguration', name)?.spec ?? '', RegExp(`"asn":${asn}`));
        assert.deepEqual([others, cluster.denied], [[], []]);
        assert.equal(cluster.condition('FRRConfigurationApplied'), 'True Applied');
      });

  it('are no zone of their own that is down while they wait for their peers', async () => {
    const cluster = await running(false);
    cluster.pod('worker-a', false);
    report(cluster, 1);
    await cluster.rest();
    await cluster.pass(300_000);
    assert.equal(cluster.condition('SessionsEstablished'), 'False SessionsDown');
    const { zones = [] } = configView(new Snapshot({ excluded: undefined }, cluster.log)) ?? {};
    assert.deepEqual(
      zones.map(({ zone, sessions }) => [zone, sessions.length]),
      [['edge', 6]],
    );
  });
});
