/** When the cloud controller has given up on an object, which is then created again (ADR 23). */
import { backoffMs } from '../../../../core/backoff.ts';
import type { CloudPrivateIPConfig } from '../../../../core/events/fact.ts';
import { listOf, property, textOf } from '../../../../core/json.ts';
import type { CloudConfigTarget } from './target.ts';

/** Each of its attempts changes the status, and its longest pause is 164 s. */
const UNCHANGED = { firstMs: 240_000, longestMs: 900_000 };

/** It failed, or the address was released and not requested on the next node. */
const isUnfinished = ({ assigned, statusNode }: CloudPrivateIPConfig): boolean =>
  assigned === 'False' || (assigned !== '' && statusNode === '');

/** From when on the object counts as given up, unless it changes; Infinity = it does not. */
export function givenUpAtMs(target: CloudConfigTarget): number {
  const { observed, desiredNode, isDeleting, changedMs, recreations } = target;
  if (observed === undefined || observed.owner === '' || isDeleting) return Infinity;
  if (observed.node !== desiredNode || !isUnfinished(observed)) return Infinity;
  return changedMs + backoffMs(UNCHANGED, recreations);
}

/** Whether the object that was just read is as the facts show it: they may be late. */
export function isUnchanged(observed: CloudPrivateIPConfig, current: unknown): boolean {
  const status = property(current, 'status');
  const assigned = listOf(property(status, 'conditions')).find(
    (condition) => property(condition, 'type') === 'Assigned',
  );
  return (
    textOf(property(status, 'node')) === observed.statusNode &&
    property(assigned, 'status') === observed.assigned
  );
}
