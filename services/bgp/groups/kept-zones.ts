/**
 * A zone that loses its last router node by an edit of labels or selectors keeps its sessions for a
 * while, because such an edit is often a typo (`docs/reference/bgp.md`).
 */
import { canonicalAddress } from '../../../core/address.ts';
import type { Labels } from '../../../core/annotations.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { consentOf } from '../../../core/rollout.ts';
import { parseFrrSpec, withNodeSelector } from '../../../core/routing/frr-spec.ts';
import {
  choiceByName,
  matches,
  type NodeChoice,
  nodeSelectorOf,
  nodesOf,
  selectorOf,
} from '../../../core/routing/node-choice.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import type { PendingTimes } from '../state/condition.ts';
import type { State } from '../state/state.ts';
import type { Group } from './zones.ts';

/** aws-sync keeps the peers of such nodes for the same time. */
const KEEP_MS = 600_000;

/** Labels that are removed within this time count as one edit. */
const TOGETHER_MS = 10_000;

/** An FRRConfiguration that still serves nodes which its zone no longer selects. */
export interface KeptZone {
  readonly group: Group;
  readonly observed: ManagedObject;
  readonly nodes: readonly string[];
  readonly spec: string;
  /** An edit of the config has left no router at all, so only a consent ends these sessions. */
  readonly isHeld: boolean;
}

/** FRRConfigurations of zones without a router node, by name. */
export function keptOf(state: State, groups: readonly Group[]): ReadonlyMap<string, KeptZone> {
  const kept = new Map<string, KeptZone>();
  const empty = groups.filter((group) => nodesOf(state, group).length === 0);
  if (empty.length === 0) return kept;
  const routers = new Set(groups.flatMap((group) => nodesOf(state, group)));
  const { config } = state;
  const needsConsent =
    routers.size === 0 && config !== undefined && consentOf(config) !== 'last-path';
  for (const observed of ownFrrConfigurations(state)) {
    const peers = new Set(parseFrrSpec(observed.spec).neighbors.map(({ peer }) => peer));
    const group = empty.find(({ neighbors }) =>
      neighbors.some(({ address }) => peers.has(canonicalAddress(address))),
    );
    if (group === undefined || observed.deleting) continue;
    const selector = selectorOf(observed.spec);
    const selected = namesIn(state, (name, labels) => matches(selector, name, labels));
    const nodes = selected.length > 0 ? selected : justLost(state, selector);
    const own = nodes.filter((name) => !routers.has(name));
    const spec = selected.length > 0 ? observed.spec : pinned(state, observed.spec, own);
    const isHeld = needsConsent && selected.length > 0 && isEdited(selector, group);
    if (own.length > 0) kept.set(observed.name, { group, observed, nodes: own, spec, isHeld });
  }
  return kept;
}

/** After nodes have lost a label, the object names them, beside the other labels of its group. */
const isEdited = ({ hosts, matchLabels }: NodeChoice, group: Group): boolean =>
  hosts.length === 0 ||
  Object.entries(matchLabels).some(([key, value]) => group.matchLabels[key] !== value);

/** Those that have not been kept for too long; `untilMs` is when the first one ends. */
export function stillKept(
  all: ReadonlyMap<string, KeptZone>,
  pendingTimes: PendingTimes,
): { readonly kept: ReadonlyMap<string, KeptZone>; readonly untilMs: number } {
  const kept = new Map<string, KeptZone>();
  let untilMs = Number.POSITIVE_INFINITY;
  for (const [name, one] of all) {
    const on = `routers/${name}` as const;
    if (pendingTimes.isOver(on, KEEP_MS) && !one.isHeld) continue;
    kept.set(name, one);
    if (!one.isHeld) untilMs = Math.min(untilMs, pendingTimes.sinceMs(on) + KEEP_MS);
  }
  return { kept, untilMs };
}

const namesIn = (
  { nodes }: State,
  isSelected: (name: string, labels: Labels) => boolean,
): readonly string[] =>
  [...nodes].flatMap(([name, labels]) => (isSelected(name, labels) ? [name] : [])).toSorted();

/** Nodes that matched until their labels changed a moment ago. */
const justLost = (state: State, selector: NodeChoice): readonly string[] =>
  namesIn(state, (name) => {
    const former = state.formerLabels.get(name);
    if (former === undefined || state.nowMs - former.untilMs > TOGETHER_MS) return false;
    return matches(selector, name, former.labels);
  });

function pinned(state: State, spec: string, nodes: readonly string[]): string {
  const choice = choiceByName(state, nodes, selectorOf(spec).matchLabels);
  return withNodeSelector(spec, nodeSelectorOf(choice));
}
