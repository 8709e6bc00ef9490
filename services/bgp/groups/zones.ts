/** Groups of nodes with the same neighbors: the zones of the spec, or those that AWS offers. */
import { canonicalAddress } from '../../../core/address.ts';
import { type Labels, ZONE } from '../../../core/annotations.ts';
import type { NeighborGroup } from '../../../core/events/aws.ts';
import type { BgpConfig, Neighbor } from '../../../core/events/bgp.ts';
import { type Traits, traitsOf } from '../../../core/events/clouds.ts';
import { canonicalJson, same } from '../../../core/json.ts';
import { hashOf } from '../../../core/names.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { type NodeChoice, nodeSelectorOf, selectorOf } from '../../../core/routing/node-choice.ts';
import type { State } from '../state/state.ts';
import { FRR_PREFIX } from '../state/object.ts';

/** Each group has one FRRConfiguration. */
export interface Group {
  /** For people: `us-east-1a`, or the selector if it names no zone. */
  readonly title: string;
  /** The zone in the name of the FRRConfiguration; '' = none. */
  readonly zone: string;
  /** The selector as text, if another group has the same zone; else ''. */
  readonly identity: string;
  readonly matchLabels: Labels;
  /** Host names; empty = all nodes that the labels match. */
  readonly hosts: readonly string[];
  readonly neighbors: readonly Neighbor[];
  readonly localASN: number;
  readonly livenessDetection: string;
  /** Only in a cloud where all router nodes have the same neighbors. */
  readonly traits?: Traits;
}

/** The name of an object that has a group's new settings during a rollout begins so. */
export const TEMPORARY_PREFIX: string = `${FRR_PREFIX}next-`;

const PART_SUFFIX: RegExp = /-as\d+(-bfd)?$/;

/** Undefined until aws-sync has reported the neighbors. */
export function groupsOf(state: State, config: BgpConfig): readonly Group[] | undefined {
  if (config.aws === undefined) return explicitGroups(config);
  if (state.neighbors?.uid !== config.uid) return undefined;
  // While its nodes have different settings, aws-sync reports a group in parts.
  const parts = Map.groupBy(state.neighbors.groups, ({ key }) => key.replace(PART_SUFFIX, ''));
  return [...parts].flatMap(([key, [first, ...rest]]) => {
    if (first === undefined) return [];
    const nodes = [first, ...rest].flatMap((part) => part.nodes);
    return cloudGroup(config, { ...first, key, nodes });
  });
}

/** The selector of a zone extends `routerNodeSelector`, and wins where both have a key. */
function explicitGroups(config: BgpConfig): readonly Group[] {
  const { zones, routerNodeSelector, localASN, livenessDetection } = config;
  const merged = new Map<string, { nodeSelector: Labels; neighbors: Neighbor[] }>();
  for (const { nodeSelector, neighbors } of zones) {
    const identity = canonicalJson(nodeSelector);
    const known = merged.get(identity);
    if (known === undefined) merged.set(identity, { nodeSelector, neighbors: [...neighbors] });
    else known.neighbors.push(...neighbors);
  }
  const named = [...merged.values()].map(({ nodeSelector }) => nodeSelector[ZONE] ?? '');
  return [...merged].map(([identity, { nodeSelector, neighbors }]) => {
    const zone = nodeSelector[ZONE] ?? '';
    const unique = zone !== '' && named.filter((other) => other === zone).length === 1;
    return {
      title: titleOf(nodeSelector),
      zone,
      identity: unique ? '' : identity,
      matchLabels: { ...routerNodeSelector, ...nodeSelector },
      hosts: [],
      neighbors: withoutDuplicates(neighbors),
      localASN,
      livenessDetection,
    };
  });
}

/** `us-east-1a`, `us-east-1a subnet=1`, `rack=7`. */
function titleOf({ [ZONE]: zone, ...labels }: Labels): string {
  const others = Object.keys(labels).toSorted();
  const texts = others.map((key) => `${key}=${labels[key]}`);
  return [...(zone ? [zone] : []), ...texts].join(' ') || 'all router nodes';
}

function cloudGroup(config: BgpConfig, { key, zone, nodes, neighbors }: NeighborGroup): Group {
  const { routerNodeSelector, aws, localASN } = config;
  const hasBfd = aws === undefined || traitsOf(aws.region).hasBfd;
  const livenessDetection = hasBfd ? config.livenessDetection : 'bgp-keepalive';
  const isByZone = zone !== '' && nodes.length === 0;
  return {
    title: key,
    zone: key,
    identity: '',
    matchLabels: isByZone ? { ...routerNodeSelector, [ZONE]: zone } : routerNodeSelector,
    hosts: nodes.toSorted(),
    neighbors: withoutDuplicates(neighbors),
    localASN,
    livenessDetection,
    ...(zone === '' && aws !== undefined && { traits: traitsOf(aws.region) }),
  };
}

