/**
 * `status` and `why` name the first broken link between a RouteAdvertisements and its neighbors.
 */
import assert from 'node:assert/strict';
import { FRR_NAMESPACE } from '../../../core/kinds.ts';
import { awsObjects, egressIP } from './aws-dump.ts';
import { frrObject, node, objectOf, said, verdictOn, webNamespace } from './hand-written.ts';

const PEER = '192.0.2.254';
const SUBNET = '10.50.0.0/16';
const both = [1, 2];
const subnetOf = (index: number): string => `10.128.${index}.0/24`;

function advertisements(changes: object = {}, message = '', generation = 1): object[] {
  const networkSelectors = [{ networkSelectionType: 'DefaultNetwork' }];
  const spec = { advertisements: ['PodNetwork'], networkSelectors, ...changes };
  const conditions = [
    { type: 'Accepted', status: message ? 'False' : 'True', message, observedGeneration: 1 },
  ];
  const rest = { spec, status: { conditions } };
  return [objectOf('k8s.ovn.org/v1', 'RouteAdvertisements', 'out', rest, { generation })];
}

function source(name: string, host = '', namespace = FRR_NAMESPACE): object {
  const nodeSelector = host ? { matchLabels: { 'kubernetes.io/hostname': host } } : {};
  const bgp = { routers: [{ asn: 65001, neighbors: [{ address: PEER, asn: 65000 }] }] };
  return frrObject('FRRConfiguration', name, { spec: { nodeSelector, bgp } }, { namespace });
}

function copy(
  index: number,
  {
    prefix = subnetOf(index),
    namespace = FRR_NAMESPACE,
    from = 'tor',
    peer = { address: PEER } as object,
  } = {},
): object {
  const neighbors = [{ ...peer, toAdvertise: { allowed: { prefixes: [prefix] } } }];
  const spec = { bgp: { routers: [{ asn: 65001, neighbors }] } };
  const annotations = { 'k8s.ovn.org/route-advertisements': `out/${from}/n${index}` };
  const name = `ovnk-generated-${from}-${index}`;
  return frrObject('FRRConfiguration', name, { spec }, { namespace, annotations });
}

function report(index: number, changes: object = {}): object {
  const runningConfig = `router bgp 65001\n  network ${subnetOf(index)}\n  network ${SUBNET}\n`;
  const status = { lastConversionResult: 'success', runningConfig, ...changes };
  return frrObject('FRRNodeState', `n${index}`, { status }, { namespace: undefined });
}

function session(index: number, bgpStatus = 'Established', changes: object = {}): object {
  const status = { node: `n${index}`, peer: PEER, bgpStatus, ...changes };
  return frrObject('BGPSessionState', `n${index}`, { status });
}

function network(conditions: readonly object[] = []): object {
  const spec = { network: { topology: 'Layer2', layer2: { role: 'Primary', subnets: [SUBNET] } } };
  const rest = { spec, status: { conditions } };
  return objectOf('k8s.ovn.org/v1', 'ClusterUserDefinedNetwork', 'cluster-udn-prod', rest);
}

const healthy = {
  nodes: both.map((index) => node(index)),
  advertisements: advertisements(),
  sources: [source('tor')],
  copies: both.map((index) => copy(index)),
  reports: both.map((index) => report(index)),
  sessions: both.map((index) => session(index)),
  others: [] as object[],
};
type Changes = Partial<typeof healthy>;
const cluster = (changes: Changes): object[] => Object.values({ ...healthy, ...changes }).flat();

const layer2: Changes = {
  advertisements: advertisements({
    networkSelectors: [{ networkSelectionType: 'ClusterUserDefinedNetworks' }],
  }),
  copies: both.map((index) => copy(index, { prefix: SUBNET })),
  others: [network()],
};
const noVrf = (name: string): string => `FRRConfiguration "${name}" has no VRF matching`;
const withMetalLB = [source('tor'), source('metallb-n1', 'n1')];
const oneDown = [session(1), session(2, 'Active')];
const allDown = both.map((index) => session(index, 'Active'));

