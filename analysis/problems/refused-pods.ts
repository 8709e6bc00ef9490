/** Nodes have refused pods an EgressIP, because they have bound these pods to another one. */
import { BUILT_IN, count, list, moment } from '../../core/sentences.ts';
import type { RefusedPods } from '../../core/undefined-request.ts';
import type { Kind, Problem } from './problem.ts';

export const REFUSED_PODS: string = "pods' former EgressIPs";

/** The Event outlives a cure, so it is only a warning. Rate limits leave some pods unnamed. */
const UNDEFINED_REQUEST: Kind = {
  reason: 'UndefinedRequest',
  severity: 'warning',
  topic: 'SELECTORS',
  headline: (number) => `${count(number, 'EgressIP')} refused for some pods`,
  concernsAllPods: true,
};

const SWEEP: string =
  'unless you have done so since, restart the pods, or run the sweep ' +
  '(docs/operate/troubleshooting.md#nodes-remember-a-deleted-egressip)';

export function refusedPodProblems(
  { requests = [], existing }: RefusedPods,
  nowMs: number,
): readonly Problem[] {
  const current = requests.filter(({ refused }) => existing.has(refused));
  return [...Map.groupBy(current, ({ refused }) => refused)].map(([name, own]) => {
    const pods = [...new Set(own.map(({ pod }) => pod))].sort();
    const others = [...new Set(own.map(({ serving }) => serving))].sort();
    const named = others.map((other) => (existing.has(other) ? other : `the deleted ${other}`));
    // The sweep does harm while two assigned EgressIPs overlap.
    const overlapping = others.filter((other) => existing.has(other));
    const atMs = own.reduce((last, request) => Math.max(last, request.atMs), 0);
    const when = atMs === 0 ? 'an unknown time' : moment(atMs, nowMs);
    return {
      kind: UNDEFINED_REQUEST,
      object: `egressip/${name}`,
      egressIPs: [name, ...overlapping],
      pods,
      cause:
        `${BUILT_IN} reported UndefinedRequest at ${when}: a node binds ${list(pods, 5)} ` +
        `to ${list(named)}, and so refuses ${name}`,
      remedy: overlapping.length === 0 ? SWEEP : 'let only one EgressIP select each pod',
    };
  });
}
