/** `sluice check`: what slows a failover. */
import assert from 'node:assert/strict';
import { ANNOUNCEMENTS, FORWARDING, OWN_PODS, PROBE_POLICIES } from '../../analysis/failover.ts';
import { failoverFindings } from '../../cli/check/failover.ts';
import {
  BRIDGE_EGRESS_IPS,
  EGRESS_ASSIGNABLE,
  HOST_CIDRS,
  type Labels,
  NODE_SUBNETS,
  PRIMARY_IFADDR,
  REMOVED_LABEL,
} from '../../core/annotations.ts';
import { claimLabels } from '../../core/events/claims.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { type WayName, wayOf } from '../../core/ways.ts';

interface Case {
  readonly egressIPs?: readonly object[];
  readonly nodes?: readonly object[];
  readonly policies?: readonly object[];
  readonly segmentation?: string;
  readonly ipForwarding?: string;
  readonly env?: Labels;
  readonly way?: WayName;
  readonly isCloud?: boolean;
  readonly forbidden?: RegExp;
}

type Cases = Readonly<Record<string, readonly [Case, RegExp]>>;

const NAME: string = 'kubernetes.io/metadata.name';
const COMPONENT: string = 'app.kubernetes.io/component';
const MANAGER: string = '/apis/apps/v1/namespaces/ovn-kubernetes/deployments/ovnkube-control-plane';
const assignable: Labels = { [EGRESS_ASSIGNABLE]: '' };

const answer = (body: unknown, status: number = 200): KubeAnswer => ({
  status,
  body,
  message: `status ${status}`,
  retryAfterMs: 0,
});

const node = (n: number, labels: Labels = assignable, more: Labels = {}): object => ({
  metadata: {
    name: `w${n}`,
    labels,
    annotations: {
      [PRIMARY_IFADDR]: JSON.stringify({ ipv4: `192.0.2.${n}/24`, ipv6: `2001:db8::${n}/64` }),
      [NODE_SUBNETS]: JSON.stringify({ default: [`10.244.${n}.0/24`, `fd00:${n}::/64`] }),
      ...more,
    },
  },
});

const egressIP = (spec: object, items: readonly object[] = []): object => ({
  metadata: { name: 'web' },
  spec: { egressIPs: ['192.0.2.100'], namespaceSelector: {}, ...spec },
  status: { items },
});

/** Each page of a list has one object. */
function serve(given: Case, path: string): KubeAnswer {
  if (given.forbidden?.test(path)) return answer(undefined, 403);
  if (path === '/api/v1/namespaces/ops') return answer({ metadata: { labels: { [NAME]: 'ops' } } });
  const gatewayConfig = { ipForwarding: given.ipForwarding };
  const spec = { defaultNetwork: { ovnKubernetesConfig: { gatewayConfig } } };
  if (path.endsWith('/networks/cluster')) return answer({ metadata: { name: 'cluster' }, spec });
  if (path.includes('/nodenetworkstates')) return answer(undefined, 404);
  const lists: Readonly<Record<string, readonly object[]>> = {
    [EGRESSIPS]: given.egressIPs ?? [],
    [NODES]: given.nodes ?? [node(1)],
    '/apis/networking.k8s.io/v1/namespaces/ops/networkpolicies': given.policies ?? [],
  };
  const [collection = '', query] = path.split('?');
  const all = lists[collection];
  assert.ok(all, path);
  const index = Number(new URLSearchParams(query).get('continue'));
  const next = index + 1 < all.length ? String(index + 1) : '';
  return answer({ items: all.slice(index, index + 1), metadata: { continue: next } });
}

async function findingIn(given: Case, wanted: string): Promise<string> {
  const { env = {}, way = 'assist', isCloud = false, segmentation } = given;
  const containers = [{ env: [{ name: 'OVN_NETWORK_SEGMENTATION_ENABLE', value: segmentation }] }];
  const manager = answer({ spec: { template: { spec: { containers } } } });
  const answers = new Map(segmentation === undefined ? [] : [[MANAGER, manager]]);
  const pods = ['watcher', 'aws-sync'].map((name) => ({
    metadata: { labels: { [COMPONENT]: name } },
  }));
  const settings = { way: wayOf(way), env, release: { namespace: 'ops', name: 'sluice', pods } };
  const findings = await failoverFindings(
    async (path) => serve(given, path),
    answers,
    { isCloud },
    settings,
  );
  const found = findings.find(({ check }) => check === wanted);
  return found === undefined ? '' : `${found.state}: ${found.detail}; ${found.advice}`;
}

