/**
 * Matches the addresses of one EgressIP with nodes: as many as possible, on the best nodes (rule
 * E13).
 */
import { must } from '../../../core/assert.ts';
import { byLoadThenName, type NodeState } from '../state/entities.ts';
import type { Candidate as Ranked } from './candidates.ts';

type Candidate = Pick<Ranked, 'node' | 'penalty'>;

/** The smallest penalty outweighs any load. */
const PENALTY_COST = 1_000_000;

/** Addresses with the same candidates share their nodes until all are matched. */
interface AddressGroup {
  readonly candidates: readonly Candidate[];
  /** Indexes of the addresses, in order. */
  readonly members: number[];
  readonly costs: ReadonlyMap<NodeState, number>;
  readonly nodes: Set<NodeState>;
}

/**
 * The node for each address, or undefined; no node twice. Successive shortest augmenting paths give
 * a maximum matching of least cost. Ties go to the earlier address and to the first node by name.
 */
export function match(
  choices: readonly (readonly Candidate[])[],
): readonly (NodeState | undefined)[] {
  const inOrder = matchInOrder(choices);
  if (inOrder !== undefined) return inOrder;
  const groups = groupsOf(choices);
  const groupOf = new Map(
    groups.flatMap((group) => group.members.map((member) => [member, group])),
  );
  const owners = new Map<NodeState, AddressGroup>();
  const matched = choices.map((_, index) =>
    addNode(must(groupOf.get(index), 'a group'), groups, owners),
  );
  const found: (NodeState | undefined)[] = choices.map(() => undefined);
  for (const { members, nodes } of groups) {
    const sorted = [...nodes].sort(byLoadThenName);
    for (const [index, member] of members.filter((member) => matched[member]).entries())
      found[member] = sorted[index];
  }
  return found;
}

/**
 * The first node for the first address, and so on, if all have the same equally good candidates.
 */
function matchInOrder(
  choices: readonly (readonly Candidate[])[],
): readonly (NodeState | undefined)[] | undefined {
  const [first = []] = choices;
  const same = choices.every(
    (candidates) =>
      candidates.length === first.length &&
      candidates.every(({ node }, index) => node === first[index]?.node),
  );
  const equallyGood = first.every(({ penalty }) => penalty === first[0]?.penalty);
  return same && equallyGood ? choices.map((_, index) => first[index]?.node) : undefined;
}

function groupsOf(choices: readonly (readonly Candidate[])[]): readonly AddressGroup[] {
  const groups: AddressGroup[] = [];
  for (const [index, candidates] of choices.entries()) {
    const known = groups.find((group) => isSame(group.candidates, candidates));
    if (known !== undefined) known.members.push(index);
    else {
      const costs = new Map(candidates.map((candidate) => [candidate.node, costOf(candidate)]));
      groups.push({ candidates, members: [index], costs, nodes: new Set() });
    }
  }
  return groups;
}

const costOf = ({ node, penalty }: Candidate): number => penalty * PENALTY_COST + node.load;

const isSame = (a: readonly Candidate[], b: readonly Candidate[]): boolean =>
  a === b ||
  (a.length === b.length &&
    a.every(
      ({ node, penalty }, index) => node === b[index]?.node && penalty === b[index]?.penalty,
    ));

/** How the group can get another node: a free one, or one that another group gives away for it. */
interface Path {
  readonly cost: number;
  readonly group: AddressGroup;
  /** The node that the group gave away before, and the path of the group that got it. */
  readonly gave: { readonly node: NodeState; readonly to: Path } | undefined;
}

/**
 * Finds one more node for the group along the cheapest path; false if there is none. The other
 * groups keep as many nodes as they have.
 */
function addNode(
  start: AddressGroup,
  groups: readonly AddressGroup[],
  owners: Map<NodeState, AddressGroup>,
): boolean {
  const paths = cheapestPaths(start, groups, owners);
  let best: { readonly cost: number; readonly node: NodeState; readonly path: Path } | undefined;
  for (const path of paths.values())
    for (const [node, step] of path.group.costs) {
      const cost = path.cost + step;
      if (owners.has(node) || (best !== undefined && !isBetter(cost, node, best))) continue;
      best = { cost, node, path };
    }
  if (best === undefined) return false;
  let { node } = best;
  for (let path: Path | undefined = best.path; path !== undefined; path = path.gave?.to) {
    path.group.nodes.add(node);
    owners.set(node, path.group);
    if (path.gave === undefined) break;
    node = path.gave.node;
    path.group.nodes.delete(node);
  }
  return true;
}

const isBetter = (
  cost: number,
  node: NodeState,
  best: { cost: number; node: NodeState },
): boolean => cost < best.cost || (cost === best.cost && node.rank < best.node.rank);

/** Bellman–Ford, because costs can be negative: giving a node away refunds its cost. */
function cheapestPaths(
  start: AddressGroup,
  groups: readonly AddressGroup[],
  owners: ReadonlyMap<NodeState, AddressGroup>,
): ReadonlyMap<AddressGroup, Path> {
  const paths = new Map<AddressGroup, Path>([[start, { cost: 0, group: start, gave: undefined }]]);
  if (groups.length === 1) return paths;
  let open = [start];
  while (open.length > 0) {
    const better = new Set<AddressGroup>();
    for (const group of open) {
      const to = must(paths.get(group), 'the path to a group');
      for (const [node, step] of group.costs) {
        const owner = owners.get(node);
        if (owner === undefined || owner === group) continue;
        const cost = to.cost + step - (owner.costs.get(node) ?? 0);
        if (cost >= (paths.get(owner)?.cost ?? Number.POSITIVE_INFINITY)) continue;
        paths.set(owner, { cost, group: owner, gave: { node, to } });
        better.add(owner);
      }
    }
    open = [...better];
  }
  return paths;
}
