/** The next write to a CUDNBgpConfig or CUDNBgpRouting. */
import { isOurFinalizer, isRoutingTopic } from '../../../../core/events/apis.ts';
import { type BgpObjects, EVERY_ROUTING } from '../bgp-object/state.ts';
import { objectStep } from '../bgp-object/step.ts';
import type { BgpObjectTarget } from '../bgp-object/target.ts';
import {
  contentOfStatus,
  desiredStatus,
  failureConditions,
  sameStatus,
  type WriteProblem,
} from './conditions.ts';
import type { BgpStatusStep, BgpStatusTarget, DesiredStatus } from './target.ts';

/** Undefined when no decision is on the object that exists, or all is as decided. */
export function statusStep(
  objects: BgpObjects,
  resource: BgpStatusTarget,
): BgpStatusStep | undefined {
  const { observed, current } = resource;
  if (observed === undefined || current === undefined) return undefined;
  const { uid } = observed;
  const has = observed.finalizers.some(isOurFinalizer);
  if (has && isReleased(resource) && !objects.hasLeftovers(resource.title))
    return { uid, content: 'released', finalizer: 'remove', status: undefined };
  const adds = !has && current.finalizer && !observed.deleting;
  const status = statusOf(objects, resource);
  const differs = status !== undefined && !sameStatus(asStored(resource, status), observed.status);
  if (!adds && !differs) return undefined;
  return {
    uid,
    content: status === undefined ? '' : contentOfStatus(status),
    finalizer: adds ? 'add' : undefined,
    status: differs ? status : undefined,
  };
}

const asStored = ({ pruned }: BgpStatusTarget, status: DesiredStatus): DesiredStatus =>
  pruned?.sent === status.aws ? { ...status, aws: pruned.kept } : status;

/** With `spec.aws`, aws-sync must have reported that none of our resources is left in AWS. */
function isReleased({ current, currentAws, observed }: BgpStatusTarget): boolean {
  if (current === undefined || current.finalizer) return false;
  if (current.follows === true) return true;
  return currentAws === undefined ? observed?.aws !== true : currentAws.released;
}

function statusOf(objects: BgpObjects, resource: BgpStatusTarget): DesiredStatus | undefined {
  const { current, currentAws, observed, written } = resource;
  if (current === undefined) return undefined;
  const failures = failureConditions(problemsOf(objects, resource));
  const known = [written, observed?.status].flatMap((one) => one?.conditions ?? []);
  return desiredStatus(current, currentAws, failures, known, resource.api);
}

/** Objects of the resource that cannot be written, or that another client keeps changing. */
function problemsOf(
  objects: BgpObjects,
  { title, kind, current }: BgpStatusTarget,
): readonly WriteProblem[] {
  const problemsIn = (target: BgpObjectTarget) => problemsOfObject(objects, target);
  const types = new Set<unknown>(current?.conditions.map(({ type }) => type));
  const shared = isRoutingTopic(kind) ? objects.ownedBy(EVERY_ROUTING) : [];
  const concerned = shared.filter(({ desired }) => types.has(desired?.decision.condition));
  const others = concerned.filter(({ object }) => object !== 'NoNatCopy');
  const copies = concerned.values().filter(({ object }) => object === 'NoNatCopy');
  // A Ready routing lacks no copy. Hundreds of them can fail together, so a few must stand for all.
  const named = current?.phase === 'Ready' ? 0 : MAX_NAMED_COPIES;
  const ofCopies = copies.flatMap(problemsIn).take(named);
  return [...[...objects.ownedBy(title), ...others].flatMap(problemsIn), ...ofCopies];
}

const MAX_NAMED_COPIES: number = 3;

function problemsOfObject(objects: BgpObjects, target: BgpObjectTarget): readonly WriteProblem[] {
  const { retry, conflict } = target.writes;
  const { writer: conflictingWriter, restoredMs } = conflict;
  const isFailing = retry.failing !== '' && objectStep(objects, target) !== undefined;
  if (!isFailing && conflictingWriter === '') return [];
  const { object, name, desired } = target;
  const { failing, failure } = isFailing ? retry : ({ failing: '', failure: '' } as const);
  const atMs = isFailing ? retry.sinceMs : (restoredMs[0] ?? retry.sinceMs);
  const condition = desired?.decision.condition ?? '';
  return [{ object, name, condition, failing, failure, conflictingWriter, atMs }];
}
