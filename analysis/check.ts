/** What Sluice needs of a cluster, and who could be in its way. */
import type { Event } from '../core/events/event.ts';
import { listOf, property, textOf } from '../core/json.ts';
import { kinds } from '../core/kinds.ts';
import type { KubeAnswer } from '../core/ports.ts';
import { count, list } from '../core/sentences.ts';
import { evidence, evidencePaths, objectionsOf } from '../services/publisher/report/objections.ts';
import { podsOf, stopsOf, stopsText } from './installation.ts';
import type { Snapshot } from './snapshot.ts';

/** `unknown` = it could not be checked; `warning` = it works, but is at risk. Neither fails. */
export interface Finding {
  readonly check: string;
  readonly state: 'ok' | 'problem' | 'unknown' | 'warning';
  readonly detail: string;
  /** What to do about it; '' when there is nothing to do. */
  readonly advice: string;
}

type Answers = ReadonlyMap<string, KubeAnswer>;

const version = '/version';
const nodes = '/api/v1/nodes?limit=500';
const bgpApi = `/apis/${kinds.CUDNBgpConfig.apiVersion}`;
const policy =
  '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/' +
  'egressip-mark-annotation-validation';

export const checkedPaths: readonly string[] = [version, nodes, bgpApi, policy, ...evidencePaths];

/** `publisher` is the user of the installed release, '' before an installation. */
export const clusterFindings = (
  answers: Answers,
  publisher: string,
  nowMs: number,
): readonly Finding[] => [
  kubernetes(answers.get(version)),
  crd(answers),
  otherController(answers, nowMs),
  markPolicy(answers.get(policy), publisher),
  egressNodes(answers.get(nodes)),
];

export const ok = (check: string, detail: string): Finding => ({
  check,
  state: 'ok',
  detail,
  advice: '',
});
export const problem = (check: string, detail: string, advice: string): Finding => {
  return { check, state: 'problem', detail, advice };
};

/** The API server did not answer, or the caller may not read this. */
export const unread = (check: string, answer: KubeAnswer | undefined): Finding => {
  const advice = answer?.status === 403 ? 'ask a cluster administrator to run sluice check' : '';
  return { check, state: 'unknown', detail: answer?.message ?? 'not read', advice };
};

function kubernetes(answer: KubeAnswer | undefined): Finding {
  const check = 'Kubernetes version';
  if (answer?.status !== 200) return unread(check, answer);
  const name = textOf(property(answer.body, 'gitVersion'));
  const [, major = 0, minor = 0] = (/^v(\d+)\.(\d+)/.exec(name) ?? []).map(Number);
  if (major > 1 || minor >= 30) return ok(check, name);
  return problem(check, name, 'upgrade to 1.30 or newer, which has ValidatingAdmissionPolicy');
}

function crd(answers: Answers): Finding {
  const check = 'CRD of EgressIP';
  const answer = answers.get(evidence.crd);
  const install = 'apply helm/sluice/crds/k8s.ovn.org_egressips.yaml (docs/install/migration.md)';
  if (answer?.status === 404) return problem(check, 'not installed', install);
  if (answer?.status !== 200) return unread(check, answer);
  const [objection] = objectionsOf(new Map([[evidence.crd, answer]]), 0);
  return objection === undefined
    ? ok(check, 'has egressNodeSelector')
    : problem(check, objection, install);
}

/** Only Sluice's own CRDs: those of frr-k8s appear after the first CUDNBgpConfig. */
export function bgpFinding(answers: Answers): Finding {
  const check = 'CRDs of BGP routing';
  const answer = answers.get(bgpApi);
  if (answer?.status !== 200 && answer?.status !== 404) return unread(check, answer);
  const served = listOf(property(answer.body, 'resources')).map((one) => property(one, 'name'));
  const needed = [kinds.CUDNBgpConfig.plural, kinds.CUDNBgpRouting.plural];
  const missing = needed.filter((plural) => !served.includes(plural));
  if (missing.length === 0) return ok(check, 'installed');
  return problem(check, `not installed: ${list(missing)}`, 'apply the files in helm/sluice/crds');
}

