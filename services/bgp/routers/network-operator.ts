/** `Network.operator.openshift.io/cluster`: it switches on FRR and route advertisements. */
import { failureReasons } from '../../../core/events/bgp.ts';
import { canonicalJson, listOf, parseJson, property, textOf } from '../../../core/json.ts';
import { decidedOn } from '../../../core/routing/ownership.ts';
import { type ConditionResult, failed, inProgress, succeeded } from '../state/condition.ts';
import { notServed } from '../state/kinds.ts';
import type { State } from '../state/state.ts';
import {
  configOwner,
  type DesiredObject,
  isContained,
  present,
  unmanaged,
} from '../state/object.ts';

const TYPE = 'NetworkOperatorPatched';
const FAILED = failureReasons.Network;
const NAME = 'cluster';
const owner = configOwner(TYPE);

/** Both fields in one patch, because the schema refuses one without the other. */
function patchOf(observed: string): string {
  const spec = parseJson(observed);
  const capabilities = property(spec, 'additionalRoutingCapabilities');
  const providers = listOf(property(capabilities, 'providers')).map(textOf);
  return canonicalJson({
    additionalRoutingCapabilities: { providers: [...new Set([...providers, 'FRR'])] },
    defaultNetwork: { ovnKubernetesConfig: { routeAdvertisements: 'Enabled' } },
  });
}

export function planNetwork(state: State): DesiredObject | undefined {
  const observed = state.object('Network', NAME);
  if (observed === undefined) return undefined;
  const about = { object: 'Network', name: NAME, uid: observed.uid, ...owner } as const;
  const because = 'FRR and route advertisements are needed';
  return present({ ...about, because }, { labels: {}, spec: patchOf(observed.spec) });
}

export function networkCondition(state: State): ConditionResult {
  if (state.isUpstream) return upstreamCondition(state);
  const observed = state.object('Network', NAME);
  if (observed === undefined)
    return state.isServed('networks')
      ? failed(TYPE, FAILED, `Network.operator.openshift.io ${NAME} does not exist`)
      : inProgress(TYPE, FAILED, notServed('Network'));
  if (!isContained(parseJson(patchOf(observed.spec)), parseJson(observed.spec)))
    return inProgress(TYPE, 'Patching', 'FRR and route advertisements are being switched on');
  return succeeded(TYPE, 'Patched', 'FRR and route advertisements are switched on');
}

/** There is nothing to patch: the administrator switches the feature on (rule B4). */
const upstreamCondition = (state: State): ConditionResult =>
  state.isServed('routeadvertisements')
    ? succeeded(TYPE, 'Patched', 'there is no Network.operator, and RouteAdvertisements are served')
    : inProgress(TYPE, FAILED, notServed('RouteAdvertisements'));

/** The fields stay as they are and are no longer restored. */
export function releaseNetworkOperator(state: State): DesiredObject | undefined {
  const before = decidedOn(state, 'Network', NAME);
  if (before?.desired !== 'present') return undefined;
  const because = 'the config is deleted; FRR stays switched on, as others may use it';
  return unmanaged({ object: 'Network', name: NAME, uid: before.uid, ...owner, because });
}
