/** Which TCP connections to nodes the NetworkPolicies of a namespace allow a pod. */
import { type Address, contains, parseCidr } from '../../core/address.ts';
import type { Labels } from '../../core/annotations.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { labelSelectorOf } from '../../core/kube-object.ts';
import { compile } from '../../core/selector.ts';

export type Access = 'allowed' | 'denied' | 'unclear';

/** The result is undefined if no policy limits the connections that the pod opens. */
export function egressRulesOf(
  specs: readonly unknown[],
  pod: Labels,
): readonly unknown[] | undefined {
  const selecting = specs
    .filter((spec) => listOf(property(spec, 'policyTypes')).includes('Egress'))
    .filter((spec) => compile(labelSelectorOf(property(spec, 'podSelector'))).matches(pod));
  if (selecting.length === 0) return undefined;
  return selecting.flatMap((spec) => listOf(property(spec, 'egress')));
}

/** One of the addresses is enough, because a probe tries all of them. */
export function accessTo(
  rules: readonly unknown[],
  addresses: readonly Address[],
  port: number,
): Access {
  const destinations = rules
    .filter((rule) => hasPort(rule, port))
    .map((rule) => listOf(property(rule, 'to')));
  if (destinations.some((to) => to.length === 0)) return 'allowed';
  const peers = destinations.flat();
  if (addresses.some((address) => peers.some((peer) => hasAddress(peer, address))))
    return 'allowed';
  // OVN-Kubernetes can count the addresses of nodes as those of a namespace.
  const hasNamespaces = peers.some((peer) => property(peer, 'namespaceSelector') !== undefined);
  return hasNamespaces ? 'unclear' : 'denied';
}

function hasPort(rule: unknown, port: number): boolean {
  const entries = listOf(property(rule, 'ports'));
  if (entries.length === 0) return true;
  return entries.some((entry) => {
    if (property(entry, 'protocol') !== 'TCP') return false;
    const first = property(entry, 'port');
    if (first === undefined) return true;
    const last = property(entry, 'endPort') ?? first;
    return Number(first) <= port && port <= Number(last);
  });
}

function hasAddress(peer: unknown, address: Address): boolean {
  const covers = (text: unknown): boolean => {
    const cidr = parseCidr(textOf(text));
    return cidr !== undefined && contains(cidr, address);
  };
  const exceptions = listOf(property(peer, 'ipBlock', 'except'));
  return covers(property(peer, 'ipBlock', 'cidr')) && !exceptions.some(covers);
}
