/** The sessions of the existing FRRConfigurations. */
import { ZONE } from '../../../core/annotations.ts';
import { matches, nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { type Peering, runningOf } from '../../../core/routing/paths.ts';
import type { State } from '../state/state.ts';
import { type Group, type Named, namesOf } from './zones.ts';

function sharesNode(state: State, { spec }: Named, group: Group): boolean {
  const selector = selectorOf(spec);
  return nodesOf(state, group).some((node) => matches(selector, node, state.nodes.get(node) ?? {}));
}

/** The group that replaces an object whose name none of them uses; undefined = its zone is gone. */
export const successorOf = (
  state: State,
  old: Named,
  groups: readonly Group[],
): Group | undefined =>
  groups.find((group) => sharesNode(state, old, group)) ??
  groups.find(({ zone }) => zone !== '' && zone === selectorOf(old.spec).matchLabels[ZONE]);

/** The existing objects that serve each group now, whatever its spec says. */
function objectsByGroup(
  state: State,
  groups: readonly Group[],
): ReadonlyMap<Group | undefined, readonly Named[]> {
  const own = ownFrrConfigurations(state);
  const named = new Map([...namesOf(groups, own)].map(([group, name]) => [name, group]));
  return Map.groupBy(own, (object) => named.get(object.name) ?? successorOf(state, object, groups));
}

/** The established sessions of those objects. */
export function runningByGroup(
  state: State,
  groups: readonly Group[],
): ReadonlyMap<Group | undefined, readonly Peering[]> {
  if (!state.isServed('bgpsessionstates')) return new Map();
  return new Map(
    [...objectsByGroup(state, groups)].map(([group, objects]) => [
      group,
      objects.flatMap(({ spec }) => runningOf(state, spec)),
    ]),
  );
}
