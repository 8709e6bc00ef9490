/** The small clusters of the model check: all variants of each node and each EgressIP. */
import type { Fact, Node } from '../../../core/events/fact.ts';

export interface NodeChoice {
  readonly zone: 'p' | 'q';
  readonly ready: boolean;
  /** It is on a second network, 10.1.0.0/24. */
  readonly secondary: boolean;
  /** How many addresses fit; only on a cloud. */
  readonly capacity: number;
  readonly cordoned?: true;
}

export interface EgressIPChoice {
  readonly wants: readonly string[];
  /** '' = every node. */
  readonly zone: 'p' | 'q' | '';
}

export interface ModelCluster {
  readonly name: string;
  readonly cloud: boolean;
  readonly nodes: readonly string[];
  readonly egressIPs: readonly string[];
  /** The first of each means that it does not exist. */
  readonly nodeChoices: readonly (NodeChoice | undefined)[];
  readonly egressIPChoices: readonly (EgressIPChoice | undefined)[];
}

/** Which choice each node and each EgressIP is of. */
export interface ModelState {
  readonly nodes: readonly number[];
  readonly egressIPs: readonly number[];
}

const nodeOf = (zone: 'p' | 'q', ready = true, secondary = false, capacity = 99): NodeChoice => ({
  zone,
  ready,
  secondary,
  capacity,
});

const [a, b, c, s] = ['10.0.0.100', '10.0.0.101', '10.0.0.102', '10.1.0.100'] as const;

/** Contested addresses, two addresses of one EgressIP, selectors and a second network. */
export const bare: ModelCluster = {
  name: 'bare metal',
  cloud: false,
  nodes: ['k', 'l', 'm', 'n'],
  egressIPs: ['x', 'y', 'z'],
  nodeChoices: [
    undefined,
    nodeOf('p'),
    { ...nodeOf('q'), cordoned: true },
    nodeOf('p', false),
    nodeOf('p', true, true),
    nodeOf('q', true, true),
  ],
  egressIPChoices: [
    undefined,
    { wants: [a], zone: 'p' },
    { wants: [a, b], zone: '' },
    { wants: [b, c, s], zone: '' },
    { wants: [s, c], zone: 'q' },
    { wants: [c, a], zone: 'p' },
  ],
};

/** Low capacity, and no shared requests, so that the optimum is well defined. */
export const cloud: ModelCluster = {
  name: 'a cloud',
  cloud: true,
  nodes: ['k', 'l', 'm', 'n'],
  egressIPs: ['x', 'y', 'z'],
  nodeChoices: [
    undefined,
    nodeOf('p', true, false, 1),
    nodeOf('q', true, false, 1),
    nodeOf('p', true, false, 2),
    nodeOf('q', true, false, 3),
    nodeOf('p', false, false, 2),
  ],
  egressIPChoices: [
    undefined,
    { wants: ['1'], zone: '' },
    { wants: ['1', '2'], zone: '' },
    { wants: ['1', '2'], zone: 'p' },
    { wants: ['2', '3'], zone: 'q' },
    { wants: ['1', '2', '3'], zone: '' },
  ],
};

/** Small enough that every state and every step is tried. */
export const small = (cluster: ModelCluster): ModelCluster => ({
  ...cluster,
  name: `${cluster.name}, small`,
  nodes: cluster.nodes.slice(0, 2),
  egressIPs: cluster.egressIPs.slice(0, 2),
});

/** Smaller still: a few of the choices only. */
export const tiny = (cluster: ModelCluster): ModelCluster => ({
  ...small(cluster),
  name: `${cluster.name}, tiny`,
  nodeChoices: cluster.nodeChoices.slice(0, 4),
  egressIPChoices: cluster.egressIPChoices.slice(0, 4),
});

/** On a cloud the addresses of each EgressIP are its own. */
export const wantsOf = (
  cluster: ModelCluster,
  egressIP: number,
  choice: EgressIPChoice,
): readonly string[] =>
  cluster.cloud
    ? choice.wants.map((text) => `10.0.0.${100 + egressIP * 10 + Number(text)}`)
    : choice.wants;

export function nodeFact(
  cluster: ModelCluster,
  index: number,
  choice: NodeChoice | undefined,
): Fact {
  const name = cluster.nodes[index] ?? '';
  if (choice === undefined) return { kind: 'NodeDeleted', name, uid: `uid-${name}` };
  return { kind: 'NodeObserved', node: nodeOn(name, index + 1, choice) };
}

function nodeOn(name: string, host: number, choice: NodeChoice): Node {
  const { zone, ready, secondary, capacity, cordoned } = choice;
  const hosts = [`10.0.0.${host}/24`, ...(secondary ? [`10.1.0.${host}/24`] : [])];
  const interfaces = [{ ifaddr: { ipv4: '10.0.0.0/24' }, capacity: { ip: capacity } }];
  return {
    name,
    uid: `uid-${name}`,
    labels: { zone },
    ready,
    ...(cordoned && { cordoned }),
    providerID: '',
    internalIPs: [],
    annotations: {
      'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: hosts[0] }),
      'k8s.ovn.org/node-subnets': JSON.stringify({ default: `10.128.${host}.0/24` }),
      'k8s.ovn.org/host-cidrs': JSON.stringify(hosts),
      'cloud.network.openshift.io/egress-ipconfig': JSON.stringify(interfaces),
    },
  };
}

export function egressIPFact(
  cluster: ModelCluster,
  index: number,
  choice: EgressIPChoice | undefined,
): Fact {
  const name = cluster.egressIPs[index] ?? '';
  const uid = `uid-${name}`;
  if (choice === undefined) return { kind: 'EgressIPDeleted', name, uid };
  const matchLabels: Record<string, string> = choice.zone === '' ? {} : { zone: choice.zone };
  const nodeSelector = { matchLabels, matchExpressions: [] };
  const addresses = wantsOf(cluster, index, choice);
  const base = { name, uid, createdMs: index, items: [], annotations: {} };
  return { kind: 'EgressIPObserved', egressIP: { ...base, addresses, nodeSelector } };
}
