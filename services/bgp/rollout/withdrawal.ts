/** What keeps the copies of a zone from being deleted, and how long its routes wait for that. */
import { ADVERTISED, CONTINUE_ROLLOUT } from '../../../core/annotations.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { canonicalJson } from '../../../core/json.ts';
import { hashOf } from '../../../core/names.ts';
import { blockedText, editOf } from '../../../core/rollout.ts';
import {
  blockersOf,
  configuredRouters,
  foreignAdvertisements,
} from '../../../core/routing/ownership.ts';
import { list } from '../../../core/sentences.ts';
import type { PendingTimes } from '../conditions/condition.ts';
import type { ZoneObject } from '../desired/zone-objects.ts';
import type { State } from '../state.ts';
import { isZoneClosed } from './reopening.ts';

const MAX_WITHDRAWAL_MS = 30_000;
/** When an attempt begins, counted from the first. Each one interrupts the zone, so they end. */
const ATTEMPTS_MS: readonly number[] = [0, 120_000, 600_000, 3_600_000];

/** Why the zone must keep its routes and its old settings for now; '' = it need not. */
export function obstacleOf(
  state: State,
  config: BgpConfig,
  { name, observed, state: stage }: ZoneObject,
  times: PendingTimes,
): string {
  if (stage !== 'incompatible' || observed === undefined) return '';
  if (isZoneClosed(state, name)) return '';
  const blockers = blockersOf(state, observed);
  if (blockers.length > 0) return blockedText(blockers);
  // The attempts begin anew when an administrator changes something that may help.
  const foreignSpecs = foreignAdvertisements(state).map(({ spec }) => spec);
  // They also do when a router has booted, because OVN-Kubernetes updates no copy until then.
  const booting = [...state.withoutIfaddr.intersection(configuredRouters(state))].toSorted();
  const circumstances = [editOf(config), config.annotations, foreignSpecs, ...booting];
  const wait = `withdrawal/${name}/${hashOf(canonicalJson(circumstances)).toString(16)}`;
  // A withdrawal that was taken back in time has not failed.
  const hasFailed = state.nowMs >= times.sinceMs(wait) + MAX_WITHDRAWAL_MS;
  if (observed.labels[ADVERTISED] === 'true' && !hasFailed) return '';
  times.note(wait);
  const hasLasted = (ms: number): boolean => state.hasReached(times.sinceMs(wait) + ms);
  if (ATTEMPTS_MS.some((ms) => hasLasted(ms) && !hasLasted(ms + MAX_WITHDRAWAL_MS))) return '';
  const copies = [...state.copies.all()].filter(({ source }) => source === name);
  const owners = [...new Set(copies.map(({ advertisements }) => advertisements))].toSorted();
  const places = [
    'the webhook of frr-k8s',
    'the cluster manager of OVN-Kubernetes',
    ...owners.map((owner) => `RouteAdvertisements ${owner}`),
  ];
  return (
    `${name} could not be changed within ${MAX_WITHDRAWAL_MS / 1_000} s, so it keeps its routes; ` +
    `check ${list(places)}; to try again at once, ` +
    `give the annotation ${CONTINUE_ROLLOUT} any new value`
  );
}
