/** Nodes, EgressIPs and probes as the watcher reports them, for tests that stand in for it. */
import { parseAddress } from '../core/address.ts';
import type { Labels } from '../core/annotations.ts';
import { must } from '../core/assert.ts';
import { cloudName } from '../core/cloud-private-ip.ts';
import type {
  CloudPrivateIPConfig,
  EgressIP,
  Fact,
  Item,
  LabelSelector,
  Node,
} from '../core/events/fact.ts';

export const ASSIGNABLE = 'k8s.ovn.org/egress-assignable';

/** A ready node, of which nothing else is known. */
export function bareNode(name: string, more: Partial<Node> = {}): Node {
  const unknown = { labels: {}, annotations: {}, providerID: '', internalIPs: [] };
  return { name, uid: `uid-${name}`, ready: true, ...unknown, ...more };
}

interface NodeGiven extends Partial<Node> {
  /** The first three parts of its address. */
  readonly network?: string;
  /** Further host CIDRs. */
  readonly hosts?: readonly string[];
}

/** A labelled node of 10.0.0.0/24 that lacks nothing; `last` is the last part of its address. */
export function node(name: string, last: number, given: NodeGiven = {}): Node {
  const { network = '10.0.0', hosts = [], ...more } = given;
  const primary = `${network}.${last}/24`;
  const annotations = {
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: primary }),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`10.128.${last}.0/24`] }),
    'k8s.ovn.org/host-cidrs': JSON.stringify([primary, ...hosts]),
  };
  return bareNode(name, { labels: { [ASSIGNABLE]: '' }, annotations, ...more });
}

export const seen = (one: Node): Fact => ({ kind: 'NodeObserved', node: one });

export function egressIP(
  name: string,
  addresses: readonly string[],
  more: Partial<EgressIP> = {},
): Fact {
  const base = { name, uid: `uid-${name}`, createdMs: 0, items: [], annotations: {} };
  return { kind: 'EgressIPObserved', egressIP: { ...base, addresses, ...more } };
}

export const where = (matchLabels: Labels): LabelSelector => ({
  matchLabels,
  matchExpressions: [],
});

/** The status that follows from these placements of a decision. */
export const itemsOf = (placements: readonly { address: string; node: string }[] = []): Item[] =>
  placements.map((one) => ({ egressIP: one.address, node: one.node }));

export function configObserved(address: string, more: Partial<CloudPrivateIPConfig>): Fact {
  const name = cloudName(must(parseAddress(address), address));
  const base = { name, uid: `uid-${name}`, owner: 'x', node: '', statusNode: '', assigned: '' };
  return {
    kind: 'CloudPrivateIPConfigObserved',
    config: { ...base, message: '', sinceMs: 0, deleting: false, ...more },
  };
}

export const probe = (name: string, reachable: boolean, because = ''): Fact => ({
  kind: 'ReachabilityObserved',
  name,
  uid: `uid-${name}`,
  reachable,
  because: because || (reachable ? 'port 9107 answered' : 'port 9107 silent for 3 probes'),
});

export const synced = (probing: 'off' | 'grpc' = 'off'): Fact => ({
  kind: 'Synced',
  kinds: ['nodes', 'egressips', 'cloudprivateipconfigs'],
  probing,
});
