/** The Job whose pod asks the echo server. A Job keeps ReplicaSets from adopting the pod. */
import { EGRESS_ASSIGNABLE, type Labels } from '../../core/annotations.ts';
import {
  everything,
  type LabelSelector,
  requirementsOf,
} from '../../core/events/label-selector.ts';
import { compile } from '../../core/selector.ts';
import { resourcesWithin } from './resources.ts';

/**
 * A line for each request: its number, its family, the end of the answer, and curl's figures. The
 * figures come last, so an answer cannot forge them. Requests overlap, so a gap does not slow them.
 */
const SCRIPT = `trap 'exit 0' TERM
command -v curl >/dev/null || { echo 'the image has no curl'; exit 1; }
ask() {
  printf '%s %s %s\\n' "$1" "$2" "$({
    curl -q -sg "-$2" -m 2 --noproxy '*' --url "$3" \\
      -w ' %{http_code} %{time_namelookup} %{time_connect} %{time_total}'
    printf ' %s' "$?"
  } | tail -c 900 | tr -c ' -~' ' ')"
}
end=$(($(date +%s) + $1)) number=0
while [ "$(date +%s)" -lt "$end" ]; do
  [ -z "$2" ] || ask "$number" 4 "$2" &
  [ -z "$3" ] || ask "$number" 6 "$3" &
  number=$((number + 1))
  sleep 0.1 || exit 1
done
wait`;

export interface JobPlan {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Labels;
  readonly image: string;
  /** '' = that family is not tested. */
  readonly urls: Readonly<Record<4 | 6, string>>;
  /** How long the pod may take to start, and how long it then asks unless it is deleted. */
  readonly startMs: number;
  readonly runMs: number;
  /** '' = any but the `avoided` ones, if possible. */
  readonly node: string;
  readonly avoided: readonly string[];
  readonly limitRanges: readonly unknown[];
  /** Undefined = an SCC of OpenShift has to choose the user. */
  readonly user: number | undefined;
}

/** The fewest labels that match; undefined = none do. They also keep a service mesh out. */
export function labelsFor(selector: LabelSelector = everything): Labels | undefined {
  const labels = new Map([
    ['sidecar.istio.io/inject', 'false'],
    ['istio.io/dataplane-mode', 'none'],
  ]);
  for (const [key, own] of Map.groupBy(requirementsOf(selector), (one) => one.key)) {
    const { matches } = compile({ matchLabels: {}, matchExpressions: own });
    const values = [...own.flatMap((one) => one.values), 'sluice-reach'];
    const value = matches({}) ? undefined : values.find((one) => matches({ [key]: one }));
    if (value === undefined) labels.delete(key);
    else labels.set(key, value);
  }
  const found = Object.fromEntries(labels);
  return compile(selector).matches(found) ? found : undefined;
}

function affinityOf({ node, avoided }: JobPlan): object {
  const named = (operator: string, name: string): object => ({
    key: 'metadata.name',
    operator,
    values: [name],
  });
  const nodeSelectorTerms = [{ matchFields: [named('In', node)] }];
  if (node !== '') return { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  const preference = {
    matchExpressions: [{ key: EGRESS_ASSIGNABLE, operator: 'DoesNotExist' }],
  };
  const others = { matchFields: avoided.map((name) => named('NotIn', name)) };
  return {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 50, preference },
      ...(avoided.length > 0 ? [{ weight: 100, preference: others }] : []),
    ],
  };
}

export function jobOf(plan: JobPlan): object {
  const { name, namespace, labels, image, urls, startMs, runMs } = plan;
  // The kubelet replaces `$(NAME)` in arguments, and `$$` with `$`.
  const args = [Math.ceil(runMs / 1_000), urls[4], urls[6]].map((one) =>
    String(one).split('$').join('$$'),
  );
  const container = {
    name: 'reach',
    image,
    command: ['sh', '-c', SCRIPT, 'reach'],
    args,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    resources: resourcesWithin(plan.limitRanges),
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
  };
  const spec = {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 1,
    // Nothing sets this condition, so the pod is never ready for a Service.
    readinessGates: [{ conditionType: 'sluice.dev/never-ready' }],
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    affinity: { nodeAffinity: affinityOf(plan) },
    ...(plan.node !== '' && { tolerations: [{ operator: 'Exists' }] }),
    securityContext: {
      runAsNonRoot: true,
      seccompProfile: { type: 'RuntimeDefault' },
      ...(plan.user !== undefined && { runAsUser: plan.user }),
    },
    containers: [container],
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, namespace, labels: { 'app.kubernetes.io/name': 'sluice-reach' } },
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: Math.ceil((startMs + runMs) / 1_000),
      ttlSecondsAfterFinished: 10,
      template: { metadata: { labels, annotations: { 'linkerd.io/inject': 'disabled' } }, spec },
    },
  };
}