/** The first entry of a neighbor counts. */
export function withoutDuplicates(neighbors: readonly Neighbor[]): readonly Neighbor[] {
  const known = new Set<string>();
  return neighbors.filter(({ address }) => {
    const text = canonicalAddress(address);
    if (known.has(text)) return false;
    known.add(text);
    return true;
  });
}

/** `bgp-router=true`: the labels that no node has, or all if only their combination is missing. */
export function missingLabels(state: State, { matchLabels }: NodeChoice): string {
  const all = Object.entries(matchLabels);
  const nodes = [...state.nodes.values()];
  const missing = all.filter(([key, value]) => !nodes.some((labels) => labels[key] === value));
  const named = missing.length > 0 ? missing : all;
  return named.map(([key, value]) => `${key}=${value}`).join(',') || 'any label';
}

// The names of the FRRConfigurations. They follow from the zone, never from its position in a list
// (rule B5), and an existing object keeps its name.

/** With the prefix and two hashes a name has 63 characters at most, like a label value. */
const MAX_SLUG = 35;

const positional = /^cudn-bgp-az-\d+$/;

/** An existing FRRConfiguration, or one that is decided on. */
export interface Named {
  readonly name: string;
  /** Canonical JSON. */
  readonly spec: string;
}

/**
 * Whether the original operator or bgp-cloud-connector created it: they number their zones. So may
 * a cloud, but Sluice always sets a connect time.
 */
export function isTakenOver(group: Group, { name, spec }: Named): boolean {
  if (positional.test(name) || /^bgp-cc-\d+$/.test(name)) return true;
  if (!/^cudn-bgp-\d+$/.test(name)) return false;
  return name !== canonicalName(group) || !parseFrrSpec(spec).neighbors[0]?.connectTime;
}

/** `cudn-bgp-us-east-1a`; with a hash if the zone is not unique or not a valid name. */
function canonicalName({ zone, identity }: Group): string {
  const slug = zone
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, MAX_SLUG)
    .replaceAll(/^-+|-+$/g, '');
  const plain = slug !== '' && slug === zone && !positional.test(`${FRR_PREFIX}${slug}`);
  const hash = plain && identity === '' ? '' : hashText(`${zone}\n${identity}`);
  return `${FRR_PREFIX}${[slug, hash].filter((part) => part !== '').join('-')}`;
}

/** The name of each group's object. `ours` are the existing objects. */
export function namesOf(
  groups: readonly Group[],
  ours: readonly Named[],
): ReadonlyMap<Group, string> {
  const names = new Map<Group, string>();
  // Only the name of a temporary object has a dot.
  const homes = ours.filter(({ name }) => !name.includes('.'));
  const free = new Map(homes.map((object) => [object.name, object]));
  for (const fits of [sameNodes, sameName, sameZone, sameNeighbors, sameLabels])
    for (const group of groups) {
      if (names.has(group)) continue;
      const found = [...free.values()].find((object) => fits(group, object));
      if (found === undefined) continue;
      names.set(group, found.name);
      free.delete(found.name);
    }
  const taken = new Set(ours.map(({ name }) => name));
  for (const group of groups) {
    if (names.has(group)) continue;
    const name = canonicalName(group);
    // Another zone still uses the name, or its object is being deleted.
    names.set(group, taken.has(name) ? `${name}-${hashText(canonicalJson(group))}` : name);
  }
  return names;
}

type Fits = (group: Group, object: Named) => boolean;

export const sameNodes: Fits = (group, { spec }) =>
  canonicalJson(parseFrrSpec(spec).nodeSelector) === canonicalJson(nodeSelectorOf(group));

const sameName: Fits = (group, { name }) => name === canonicalName(group);

/** Only for numbered objects: the others have their zone in the name. */
const sameZone: Fits = (group, { name, spec }) => {
  if (!isTakenOver(group, { name, spec })) return false;
  return group.zone !== '' && selectorOf(spec).matchLabels[ZONE] === group.zone;
};

const sameNeighbors: Fits = (group, object) =>
  isTakenOver(group, object) && hasNeighbors(group, object);

/** During a rollout the object lists its nodes beside the labels. */
const sameLabels: Fits = (group, object) =>
  hasNeighbors(group, object) &&
  same(parseFrrSpec(object.spec).nodeSelector.matchLabels, group.matchLabels);

export const hasSettings: Fits = ({ localASN, livenessDetection, traits }, { spec }) => {
  const { routers, bfdProfiles } = parseFrrSpec(spec);
  const hasBfd = bfdProfiles.length > 0;
  const isSameLiveness = traits?.hasBfd === false || hasBfd === (livenessDetection === 'bfd');
  return isSameLiveness && routers[0]?.asn === localASN;
};

const hasNeighbors: Fits = (group, { spec }) => {
  const addresses = parseFrrSpec(spec).neighbors.map(({ address }) => address);
  const desired = group.neighbors.map(({ address }) => address);
  return canonicalJson(addresses.toSorted()) === canonicalJson(desired.toSorted());
};

/** Eight hex digits. */
const hashText = (text: string): string => hashOf(text).toString(16).padStart(8, '0');
