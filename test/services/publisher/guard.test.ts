/** The publisher checks decisions itself: somebody may have stolen a login to the log. */
import assert from 'node:assert/strict';
import { canonicalJson } from '../../../core/json.ts';
import { hostileRaw, uncheckedSpec } from '../../attack/raw-frr.ts';
import type { PublisherHarness } from './harness.ts';
import {
  condition,
  config,
  configDecided,
  decided,
  frrSpec,
  LABELS,
  standing,
  withConfig,
} from './bgp-decisions.ts';
import { type EgressBench, item, nodeSeen, openBench } from './egress-bench.ts';

const CHECKS = "refused by the publisher's own checks";

/** The refusals on the log, after long enough for late facts. */
async function refusals(bench: EgressBench): Promise<readonly string[]> {
  await bench.pass(10_000);
  return bench.summaries(CHECKS);
}

describe('the publisher', () => {
  it('writes no address to a status that is not in the spec', async () => {
    const bench = await openBench(['web', 'victim']);
    bench.model.ask('web', ['10.0.0.1']);
    bench.place('web', [item('10.0.0.2', 'n1')]);
    const [refusal = ''] = await refusals(bench);
    assert.match(refusal, /10\.0\.0\.2 is not in the spec of EgressIP web/);
    assert.deepEqual(bench.items(), []);
  });

  it('writes no unknown node to a status until it has observed the node', async () => {
    const bench = await openBench(['web']);
    bench.place('web', [item('10.0.0.1', 'n9')]);
    assert.equal((await refusals(bench)).length, 1);
    assert.deepEqual(bench.items(), []);
    bench.receive('watcher', nodeSeen('n9'));
    await bench.pass(30_000);
    assert.deepEqual(bench.items(), [item('10.0.0.1', 'n9')]);
  });

  it('reports no refusal if it observes the node a moment later', async () => {
    const bench = await openBench(['web']);
    await bench.assign('web', [item('10.0.0.1', 'n9')]);
    bench.receive('watcher', nodeSeen('n9'));
    assert.deepEqual(await refusals(bench), []);
    assert.deepEqual(bench.items(), [item('10.0.0.1', 'n9')]);
  });

  const metadataServices = ['169.254.169.254', '168.63.129.16', '100.100.100.200', '192.0.0.192'];
  for (const address of [...metadataServices, '127.0.0.1', 'fe80::1', '::1', 'ff02::1'])
    it(`does not assign the reserved address ${address}`, async () => {
      const bench = await openBench(['web'], { cloud: true });
      bench.model.ask('web', [address]);
      bench.place('web', [item(address, 'n1')]);
      assert.match((await refusals(bench))[0] ?? '', /is a reserved address/);
      assert.equal(bench.model.cloudConfig(address), undefined);
      assert.deepEqual(bench.items(), []);
    });
});

