/** The next step for an object of BGP routing. */
import { kinds } from '../../../../core/kinds.ts';
import { desiredContent, differs } from './differences.ts';
import type { BgpObjects } from './state.ts';
import type { BgpObjectStep, BgpObjectTarget } from './target.ts';

/**
 * The next step; undefined when the object is as desired, or something must be observed first. One
 * that is being deleted has to go, and `bgp` decides again on one that replaced it since.
 */
export function objectStep(
  objects: BgpObjects,
  target: BgpObjectTarget,
): BgpObjectStep | undefined {
  const { object, desired, observed } = target;
  if (desired === undefined || desired.decision.desired === 'unmanaged') return undefined;
  const { content, decision } = desired;
  if (observed === undefined || isDeletedUnseen(target)) {
    if (decision.desired === 'absent' || object === 'Network') return undefined;
    // Such a decision repeats the spec of a network that is gone, and a new one would keep it.
    if (object === 'ClusterUserDefinedNetwork' && decision.uid !== '') return undefined;
    // Before the first complete list, an object that no fact shows may exist.
    if (objects.served.get(kinds[object].plural) !== true) return undefined;
    return { verb: 'create', uid: '', content, desired, differing: [] };
  }
  const { uid } = observed;
  const isMeant = decision.uid === uid || target.createdUid === uid;
  if (target.isDeleting || !isMeant) return undefined;
  if (decision.desired === 'absent')
    return object === 'Network'
      ? undefined
      : { verb: 'delete', uid, content, desired, differing: [] };
  const differing = differs(observed, desiredContent(target));
  if (differing.length === 0) return undefined;
  const fields = differing.map(({ path }) => path);
  return { verb: 'update', uid, content, desired, differing, fields };
}

/**
 * We created it and deleted it before any fact showed it: then no fact reports the deletion
 * either. If it still exists, the server says so.
 */
const isDeletedUnseen = ({ observed, deletedUid, observedUid }: BgpObjectTarget): boolean =>
  observed !== undefined && observed.uid === deletedUid && observedUid !== deletedUid;
