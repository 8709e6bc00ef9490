/** Whether an EgressIP selects the pods that have to move it. */
import type { Labels } from '../../core/annotations.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { list } from '../../core/sentences.ts';
import { type Finding, ok, unknown, warning } from '../check.ts';
import { podSelectionOf, selectsNamespace } from '../why/selections.ts';

export const OWN_PODS: string = "Sluice's own traffic";

type Verdict = 'selecting' | 'unclear' | 'harmless';

/** `pods` has the labels of each pod that takes part in a failover. */
export function ownPodsFinding(
  egressIPs: readonly EgressIP[],
  namespace: Pick<Namespace, 'name' | 'labels'>,
  pods: readonly Labels[],
): Finding {
  if (pods.length === 0) return unknown(OWN_PODS, 'watcher, assigner and publisher have no pod');
  const { selecting, unclear } = Object.groupBy(egressIPs, (egressIP) =>
    verdictOn(egressIP, namespace.labels, pods),
  );
  if (selecting !== undefined) {
    const detail =
      `Sluice's pods are selected by EgressIP ${namesOf(selecting)}, so a lost egress node ` +
      'cuts Sluice off from an API server or NATS outside the cluster';
    return warning(OWN_PODS, detail, exclusionFor(selecting, namespace.name));
  }
  if (unclear === undefined)
    return ok(OWN_PODS, 'no EgressIP selects watcher, assigner or publisher');
  const detail =
    `EgressIP ${namesOf(unclear)} may carry it; ` +
    'a trafficSelector or a very large selector is not evaluated';
  return unknown(OWN_PODS, detail);
}

function verdictOn(egressIP: EgressIP, namespace: Labels, pods: readonly Labels[]): Verdict {
  const selection = podSelectionOf(egressIP);
  if (selection === undefined) return 'unclear';
  if (!selectsNamespace(selection, namespace)) return 'harmless';
  if (!pods.some((labels) => selection.pods.matches(labels))) return 'harmless';
  return selection.traffic === '' ? 'selecting' : 'unclear';
}

const namesOf = (egressIPs: readonly EgressIP[]): string => list(egressIPs.map(({ name }) => name));

/** Sluice would undo an edit of the EgressIP of a claim. */
function exclusionFor(egressIPs: readonly EgressIP[], namespace: string): string {
  const ofEgressIP =
    `add {key: kubernetes.io/metadata.name, operator: NotIn, values: ["${namespace}"]} ` +
    'to spec.namespaceSelector.matchExpressions';
  const ofClaim =
    'add {key: app.kubernetes.io/part-of, operator: NotIn, values: [sluice]} ' +
    'to spec.podSelector.matchExpressions of the claim';
  const steps = egressIPs.map(({ claim }) => (claim === undefined ? ofEgressIP : ofClaim));
  return [...new Set(steps)].join('; ');
}
