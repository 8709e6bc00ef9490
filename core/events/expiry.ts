/** Which subjects may leave the streams of the components: those of objects that are long gone. */
import type { Event, StoredEvent } from './event.ts';
import { topicOf } from './subject.ts';

const DAY_MS = 24 * 3_600_000;
export const KEPT_MS: number = 31 * DAY_MS;

/**
 * What was gone by this time may leave. It lies before the history begins, because `verify` and
 * `history` need all objects that existed then.
 */
export const expiryMs = (nowMs: number, historyAgeMs: number): number =>
  nowMs - Math.max(KEPT_MS, historyAgeMs + DAY_MS);

/**
 * `latest` = the last event of each subject, in the order of each stream. In the result, the
 * watcher's come last: if the removal is interrupted, they still show that their objects are gone.
 */
export function expiredOf(latest: readonly StoredEvent[], untilMs: number): readonly StoredEvent[] {
  // Writers, standbys and checkpoints compare the last event of a stream.
  const ends = new Map(latest.map((stored) => [stored.stream, stored]));
  // The next mark follows the last one that was given (rule E17).
  const lastSerial = latest.reduce((most, { event }) => Math.max(most, serialOf(event)), 1);
  const isNeeded = (stored: StoredEvent): boolean =>
    stored.atMs > untilMs ||
    ends.get(stored.stream) === stored ||
    serialOf(stored.event) === lastSerial ||
    !(isDeletion(stored.event) || isLeftover(stored.event));
  const gone = new Set(latest.filter(({ event }) => isDeletion(event)).map(objectOf));
  for (const stored of latest) if (isNeeded(stored)) gone.delete(objectOf(stored));
  return latest
    .filter((stored) => gone.has(objectOf(stored)))
    .sort((a, b) => Number(a.stream === 'watcher') - Number(b.stream === 'watcher'));
}

/** Tenants choose these names, and could keep the old events of ever more of them alive. */
export function isOfTenant(event: Event): boolean {
  const { kind, name } = topicOf(event);
  return kind === 'egressipclaim' || kind.startsWith('namespace') || name.startsWith('claim.');
}

const serialOf = (event: Event): number => ('markSerial' in event ? event.markSerial : 0);

function objectOf({ event }: StoredEvent): string {
  const { kind, name } = topicOf(event);
  return `${kind === 'sourcedestcheck' ? 'node' : kind}/${name}`;
}

function isDeletion(event: Event): boolean {
  if (event.kind === 'PeerChanged') return event.change === 'delete' && event.result === 'done';
  return event.kind.endsWith('Deleted') || event.kind.endsWith('Forgotten');
}

/** Each node that has ever existed has had a copy against NAT. */
function isLeftover(event: Event): boolean {
  if (!('object' in event) || event.object !== 'NoNatCopy') return leftovers.has(event.kind);
  return event.kind !== 'ObjectDecided' || event.desired === 'absent';
}

/** These mean nothing without their object. Any other event keeps all subjects of its object. */
const leftovers: ReadonlySet<Event['kind']> = new Set([
  'NodeDecided',
  'NodePublished',
  'EgressIPPublished',
  'CloudPrivateIPConfigPublished',
  'ResourcePublished',
  'SelectionPublished',
  'MachineDecided',
  'ClaimPublished',
  'RangePublished',
  'InterfaceIntended',
  'InterfaceChanged',
]);
