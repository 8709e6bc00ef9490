/**
 * Sluice and bgp-cloud-connector may each have made a shared RouteAdvertisements. Only a person
 * knows whether the routes that the connector's adds are still needed (ADR 61).
 */
import { SUCCESSOR } from '../../core/annotations.ts';
import { ownershipOf } from '../../core/routing/ownership.ts';
import { count } from '../../core/sentences.ts';
import {
  ADOPTED_ADVERTISEMENTS_NAME,
  ROUTE_ADVERTISEMENTS_NAME,
} from '../../services/bgp/state/object.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

const kind: Kind = {
  reason: 'SecondAdvertisements',
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'warning')} about BGP routing`,
  showsRemedy: true,
};

export function secondAdvertisementsProblems({ bgp: state }: Snapshot): readonly Problem[] {
  const exists = (name: string): boolean =>
    ownershipOf(state, 'RouteAdvertisements', name).ours?.deleting === false;
  if (!exists(ADOPTED_ADVERTISEMENTS_NAME) || !exists(ROUTE_ADVERTISEMENTS_NAME)) return [];
  const object = `routeadvertisements/${ADOPTED_ADVERTISEMENTS_NAME}`;
  const cause =
    `${object} of ${SUCCESSOR} exists beside Sluice's own, ` +
    'so a drained router can keep its routes';
  const remedy =
    'delete it after the switch, unless a network or a neighbor needs it ' +
    '(docs/install/migration.md#two-shared-routeadvertisements)';
  return [{ kind, object, cause, remedy }];
}
