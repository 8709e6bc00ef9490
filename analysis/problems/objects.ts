/** EgressIPs whose selectors are doubtful, or that hinder the cluster manager of OVN-Kubernetes. */
import { count } from '../../core/sentences.ts';
import { see } from '../../core/shell.ts';
import type { Snapshot } from '../snapshot.ts';
import { builtInProblems } from '../built-in/built-in.ts';
import { hasNamespaces, selectionReportOf } from '../why/selections.ts';
import type { Kind, Problem } from './problem.ts';

export const selectorKind = (reason: string): Kind => ({
  reason,
  severity: 'warning',
  topic: 'SELECTORS',
  headline: (number) => `${count(number, 'EgressIP')} with doubtful selectors`,
  ...(reason === 'OverlappingSelectors' && { isUnsafe: true }),
});

const UNCHECKED: Kind = {
  ...selectorKind('SelectorsNotChecked'),
  headline: () => 'selectors not checked',
};

export function selectorProblems(snapshot: Snapshot): readonly Problem[] {
  const names = [...snapshot.assigner.egressIPs.keys()];
  const { warnings, unchecked } = selectionReportOf(snapshot, names);
  const found = warnings.map(
    ({ egressIP, reason, message }): Problem => ({
      kind: selectorKind(reason),
      object: `egressip/${egressIP}`,
      egressIPs: [egressIP],
      cause: `${egressIP} ${message}`,
      remedy: 'correct the selectors, or the labels of the namespaces',
    }),
  );
  return [...found, ...uncheckedSelectors(snapshot, unchecked)];
}

/** A watcher should be able to list the namespaces. */
export const namespaceListProblems = (snapshot: Snapshot): readonly Problem[] =>
  hasNamespaces(snapshot)
    ? []
    : uncheckedSelectors(snapshot, selectionReportOf(snapshot, []).unchecked);

function uncheckedSelectors({ assigner }: Snapshot, because: string): readonly Problem[] {
  if (because === '') return [];
  const egressIPs = [...assigner.egressIPs.keys()];
  const cause = `not checked: ${because}`;
  return [
    { kind: UNCHECKED, object: 'component/watcher', egressIPs, cause, remedy: see('sluice check') },
  ];
}

/** The other reasons are about the marks of EgressIPs. */
const COMPONENT_FAULTS: Readonly<Record<string, { object: string; headline: string }>> = {
  ManagerDown: {
    object: 'component/cluster-manager',
    headline: 'the cluster manager of OVN-Kubernetes does not work',
  },
  NotHandedBack: {
    object: 'component/cluster-manager',
    headline: 'no address fails over since pools has ended',
  },
  WebhookDown: { object: 'component/webhook', headline: 'the webhook of pools does not work' },
  WebhookExpires: { object: 'component/webhook', headline: 'a certificate expires soon' },
};

export const managerProblems = (snapshot: Snapshot, nowMs: number): readonly Problem[] =>
  builtInProblems(snapshot, nowMs).map(({ reason, state, egressIPs, detail, advice }) => ({
    kind: {
      reason,
      severity: state,
      topic: 'BUILT-IN',
      headline: () => COMPONENT_FAULTS[reason]?.headline ?? 'marks are missing or wrong',
      ...(reason === 'NotHandedBack' && { concernsAll: true as const }),
    },
    object: COMPONENT_FAULTS[reason]?.object ?? `egressip/${egressIPs[0]}`,
    egressIPs,
    cause: detail,
    remedy: advice,
  }));
