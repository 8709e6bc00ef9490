/** Sluice runs on the nodes that it guards: which losses would stop it, too. */
import { ZONE } from '../../../core/annotations.ts';
import type { InstallationPod } from '../../../core/events/fact.ts';
import { failureOf } from '../../../core/node-conditions.ts';
import { conditionTexts } from '../placement/node-condition.ts';
import type { State } from '../state/state.ts';
import type { Target } from './targets.ts';

/** A node or zone without which no address would move. */
export interface Stop {
  readonly lost: Target;
  /** Those that would have no replica left, and `nats` if it would lose its majority. */
  readonly components: readonly string[];
}

/** Each failover needs all of these. */
export const needed: readonly string[] = ['watcher', 'assigner', 'publisher', 'nats'];

/** `is not ready`, `is unreachable` or `is gone`; '' = the node is not known to be down. */
export function whyDown({ nodes }: State, name: string): string {
  if (name === '') return '';
  const node = nodes.get(name);
  const condition = node?.exists === true ? failureOf(node) : 'gone';
  return condition === undefined ? '' : conditionTexts[condition].predicate;
}

/** The components that the loss of these nodes would stop. */
export function stoppedWithout(
  state: State,
  pods: readonly InstallationPod[],
  isLost: (node: string) => boolean,
): readonly string[] {
  return needed.filter((component) => {
    const own = pods.filter((pod) => pod.component === component);
    const ready = own.filter((pod) => pod.ready);
    // The pods of a dead node look Ready for a minute.
    const left = ready.filter(({ node }) => !isLost(node) && whyDown(state, node) === '');
    const least = component === 'nats' ? Math.floor(own.length / 2) + 1 : 1;
    return left.length < least && ready.some(({ node }) => isLost(node));
  });
}

/** Nodes first, then zones, each by name. */
export function stopsOf(state: State, pods: readonly InstallationPod[]): readonly Stop[] {
  const targetsOf = (node: string): readonly Target[] => {
    const zone = state.nodes.get(node)?.labels[ZONE] ?? '';
    return zone === '' ? [`node/${node}`] : [`node/${node}`, `zone/${zone}`];
  };
  const targets = new Set(pods.flatMap(({ node }) => targetsOf(node)));
  return [...targets].toSorted().flatMap((lost) => {
    const components = stoppedWithout(state, pods, (node) => targetsOf(node).includes(lost));
    return components.length === 0 ? [] : [{ lost, components }];
  });
}
