/**
 * Distinguishes an isolated prober from unreachable nodes: if most nodes fail together although
 * they are Ready in Kubernetes, the fault is probably in the network of the prober.
 */
import { count, list } from '../../../core/sentences.ts';
import type { Settings } from '../actions.ts';
import type { ProbedNode } from './node.ts';

/** Two nodes may well fail together. */
const MIN_NODES = 3;

export class Isolation {
  /** While it is true, no other node is reported as unreachable. */
  isolated = false;
  because = '';

  /** Returns whether the prober has just stopped being isolated. */
  update(nodes: Iterable<ProbedNode>, nowMs: number, settings: Settings): boolean {
    const { silent, probed, unknown } = countNodes(nodes, nowMs, settings);
    const failing = silent.length;
    const areMostFailing = failing * 100 > settings.isolationShare * probed;
    // It does not end because nodes are deleted and few are left, but when enough of them answer.
    const isIsolated = areMostFailing && (this.isolated || failing >= MIN_NODES);
    if (isIsolated === this.isolated) return false;
    // After a restart the reported isolation lasts until every node was probed.
    if (this.isolated && unknown) return false;
    this.isolated = isIsolated;
    this.because = isIsolated
      ? `${failing} of ${count(probed, 'probed node')} stopped answering together: ` +
        list(silent.toSorted())
      : `${probed - failing} of ${count(probed, 'probed node')} answer`;
    return !isIsolated;
  }
}

interface NodeCounts {
  readonly silent: readonly string[];
  readonly probed: number;
  /** At least one node has not been probed since the watcher started. */
  readonly unknown: boolean;
}

/** Nodes that have been unreachable for longer than one interval and one probe do not count. */
function countNodes(
  nodes: Iterable<ProbedNode>,
  nowMs: number,
  { intervalMs, deadlineMs }: Settings,
): NodeCounts {
  const silent: string[] = [];
  let probed = 0;
  let unknown = false;
  for (const node of nodes) {
    unknown ||= node.agent.result === undefined;
    const isUnreachable = node.reachable === false;
    if (isUnreachable && nowMs - node.unreachableMs > intervalMs + deadlineMs) continue;
    probed++;
    if (isUnreachable || node.failingMs !== undefined || node.doubtMs(nowMs) !== undefined)
      silent.push(node.name);
  }
  return { silent, probed, unknown };
}