function describeCheck(check: string, cases: Cases): void {
  describe(`the check of ${check}`, () => {
    for (const [title, [given, expected]] of Object.entries(cases))
      it(title, async () => assert.match(await findingIn(given, check), expected));
  });
}

const allBut = (name: string): object =>
  egressIP({
    namespaceSelector: { matchExpressions: [{ key: NAME, operator: 'NotIn', values: [name] }] },
  });
const claimed: object = {
  ...egressIP({}),
  metadata: {
    name: 'claim.ops.pay',
    labels: {
      [claimLabels.name]: 'pay',
      [claimLabels.namespace]: 'ops',
      [claimLabels.namespaceUid]: 'uid',
      [claimLabels.range]: 'dmz',
    },
  },
};

describeCheck(OWN_PODS, {
  'prints the exclusion for an EgressIP on a later page': [
    { egressIPs: [allBut('ops'), allBut('shop')] },
    /^warning: .* EgressIP web, so .*NotIn, values: \["ops"\]\} to spec.namespaceSelector/,
  ],
  'accepts that exclusion': [{ egressIPs: [allBut('ops')] }, /^ok/],
  'refers to the claim that owns the EgressIP': [
    { egressIPs: [claimed] },
    /podSelector.* of the claim$/,
  ],
  'accepts an egress IP for aws-sync': [
    { egressIPs: [egressIP({ podSelector: { matchLabels: { [COMPONENT]: 'aws-sync' } } })] },
    /^ok/,
  ],
  'does not judge a trafficSelector': [
    { egressIPs: [egressIP({ trafficSelector: {} })] },
    /^unknown/,
  ],
  'needs the namespace': [{ forbidden: /ops$/ }, /^unknown: status 403/],
  'needs every page': [
    { egressIPs: [allBut('ops'), allBut('shop')], forbidden: /continue=1/ },
    /^unknown/,
  ],
  'is left out with bgp-only': [{ egressIPs: [egressIP({})], way: 'never' }, /^$/],
});

const IPV6: string = '2001:db8::100';
const waiting: Case = { egressIPs: [egressIP({ egressIPs: [IPV6] })] };
const hosted: Case = {
  egressIPs: [egressIP({ egressIPs: [IPV6] }, [{ egressIP: IPV6, node: 'w1' }])],
};
const listed: Case = {
  ...hosted,
  nodes: [node(1, assignable, { [BRIDGE_EGRESS_IPS]: `["${IPV6}"]` }), node(2)],
};

describeCheck(ANNOUNCEMENTS, {
  'warns without segmentation': [
    { ...waiting, segmentation: '' },
    /^warning: .* of web .*enableNetworkSegmentation=true/,
  ],
  'warns in spite of an old list': [{ ...listed, segmentation: 'false' }, /^warning/],
  'warns if only the nodes show the lack': [hosted, /^warning: no node lists/],
  'accepts segmentation': [{ ...listed, segmentation: 'true' }, /^ok/],
  'gives no all-clear without evidence': [waiting, /^unknown/],
  'needs the nodes': [{ ...listed, forbidden: /nodes/ }, /^unknown: status 403/],
  'needs the EgressIPs': [{ forbidden: /egressips/ }, /^unknown: status 403/],
  'ignores IPv4': [{ egressIPs: [egressIP({})], segmentation: '' }, /^$/],
  'ignores secondary networks': [
    { egressIPs: [egressIP({ egressIPs: ['2001:db8:1::1'] })], segmentation: '' },
    /^$/,
  ],
  'is left out in a cloud': [{ ...hosted, isCloud: true }, /^$/],
});

const policy = (rule: object, component: string = 'watcher'): object => ({
  spec: {
    podSelector: { matchLabels: { [COMPONENT]: component } },
    policyTypes: ['Egress'],
    egress: [rule],
  },
});
const allowing = (...cidrs: readonly string[]): object =>
  policy({
    ports: [{ protocol: 'TCP', port: 9107 }],
    to: cidrs.map((cidr) => ({ ipBlock: { cidr } })),
  });
