/** A namespace with the label of a routed network, but without that of a primary network. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_UDN, type Labels, PRIMARY_UDN } from '../../core/annotations.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import type { BgpBench } from '../services/bgp/bench.ts';
import { MINUTE, routed } from '../services/bgp/routed.ts';
import { ask } from './direct/ask.ts';
import { logOf } from './stage.ts';

const CAUSE = /namespace reports cannot join network prod: it lacks the label k8s\.ovn\.org\/prim/;
const COMMAND = /: kubectl label namespace reports cluster-udn-( |$)/;
const inProd = { [CLUSTER_UDN]: 'prod' };

async function answer({ log, nowMs }: BgpBench, ...words: readonly string[]) {
  const { code, out } = await ask(words, { log: logOf(log), nowMs });
  return { code, text: out.replaceAll(/\s+/g, ' ') };
}

async function planFor(cluster: BgpBench, name: string, labels: object) {
  const folder = temporaryFolder();
  const file = join(folder, 'namespace.json');
  const metadata = { name, labels };
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
  return answer(cluster, 'plan', '-f', file).finally(() => removeFolder(folder));
}

const listed = async () =>
  (await routed('ab')).observe({ kind: 'NamespaceListObserved', listed: true, tooComplex: false });

async function withReports(labels: Labels) {
  const cluster = await listed();
  const own = { name: 'reports', uid: 'reports' };
  cluster.observe({ kind: 'NamespaceLabelsObserved', namespace: { ...own, labels } });
  const network = labels[CLUSTER_UDN];
  if (network === undefined) return cluster;
  const namespace = { ...own, network, primary: false, deleting: false };
  return cluster.observe({ kind: 'NamespaceObserved', namespace });
}

describe('a namespace that cannot join its routed network', () => {
  it('makes a plan unsafe, whether it is new or gets the label later', async () => {
    for (const cluster of [await listed(), await withReports({})]) {
      const { code, text } = await planFor(cluster, 'reports', inProd);
      assert.match(text, CAUSE);
      assert.match(text, COMMAND);
      assert.equal(code, 2);
    }
  });

  it('blocks no other plan, and not the plan of its remedy', async () => {
    const cluster = await withReports(inProd);
    assert.equal((await planFor(cluster, 'mail', { ...inProd, [PRIMARY_UDN]: '' })).code, 0);
    assert.equal((await planFor(cluster, 'reports', { [CLUSTER_UDN]: null })).code, 0);
  });

  for (const question of ['status', 'why namespace/reports'])
    it(`is named by sluice ${question}, with a remedy`, async () => {
      const { text } = await answer(await withReports(inProd), ...question.split(' '));
      assert.match(text, CAUSE);
      assert.match(text, COMMAND);
    });

  it('is the advice for the routing that it degrades', async () => {
    const cluster = await withReports(inProd);
    cluster.ovnStopped = true;
    const network =
      cluster.object('ClusterUserDefinedNetwork', 'cluster-udn-prod') ?? assert.fail();
    const failure = {
      status: 'False',
      reason: 'SyncError',
      message: 'a label is missing',
    } as const;
    const conditions = network.conditions.map((one) => ({ ...one, ...failure }));
    assert.ok(conditions.some(({ type }) => type === 'NetworkCreated'));
    cluster.put('ClusterUserDefinedNetwork', network.name, { ...network, conditions });
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    for (const question of [['status'], ['why', 'cudnbgprouting/prod']]) {
      const { text } = await answer(cluster, ...question);
      assert.match(text, /Degraded/);
      assert.match(text, COMMAND);
      assert.doesNotMatch(text, /orrect what the message names/);
    }
  });

  it('is not one of a hand-written network whose file only omits the label', async () => {
    const cluster = await withReports({ network: 'own', [PRIMARY_UDN]: '' });
    const labels = { network: 'own' };
    const layer2 = { role: 'Primary', subnets: ['10.200.0.0/16'] };
    const network = { namespaceSelector: { matchLabels: labels }, network: { layer2 } };
    cluster.put('ClusterUserDefinedNetwork', 'own', { labels, spec: JSON.stringify(network) });
    const selection = {
      networkSelectionType: 'ClusterUserDefinedNetworks',
      clusterUserDefinedNetworkSelector: { networkSelector: { matchLabels: labels } },
    };
    const spec = { advertisements: ['PodNetwork'], networkSelectors: [selection] };
    cluster.put('RouteAdvertisements', 'own', { spec: JSON.stringify(spec) });
    assert.equal((await planFor(cluster, 'reports', labels)).code, 0);
    assert.equal((await planFor(cluster, 'mail', labels)).code, 2);
  });

  it('is not one whose label names no routed network', async () => {
    const { text } = await answer(await withReports({ [CLUSTER_UDN]: 'other' }), 'status');
    assert.doesNotMatch(text, /cannot join/);
  });
});

describe('a plan for a plain namespace beside BGP routing', () => {
  it('says that nothing moves', async () => {
    const { code, text } = await planFor(await listed(), 'reports', {});
    assert.deepEqual([code, text], [0, 'Nothing moves, 0 status writes. ']);
  });
});
