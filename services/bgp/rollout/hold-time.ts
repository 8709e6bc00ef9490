/** The hold time that the sessions of a config offer (ADR 84). */
import { traitsOf } from '../../../core/events/clouds.ts';
import { DEFAULT_HOLD_SECONDS, holdSecondsOf } from '../../../core/hold-time.ts';
import { parseDuration } from '../../../core/kube-object.ts';
import { type FrrNeighbor, parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { CONNECT_TIME } from '../groups/frr-spec.ts';
import { type Group, isTakenOver, type Named } from '../groups/zones.ts';
import type { Scene } from './scene.ts';

/** New sessions outside a cloud offer this. */
const OWN_ROUTERS_HOLD_SECONDS: number = 30;

/** This wait lasts while an edit takes the timers away, so that its undo brings them back. */
const HAD_TIMERS = 'had-timers';

const lacksTimers = ({ holdSeconds }: FrrNeighbor): boolean => holdSeconds === DEFAULT_HOLD_SECONDS;

/** `objects` are all FRRConfigurations of Sluice, and `homes` has the name of each group's own. */
export function holdSecondsFor(
  scene: Scene,
  objects: readonly Named[],
  homes: ReadonlyMap<Group, string>,
): number {
  const { holdTime = '', connectTime, aws } = scene.config;
  const chosen = holdSecondsOf(holdTime);
  const neighbors = objects.flatMap(({ spec }) => parseFrrSpec(spec).neighbors);
  const isLosingTimers = rememberTimers(scene, neighbors, chosen);
  if (chosen !== undefined) return chosen;
  if (isForSharing(scene, connectTime)) return DEFAULT_HOLD_SECONDS;
  if (!isLosingTimers && runsWithoutTimers(scene, objects, homes)) return DEFAULT_HOLD_SECONDS;
  return aws === undefined ? OWN_ROUTERS_HOLD_SECONDS : traitsOf(aws.region).holdSeconds;
}

/** Returns whether the sessions had timers before an edit that has not reached all of them. */
function rememberTimers(
  { times }: Scene,
  neighbors: readonly FrrNeighbor[],
  chosen: number | undefined,
): boolean {
  const untimed = neighbors.filter(lacksTimers).length;
  if (untimed === neighbors.length) return false;
  const isLosingTimers = untimed === 0 ? chosen === DEFAULT_HOLD_SECONDS : times.has(HAD_TIMERS);
  if (isLosingTimers) times.note(HAD_TIMERS);
  return isLosingTimers;
}

/**
 * A config names another connect time than Sluice's in order to match the object of someone else,
 * which may come later and has no timers. On Azure, such sessions have always had a hold time.
 */
function isForSharing({ config: { aws } }: Scene, connectTime: string): boolean {
  if (aws !== undefined && traitsOf(aws.region).cloud === 'azure') return false;
  return connectTime !== '' && parseDuration(connectTime) !== parseDuration(CONNECT_TIME);
}

/** Whether a hold time would be the only reason to restart a session. */
function runsWithoutTimers(
  scene: Scene,
  objects: readonly Named[],
  homes: ReadonlyMap<Group, string>,
): boolean {
  if (objects.length === 0) {
    const shared = scene.foreign.sharedWith([...homes.keys()]);
    return shared.some(({ neighbor }) => lacksTimers(neighbor));
  }
  // An object that is taken over keeps its connect time. Any other one follows the config.
  const keepsConnectTime = [...homes].some(([group, home]) =>
    objects.some((object) => object.name === home && isTakenOver(group, object)),
  );
  return objects
    .flatMap(({ spec }) => parseFrrSpec(spec).neighbors)
    .filter(({ connectTime }) => keepsConnectTime || !isForSharing(scene, connectTime))
    .some(lacksTimers);
}
