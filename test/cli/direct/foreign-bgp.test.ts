/** The gates tell the truth about BGP that Sluice does not write. */
import assert from 'node:assert/strict';
import { changesHandWritten } from '../../../analysis/plan.ts';
import { Snapshot, supposed } from '../../../analysis/snapshot.ts';
import { GATEWAY_CONFIG } from '../../../core/annotations.ts';
import { managedOf } from '../../../core/routing/managed-object.ts';
import type { Said } from './ask.ts';
import { egressIP, withDump } from './aws-dump.ts';
import { advertisements, fabricNode, peering, router, tenant } from './fabric.ts';
import { frrObject, objectOf, said, webNamespace } from './hand-written.ts';

const web = egressIP('web', { '192.0.2.50': 'n1' });
const base = [fabricNode(1), webNamespace, ...tenant('gold'), ...router(1, { '': 'Established' })];

const gate = (files: readonly object[], objects: readonly object[]): Promise<Said> =>
  withDump(files, (path) => said(objects, `plan --fail-on problem -o json -f ${path}`));

describe('a gate on a dump without EgressIPs', () => {
  const repository = [webNamespace, advertisements(), peering()];
  const objects = [...base, advertisements(), peering()];
  const wayOut = /EgressIPs.*kubectl get --raw/;

  it('passes an unchanged repository', async () => {
    const { code, err } = await gate(repository, objects);
    assert.equal(code, 0, err);
    assert.doesNotMatch(err, wayOut);
  });

  it('says why it cannot judge a new label, until it gets an empty list', async () => {
    const files = [objectOf('v1', 'Namespace', 'web', {}, { labels: { team: 'other' } })];
    const { code, out } = await gate(files, objects);
    assert.equal(code, 3);
    assert.match(JSON.parse(out).notes.join(), wayOut);
    const empty = { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIPList', items: [] };
    assert.equal((await gate(files, [...objects, empty])).code, 0);
  });

  it('says why the status is unknown', async () => {
    const { code, out } = await said(objects, 'status --fail-on problem -o json');
    assert.equal(code, 3);
    assert.match(JSON.parse(out).warnings.join(), wayOut);
  });
});

describe('the gate for a hand-written FRRConfiguration', () => {
  function leaf({ neighbor = {}, spec = {}, labels = {} }): object {
    const neighbors = [{ address: '192.0.2.254', asn: 65000, ...neighbor }];
    const bgp = { routers: [{ asn: 65001, neighbors }] };
    return frrObject('FRRConfiguration', 'leaf', { spec: { bgp, ...spec } }, { labels });
  }
  const selecting = advertisements({ frrConfigurationSelector: { matchLabels: { rack: 'a' } } });
  const cases = [
    [0, 'defaults', { neighbor: { disableMP: false, addressFamilies: ['unicast'] } }],
    [0, 'a tracking label', { labels: { 'kustomize.toolkit.fluxcd.io/name': 'fabric' } }],
    [3, 'a selected label', { labels: { rack: 'a' } }],
    [3, 'a field', { neighbor: { disableMP: true } }],
    [3, 'a selector with an empty value', { spec: { nodeSelector: { matchLabels: { a: '' } } } }],
  ] as const;
  for (const [expected, what, extra] of cases)
    it(`exits with ${expected} if only the cluster has ${what}`, async () => {
      const { code, err } = await gate([leaf({})], [...base, web, selecting, leaf(extra)]);
      assert.equal(code, expected, err);
    });

  it('needs the object of the same cluster for text that the log hides', () => {
    const withRaw = (rawConfig: string, uid: string = 'a') => ({
      metadata: { name: 'leaf', uid, resourceVersion: '1' },
      spec: { raw: { rawConfig } },
    });
    const live = withRaw('log stdout');
    const snapshot = new Snapshot({ excluded: undefined }, [
      supposed({ kind: 'KindObserved', plural: 'frrconfigurations', served: true }),
      supposed({ kind: 'ObjectObserved', observed: managedOf('FRRConfiguration', live) }),
    ]);
    const changes = (manifest: object, read?: object): boolean =>
      changesHandWritten(snapshot, 'FRRConfiguration', manifest, read);
    assert.ok(!changes(live, live));
    assert.ok(changes(live));
    assert.ok(changes(withRaw('(hidden)')));
    assert.ok(changes(withRaw('log syslog'), live));
    assert.ok(changes(live, withRaw('log stdout', 'another cluster')));
  });
});

describe('VRF-lite', () => {
  const [network, ...members] = tenant('gold') as [{ spec: object }, ...object[]];
  const withUplinks = { ...network, spec: { ...network.spec, uplinks: ['fabric'] } };
  const operator = (routingViaHost: boolean): object => {
    const ovnKubernetesConfig = {
      routeAdvertisements: 'Enabled',
      gatewayConfig: { routingViaHost },
    };
    const defaultNetwork = { type: 'OVNKubernetes', ovnKubernetesConfig };
    const spec = { additionalRoutingCapabilities: { providers: ['FRR'] }, defaultNetwork };
    return objectOf('operator.openshift.io/v1', 'Network', 'cluster', { spec });
  };
  const node = fabricNode(1);
  const annotations = {
    ...node.metadata.annotations,
    [GATEWAY_CONFIG]: '{"default":{"mode":"shared"}}',
  };
  const sharedNode = { ...node, metadata: { ...node.metadata, annotations } };
  const cases = [
    [true, 'the shared gateway', [node, network, operator(false)]],
    [true, 'a node that reports the shared gateway', [sharedNode, network]],
    [false, 'the local gateway', [node, network, operator(true)]],
    [false, 'uplinks', [node, withUplinks, operator(false)]],
    [false, 'an unknown mode', [node, network]],
  ] as const;
  const variants = ['auto', 'gold'].flatMap((vrf) => cases.map((one) => [vrf, ...one] as const));
  for (const [targetVRF, warns, what, own] of variants)
    it(`gets ${warns ? 'a' : 'no'} warning with ${what}, for targetVRF ${targetVRF}`, async () => {
      const routing = [advertisements({ targetVRF }), peering(['gold'])];
      const objects = [...own, ...members, web, webNamespace, ...routing];
      objects.push(...router(1, { gold: 'Established' }));
      const status = await said(objects, 'status --fail-on warning');
      assert.equal(status.code, warns ? 1 : 0, status.out);
      const { out } = await said(objects, 'why 10.60.1.9');
      assert.equal(/Warning: .*shared gateway.*routingViaHost/.test(out), warns, out);
    });
});

describe('why, for an address in a network that nothing advertises', () => {
  const objects = [...base, web, peering()];
  const selectingNone = advertisements({
    networkSelectors: [
      {
        networkSelectionType: 'ClusterUserDefinedNetworks',
        clusterUserDefinedNetworkSelector: { networkSelector: { matchLabels: { a: 'b' } } },
      },
    ],
  });

  it('names the network, and exits with 1', async () => {
    const { code, err } = await said([...objects, selectingNone], 'why 10.60.1.9');
    assert.equal(code, 1);
    assert.match(err, /network gold, which nothing advertises/);
  });

  it('does not say so if the RouteAdvertisements are unknown', async () => {
    const { out, err } = await said(objects, 'why 10.60.1.9');
    assert.doesNotMatch(out + err, /nothing advertises/);
  });
});
