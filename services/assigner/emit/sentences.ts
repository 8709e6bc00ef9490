/** What happened to the addresses of an EgressIP, in words. */
import { byName } from '../../../core/names.ts';
import {
  BUILT_IN,
  count,
  explainRefusal,
  list,
  type PoolDescription,
  sentences,
} from '../../../core/sentences.ts';
import { explainInfrastructure } from '../placement/eligibility.ts';
import { conditionTexts } from '../placement/node-condition.ts';
import {
  type Decided,
  type EgressIPState,
  type NodeState,
  nodesOf,
  type SelectorGroup,
} from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { describeProblems } from './kube-events.ts';

export function describeDecision(
  egressIP: EgressIPState,
  next: Decided,
  pool: PoolDescription,
  cloudNews: readonly string[],
): string[] {
  const before = nodesOf(egressIP.decided);
  const lines: string[] = [];
  for (const { address, node } of next.placements) {
    const eviction = egressIP.evictions.get(address);
    if (eviction !== undefined && eviction.from !== node)
      lines.push(sentences.moved(address, eviction.from, node, eviction.because));
    else if (egressIP.adopted?.get(address) === node) lines.push(sentences.adopted(address, node));
    else if (before.get(address) !== node) lines.push(sentences.placed(address, node));
  }
  if (next.followed === true && lines.length > 0) lines[0] += `; ${BUILT_IN} chose the node`;
  for (const [address, eviction] of egressIP.evictions)
    if (!egressIP.requested.has(address))
      lines.push(sentences.released(address, eviction.from, eviction.because));
  for (const refusal of next.refusals)
    if (refusal.reason === 'DuplicateAddress') lines.push(sentences.duplicate(refusal.address));
    else
      lines.push(
        sentences.refused(refusal.address, explainRefusal(refusal, pool, next.placements)),
      );
  lines.push(...describeProblems(egressIP.decided, next), ...cloudNews);
  if (lines.length === 0 && egressIP.decided && egressIP.decided.followed !== next.followed)
    lines.push(`${next.followed === true ? BUILT_IN : 'Sluice'} chooses the nodes from now on`);
  if (lines.length === 0) lines.push(sentences.mark(next.mark));
  return lines;
}

/** If more nodes than this are unavailable, they are grouped by their condition. */
const NAMED = 3;

const nothing: PoolDescription = {
  selector: '',
  problem: '',
  unavailable: '',
  named: [],
  networks: '',
};

/** The nodes that match the selector, for the sentences about refusals. */
export function describeMatchingNodes(state: State, egressIP: EgressIPState): PoolDescription {
  const group = egressIP.group;
  if (group === undefined) return nothing;
  const { description, problem } = group.selector;
  if (problem !== undefined) return { ...nothing, selector: description, problem };
  if (!egressIP.isWaiting && egressIP.refusals.size === 0) return nothing;
  const known = state.cycle.poolDescriptions.get(group);
  if (known !== undefined) return known;
  const described = describe(state, group);
  state.cycle.poolDescriptions.set(group, described);
  return described;
}

function describe(state: State, group: SelectorGroup): PoolDescription {
  const matching = [...state.nodes.values()].filter(
    (node) => node.exists && group.selector.matches(node.labels),
  );
  const networks = new Set<string>();
  for (const node of matching)
    if (node.usable) for (const { text } of node.networks) networks.add(text);
  return {
    selector: group.selector.description,
    problem: '',
    ...describeUnavailable(matching.filter((node) => !node.usable)),
    networks: list([...networks].toSorted()),
  };
}

/** `worker-2 is not ready, worker-3 is unreachable`, sorted by name. */
function describeUnavailable(
  nodes: readonly NodeState[],
): Pick<PoolDescription, 'unavailable' | 'named'> {
  const isBrief = nodes.length > NAMED;
  const groups = Map.groupBy(nodes.toSorted(byName), (node) => describeCondition(node, isBrief));
  const named: string[] = [];
  const parts = [...groups].map(([predicate, group]) => {
    const names = group.map(({ name }) => name);
    named.push(...names.slice(0, NAMED));
    if (!isBrief) return names.map((name) => `${name} ${predicate}`).join(', ');
    const [, second] = group;
    const verb = second === undefined ? predicate : conditionTexts[second.condition].plural;
    return `${count(names.length, 'node')} ${verb} (${list(names, NAMED)})`;
  });
  return { unavailable: parts.join(', '), named };
}

function describeCondition(node: NodeState, isBrief: boolean): string {
  const { condition } = node;
  return condition === 'not infrastructure-ready' && !isBrief
    ? explainInfrastructure(node)
    : conditionTexts[condition].predicate;
}
