/** What an answer without a problem has checked, what it has not, and where to look next. */
import type { Labels } from '../core/annotations.ts';
import { count } from '../core/sentences.ts';
import { REFUSED_PODS } from './problems/refused-pods.ts';
import { isOnCloud } from './bgp/routed/forwarding.ts';
import { sessionsIn } from './bgp/routed/sessions.ts';
import type { Snapshot } from './snapshot.ts';

export interface NextSteps {
  readonly checked: readonly string[];
  readonly notChecked: readonly string[];
  /** Each is half a sentence that begins with a verb. */
  readonly steps: readonly string[];
}

/** What the answer is about. */
export interface Scope {
  /** The operand for `sluice reach`; undefined = no egress IP is involved. */
  readonly reach?: string | undefined;
  readonly isRouted?: boolean;
  /** Undefined = the pods may be in any of several namespaces. */
  readonly namespace?: string | undefined;
  readonly pod?: AskedPod | undefined;
}

interface AskedPod {
  readonly namespace: string;
  readonly name: string;
  readonly labels: Labels;
  readonly hasFurtherNetworks: boolean;
}

/** The question whose answer has the usual cause of a wrong source address: a label. */
export const whyPodCommand = (namespace: string = 'NAMESPACE'): string =>
  `sluice why pod/${namespace}/NAME`;

type Check = readonly [subject: string, isDone: boolean];

function egressChecks(snapshot: Snapshot): readonly Check[] {
  const synced = snapshot.latest('watcher', 'sync', 'cluster')?.event;
  return [
    ['assignments', true],
    ['probes', synced?.kind === 'Synced' && synced.probing !== 'off'],
  ];
}

function ruleChecks({ northbound }: Snapshot, { pod }: Scope): readonly Check[] {
  if (northbound === undefined) return [["OVN's rules", false]];
  const { copies, objects, hasAllPods } = northbound;
  const hasPods = hasAllPods || pod !== undefined;
  const unread = objects.nodes.length - copies.length;
  const gaps = [
    ...(hasPods ? [] : ['whether pods that are not in the files have the right rules']),
    ...(unread > 0 ? [`OVN's rules on ${count(unread, 'other node')}`] : []),
    "OVN's flows",
  ];
  const checked = `${hasPods ? '' : 'a part of '}OVN's rules on ${count(copies.length, 'node')}`;
  return [[checked, true], ...gaps.map((gap): Check => [gap, false])];
}

const routingChecks = (snapshot: Snapshot): readonly Check[] => [
  ['advertisements', [...snapshot.bgp.copies.all()].length > 0],
  ['BGP sessions', sessionsIn(snapshot).areReported],
  ['outside routes', false],
];

/** Undefined = there is no traffic to follow. */
export function nextStepsOf(snapshot: Snapshot, scope: Scope): NextSteps | undefined {
  const { reach, isRouted = false, pod } = scope;
  if (reach === undefined && !isRouted) return undefined;
  const checks: Check[] = [];
  const steps: string[] = [];
  if (pod?.hasFurtherNetworks)
    steps.push('check that it does not leave by another network of the pod');
  if (reach !== undefined) {
    // The pod of `reach` always has the right labels, so it cannot show the commonest mistake.
    if (pod === undefined) steps.push(`run ${whyPodCommand(scope.namespace)}`);
    checks.push(...egressChecks(snapshot), ...ruleChecks(snapshot, scope), [REFUSED_PODS, false]);
    steps.push(`run sluice reach ${reach} --echo URL`);
    if (snapshot.northbound === undefined) steps.push('give --from a must-gather');
  }
  if (isRouted) {
    checks.push(...routingChecks(snapshot));
    // The pod of a virtual machine does not show its binding.
    if (pod?.labels['kubevirt.io'] === 'virt-launcher')
      steps.push('check that a virtual machine in a user-defined network has the binding l2bridge');
    steps.push(`read the ${isOnCloud(snapshot) ? "cloud's" : "neighbors'"} route tables`);
  }
  if (pod !== undefined)
    steps.push(
      `run ovnkube-trace -src-namespace ${pod.namespace} -src ${pod.name} -dst-ip ADDRESS -tcp`,
    );
  checks.push(['firewalls', false], ['real traffic', false]);
  const subjects = (wanted: boolean): readonly string[] =>
    checks.filter(([, isDone]) => isDone === wanted).map(([subject]) => subject);
  return { checked: subjects(true), notChecked: subjects(false), steps };
}

/** Whether the status says anything about BGP. */
export const usesBgp = (snapshot: Snapshot): boolean =>
  snapshot.bgp.config !== undefined || Boolean(snapshot.rawObjects('routeadvertisements')?.length);

export const checksText = ({ checked, notChecked }: NextSteps): string =>
  `${checked.join(', ') || 'only the objects'}; not ${notChecked.join(', ')}`;

export const stepsText = ({ steps }: NextSteps): string =>
  `if traffic fails, ${steps.join(', or ')}`;
