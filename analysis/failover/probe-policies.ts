/** Whether network policies let the watcher probe the agent and the host of each egress node. */
import { type Address, type Cidr, contains } from '../../core/address.ts';
import type { Labels } from '../../core/annotations.ts';
import type { EgressIP, Node } from '../../core/events/fact.ts';
import {
  labelsWithRemoved,
  managementAddresses,
  primaryIfaddr,
} from '../../core/node-annotations.ts';
import { compile, defaultSelector } from '../../core/selector.ts';
import { count, list } from '../../core/sentences.ts';
import { type Finding, ok, unknown, warning } from '../check.ts';
import { accessTo, egressRulesOf } from './egress-rules.ts';

export const PROBE_POLICIES: string = 'network policies';

interface Watcher {
  readonly labels: Labels;
  readonly port: number;
  /** With 0, no host is probed. */
  readonly hostPort: number;
  /** Without any, hosts are probed in all networks. */
  readonly hostCidrs: readonly Cidr[];
}

interface Destination {
  readonly name: string;
  readonly network: string;
  readonly addresses: readonly Address[];
  readonly port: number;
}

/** `specs` are those of all NetworkPolicies in the watcher's namespace. */
export function probePoliciesFinding(
  specs: readonly unknown[],
  watcher: Watcher,
  nodes: readonly Node[],
  egressIPs: readonly EgressIP[],
): Finding {
  const rules = egressRulesOf(specs, watcher.labels);
  if (rules === undefined) return ok(PROBE_POLICIES, 'no NetworkPolicy limits the probes');
  const probed = egressNodesOf(nodes, egressIPs);
  const destinations = probed.flatMap((node) => destinationsOf(node, watcher));
  if (destinations.length === 0) return unknown(PROBE_POLICIES, 'no node has an address to probe');
  const { denied, unclear } = Object.groupBy(destinations, ({ addresses, port }) =>
    accessTo(rules, addresses, port),
  );
  if (denied !== undefined) {
    const networks = [...new Set(denied.map(({ network }) => network))].join(' and ');
    const advice = `add ${networks} to networkPolicies.nodeCidrs, or to your own NetworkPolicy`;
    return warning(PROBE_POLICIES, `the watcher may not probe ${namesOf(denied)}`, advice);
  }
  if (unclear !== undefined)
    return unknown(PROBE_POLICIES, `only a namespaceSelector may allow ${namesOf(unclear)}`);
  return ok(PROBE_POLICIES, `the watcher may probe ${count(probed.length, 'node')}`);
}

/** Until the first egress node is chosen, any node may become one. */
function egressNodesOf(nodes: readonly Node[], egressIPs: readonly EgressIP[]): readonly Node[] {
  const all = [defaultSelector, ...egressIPs.map(({ nodeSelector }) => nodeSelector)].map(compile);
  const distinct = new Map(all.map((selector) => [selector.text, selector]));
  const chosen = nodes.filter((node) => {
    const labels = labelsWithRemoved(node);
    return distinct.values().some((selector) => selector.matches(labels));
  });
  return chosen.length > 0 ? chosen : nodes;
}

function destinationsOf({ name, annotations }: Node, watcher: Watcher): readonly Destination[] {
  const isProbed = (address: Address): boolean =>
    watcher.hostCidrs.length === 0 || watcher.hostCidrs.some((cidr) => contains(cidr, address));
  const primary = primaryIfaddr(annotations).value?.cidrs ?? [];
  const agent: Destination = {
    name: `the agent of ${name}`,
    network: 'the pod network',
    addresses: managementAddresses(annotations).value ?? [],
    port: watcher.port,
  };
  const host: Destination = {
    name: `the host of ${name}`,
    network: 'the network of the nodes',
    addresses: primary.map(({ address }) => address).filter(isProbed),
    port: watcher.hostPort,
  };
  return [agent, host].filter(({ addresses, port }) => addresses.length > 0 && port !== 0);
}

const namesOf = (destinations: readonly Destination[]): string =>
  list(
    destinations.map(({ name, addresses, port }) => `${name} (${addresses[0]?.text} port ${port})`),
  );
