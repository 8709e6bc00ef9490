/** The conditions of a node, and the one definition of a node that is down. */
import type { Event } from './events/event.ts';
import type { Node } from './events/fact.ts';

/** The first one that applies counts. */
export type NodeCondition =
  | 'gone'
  | 'excluded'
  | 'not infrastructure-ready'
  | 'not ready'
  | 'unreachable'
  | 'not probed yet'
  | 'not answering'
  | 'available';

type Meaning =
  /** Assist removes the label of a node that has failed, and the map shows it as down. */
  | { readonly is: 'failed'; readonly by: 'node'; readonly when: (node: Node) => boolean }
  | { readonly is: 'failed'; readonly by: 'probe' }
  /** Its addresses are down too, but there is no node left to show or to relabel. */
  | { readonly is: 'gone' }
  | { readonly is: 'unusable' | 'unconfirmed' | 'working' };

/** A new condition does not compile without an entry. Of two failures, the first one counts. */
export const meanings: Readonly<Record<NodeCondition, Meaning>> = {
  gone: { is: 'gone' },
  excluded: { is: 'unusable' },
  'not infrastructure-ready': { is: 'unusable' },
  'not ready': { is: 'failed', by: 'node', when: ({ ready }) => !ready },
  unreachable: { is: 'failed', by: 'probe' },
  'not probed yet': { is: 'unconfirmed' },
  'not answering': { is: 'unconfirmed' },
  available: { is: 'working' },
};

const failures = (Object.keys(meanings) as NodeCondition[]).flatMap((condition) => {
  const meaning = meanings[condition];
  return meaning.is === 'failed' ? { condition, ...meaning } : [];
});

export const hasFailed = (condition: NodeCondition): boolean => meanings[condition].is === 'failed';

/** What the watcher has reported about a node; each is undefined without a report. */
export interface NodeHealth {
  readonly observed: Node | undefined;
  readonly reachable: boolean | undefined;
}

/** Undefined = the node is not known to have failed. */
export function failureOf({ observed, reachable }: NodeHealth): NodeCondition | undefined {
  if (observed === undefined) return undefined;
  for (const failure of failures)
    if (failure.by === 'node' ? failure.when(observed) : reachable === false)
      return failure.condition;
  return undefined;
}

export interface FailureReport {
  readonly node: string;
  readonly condition: NodeCondition;
  readonly isSo: boolean;
}

/** The failures that an event confirms or ends. */
export function failuresIn(event: Event): readonly FailureReport[] {
  return failures.flatMap((failure) => {
    const { condition } = failure;
    const report = (node: string, isSo: boolean): FailureReport => ({ node, condition, isSo });
    if (failure.by === 'node') {
      if (event.kind === 'NodeObserved') return report(event.node.name, failure.when(event.node));
      return event.kind === 'NodeDeleted' ? report(event.name, false) : [];
    }
    if (event.kind === 'ReachabilityObserved') return report(event.name, !event.reachable);
    return event.kind === 'ReachabilityForgotten' ? report(event.name, false) : [];
  });
}

/** Whether a result of the probes shows only that a router lives, and not that its agent works. */
export const livesAsRouter = (result: {
  readonly reachable: boolean;
  readonly onlyRouter?: boolean;
}): boolean => result.reachable && result.onlyRouter === true;

export const takesNodeDown = (event: Event): boolean =>
  event.kind === 'NodeDeleted' || failuresIn(event).some(({ isSo }) => isSo);

/** A watcher that returns confirms a silent agent, and reports the last sessions, within this. */
export const MAX_FINDING_MS: number = 15_000;
