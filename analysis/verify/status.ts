/** Compares everything that Sluice writes with its last decisions. */
import { BGP_MANAGER, MANAGED_BY } from '../../core/annotations.ts';
import { isOurFinalizer } from '../../core/events/apis.ts';
import { NONE } from '../../core/sentences.ts';
import {
  allDifferences,
  type Difference,
  forPeople,
} from '../../services/publisher/report/difference.ts';
import type { BgpObjectTarget } from '../../services/publisher/targets/bgp-object/target.ts';
import type { BgpStatusTarget } from '../../services/publisher/targets/bgp-status/target.ts';
import { awsFindings } from './aws.ts';
import type { Finding } from './finding.ts';
import type { PublisherSnapshot } from './publisher.ts';

export interface StatusCheck {
  readonly findings: readonly Finding[];
  readonly egressIPs: number;
  readonly cloudPrivateIPConfigs: number;
  /** CUDNBgpConfigs, CUDNBgpRoutings, and the objects that exist because of them. */
  readonly bgpObjects: number;
  /** Differences that are so new that the write may still be in progress. */
  readonly inProgress: number;
  /** Objects that the publisher does not write yet. */
  readonly shadow: number;
}

/** A write may take this long. */
export const GRACE_MS = 10_000;

export function checkStatus(snapshot: PublisherSnapshot, nowMs: number): StatusCheck {
  const { state, shadow } = snapshot;
  const isOurs = (one: Difference): boolean => !isInShadow(snapshot, one);
  const all = [...unexplainedObjects(snapshot), ...allDifferences(state)].filter(isOurs);
  const late = all.filter((one) => snapshot.latestMs(one) <= nowMs - GRACE_MS);
  const egressIPs = [...state.egressIPs.values()].filter(({ uid }) => uid !== '');
  const bgpObjects = state.isBgpOff ? [] : [...state.bgpObjects.all(), ...state.bgpStatuses.all()];
  const hasDecision = (one: (typeof bgpObjects)[number]): boolean =>
    one.observed !== undefined && ('desired' in one ? one.desired : one.current) !== undefined;
  return {
    findings: [
      ...late.map((one) => findingOf(snapshot, one)),
      ...(state.isBgpOff ? [] : awsFindings(snapshot.stored, nowMs)),
    ],
    egressIPs: egressIPs.filter(({ name }) => !shadow.has(`egressip/${name}`)).length,
    cloudPrivateIPConfigs: [...state.cloudConfigs.all()].filter(
      ({ observed }) => observed !== undefined,
    ).length,
    bgpObjects: bgpObjects.filter(hasDecision).length,
    inProgress: all.length - late.length,
    shadow: shadow.size,
  };
}

/** In shadow mode the publisher reports nothing about CloudPrivateIPConfigs. */
function isInShadow({ shadow, isShadow }: PublisherSnapshot, { kind, name }: Difference): boolean {
  return shadow.has(`${kind}/${name}`) || (kind === 'cloudprivateipconfig' && isShadow);
}

function findingOf(snapshot: PublisherSnapshot, difference: Difference): Finding {
  const { what, cluster, sluice } = forPeople(difference);
  const object = `${difference.kind}/${difference.name}`;
  const failure = snapshot.failureOf(object);
  const why = failure === '' ? '' : ` (the publisher: ${failure})`;
  const sides = `: the cluster has ${cluster || NONE}, expected ${sluice || NONE}`;
  const sentence = `${what}${cluster === sluice ? '' : sides}${why}`;
  return { kind: 'status', where: 'cluster', atMs: undefined, object, what: sentence };
}

/** Objects that Sluice wrote at some time, but without a decision; `what` is the whole sentence. */
function unexplainedObjects({ state, stored }: PublisherSnapshot): readonly Difference[] {
  const found = [...state.egressIPs.values()]
    .filter(({ uid, desired, items }) => uid !== '' && desired === undefined && items.length > 0)
    .map(({ kind, name }) => unexplained(kind, name, STATUS));
  // Without events of bgp, another controller manages BGP routing.
  if (state.isBgpOff || !stored.some(({ stream }) => stream === 'bgp')) return found;
  return [
    ...found,
    ...[...state.bgpObjects.all()]
      .filter(isWithoutDecision)
      .map(({ object, name }) => unexplained(object.toLowerCase(), name, LABEL)),
    ...[...state.bgpStatuses.all()]
      .filter(hasStatusWithoutDecision)
      .map(({ kind, name }) => unexplained(kind, name, STATUS)),
  ];
}

const STATUS = 'has a status without a decision of Sluice';
const LABEL = `has the label ${MANAGED_BY} of Sluice, but no decision created it`;

const unexplained = (kind: string, name: string, what: string): Difference => ({
  kind,
  name,
  what,
  cluster: '',
  sluice: '',
});

/** Objects that are no longer managed keep the label. */
function isWithoutDecision(target: BgpObjectTarget): boolean {
  const { observed, desired: wanted, createdUid, isDeleting } = target;
  if (observed?.labels[MANAGED_BY] !== BGP_MANAGER || isDeleting) return false;
  if (wanted === undefined) return true;
  const { desired, uid } = wanted.decision;
  return desired !== 'unmanaged' && uid !== observed.uid && createdUid !== observed.uid;
}

/** A finalizer counts as well: without a decision it would never be removed. */
function hasStatusWithoutDecision({ observed, current }: BgpStatusTarget): boolean {
  if (observed === undefined || current !== undefined) return false;
  return observed.status.phase !== '' || observed.finalizers.some(isOurFinalizer);
}
