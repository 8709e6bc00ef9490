/** CUDNBgpConfigs and CUDNBgpRoutings. No guard: only our finalizer and status are written. */
import type { Api } from '../../../../core/events/bgp.ts';
import { listOf, property } from '../../../../core/json.ts';
import { integerOf, isDeleting, observedStatusOf } from '../../../../core/kube-object.ts';
import type { KubeObject } from '../../../../core/ports.ts';
import type { TargetKind } from '../../reconcile/kind.ts';
import { applyToBgpStatuses, deleteResource } from './apply.ts';
import { compareStatus } from './differences.ts';
import { reportStatusAttempt } from './outcome.ts';
import { statusWrite } from './requests.ts';
import { BgpStatuses, type BgpStatusState, type OwnBgpStatusState } from './state.ts';
import { statusStep } from './step.ts';
import type { BgpStatusStep, BgpStatusTarget, ObservedResource } from './target.ts';

type BgpStatusKind = TargetKind<OwnBgpStatusState, BgpStatusState, BgpStatusTarget, BgpStatusStep>;

export const bgpStatusKind: BgpStatusKind = {
  names: ['cudnbgpconfig', 'cudnbgprouting', 'bgpcloudconfiguration', 'bgprouting'],
  initialState: () => ({ bgpStatuses: new BgpStatuses() }),
  apply: applyToBgpStatuses,
  targets: ({ bgpStatuses }) => bgpStatuses.all(),
  next(state, resource) {
    const step = statusStep(state.bgpObjects, resource);
    if (step !== undefined) return step;
    if (resource.current !== undefined && resource.writes.retry.clear())
      state.events.push(resource.published({ wrote: '' }, 'is up to date'));
    state.bgpStatuses.forget(resource);
    return undefined;
  },
  begin: (_, resource, step) => statusWrite(resource, step),
  learn(_, resource, step, { stored }) {
    const { observed } = resource;
    resource.written = step.status ?? resource.written;
    if (observed?.uid !== step.uid || stored === undefined) return;
    resource.observed = storedResource(observed, stored, resource.api);
    if (step.status !== undefined && resource.api !== undefined)
      resource.pruned = { sent: step.status.aws, kept: resource.observed.status.aws };
  },
  finish: reportStatusAttempt,
  found(state, resource, stored) {
    const { observed } = resource;
    if (stored === undefined) return deleteResource(state, resource, observed?.uid ?? '');
    // A fact will show another object that has its name by now.
    if (observed?.uid !== stored.metadata.uid) return;
    resource.observed = storedResource(observed, stored, resource.api);
    state.enqueue(resource);
  },
  compare: compareStatus,
};

function storedResource(
  observed: ObservedResource,
  stored: KubeObject,
  api: Api | undefined,
): ObservedResource {
  const { metadata } = stored;
  return {
    ...observed,
    generation: integerOf(property(metadata, 'generation')),
    deleting: isDeleting(metadata),
    finalizers: listOf(property(metadata, 'finalizers')).map(String),
    status: observedStatusOf(stored['status'], api),
  };
}
