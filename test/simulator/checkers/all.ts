/** All checks, created anew for each simulation. */
import type { Checker } from '../checker.ts';
import type { Shape } from '../plan.ts';
import { labelsAsIntended, lastLabelStays, leavesBuiltIn } from './beside.ts';
import { cloudFirst, cloudManners, withinCapacity } from './cloud.ts';
import { drainsCostNothing, lostAddressesReturn } from './drains.ts';
import {
  addressOnce,
  adopted,
  decisionsLegal,
  eligible,
  markForLife,
  addressesApart,
  validStays,
} from './egressips.ts';
import { asDecided, assigned, factsTrue, ready } from './end.ts';
import { lastPath } from './last-path.ts';
import { lastSession } from './last-session.ts';
import {
  accepted,
  causesKnown,
  explained,
  moderate,
  olderLogReset,
  onlyNews,
  replayed,
} from './log.ts';
import { lostRoutes } from './lost-routes.ts';
import { noNatAtLast, rolloutsCauseNoNat, rolloutsCauseNoRefusal } from './nat.ts';
import { neighborsKeepRoutes } from './neighbors.ts';
import { otherClouds } from './other-clouds.ts';
import { poolCheckers } from './pools.ts';
import { pathsKeepReady, readyHasPaths, readyIsLoaded } from './ready-paths.ts';
import { restoredStay } from './restores.ts';
import { rolloutEnds, transientsEnd } from './rollouts.ts';
import { claims, finalizer, routed, routingOnlyOurs } from './routing.ts';
import { sometimesChecker } from './sometimes.ts';
import { tenantsKeepAddresses } from './tenants.ts';
import { watchValidators } from './watch-validators.ts';
import { noDuplicateMark, stopsForOther } from './ways.ts';
import { onlyOurs, staleWriter } from './writers.ts';

export const allCheckers = (): readonly Checker[] => [
  accepted(),
  addressOnce(),
  adopted(),
  moderate(),
  addressesApart(),
  eligible(),
  validStays(),
  decisionsLegal(),
  cloudFirst(),
  withinCapacity(),
  onlyOurs(),
  markForLife(),
  onlyNews(),
  causesKnown(),
  staleWriter(),
  assigned(),
  asDecided(),
  factsTrue(),
  ready(),
  olderLogReset(),
  explained(),
  replayed(),
  routingOnlyOurs(),
  cloudManners(),
  claims(),
  finalizer(),
  routed(),
  noNatAtLast(),
  otherClouds(),
  lastSession(),
  leavesBuiltIn(),
  lastLabelStays(),
  labelsAsIntended(),
  noDuplicateMark(),
  stopsForOther(),
  drainsCostNothing(),
  lostAddressesReturn(),
  watchValidators(),
  sometimesChecker(),
];

/** The other checks take each EgressIP for that of a user. */
const claimCheckers = (): readonly Checker[] => [
  accepted(),
  moderate(),
  causesKnown(),
  staleWriter(),
  ready(),
  replayed(),
  tenantsKeepAddresses(),
];

const rolloutCheckers = (): readonly Checker[] => [
  accepted(),
  replayed(),
  routingOnlyOurs(),
  lastPath(),
  neighborsKeepRoutes(),
  lostRoutes(),
  readyHasPaths(),
  readyIsLoaded(),
  pathsKeepReady(),
  rolloutsCauseNoNat(),
  rolloutsCauseNoRefusal(),
  noNatAtLast(),
  ...transientsEnd(),
  rolloutEnds(),
];

/** The other checks judge a write by the cluster's past, which a restore undoes. */
const restoreCheckers = (): readonly Checker[] => [
  accepted(),
  replayed(),
  ready(),
  assigned(),
  asDecided(),
  factsTrue(),
  labelsAsIntended(),
  routingOnlyOurs(),
  routed(),
  noNatAtLast(),
  otherClouds(),
  restoredStay(),
];

export function checkersOf(shape: Shape): readonly Checker[] {
  if (shape.restores) return restoreCheckers();
  if (shape.routers !== undefined) return rolloutCheckers();
  if (shape.beside === 'pools') return [...poolCheckers(), ...allCheckers()];
  return shape.claims ? claimCheckers() : allCheckers();
}
