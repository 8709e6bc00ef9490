/** Groups the problems that have the same cause, so that people read each cause once (ADR 55). */
import { count, list } from '../../core/sentences.ts';
import type { Problem, Severity } from './problem.ts';

export interface Cause {
  /** The problem of the object at fault, else the first one. */
  readonly lead: Problem;
  /** The problems that it explains. Empty if `lead` stands alone. */
  readonly effects: readonly Problem[];
  readonly severity: Severity;
  /** `worker-3 is not ready; this affects 25 addresses`. */
  readonly summary: string;
}

const isRoot = ({ root, object, address }: Problem): boolean =>
  root === object && address === undefined;

/** `problems` has the worst first, and so has the result. */
export function causesOf(problems: readonly Problem[]): readonly Cause[] {
  const roots = new Set(problems.filter(isRoot).map(({ root }) => root));
  const groups = Map.groupBy(problems, (problem) => {
    const { root, sharedCause, kind } = problem;
    if (roots.has(root)) return root;
    return sharedCause === undefined ? problem : `${kind.topic} ${sharedCause}`;
  });
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { severity } = first.kind;
    if (group.length === 1) return { lead: first, effects: [], severity, summary: first.cause };
    const root = group.find(isRoot);
    const effects = group.filter((problem) => problem !== root).map(asEffect);
    const cause = root?.cause ?? first.sharedCause;
    const summary = `${cause}; this affects ${countsOf(effects)}${podsOf(effects)}`;
    return { lead: root ?? first, effects, severity, summary };
  });
}

/** A node's wrong rules for some pods harm their EgressIP. */
function asEffect(problem: Problem): Problem {
  const egressIP = problem.pods && problem.egressIPs?.[0];
  return egressIP === undefined ? problem : { ...problem, object: `egressip/${egressIP}` };
}

function podsOf(effects: readonly Problem[]): string {
  const names = new Set(effects.flatMap(({ pods = [] }) => pods));
  return names.size === 0 ? '' : `, for ${list([...names], 5)}`;
}

/** `25 addresses, 2 BGP sessions`. An address with two problems counts once. */
function countsOf(effects: readonly Problem[]): string {
  const counts = [...Map.groupBy(effects, nounOf)].map(([noun, group]) => {
    const { size } = new Set(group.map(({ object, address }) => `${object} ${address}`));
    return count(size, noun, noun === 'address' ? 'addresses' : `${noun}s`);
  });
  return counts.join(', ');
}

function nounOf({ object, address, kind }: Problem): string {
  if (object.startsWith('egressip/')) return address === undefined ? 'EgressIP' : 'address';
  if (kind.topic !== 'BGP') return 'object';
  return address === undefined ? 'network' : 'BGP session';
}
