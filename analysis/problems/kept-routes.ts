/** Drained routers that still carry routes, and so must not reboot yet. */
import { count } from '../../core/sentences.ts';
import type { ConfigView } from '../bgp.ts';
import { handWrittenJudge } from '../router-losses.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const ROUTES_NOT_WITHDRAWN: string = 'RoutesNotWithdrawn';

const LAST_ROUTER: Kind = {
  reason: ROUTES_NOT_WITHDRAWN,
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'router')} not drained yet`,
  disablesNode: true,
};

const WITHDRAWING: Kind = { ...LAST_ROUTER, passes: true };

export function keptRouteProblems(
  snapshot: Snapshot,
  config: ConfigView | undefined,
): readonly Problem[] {
  const { drained } = snapshot.bgp;
  if (drained.size === 0) return [];
  const states = new Map(config?.drains?.map(({ node, state }) => [node, state]));
  for (const node of handWrittenJudge(snapshot)(drained)) states.set(node, 'LastRouter');
  return [...states].flatMap(([node, state]): readonly Problem[] => {
    const about = { object: `node/${node}`, nodes: [node] };
    if (state === 'Withdrawing') {
      const cause = `${node} is being drained, but still has its BGP routes`;
      return [{ kind: WITHDRAWING, ...about, cause, remedy: 'wait before you reboot it' }];
    }
    if (state !== 'LastRouter') return [];
    const cause = `${node} keeps its BGP routes, because no other router can take them`;
    const remedy = 'add, repair or undrain another router before you reboot it';
    return [{ kind: LAST_ROUTER, ...about, cause, remedy }];
  });
}
