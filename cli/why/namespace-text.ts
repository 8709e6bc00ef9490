/** The answer of `sluice why` about a pod or a namespace, as text and as JSON. */
import { type Match, type NearMiss, trafficText } from '../../analysis/why.ts';
import type { Labels } from '../../core/annotations.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { count, list, printable } from '../../core/sentences.ts';
import type { Pod } from './pod.ts';
import { type Answer, headOf, warningLine } from './text.ts';

/** An EgressIP that selects the pod, or pods of the namespace. */
export interface Serving {
  readonly name: string;
  readonly selection: Match['selection'];
  readonly answers: readonly Answer[];
  /** How many addresses are left out. */
  readonly more: number;
  readonly fine: boolean;
}

export interface NamespaceAnswer {
  readonly namespace: Namespace;
  readonly pod: Pod | undefined;
  readonly serving: readonly Serving[];
  /** How many EgressIPs are left out. */
  readonly more: number;
  /** Those that can select the same pod as another one. */
  readonly overlapping: readonly string[];
  /** Those whose selectors are not on the log. */
  readonly unknown: readonly string[];
  readonly nearMisses: readonly NearMiss[];
  readonly fine: boolean;
}

const skips = {
  HostNetwork: 'it uses the network of its node',
  Finished: 'it has finished',
  NotScheduled: 'it is not on a node yet',
} as const;

function summaryOf(answer: NamespaceAnswer): string {
  const { namespace, pod, serving, more, overlapping, unknown } = answer;
  const who = pod ? `Pod ${namespace.name}/${pod.name}` : `Namespace ${namespace.name}`;
  if (pod !== undefined && pod.skipped !== '')
    return `${who} uses no egress IP: ${skips[pod.skipped]}.`;
  const doubt =
    unknown.length === 0
      ? ''
      : ` The log does not have the selectors of ${list(unknown)}, which may select it.`;
  if (serving.length === 0)
    return `${who} is selected by no ${doubt === '' ? '' : 'known '}EgressIP.${doubt}`;
  const names = serving.map(({ name }) => name);
  const all = `${count(names.length + more, 'EgressIP')}: ${names.join(', ')}${more ? ', …' : ''}`;
  const by = `${who} is selected by ${names.length === 1 ? `EgressIP ${names[0]}` : all}.`;
  if (overlapping.length === 0) return `${by}${doubt}`;
  const undefinedChoice = pod
    ? 'OVN-Kubernetes uses one of them; which one is undefined.'
    : `${list(overlapping)} can select the same pods; which EgressIP such a pod uses is undefined.`;
  return `${by} ${undefinedChoice}${doubt}`;
}

function labelsText(labels: Labels): string {
  const texts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return list(texts, 20) || 'none';
}

function servingLines({ name, selection, answers, more, fine }: Serving, nowMs: number): string[] {
  const { namespaces, pods, traffic } = selection;
  const which = pods.description + trafficText(traffic);
  return [
    '',
    `${name} (namespaces: ${namespaces.description}; pods: ${which})`,
    ...answers.map((answer) => `  ${headOf(answer, nowMs)}`),
    ...answers.flatMap(({ nodeWarnings }) => nodeWarnings.map((one) => `  ${warningLine(one)}`)),
    ...(answers.length === 0 ? ['  It has no addresses in its spec.'] : []),
    ...(more > 0 ? [`  And ${count(more, 'more address', 'more addresses')}: --all`] : []),
    ...(fine ? [] : [`  See: sluice why ${name}`]),
  ];
}

export function textOf(answer: NamespaceAnswer, nowMs: number): string {
  const { namespace, pod, serving, more, nearMisses } = answer;
  const labels = [
    '',
    `Labels of the namespace: ${labelsText(namespace.labels)}`,
    ...(pod === undefined ? [] : [`Labels of the pod: ${labelsText(pod.labels)}`]),
  ];
  const misses = nearMisses.map(({ egressIP, because }) => `  ${egressIP} ${because}`);
  const details = [
    ...serving.flatMap((one) => servingLines(one, nowMs)),
    ...(more > 0 ? ['', `And ${count(more, 'more EgressIP')}: --all`] : []),
    ...(misses.length === 0 ? [] : ['', 'Near misses:', ...misses]),
    ...(serving.length === 0 ? labels : []),
  ];
  const lines = [summaryOf(answer), ...(pod?.skipped ? [] : details)];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

export function recordOf(answer: NamespaceAnswer, nowMs: number): object {
  const { namespace, pod, serving, more, overlapping, unknown, nearMisses, fine } = answer;
  return {
    namespace: namespace.name,
    namespaceLabels: namespace.labels,
    ...(pod !== undefined && { pod: pod.name, podLabels: pod.labels }),
    ...(pod?.skipped && { skipped: pod.skipped }),
    summary: summaryOf(answer),
    fine,
    egressIPs: (pod?.skipped ? [] : serving).map((one) => ({
      name: one.name,
      namespaceSelector: one.selection.namespaces.description,
      podSelector: one.selection.pods.description,
      ...(one.selection.traffic !== '' && { trafficSelector: one.selection.traffic }),
      addresses: one.answers.map((own) => ({
        address: own.address,
        node: own.status.actual,
        decidedNode: own.status.decided,
        summary: headOf(own, nowMs, false),
        ...(own.nodeWarnings.length > 0 && { nodeWarnings: own.nodeWarnings }),
      })),
      ...(one.more > 0 && { moreAddresses: one.more }),
    })),
    ...(more > 0 && { moreEgressIPs: more }),
    overlapping,
    unknown,
    nearMisses,
  };
}
