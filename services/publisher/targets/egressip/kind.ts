/** EgressIPs: the items and conditions of the status, and the packet mark. */
import { EGRESSIP_MARK } from '../../../../core/annotations.ts';
import { property } from '../../../../core/json.ts';
import { conditionsOf, countPlaceholders } from '../../../../core/kube-object.ts';
import { recordPending } from '../../events/recorder.ts';
import type { RequestsDone } from '../../reconcile/actions.ts';
import type { TargetKind } from '../../reconcile/kind.ts';
import { applyToEgressIPs, observeCrd } from './apply.ts';
import { compareEgressIP } from './differences.ts';
import { itemsIn } from './items.ts';
import { egressIPMetrics } from './metrics.ts';
import { reportAccepted, reportFailed } from './outcome.ts';
import { egressIPWrite } from './requests.ts';
import {
  EgressIPCounters,
  type EgressIPState,
  type OwnEgressIPState,
  setItems,
  updateHolders,
} from './state.ts';
import { egressIPStep } from './step.ts';
import type { EgressIPStep, EgressIPTarget } from './target.ts';
import { correctOrigins } from './transitions.ts';

type EgressIPKind = TargetKind<OwnEgressIPState, EgressIPState, EgressIPTarget, EgressIPStep>;

/** How the API server refuses a strict write if the CRD is another one by now. */
const UNKNOWN_CONDITIONS = 'unknown field "status.conditions"';

export const egressIPKind: EgressIPKind = {
  names: ['egressip'],
  initialState: () => ({
    egressIPs: new Map(),
    holders: new Map(),
    formerHolders: new Map(),
    troubled: new Set(),
    waitingFor: new Map(),
    statusSubresource: undefined,
    keepsConditions: false,
    writesMarks: true,
    egressIPCounters: new EgressIPCounters(),
  }),
  apply: applyToEgressIPs,
  metrics: egressIPMetrics,
  targets: ({ egressIPs }) => egressIPs.values(),
  next: egressIPStep,
  begin(state, egressIP, step) {
    if (!egressIP.writes.lived) correctOrigins(egressIP);
    updateHolders(state, egressIP);
    return egressIPWrite(state, egressIP, step);
  },
  learn(state, egressIP, step, done) {
    if (egressIP.uid === step.uid) learn(state, egressIP, step, done);
  },
  finish(state, egressIP, step, attempt) {
    const { done } = attempt;
    if (done?.statusSubresource !== undefined) observeCrd(state, done.statusSubresource);
    if (attempt.isAccepted) {
      if (attempt.isNew && step.mark !== 0) egressIP.markAttempts.retry.clear();
      if (attempt.isNew) reportAccepted(state, egressIP, step, attempt);
    } else {
      if (done?.message.includes(UNKNOWN_CONDITIONS) === true) state.keepsConditions = false;
      if (done !== undefined) egressIP.markAttempts.failed(step, done.failing);
      reportFailed(state, egressIP, attempt);
    }
    updateHolders(state, egressIP);
    recordPending(state, egressIP);
  },
  found(state, egressIP, stored) {
    // It was observed before it was written: a fact will show that it is gone, or replaced.
    if (stored === undefined || egressIP.uid !== stored.metadata.uid) return;
    egressIP.marked = property(stored.metadata, 'annotations', EGRESSIP_MARK) !== undefined;
    egressIP.placeholders = countPlaceholders(stored);
    setItems(state, egressIP, itemsIn(stored));
    state.enqueue(egressIP);
  },
  compare: compareEgressIP,
};

/** The server has accepted the step. */
function learn(
  state: EgressIPState,
  egressIP: EgressIPTarget,
  { mark, items, placeholders, reminder, writesStatus, conditions }: EgressIPStep,
  { stored }: RequestsDone,
): void {
  if (conditions !== undefined) {
    egressIP.conditions = conditionsOf(stored?.['status']);
    // The API server has dropped them: the CRD is another one by now.
    if (egressIP.conditions.length === 0) state.keepsConditions = false;
  }
  if (mark !== 0) egressIP.marked = true;
  if (writesStatus) egressIP.items = items;
  if (writesStatus) egressIP.placeholders = placeholders;
  if (egressIP.reminder === reminder) egressIP.reminder = '';
  for (const { egressIP: address } of items) state.formerHolders.delete(address);
}