function finds(title: string, verdict: string, text: RegExp, changes: Changes): void {
  it(title, async () => {
    assert.equal(await verdictOn(cluster(changes)), verdict);
    const { code, out, err } = await said(cluster(changes), 'why routeadvertisements/out');
    assert.match(out, text, out + err);
    assert.equal(code, Number.parseInt(verdict, 10));
  });
}

describe('a RouteAdvertisements that is not accepted', () => {
  const refused = '1 AdvertisementsRefused';
  finds('names the default VRF', refused, /not accepted: FRRConf[^]*remove targetVRF/, {
    advertisements: advertisements({ targetVRF: 'default' }, noVrf('tor')),
  });
  finds('names a VRF without a router', refused, /vrf of a router \(unset\)/, {
    advertisements: advertisements({ targetVRF: 'red' }, noVrf('tor')),
  });
  finds('is wrongly blamed for its VRF', refused, /neighbor in the address family/, {
    advertisements: advertisements({}, noVrf('tor')),
  });
  finds("selects MetalLB's", refused, /leave out MetalLB's/, {
    advertisements: advertisements({}, noVrf('metallb-n1')),
    sources: withMetalLB,
  });
  finds('selects a secondary network', refused, /role Primary/, {
    advertisements: advertisements({}, '"a" is not the default nor a primary network'),
  });
  finds('selects no source, beside an assigned address', refused, /the labels that frrConf/, {
    advertisements: advertisements(
      { advertisements: ['EgressIP'], frrConfigurationSelector: { matchLabels: { a: 'b' } } },
      'pending',
    ),
    others: [egressIP('web', { '192.0.2.50': 'n1' })],
  });
  finds('was edited since', '1 AdvertisementsNotJudged', /no status for this spec/, {
    advertisements: advertisements({}, '', 2),
  });

  it('cannot send escapes to the terminal', async () => {
    const objects = cluster({ advertisements: advertisements({}, 'bad\u001b[2J') });
    for (const line of ['status', 'why ra/out']) {
      const { out } = await said(objects, line);
      assert.ok(out.includes('bad') && !out.includes('\u001b'), out);
    }
  });
});

