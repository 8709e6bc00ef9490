/** CloudPrivateIPConfigs: one for each address that the cloud must put on a node. */
import { CLOUD_OWNER } from '../../../../core/annotations.ts';
import { CLOUD_FINALIZER } from '../../../../core/cloud-private-ip.ts';
import { listOf, property, textOf } from '../../../../core/json.ts';
import { isDeleting } from '../../../../core/kube-object.ts';
import type { KubeObject } from '../../../../core/ports.ts';
import type { RequestsDone } from '../../reconcile/actions.ts';
import type { TargetKind } from '../../reconcile/kind.ts';
import { expectFact } from '../../reconcile/unobserved.ts';
import { objectionToItems } from '../egressip/guard.ts';
import { applyToCloudConfigs } from './apply.ts';
import { reportAttempt, reportOwnerless } from './outcome.ts';
import { CloudConfigs, type CloudState, enqueueEgressIPs, type OwnCloudState } from './state.ts';
import { askAgain, cloudStep, cloudWrite } from './step.ts';
import type { CloudConfigTarget, CloudStep } from './target.ts';

type CloudConfigKind = TargetKind<OwnCloudState, CloudState, CloudConfigTarget, CloudStep>;

export const cloudConfigKind: CloudConfigKind = {
  names: ['cloudprivateipconfig'],
  initialState: () => ({ cloudConfigs: new CloudConfigs() }),
  apply: applyToCloudConfigs,
  targets: ({ cloudConfigs }) => cloudConfigs.all(),
  next(state, target) {
    const { address: egressIP, requester, writes } = target;
    const step = cloudStep(state, target) ?? askAgain(state, target);
    if (step === undefined) {
      if (!state.holders.has(egressIP)) writes.retry.clear();
      reportOwnerless(state, target);
      state.cloudConfigs.forget(target);
      return undefined;
    }
    if (step.verb === 'delete' || requester === undefined) return step;
    const { node } = step;
    return { ...step, objection: objectionToItems(state, requester, [{ egressIP, node }]) };
  },
  begin: (_, target, step) => cloudWrite(target, step),
  learn,
  finish(state, target, step, attempt) {
    if (attempt.isNew) reportAttempt(state, target, step, attempt);
    enqueueEgressIPs(state, target);
  },
  found(state, target, stored) {
    const { observed } = target;
    if (stored === undefined) state.cloudConfigs.observe(target, undefined);
    else if (observed?.uid === stored.metadata.uid) {
      const node = textOf(property(stored['spec'], 'node'));
      const owner = textOf(property(stored.metadata, 'annotations', CLOUD_OWNER));
      state.cloudConfigs.observe(target, { ...observed, node, owner });
      forgetUndone(target, stored);
    }
    // A fact will show any other object that has its name.
    state.enqueue(target);
    enqueueEgressIPs(state, target);
  },
  /** Where the owner alone changes, `node (owner)` shows it. */
  compare(state, target) {
    const step = cloudStep(state, target);
    const report = (): void => state.cloudConfigs.forget(target);
    if (step === undefined) return { differences: [], report };
    const { kind, name, address: what, observed } = target;
    const cluster = observed === undefined ? '' : `${observed.node} (${observed.owner})`;
    const sluice = step.verb === 'delete' ? '' : `${step.node} (${step.owner})`;
    return { differences: [{ kind, name, what, cluster, sluice }] };
  },
};

/** A restore of etcd undoes a deletion, and brings a finalizer back. */
function forgetUndone(target: CloudConfigTarget, { metadata }: KubeObject): void {
  if (!isDeleting(metadata)) target.deletedUid = '';
  if (listOf(property(metadata, 'finalizers')).includes(CLOUD_FINALIZER)) target.unblockedUid = '';
}

/** The server has accepted the step. */
function learn(
  state: CloudState,
  target: CloudConfigTarget,
  { verb, uid, node, owner, recreates, unblocks }: CloudStep,
  { atMs }: RequestsDone,
): void {
  const { observed } = target;
  target.changedMs = atMs;
  if (verb === 'move') target.recreations = 0;
  if (recreates?.because === 'givenUp') target.recreations++;
  if (verb === 'delete') target.unblockedUid = unblocks === true ? uid : '';
  if (verb === 'delete') target.deletedUid = uid;
  else if (verb === 'create' && observed === undefined) expectFact(state, target, atMs);
  else if (verb === 'move' && observed?.uid === uid)
    state.cloudConfigs.observe(target, { ...observed, node, owner });
}