const onlyHosts: object = allowing('192.0.2.0/24');
const onlyAgents: object = allowing('10.244.0.0/16');
const onlyFirst: Case = { policies: [allowing('192.0.2.0/24', '10.244.1.0/24')] };

describeCheck(PROBE_POLICIES, {
  'asks for the pod network': [
    { policies: [onlyHosts] },
    /^warning: .* w1 \(10.244.1.2 port 9107\); add the pod network to networkPolicies.nodeCidrs/,
  ],
  'asks for the network of the nodes': [
    { policies: [onlyAgents] },
    /^warning: .*add the network of the nodes to/,
  ],
  'adds up policies': [{ policies: [onlyHosts, onlyAgents] }, /^ok/],
  'accepts one of two families': [{ policies: [allowing('::/0')] }, /^ok/],
  'ignores the policies of other pods': [{ policies: [policy({}, 'ui'), onlyHosts] }, /^warning/],
  'accepts a namespace without policies': [{}, /^ok/],
  'accepts a range of ports': [
    { policies: [policy({ ports: [{ protocol: 'TCP', port: 9000, endPort: 9200 }] })] },
    /^ok/,
  ],
  'ignores UDP': [{ policies: [policy({ ports: [{ protocol: 'UDP' }] })] }, /^warning/],
  'follows an exception': [
    { policies: [policy({ to: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8'] } }] })] },
    /^warning/,
  ],
  'does not judge a namespaceSelector': [
    { policies: [policy({ to: [{ namespaceSelector: {} }] })] },
    /^unknown/,
  ],
  'ignores nodes that are not for egress': [{ ...onlyFirst, nodes: [node(1), node(2, {})] }, /^ok/],
  'includes a node whose label Sluice has removed': [
    { ...onlyFirst, nodes: [node(1), node(2, {}, { [REMOVED_LABEL]: '' })] },
    /^warning: .* w2/,
  ],
  'includes the nodes of a pool': [
    {
      ...onlyFirst,
      nodes: [node(1), node(2, { pool: 'a' })],
      egressIPs: [egressIP({ egressNodeSelector: { matchLabels: { pool: 'a' } } })],
    },
    /^warning: .* w2/,
  ],
  'warns before a node is labelled': [{ policies: [onlyHosts], nodes: [node(1, {})] }, /^warning/],
  'uses the port of the watcher': [
    { ...onlyFirst, env: { SLUICE_PROBES: 'tcp' } },
    /^warning: .* port 9\)/,
  ],
  'ignores hosts without a host port': [
    { policies: [onlyAgents], env: { SLUICE_PROBE_HOST_PORT: '0' } },
    /^ok/,
  ],
  'ignores hosts outside the probed networks': [
    { policies: [onlyAgents], env: { SLUICE_PROBE_HOST_CIDRS: '198.51.100.0/24' } },
    /^ok/,
  ],
  'is left out without probes': [{ policies: [onlyHosts], env: { SLUICE_PROBES: 'off' } }, /^$/],
  'needs valid settings': [{ env: { SLUICE_PROBE_PORT: 'x' } }, /^unknown: .*SLUICE_PROBE_PORT/s],
  'needs the policies': [{ forbidden: /networkpolicies/ }, /^unknown: status 403/],
});

const onSecondary: Case = {
  nodes: [node(1, assignable, { [HOST_CIDRS]: '["192.0.2.1/24", "172.20.0.2/24"]' })],
  egressIPs: [egressIP({ egressIPs: ['172.20.0.50'] }, [{ egressIP: '172.20.0.50', node: 'w1' }])],
};

describeCheck(FORWARDING, {
  'warns where OpenShift restricts it': [onSecondary, /^warning: 172.20.0.50 .* w1, .*Global/],
  'is silent where it is on': [{ ...onSecondary, ipForwarding: 'Global' }, /^$/],
  'is unknown without the right': [{ ...onSecondary, forbidden: /networks\// }, /^unknown/],
  'needs no right without a secondary network': [{ forbidden: /networks\// }, /^$/],
});
