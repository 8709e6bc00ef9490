/** The ClusterUserDefinedNetwork of a routing: its desired state, its condition, its deletion. */
import { ADVERTISE, ADVERTISED, CLUSTER_UDN, isOptedIn } from '../../../core/annotations.ts';
import { type BgpRouting, failureReasons, type ManagedObject } from '../../../core/events/bgp.ts';
import { canonicalJson, listOf, parseJson, property, textOf } from '../../../core/json.ts';
import { ownershipOf } from '../../../core/routing/ownership.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  type PendingTimes,
  reportOf,
  succeeded,
} from '../state/condition.ts';
import { silenceCause } from './route-conditions.ts';
import { cudnOf } from './network-owners.ts';
import type { Snapshot, State } from '../state/state.ts';
import {
  absent,
  CUDN_PREFIX,
  cudnLabels,
  type DesiredObject,
  isAsDesired,
  isContained,
  ownLabels,
  present,
  routingOwner,
  unmanaged,
} from '../state/object.ts';

export const TYPE = 'CUDNCreated';
const object = 'ClusterUserDefinedNetwork';
const FAILED = failureReasons[object];

/** `spec.network` of a CUDN (rule B8). */
const networkOf = (subnets: readonly string[]): object => ({
  topology: 'Layer2',
  layer2: { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets },
});

/** A running network keeps its spec, because OVN-Kubernetes refuses any edit (rule B8). */
function cudnSpec({ network, subnets }: BgpRouting, observed: ManagedObject | undefined): string {
  const desired = networkOf(subnets);
  const running = property(parseJson(observed?.spec ?? ''), 'network');
  const isChanged = running !== undefined && !isContained(desired, running);
  return canonicalJson({
    namespaceSelector: { matchLabels: { [CLUSTER_UDN]: network } },
    network: isChanged ? running : desired,
  });
}

type Owning = Pick<BgpRouting, 'name' | 'network'>;

function about(routing: Owning, observed: ManagedObject | undefined, because: string) {
  const owner = routingOwner(routing.name, TYPE);
  return { object, name: cudnOf(routing), uid: observed?.uid ?? '', ...owner, because } as const;
}

export function desiredCudn(
  routing: BgpRouting,
  observed: ManagedObject | undefined,
): DesiredObject {
  return present(about(routing, observed, `network ${routing.network}`), {
    labels: cudnLabels,
    spec: cudnSpec(routing, observed),
  });
}

/** First the labels by which it is advertised are removed, then it is deleted (rule B13). */
export function withdrawCudn(
  routing: Owning,
  observed: ManagedObject,
  because: string,
  isAdvertised: boolean = false,
): DesiredObject {
  const labels = [ADVERTISED, ADVERTISE];
  const isWithdrawn = !isAdvertised && labels.every((key) => !Object.hasOwn(observed.labels, key));
  if (observed.deleting || isWithdrawn) return absent(about(routing, observed, because));
  return present(about(routing, observed, `${because}; it is withdrawn from the neighbors first`), {
    labels: ownLabels,
    removedLabels: labels,
    spec: observed.spec,
  });
}

/** The condition of a network that is ours, or does not exist yet. */
export function cudnCondition(
  routing: BgpRouting,
  observed: ManagedObject | undefined,
  pendingTimes: PendingTimes,
  isAdvertised: boolean,
): ConditionResult {
  const name = cudnOf(routing);
  if (observed === undefined) return inProgress(TYPE, 'Creating', `${name} is being created`);
  if (observed.deleting) {
    const { finalizers } = observed;
    const by = finalizers.length === 0 ? '' : ` (finalizers: ${finalizers.join(', ')})`;
    return inProgress(TYPE, 'Terminating', `waiting for the old ${name} to be deleted${by}`);
  }
  const immutable = immutableProblem(routing, observed);
  if (immutable !== undefined) return failed(TYPE, FAILED, immutable);
  const desired = { labels: cudnLabels, removedLabels: [], spec: cudnSpec(routing, observed) };
  if (!isAsDesired(desired, observed))
    return inProgress(TYPE, 'Applying', `${name} is being updated`);
  const report = reportOf(observed, 'NetworkCreated', pendingTimes, TYPE);
  switch (report.state) {
    case 'failed':
      return failed(TYPE, FAILED, `${name}: ${report.text}`);
    case 'pending':
      return inProgress(TYPE, 'WaitingForNetwork', `waiting for OVN-Kubernetes to create ${name}`);
    case 'missing':
      if (!isAdvertised) {
        const cause = silenceCause('network segmentation');
        return failed(TYPE, FAILED, `OVN-Kubernetes has not created ${name}: ${cause}`);
      }
      return succeeded(
        TYPE,
        'Created',
        `${name} is created; OVN-Kubernetes has not reported on it`,
      );
    case 'accepted':
      return succeeded(TYPE, 'Created', `${name} is created`);
  }
}

/** How the running network differs from the spec; undefined = it does not. */
function immutableProblem(
  { subnets }: BgpRouting,
  { name, spec }: ManagedObject,
): string | undefined {
  const running = property(parseJson(spec), 'network');
  if (isContained(networkOf(subnets), running)) return undefined;
  const has = listOf(property(running, 'layer2', 'subnets')).map(textOf);
  const what =
    canonicalJson(has) === canonicalJson(subnets)
      ? `${name} is not a Layer2 network with role Primary and lifecycle Persistent`
      : `${name} runs with ${has.join(', ')}, not ${subnets.join(', ')}`;
  return `${what}, and a running network cannot be changed: create a new CUDNBgpRouting`;
}

/**
 * Networks that no routing owns any longer (rule B7). Only those that bgp has decided on are
 * deleted: others may have the label by chance.
 */
export function orphans(state: State, { ownedCudns }: Snapshot): readonly DesiredObject[] {
  const decided = [...state.objectsDecided].filter(
    ([key, one]) => one.object === object && one.desired !== 'unmanaged' && !ownedCudns.has(key),
  );
  return decided.flatMap(([, { name, desired, owner, condition }]): readonly DesiredObject[] => {
    if (!state.servesOwner(owner)) return [];
    const because = 'no CUDNBgpRouting refers to it';
    const { ours } = ownershipOf(state, object, name);
    const observed = state.object(object, name);
    if (observed !== undefined && isReferred(state, observed)) {
      const { uid } = observed;
      return [
        unmanaged({ object, name, uid, owner, condition, because: 'it is only referred to' }),
      ];
    }
    if (ours !== undefined) {
      const routing = { name: owner.split('/')[1] ?? '', network: name.slice(CUDN_PREFIX.length) };
      return [{ ...withdrawCudn(routing, ours, because), owner }];
    }
    return desired === 'absent'
      ? []
      : [absent({ object, name, uid: '', owner, condition, because })];
  });
}

const isReferred = ({ routings }: State, network: ManagedObject): boolean =>
  isOptedIn(network) || routings.values().some(({ networkRef }) => networkRef === network.name);
