/** Whether a node that fails is down, or whether its silence has another reason (rule E20). */
import type { Settings } from '../actions.ts';
import type { ProbedNode } from './node.ts';
import type { Path } from './path.ts';

/** `suspect`: its agent is away, or nobody knows yet. `unknown`: the watcher may be cut off. */
export type Verdict = 'unreachable' | 'suspect' | 'unknown';

/** What a silent node is compared with. */
export interface Evidence {
  readonly nodes: readonly ProbedNode[];
  readonly apiServer: Path;
  readonly nowMs: number;
  /** Two other nodes do not replace the answer of the API server. */
  readonly needsApiServer: boolean;
  /** Of the nodes that seem to work, each has answered a probe that began then or later. */
  readonly checkedMs: number;
  /** A shorter silence may be a pause, which costs less than a move. */
  readonly minSilenceMs: number;
}

export function judge(node: ProbedNode, evidence: Evidence, settings: Settings): Verdict {
  const { nowMs, checkedMs, minSilenceMs } = evidence;
  const { silentMs } = node;
  if (silentMs === undefined) return isOverdue(node, nowMs, settings) ? 'unreachable' : 'suspect';
  if (mayBeCutOff(node, evidence) || node.isHostAwaited) return 'unknown';
  if (isOverdue(node, nowMs, settings)) return 'unreachable';
  // Without another node that answers, there is nowhere to go, and no hurry.
  if (!node.isSilent || witnesses(node, silentMs, evidence.nodes) === 0) return 'suspect';
  if (mayBePaused(node, minSilenceMs)) return 'suspect';
  // Its addresses must not move before it is known which nodes have failed with it.
  return checkedMs >= silentMs ? 'unreachable' : 'unknown';
}

/** Judges a node that hosts addresses and has no result yet, as after a loss of the log. */
export function judgeFirst(node: ProbedNode, evidence: Evidence, settings: Settings): Verdict {
  const { nowMs, minSilenceMs } = evidence;
  if (node.isHostAwaited) return 'unknown';
  // With `unknown`, the other components would wait until the watcher has its network again.
  if (mayBeCutOff(node, evidence)) return 'suspect';
  const isDead = node.isSilentOnBoth && !mayBePaused(node, minSilenceMs);
  return isDead || isOverdue(node, nowMs, settings) ? 'unreachable' : 'suspect';
}

/** Whether the node's silence may come from the watcher's own network. */
function mayBeCutOff(node: ProbedNode, { nodes, apiServer, needsApiServer }: Evidence): boolean {
  const { silentMs, agent } = node;
  if (silentMs === undefined || isWitness(apiServer, silentMs, agent.lastAskedMs)) return false;
  return needsApiServer || witnesses(node, silentMs, nodes) < 2;
}

/** The silence is proven only until the last question. A mere router has no address to lose. */
const mayBePaused = ({ agent, silentMs = 0, isOnlyRouter }: ProbedNode, minMs: number): boolean =>
  !isOnlyRouter && agent.lastAskedMs - silentMs < minMs;

export const isOverdue = (
  { failingMs }: ProbedNode,
  nowMs: number,
  { graceMs }: Settings,
): boolean => nowMs - (failingMs ?? nowMs) >= graceMs;

/**
 * The number of other nodes that answered while this one was silent, at most two. One of them may
 * run on the same node as the watcher, and then its answer says nothing about the network.
 */
function witnesses(silent: ProbedNode, sinceMs: number, all: Iterable<ProbedNode>): number {
  let found = 0;
  for (const node of all) {
    if (node === silent || !isWitness(node.agent, sinceMs, silent.agent.lastAskedMs)) continue;
    if (++found === 2) break;
  }
  return found;
}

/**
 * Whether something was asked after the silence had begun, and answered before the last question to
 * the silent node. A later answer may only show that the watcher's own network is back.
 */
export function isWitness({ replies }: Path, sinceMs: number, untilMs: number): boolean {
  return replies.some(({ askedMs, answeredMs }) => askedMs >= sinceMs && answeredMs <= untilMs);
}