function otherController(answers: Answers, nowMs: number): Finding {
  const check = 'other EgressIP controllers';
  const others = new Map([...answers].filter(([path]) => path !== evidence.crd));
  const failed = evidencePaths
    .flatMap((path) => others.get(path) ?? [])
    .find(({ status }) => status !== 200 && status !== 404);
  if (failed !== undefined) return unread(check, failed);
  const found = objectionsOf(others, nowMs);
  if (found.length === 0) return ok(check, 'none');
  return problem(
    check,
    found.join('; '),
    'switch it off before Sluice writes (docs/install/migration.md)',
  );
}

/** Upstream's policy lets only OVN-Kubernetes write marks; the chart replaces it. */
function markPolicy(answer: KubeAnswer | undefined, publisher: string): Finding {
  const check = 'admission policy for marks';
  if (answer?.status === 404)
    return publisher === ''
      ? ok(check, 'none yet; the chart installs it')
      : problem(check, 'missing: anybody can write marks', 'helm upgrade with markPolicy.enabled');
  if (answer?.status !== 200) return unread(check, answer);
  if (publisher === '') return ok(check, 'exists; the chart replaces it');
  if (JSON.stringify(answer.body).includes(publisher)) return ok(check, `allows ${publisher}`);
  const detail = `does not allow ${publisher} to write marks`;
  return problem(check, detail, 'helm upgrade with markPolicy.enabled');
}

function egressNodes(answer: KubeAnswer | undefined): Finding {
  const check = 'nodes of OVN-Kubernetes';
  if (answer?.status !== 200) return unread(check, answer);
  const all = listOf(property(answer.body, 'items'));
  const able = all.filter((node) => {
    const annotations = property(node, 'metadata', 'annotations');
    return property(annotations, 'k8s.ovn.org/host-cidrs') !== undefined;
  });
  if (able.length > 0) return ok(check, `${able.length} of ${count(all.length, 'node')}`);
  const detail = 'no node has the annotation k8s.ovn.org/host-cidrs';
  return problem(check, detail, 'check that ovnkube-node runs; Sluice needs OVN-Kubernetes');
}

/** `facts` are the latest events of the watcher. */
export function probeFinding(facts: readonly Event[]): Finding {
  const check = 'health ports';
  const advice =
    'check these nodes, and that the watcher may connect to them (docs/guide/failover.md)';
  if (facts.some((fact) => fact.kind === 'Synced' && fact.probing === 'off'))
    return ok(check, 'probes are off: addresses leave a dead node only when it is NotReady');
  const prober = facts.find((fact) => fact.kind === 'ProberObserved');
  if (prober?.isolated === true) return problem(check, prober.because, advice);
  const probed = facts.filter((fact) => fact.kind === 'ReachabilityObserved');
  if (probed.length === 0)
    return { check, state: 'unknown', detail: 'no EgressIP selects a Ready node yet', advice: '' };
  const failing = probed.filter(({ reachable, suspect }) => !reachable || suspect === true);
  if (failing.length > 0)
    return problem(check, list(failing.map(({ name, because }) => `${name}: ${because}`)), advice);
  const detail = `${count(probed.length, 'node')} probed, all reachable`;
  const slow = probed.filter(({ hostSilent }) => hostSilent).map(({ name }) => name);
  if (slow.length === 0) return ok(check, detail);
  const page = 'docs/guide/failover.md';
  const faster = `for a faster failover, open the host port of ${list(slow)} (${page})`;
  return { check, state: 'ok', detail, advice: faster };
}

/** At most a warning: a cluster of one node or one zone can do no better. */
export function placementFinding(snapshot: Snapshot): Finding {
  const check = 'loss of a node';
  const pods = podsOf(snapshot);
  if (pods.length === 0) {
    const advice = 'give it SLUICE_PODS and the right to list and watch them';
    return { check, state: 'unknown', detail: "the watcher does not report Sluice's pods", advice };
  }
  const stops = stopsOf(snapshot.assigner, pods);
  const advice =
    'run two ready replicas and three NATS servers apart (docs/operate/maintenance.md)';
  if (stops.length > 0) return { check, state: 'warning', detail: stopsText(stops), advice };
  const missing = [...Map.groupBy(pods, ({ component }) => component)]
    .filter(([, own]) => !own.some(({ ready }) => ready))
    .map(([component]) => component);
  if (missing.length === 0) return ok(check, 'Sluice keeps running without any one node');
  return { check, state: 'warning', detail: `no pod of ${list(missing)} is ready`, advice };
}
