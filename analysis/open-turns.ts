/** A node that an uninstall finds between two FRRConfigurations returns to the one that it left. */
import { Copies, isCopy } from '../core/copies.ts';
import type { ManagedObject } from '../core/events/bgp.ts';
import type { RoutingFacts } from '../core/routing/facts.ts';
import { parseFrrSpec } from '../core/routing/frr-spec.ts';
import { hostOf, nodesOf, onlyFor, selectorOf, wholeZone } from '../core/routing/node-choice.ts';
import { turnsOn } from '../core/routing/turn-labels.ts';
import { compile } from '../core/selector.ts';
import { areIncompatible } from '../core/routing/frr-merge.ts';
import { TEMPORARY_PREFIX } from '../services/bgp/groups/zones.ts';

type Nodes = Pick<RoutingFacts, 'nodes'>;

interface Returns {
  /** By name, each object has this spec when its drained and its returning nodes are back. */
  readonly specs: ReadonlyMap<string, string>;
  /** These objects must wait, because a returning node still has a copy with other settings. */
  readonly waiting: readonly string[];
}

/** `zones` are the objects of Sluice among `all`. No node gets settings that it has never had. */
export function returnsOf(
  cluster: Nodes,
  all: readonly ManagedObject[],
  zones: readonly ManagedObject[],
): Returns {
  const specs = new Map(all.filter((one) => !isCopy(one)).map(({ name, spec }) => [name, spec]));
  for (const { name, spec } of zones) specs.set(name, wholeZone(spec));
  const copies = new Copies();
  for (const copy of all.filter(isCopy)) copies.upsert(copy, 0);
  const waiting: string[] = [];
  for (const zone of provenFirst(cluster, zones)) {
    const conflicts = (spec: string | undefined): boolean =>
      spec === undefined || areIncompatible(spec, zone.spec);
    const rivals = [...specs.values()].filter(conflicts);
    const free = absentFrom(cluster, zone).filter(
      (node) => !rivals.some((spec) => selects(cluster, spec, node)),
    );
    const stale = [...copies.all()].filter(({ source }) => conflicts(specs.get(source)));
    if (stale.some(({ node }) => free.includes(node))) waiting.push(zone.name);
    if (free.length > 0) specs.set(zone.name, withNodes(cluster, zone, free));
  }
  return { specs, waiting };
}

const selects = ({ nodes }: Nodes, spec: string, node: string): boolean =>
  compile(parseFrrSpec(spec).nodeSelector).matches(nodes.get(node) ?? {});

const membersOf = (cluster: Nodes, spec: string): readonly string[] =>
  nodesOf(cluster, selectorOf(spec));

/** In an undo a node has left two objects. The one that other nodes use is known to work. */
function provenFirst(cluster: Nodes, zones: readonly ManagedObject[]): readonly ManagedObject[] {
  const inTurn = new Set(zones.flatMap((zone) => [...turnsOn(zone).keys()]));
  const rankOf = ({ name, spec }: ManagedObject): number => {
    if (membersOf(cluster, spec).some((node) => !inTurn.has(hostOf(cluster, node)))) return 0;
    return name.startsWith(TEMPORARY_PREFIX) ? 2 : 1;
  };
  return zones.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Returns the routers that have left the object in their turn. */
function absentFrom(cluster: Nodes, zone: ManagedObject): readonly string[] {
  const hosts = [...turnsOn(zone).keys()];
  if (hosts.length === 0) return [];
  const { matchLabels } = parseFrrSpec(zone.spec).nodeSelector;
  const members = membersOf(cluster, zone.spec);
  return nodesOf(cluster, { matchLabels, hosts }).filter((node) => !members.includes(node));
}

function withNodes(cluster: Nodes, zone: ManagedObject, returning: readonly string[]): string {
  const nodes = [...membersOf(cluster, zone.spec), ...returning];
  return onlyFor(zone.spec, new Set(nodes.map((node) => hostOf(cluster, node))));
}
