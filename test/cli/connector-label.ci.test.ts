/** A user's RouteAdvertisements that selects by the connector's label loses no route in silence. */
import assert from 'node:assert/strict';
import { problemsOf } from '../../analysis/problems.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { BGP_MANAGER, DRAINED, MANAGED_BY, SUCCESSOR } from '../../core/annotations.ts';
import { canonicalJson } from '../../core/json.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, zones3 } from '../services/bgp/givens.ts';
import { advertisementsSpec, layer3, putNetwork, theirs } from '../services/bgp/networks.ts';
import { routesIn } from '../services/bgp/ovnk.ts';
import { changeNode, edit, MINUTE } from '../services/bgp/routed.ts';
import { configObject, planned } from './planned.ts';

const byLabel = { matchLabels: theirs };
const byBoth = {
  matchExpressions: [{ key: MANAGED_BY, operator: 'In', values: [SUCCESSOR, BGP_MANAGER] }],
};
const layer2 = { topology: 'Layer2', layer2: { role: 'Primary', subnets: ['10.150.0.0/16'] } };
const adoptedZones = zones3.slice(0, 2);

/** The connector has left objects for zones a and b. Zone c has a router, but no peer group. */
async function afterTheSwitch(selector: object, network: object = layer2, zones = adoptedZones) {
  const cluster = BgpBench.withNodes('abc');
  // From 1.5 on, each node that is left out would also be reported for its NAT.
  cluster.release = '1.4';
  for (const [index, { nodeSelector, neighbors }] of zones.entries()) {
    const peers = neighbors.map(({ address, remoteASN: asn }) => {
      return { address, asn, disableMP: true, toReceive: { allowed: { mode: 'all' } } };
    });
    const spec = canonicalJson({
      nodeSelector: { matchLabels: { bgp_router: 'true', ...nodeSelector } },
      bgp: { routers: [{ asn: 65_001, neighbors: peers }] },
    });
    cluster.put('FRRConfiguration', `bgp-cc-${index + 1}`, { labels: theirs, spec });
  }
  putNetwork(cluster, 'own', network, { own: 'true' });
  const spec = advertisementsSpec({ own: 'true' }, selector);
  cluster.put('RouteAdvertisements', 'own', { spec });
  await cluster.config(givenConfig({ zones: adoptedZones })).rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

const advertisers = (cluster: BgpBench) => Object.keys(routesIn(cluster)).sort().join(' ');

const reported = ({ log, nowMs }: BgpBench) =>
  problemsOf(new Snapshot({ excluded: undefined }, log), nowMs)
    .filter(({ object }) => object === 'routeadvertisements/own')
    .map(({ kind, nodes = [] }) => [kind.severity, ...nodes].join(' '));

const planFor = ({ log, nowMs }: BgpBench, availabilityZones: readonly object[]) =>
  planned(log, nowMs, [configObject({ availabilityZones })]);

describe("a user's RouteAdvertisements that selects by the label of bgp-cloud-connector", () => {
  it('gets a warning while it still has all routes', async () => {
    const cluster = await afterTheSwitch(byLabel);
    assert.deepEqual([advertisers(cluster), reported(cluster)], ['worker-a worker-b', ['warning']]);
    assert.equal((await planFor(cluster, adoptedZones)).code, 0);
  });

  it('makes a new peer group unsafe, and is a problem until it accepts both labels', async () => {
    const cluster = await afterTheSwitch(byLabel);
    const { code, reasons } = await planFor(cluster, zones3);
    const unsafe = reasons.filter((reason) => reason.startsWith('problem'));
    assert.deepEqual([code, unsafe], [2, ['problem RoutersNotSelected']]);
    await edit(cluster, { zones: zones3 });
    assert.equal(advertisers(cluster), 'worker-a worker-b');
    assert.deepEqual(reported(cluster), ['problem worker-c']);
    const spec = advertisementsSpec({ own: 'true' }, byBoth);
    cluster.put('RouteAdvertisements', 'own', { spec });
    await cluster.rest();
    assert.deepEqual([advertisers(cluster), reported(cluster)], ['worker-a worker-b worker-c', []]);
  });

  it('is a problem on a new cluster, where it never gets a route', async () => {
    const cluster = await afterTheSwitch(byLabel, layer2, []);
    assert.deepEqual(
      [advertisers(cluster), reported(cluster)],
      ['', ['problem worker-a worker-b']],
    );
  });

  for (const [topology, network, expected] of [
    ['Layer2', layer2, 'warning'],
    ['Layer3', layer3('10.150.0.0/16'), 'problem worker-a'],
  ] as const)
    it(`leaves out a drained router in ${topology}: ${expected}`, async () => {
      const cluster = await afterTheSwitch(byLabel, network);
      await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
      await cluster.pass(MINUTE);
      assert.deepEqual([advertisers(cluster), reported(cluster)], ['worker-b', [expected]]);
    });

  it('follows a drain with the selector of the manual', async () => {
    const undrained = { key: DRAINED, operator: 'NotIn', values: ['true'] };
    const cluster = await afterTheSwitch({
      matchExpressions: [...byBoth.matchExpressions, undrained],
    });
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    await cluster.pass(MINUTE);
    assert.deepEqual([advertisers(cluster), reported(cluster)], ['worker-b', []]);
  });

  it('is told apart from one with a harmless selector', async () => {
    const notSluice = {
      matchExpressions: [{ key: MANAGED_BY, operator: 'NotIn', values: [BGP_MANAGER] }],
    };
    for (const selector of [{}, byBoth, notSluice, { matchLabels: { use: 'uplink' } }]) {
      const cluster = await afterTheSwitch(selector);
      assert.deepEqual([reported(cluster), (await planFor(cluster, zones3)).code], [[], 0]);
    }
  });
});
