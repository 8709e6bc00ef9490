/** The state of the config that does not count, where both APIs have one (ADR 61). */
import { configKindOf, differingField, isOurFinalizer } from '../../../core/events/apis.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { State } from '../state/state.ts';
import {
  awsDecisionOn,
  type Conclusion,
  failed,
  PendingTimes,
  waiting,
} from '../state/condition.ts';

const TYPE = 'NetworkOperatorPatched';

/** A twin shows the state of the leading config, whose conclusion is `led`. */
export function followerConclusion(
  state: State,
  config: BgpConfig,
  leader: BgpConfig,
  led: Conclusion,
): Conclusion {
  const base = { follows: true, pendingTimes: new PendingTimes(state, undefined) } as const;
  const other = `${configKindOf(leader)} "${leader.name}"`;
  if (config.deleting) {
    const why = leader.deleting ? `waiting for ${other} to be deleted` : `${other} has taken over`;
    const results = [waiting(TYPE, 'Deleting', why)];
    // It may have led a moment ago, so it checks in its turn that nothing is left.
    const finalizer = leader.deleting && config.finalizers.some(isOurFinalizer);
    return { ...base, results, phase: 'Configuring', finalizer, wasReady: false };
  }
  const field = differingField(config, leader);
  if (field !== undefined) {
    const message =
      `${field} differs from ${other}, which is older and stays in effect: ` +
      'make them equal, or delete one';
    const results = [failed(TYPE, 'Conflict', message)];
    return { ...base, results, phase: 'Degraded', finalizer: true, wasReady: led.wasReady };
  }
  const ofCloud = awsDecisionOn(state, leader)?.conditions ?? [];
  const { phase, wasReady } = led;
  const results = [...led.results, ...ofCloud.map((condition) => ({ condition, phase }))];
  return { ...base, results, phase, finalizer: true, wasReady };
}
