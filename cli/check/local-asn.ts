/**
 * Finds the nodes for which another client wants a local ASN that differs from that of Sluice's
 * source in kube-public. The webhook of frr-k8s then refuses that client, and Sluice cannot see it.
 */
import { type Finding, ok, unread, warning } from '../../analysis/check.ts';
import { type Labels, NO_NAT } from '../../core/annotations.ts';
import type { LabelSelector } from '../../core/events/fact.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { kinds, NODES, withFrrIn } from '../../core/kinds.ts';
import { integerOf, labelSelectorOf, namespaceNameOf, textsOf } from '../../core/kube-object.ts';
import type { KubeObject } from '../../core/ports.ts';
import { readFrrSpec } from '../../core/routing/frr-spec.ts';
import { GENERATED } from '../../core/routing/managed-object.ts';
import { isNoNatObject, NO_NAT_SHARED } from '../../core/routing/no-nat.ts';
import { compile, type Selector } from '../../core/selector.ts';
import { list } from '../../core/sentences.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll } from './list.ts';

const CHECK = 'local ASN';
const CONFIGURATIONS = withFrrIn('', kinds.FRRConfiguration).collection;
const METALLB_PEERS = '/apis/metallb.io/v1beta2/bgppeers';

/** An object that gives the default VRF of some nodes an ASN. */
interface Claim {
  readonly title: string;
  /** Undefined = it has no router in the default VRF. */
  readonly asn: number | undefined;
  /** It applies to a node that matches one of these. */
  readonly selectors: readonly Selector[];
}

interface Configuration extends Claim {
  readonly name: string;
  readonly isSource: boolean;
}

interface Node {
  readonly name: string;
  readonly labels: Labels;
}

function configurationOf(object: KubeObject): readonly Configuration[] {
  const { name } = object.metadata;
  if (name.startsWith(GENERATED)) return [];
  const { nodeSelector, routers } = readFrrSpec(object['spec']);
  const asn = routers.find(({ vrf }) => vrf === '')?.asn;
  const title = `FRRConfiguration ${namespaceNameOf(object)}/${name}`;
  return [
    { name, title, asn, selectors: [compile(nodeSelector)], isSource: isNoNatObject(object) },
  ];
}

function peerOf(object: KubeObject): Claim {
  const { metadata, spec } = object;
  const given = listOf(property(spec, 'nodeSelectors')).map(labelSelectorOf);
  const selectors: readonly LabelSelector[] = given.length > 0 ? given : [labelSelectorOf({})];
  return {
    title: `BGPPeer ${namespaceNameOf(object)}/${metadata.name}`,
    asn: textOf(property(spec, 'vrf')) === '' ? integerOf(property(spec, 'myASN')) : undefined,
    selectors: selectors.map(compile),
  };
}

const nodeOf = ({ metadata }: KubeObject): Node => ({
  name: metadata.name,
  labels: textsOf(property(metadata, 'labels')),
});

const appliesTo = ({ selectors }: Claim, { labels }: Node): boolean =>
  selectors.some((selector) => selector.matches(labels));

export async function localAsnFindings(get: Get): Promise<readonly Finding[]> {
  const listed = await listAll(get, CONFIGURATIONS, configurationOf);
  if (listed.failure !== undefined) return [unread(CHECK, listed.failure)];
  const configurations = listed.items.flat();
  const sources = configurations.filter(({ isSource }) => isSource);
  if (sources.length === 0) return [];
  const [nodes, peers] = await Promise.all([
    listAll(get, NODES, nodeOf),
    listAll(get, METALLB_PEERS, peerOf),
  ]);
  const failure = nodes.failure ?? peers.failure;
  if (failure !== undefined) return [unread(CHECK, failure)];
  const asnOn = new Map(
    nodes.items.map((node) => [node, sources.find((source) => appliesTo(source, node))?.asn]),
  );
  const conflictOf = (claim: Claim, among: readonly Node[]): readonly string[] => {
    const differs = (node: Node): boolean => (asnOn.get(node) ?? claim.asn) !== claim.asn;
    const hit = among.filter((node) => differs(node) && appliesTo(claim, node));
    if (claim.asn === undefined || hit.length === 0) return [];
    return [`${claim.title} wants ASN ${claim.asn} on ${list(hit.map(({ name }) => name))}`];
  };
  const speakers = speakersAmong(nodes.items, configurations);
  const conflicts = [
    ...configurations.flatMap((one) => (one.isSource ? [] : conflictOf(one, nodes.items))),
    ...peers.items.flatMap((peer) => conflictOf(peer, speakers)),
  ];
  if (conflicts.length === 0) return [ok(CHECK, `no object conflicts with ${NO_NAT_SHARED}`)];
  const detail = `${list(conflicts)}, where ${NO_NAT_SHARED} has another one; frr-k8s refuses that`;
  const advice =
    `label these nodes ${NO_NAT}=false until the other object is written, and then remove the ` +
    'label; their routed pods have NAT meanwhile (docs/reference/bgp.md#another-local-asn)';
  return [warning(CHECK, detail, advice)];
}

/** MetalLB writes an object for each node on which it runs. Before the first one, any node may. */
function speakersAmong(
  nodes: readonly Node[],
  configurations: readonly Configuration[],
): readonly Node[] {
  const names = new Set(configurations.map(({ name }) => name));
  const speakers = nodes.filter(({ name }) => names.has(`metallb-${name}`));
  return speakers.length > 0 ? speakers : nodes;
}
