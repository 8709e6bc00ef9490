/** Whose address a wrong source is, and what in the cluster may cause a failed test. */
import { limitedSelectorOf } from '../../analysis/plan.ts';
import { matchesOf } from '../../analysis/why.ts';
import { canonicalAddress } from '../../core/address.ts';
import { HOST_CIDRS, type Labels } from '../../core/annotations.ts';
import { listOf, parseJson, property, textOf } from '../../core/json.ts';
import { podNetworksOf } from '../../core/pod-networks.ts';
import type { KubeObject } from '../../core/ports.ts';
import { compile } from '../../core/selector.ts';
import { list } from '../../core/sentences.ts';
import type { Reader, Subject } from './subject.ts';

const POLICIES = 'policy.networking.k8s.io/v1alpha1';

const addressesIn = (all: unknown, ...keys: string[]): readonly string[] =>
  listOf(all).map((one) => canonicalAddress(textOf(property(one, ...keys)).split('/')[0] ?? ''));

export const nodeWith = (nodes: readonly KubeObject[], address: string): string | undefined =>
  nodes.find(({ metadata, status }) =>
    [
      ...addressesIn(parseJson(textOf(property(metadata, 'annotations', HOST_CIDRS)))),
      ...addressesIn(property(status, 'addresses'), 'address'),
    ].includes(address),
  )?.metadata.name;

export function ownerOf(
  source: string,
  { all }: Subject,
  nodes: readonly KubeObject[],
  pod: KubeObject,
): string {
  const has = (key: string): boolean =>
    addressesIn(property(pod.status, key), 'ip').includes(source);
  const node = has('hostIPs') ? textOf(property(pod.spec, 'nodeName')) : nodeWith(nodes, source);
  const other = all.find(({ addresses }) => addressesIn(addresses).includes(source));
  if (other !== undefined) return `EgressIP ${other.name}`;
  if (node !== undefined) return `node ${node}`;
  const isAnnotated = podNetworksOf(pod).networks.some(({ addresses }) =>
    addresses.includes(source),
  );
  return has('podIPs') || isAnnotated ? 'the pod itself' : 'unknown';
}

/** What the owner of a wrong source suggests, by its first word. */
const suggestions: Readonly<Record<string, string>> = {
  node: 'a node sends with its own address: see the log of ovnkube-node there',
  the: 'the server is inside the cluster, or an egress node does not rewrite the source',
  unknown: 'NAT or a proxy on the way to the server may hide the source',
};

const matches = (selector: unknown, labels: Labels): boolean =>
  compile(limitedSelectorOf(selector ?? {})).matches(labels);

/** The collection below `/apis`, where NS is the namespace, and the kind. */
const blockers: readonly (readonly [string, string])[] = [
  ['networking.k8s.io/v1/NS/networkpolicies', 'NetworkPolicy'],
  ['k8s.ovn.org/v1/NS/egressfirewalls', 'EgressFirewall'],
  [`${POLICIES}/adminnetworkpolicies`, 'AdminNetworkPolicy'],
  [`${POLICIES}/baselineadminnetworkpolicies`, 'BaselineAdminNetworkPolicy'],
];
const rewriters: typeof blockers = [['k8s.ovn.org/v1/NS/egressservices', 'EgressService']];

/** Whether a policy of any of these kinds may concern the traffic that leaves the pod. */
function concerns(spec: unknown, namespace: Labels, pod: Labels): boolean {
  const [types, subject] = [property(spec, 'policyTypes'), property(spec, 'subject')];
  if (types !== undefined)
    return listOf(types).includes('Egress') && matches(property(spec, 'podSelector'), pod);
  const pods = property(subject, 'pods');
  return (
    (subject === undefined || listOf(property(spec, 'egress')).length > 0) &&
    matches(property(subject, 'namespaces') ?? property(pods, 'namespaceSelector'), namespace) &&
    matches(property(pods, 'podSelector'), pod)
  );
}

export async function causesOf(
  reader: Reader,
  { egressIP, namespace, all }: Subject,
  labels: Labels,
  incidents: readonly { readonly owner: string }[],
): Promise<readonly string[]> {
  const owners = new Set(incidents.map(({ owner }) => owner.split(' ')[0] ?? ''));
  const kinds = [...(owners.delete('') ? blockers : []), ...(owners.size > 0 ? rewriters : [])];
  const causes = matchesOf(all, namespace, labels)
    .matching.filter((one) => one.egressIP.name !== egressIP.name)
    .slice(0, 3)
    .map((one) => `EgressIP ${one.egressIP.name} also selects the pod`)
    .concat([...owners].flatMap((owner) => suggestions[owner] ?? []));
  if (egressIP.trafficSelector) causes.push('its trafficSelector may leave out this server');
  for (const [place, kind] of kinds) {
    const path = `/apis/${place.replace('NS', `namespaces/${namespace.name}`)}`;
    const found = (await reader.list(path)).filter(({ spec }) =>
      concerns(spec, namespace.labels, labels),
    );
    const names = list(found.map(({ metadata }) => metadata.name));
    if (reader.unread.has(path)) causes.push(`unknown: whether any ${kind} applies to the pod`);
    else if (names !== '') causes.push(`${kind} ${names} may apply to the pod`);
  }
  return causes;
}