describe('the publisher, for BGP routing,', () => {
  async function refusal(
    bench: PublisherHarness,
    ...decision: Parameters<typeof decided>
  ): Promise<string> {
    bench.receive('bgp', decided(...decision));
    await bench.pass(10_000);
    const summaries = bench.outcomes().map(({ summary }) => summary);
    return summaries.find((summary) => summary.includes(CHECKS)) ?? '';
  }

  /** The Network of the cluster exists; returns its uid. */
  const network = ({ model }: PublisherHarness): string =>
    model.put('networks', { metadata: { name: 'cluster' }, spec: {} }).metadata.uid;

  it('writes no raw configuration of FRR, and reports it in the condition', async () => {
    const bench = withConfig();
    const uid = config(bench);
    bench.receive('bgp', configDecided(uid, 'Ready', [condition('FRRConfigurationApplied')]));
    const spec = { ...frrSpec, raw: { rawConfig: 'router bgp 666' } };
    const refused = await refusal(bench, 'FRRConfiguration', 'cudn-bgp-a', { spec });
    assert.match(refused, /would have raw configuration/);
    assert.equal(bench.model.get('frrconfigurations', 'cudn-bgp-a'), undefined);
    assert.match(standing(bench, 'FRRConfigurationApplied').message, /raw configuration/);
  });

  it('turns the connected check off for the neighbors of the object', async () => {
    const bench = withConfig();
    const given = { spec: uncheckedSpec };
    assert.equal(await refusal(bench, 'FRRConfiguration', 'cudn-bgp-a', given), '');
    assert.deepEqual(bench.model.get('frrconfigurations', 'cudn-bgp-a')?.['spec'], uncheckedSpec);
  });

  for (const [what, spec] of Object.entries(hostileRaw))
    it(`writes no raw configuration with ${what}`, async () => {
      const bench = withConfig();
      const refused = await refusal(bench, 'FRRConfiguration', 'cudn-bgp-a', { spec });
      assert.match(refused, /would have raw configuration/);
      assert.equal(bench.model.get('frrconfigurations', 'cudn-bgp-a'), undefined);
    });

  for (const desired of ['absent', 'present'] as const)
    it(`refuses to make a network ${desired} that is offered for a reference`, async () => {
      const bench = withConfig();
      const [plural, name] = ['clusteruserdefinednetworks', 'cluster-udn-a'] as const;
      const { uid } = bench.model.put(plural, {
        metadata: { name, labels: LABELS },
        spec: {},
      }).metadata;
      const labels = { ...LABELS, 'networking.openshift.io/bgp-network-ref': uid };
      const before = bench.model.put(plural, { metadata: { name, uid, labels }, spec: {} });
      const refused = await refusal(bench, 'ClusterUserDefinedNetwork', name, { uid, desired });
      assert.match(refused, /may only be referred to/);
      assert.deepEqual(bench.model.get(plural, name), before);
    });

  it('changes only two fields of the Network', async () => {
    const bench = withConfig();
    const uid = network(bench);
    const spec = { defaultNetwork: { ovnKubernetesConfig: { routeAdvertisements: 'Enabled' } } };
    for (const more of [
      { additionalNetworks: [{ name: 'x', rawCNIConfig: '{}' }] },
      { serviceNetwork: ['10.0.0.0/8'] },
    ]) {
      const given = { uid, labels: {}, spec: { ...spec, ...more } };
      const refused = await refusal(bench, 'Network', 'cluster', given);
      assert.match(refused, /only two fields of the Network/);
    }
    assert.equal(canonicalJson(bench.model.get('networks', 'cluster').spec), '{}');
    assert.equal(await refusal(bench, 'Network', 'cluster', { uid, labels: {}, spec }), '');
    assert.deepEqual(bench.model.get('networks', 'cluster').spec, spec);
  });

  it('refuses a spec that is nested too deeply', async () => {
    const bench = withConfig();
    const order = decided('Network', 'cluster', { uid: network(bench), labels: {} });
    const deep = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
    const spec = `{"additionalRoutingCapabilities":{"providers":${deep}}}`;
    bench.receive('bgp', { ...order, spec });
    await bench.pass(10_000);
    assert.match(bench.outcomes().at(-1)?.summary ?? '', /only two fields of the Network/);
  });

  it('deletes no network that Sluice did not create', async () => {
    const bench = withConfig();
    const [plural, name] = ['clusteruserdefinednetworks', 'cluster-udn-payroll'];
    const { uid } = bench.model.put(plural, { metadata: { name }, spec: {} }).metadata;
    const given = { uid, desired: 'absent' } as const;
    const refused = await refusal(bench, 'ClusterUserDefinedNetwork', name, given);
    assert.match(refused, /was not created by Sluice/);
    assert.ok(bench.model.get(plural, name) !== undefined);
  });

  it('creates no object with a foreign name or label', async () => {
    const bench = withConfig();
    const named = await refusal(bench, 'FRRConfiguration', 'metallb');
    assert.match(named, /does not have a name that Sluice uses/);
    const labels = { ...LABELS, 'pod-security.kubernetes.io/enforce': 'privileged' };
    const labelled = await refusal(bench, 'FRRConfiguration', 'cudn-bgp-a', { labels });
    assert.match(labelled, /Sluice does not use the label/);
    assert.deepEqual(bench.writes(), []);
  });
});