describe('the copies of a RouteAdvertisements', () => {
  finds('work', '3', /loaded +ok.*\nestablished +ok +2 of 2/, {});
  finds('are unknown', '3', /copied +unknown/, { sources: [], copies: [] });
  finds('lack a node', '1 CopyMissing', /missing for n2[^]*established +skipped/, {
    copies: [copy(1)],
    sessions: allDown,
  });
  finds('may lack a node with dynamic allocation', '3', /copied +ok +for 1 node/, {
    ...layer2,
    copies: [copy(1)],
    others: [network([{ type: 'NodesSelected' }])],
  });
  finds('have no node', '1 NoNodeConfigured', /correct nodeSelector/, {
    sources: [source('tor', 'n9')],
    copies: [],
  });
  finds('leave out the pods of a node', '3 NotRouterNodes', /selects n2/, {
    sources: [source('tor', 'n1')],
    copies: [copy(1)],
  });
  const web = egressIP('web', { '192.0.2.50': 'n1' });
  const egress = {
    advertisements: advertisements({ advertisements: ['EgressIP'] }),
    copies: [],
    reports: [],
    others: [web, webNamespace],
  };
  const copies = [copy(1, { prefix: '192.0.2.50/32' })];
  finds('have an egress IP only for its node', '3', /copied +ok/, { ...egress, copies });
  finds('lack an egress IP', '1 NotAdvertised', /no copy has 192.0.2.50 on n1/, egress);
  finds('may lack one of unknown namespaces', '3', /copied +unknown/, { ...egress, others: [web] });
  it('count in the answer about an egress IP without a route', async () => {
    for (const [changes, text] of [
      [egress, /no BGP route: no FRRConfiguration .* for n1 has it/],
      [{ ...egress, copies, sessions: allDown }, /routeadvertisements\/out .*192.0.2.50/],
    ] as const) {
      const { code, out } = await said(cluster(changes), 'why web');
      assert.match(out, text);
      assert.equal(code, 1);
    }
  });
  finds("include MetalLB's", '3 SelectsMetalLB', /also selects metallb-n1/, {
    sources: withMetalLB,
    copies: [...healthy.copies, copy(1, { from: 'metallb-n1' })],
  });
  for (const namespace of ['default', 'metallb-system'])
    finds(`are in ${namespace}`, '1 WrongFRRNamespace', /tor to the namespace openshift-frr/, {
      sources: [source('tor', '', namespace)],
      copies: both.map((index) => copy(index, { namespace })),
    });
  finds('are not misplaced without proof', '3', /loaded +unknown.*\nestablished +unknown/, {
    sources: [source('tor', '', 'frr')],
    copies: both.map((index) => copy(index, { namespace: 'frr' })),
    reports: [],
    sessions: [],
  });
  finds('miss a node with another hostname', '1 HostnameDiffers', /copy for n2/, {
    nodes: [node(1), node(2, { hostname: 'short' })],
  });
  for (const [key, text] of Object.entries({
    lastConversionResult: /n2 reports "failed: two ASNs"/,
    lastReloadResult: /n2 reports a failed reload/,
  }))
    finds(`fail by ${key}`, '1 FRRRefuses', text, {
      reports: [report(1), report(2, { [key]: 'failed: two ASNs' })],
    });
  for (const [what, lastReloadResult, advice] of [
    ['a syntax error', 'vtysh failed to process new configuration', /read lastReloadResult/],
    ['a refused line', 'Lines To Add', /logs POD -c reloader/],
  ] as const)
    finds(`lead to the text of ${what}`, '1 FRRRefuses', advice, {
      reports: [report(1), report(2, { lastReloadResult })],
    });
  finds('are not running', '1 PrefixNotLoaded', /n2 lacks 10.128.2.0/, {
    reports: [report(1), report(2, { runningConfig: 'end' })],
  });
  const pod = {
    spec: { nodeName: 'n1' },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
  const metadata = { namespace: FRR_NAMESPACE, labels: { app: 'frr-k8s' } };
  finds('find no frr-k8s on a node', '1 FRRNotRunning', /n2 has no ready pod/, {
    others: [objectOf('v1', 'Pod', 'frr', pod, metadata)],
  });
});

describe('the sessions of a RouteAdvertisements', () => {
  const lost = '1 PrefixWithoutSession';
  finds("lose a node's subnet", lost, /no route to 10.128.2.0\/24;/, { sessions: oneDown });
  finds('keep a path to Layer2', '3 SessionsDown', /1 of 2/, { ...layer2, sessions: oneDown });
  finds('count only in their VRF', lost, /not reported/, {
    sessions: [session(1), session(2, 'Established', { vrf: 'red' })],
  });
  finds('may be IPv6 or unnumbered', '3', /2 of 2/, {
    copies: [copy(1, { peer: { address: 'fd00::1' } }), copy(2, { peer: { interface: 'eth1' } })],
    sessions: [
      session(1, 'Established', { peer: 'fd00-0000-0000-0000-0000-0000-0000-0001' }),
      session(2, 'Established', { peer: 'eth1' }),
    ],
  });

  it('do not count on a node that is down', async () => {
    const nodes = [node(1, { ready: 'Unknown' }), node(2)];
    assert.match(
      await verdictOn(cluster({ ...layer2, nodes, sessions: oneDown })),
      /^1 PrefixWith/,
    );
  });

  it('refute an operator that reports Ready', async () => {
    const routing = objectOf('networking.openshift.io/v1beta1', 'BGPRouting', 'prod', {
      spec: { network: { name: 'prod', subnets: [SUBNET] } },
      status: { phase: 'Ready' },
    });
    const labels = { 'app.kubernetes.io/managed-by': 'bgp-cloud-connector' };
    const managed = (layer2.advertisements ?? []).map((object) => ({
      ...object,
      metadata: { name: 'out', uid: 'out', labels },
    }));
    const changes = { ...layer2, advertisements: managed, others: [network(), routing] };
    const partial = await said(cluster({ ...changes, sessions: oneDown }), 'why bgprouting/prod');
    const total = await said(cluster({ ...changes, sessions: allDown }), 'why bgprouting/prod');
    assert.deepEqual([partial.code, total.code], [3, 1], partial.out);
    assert.match(total.out, /reports Ready, but .* 0 of 2 sessions/);
  });

  it("refute the connector's config, also without the pods of frr-k8s", async () => {
    const objects = awsObjects(false)
      .map((object) => JSON.parse(JSON.stringify(object).replace('Established', 'Active')))
      .filter(({ kind }) => kind !== 'Pod' && kind !== 'EgressIP');
    assert.match(await verdictOn(objects), /^1 Degraded/);
  });

  it('count as unchecked where they are not in the files', async () => {
    const { out } = await said(cluster({ sessions: [] }), 'status -o json');
    const unchecked = JSON.stringify(JSON.parse(out).unchecked);
    assert.match(unchecked, /"RouteAdvertisements","lacks":\["bgpsessionstates"\]/);
  });
});

describe('a pod in an advertised network', () => {
  function podOnN2(spec: object = {}): object {
    const rest = { spec: { nodeName: 'n2', ...spec }, status: { podIPs: [{ ip: '10.128.2.5' }] } };
    return objectOf('v1', 'Pod', 'cart', rest, { namespace: 'web' });
  }
  const others = [webNamespace, podOnN2(), egressIP('web', { '192.0.2.50': 'n1' })];
  const misplaced = {
    sources: [source('tor', '', 'other')],
    copies: both.map((index) => copy(index, { namespace: 'other' })),
  };
  const withoutN2 = { sources: [source('tor', 'n1')], copies: [copy(1)] };
  const cases: readonly [title: string, changes: Changes, code: number, text: RegExp][] = [
    ['is reached through its node', {}, 3, /by routeadvertisements\/out[^]*through n2\.\n/],
    ['does not need another node', { sessions: [session(1, 'Idle'), session(2)] }, 3, /through n2/],
    ['needs the session of its node', { sessions: oneDown }, 1, /Problem: .*lacks a BGP session/],
    ['needs a router as its node', withoutN2, 1, /make the pod's node a router/],
    ['needs a copy that frr-k8s reads', misplaced, 1, /no route\.\n.*move the FRRConfiguration/],
    ['may have unknown sessions', { sessions: [] }, 3, /n2, if the BGP[^]*; not .*BGP sessions/],
    ['may have unknown routes', { sources: [], copies: [] }, 3, /routes are unknown/],
  ];
  for (const [title, changes, expected, text] of cases)
    it(title, async () => {
      for (const line of ['why pod/web/cart', 'why 10.128.2.5']) {
        const { code, out, err } = await said(cluster({ others, ...changes }), line);
        assert.match(out, text, out + err);
        assert.equal(code, expected, out);
        assert.equal(out.includes('Next:'), code !== 1, out);
      }
    });

  it('has its routes in the JSON about its namespace', async () => {
    const { out } = await said(cluster({ others, sessions: oneDown }), 'why ns/web -o json');
    const routes = [{ destination: 'IPv4', nodes: ['n1'], failingNodes: ['n2'] }];
    assert.deepEqual(JSON.parse(out).routedNetwork.routes, routes);
  });

  it('is not routed in the network of its host, or if only another network is', async () => {
    for (const changes of [
      { others: [webNamespace, podOnN2({ hostNetwork: true })] },
      { ...layer2, others: [...others, network()] },
    ]) {
      const { out } = await said(cluster(changes), 'why pod/web/cart -o json');
      assert.equal(JSON.parse(out).routedNetwork, undefined);
    }
  });

  it('has the routing and the forwarding that the connector is asked for', async () => {
    const api = 'networking.openshift.io/v1beta1';
    const routerNodeSelector = { 'kubernetes.io/hostname': 'n1' };
    const aws = { region: 'eu-west-1', routeServerIDs: ['rs-1'] };
    const spec = { platform: 'AWS', routerNodeSelector, bgp: { localASN: 65001 }, aws };
    const objects = [
      ...cluster(layer2),
      objectOf(api, 'BGPCloudConfiguration', 'cluster', { spec }),
      objectOf(api, 'BGPRouting', 'prod', {
        spec: { network: { name: 'prod', subnets: [SUBNET] } },
      }),
    ];
    const { out, err } = await said(objects, 'why 10.50.0.9');
    assert.match(out, /by bgprouting\/prod[^]*n1 is requested.*\n.*n2 is not requested/, out + err);
  });
});
