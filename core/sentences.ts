/** Sentences for people, the same in `sluice tail` and `why`, in Kubernetes Events and in logs. */
import { parseCidr } from './address.ts';
import { GATEWAY_CONFIG, type Labels } from './annotations.ts';
import type { Placement, Refusal } from './events/decision.ts';
import type { StoredEvent } from './events/event.ts';
import { topicOf } from './events/subject.ts';
import { omittedCount } from './limits.ts';
import { EVERY_NODE } from './selector.ts';

/** Shown where there is no value. */
export const NONE = '–';

/** `10:14:20` today, else `2026-11-29 10:14:20`; UTC, as in the tail. */
export function moment(atMs: number, nowMs: number): string {
  const [date, time] = new Date(atMs).toISOString().slice(0, 19).split('T');
  const today = new Date(nowMs).toISOString().slice(0, 10);
  return date === today ? `${time}` : `${date} ${time}`;
}

/** `a, b and 3 more`. */
export function list(names: readonly string[], most = 3, separator = ', '): string {
  if (names.length <= most) return names.join(separator);
  return `${names.slice(0, most).join(separator)} and ${names.length - most} more`;
}

/** `lost label a=b`, `got label c`. */
export function labelChanges(before: Labels, now: Labels): string[] {
  const lost = Object.keys(before).filter((key) => now[key] !== before[key]);
  const got = Object.keys(now).filter((key) => now[key] !== before[key]);
  const report = (labels: Labels) => (key: string) => (labels[key] ? `${key}=${labels[key]}` : key);
  return [
    ...(lost.length === 0 ? [] : [`lost label ${list(lost.map(report(before)))}`]),
    ...(got.length === 0 ? [] : [`got label ${list(got.map(report(now)))}`]),
  ];
}

/** The first sentences, and how many more there are. */
export function brief(sentences: readonly string[], most = 5): string {
  const more = sentences.length - most;
  if (more <= 0) return sentences.join('; ');
  return `${sentences.slice(0, most).join('; ')}; and ${more} more`;
}

export function count(number: number, one: string, many = `${one}s`): string {
  return `${number} ${number === 1 ? one : many}`;
}

/** The EgressIP controller that is part of the platform. */
export const BUILT_IN = 'OVN-Kubernetes';

/** What happened to an address. The name of the EgressIP is shown beside it. */
export const sentences = {
  adopted: (address: string, node: string) => `${address} adopted on ${node}`,
  placed: (address: string, node: string) => `${address} placed on ${node}`,
  moved: (address: string, from: string, to: string, because: string) =>
    `${address} moves ${from} → ${to}: ${because}`,
  released: (address: string, from: string, because: string) =>
    `${address} released from ${from}: ${because}`,
  refused: (address: string, because: string) => `${address} has no node: ${because}`,
  duplicate: (address: string) =>
    `${address} is listed more than once in the spec; duplicates are ignored`,
  mark: (mark: number) => `mark ${mark}`,
  deleted: () => 'deleted, all addresses released',
};

/** The nodes that match a selector, in words. */
export interface PoolDescription {
  /** `egress-pool=dmz`. */
  readonly selector: string;
  /** Why the selector is invalid, or ''. */
  readonly problem: string;
  /** `worker-2 is not ready, worker-3 is unreachable`, or ''. */
  readonly unavailable: string;
  /** The nodes that `unavailable` names; of many it names only some. */
  readonly named: readonly string[];
  /** The networks of the available nodes, or ''. */
  readonly networks: string;
}

const OVERLOOKED =
  `${BUILT_IN} has not assigned it, although a node could host it; ` +
  'it tries again only after a change of the EgressIP, such as a new annotation';

/** Why an address has no node, as half a sentence. `placed` are those of the same EgressIP. */
export function explainRefusal(
  refusal: Refusal,
  pool: PoolDescription,
  placed: readonly Placement[] = [],
): string {
  const { selector, unavailable } = pool;
  const also = unavailable === '' ? '' : `; ${unavailable}`;
  switch (refusal.reason) {
    case 'DuplicateAddress':
      return 'listed more than once in the spec';
    case 'InvalidAddress':
      return whyInvalid(refusal.address);
    case 'InvalidSelector':
      return `the egressNodeSelector is invalid: ${pool.problem}`;
    case 'AddressInUse':
      return `it belongs to EgressIP ${refusal.egressIP}${refusal.node && ` on ${refusal.node}`}`;
    case 'HostConflict':
      return `it ${describeTaken(refusal)}`;
    case 'NoMatchingNode':
      return `no node matches ${selector}`;
    case 'NoAvailableNode':
      return `${unavailable}; ${noOther(selector)}`;
    case 'NoNetwork': {
      const networks = pool.networks === '' ? '' : ` (${pool.networks})`;
      return `outside the networks of the available nodes${networks}${also}`;
    }
    case 'NodesFull':
      return `every available node on its network is full${also}`;
    case 'NotAssigned':
      return refusal.because ?? OVERLOOKED;
    case 'NeedsAnotherNode': {
      const nodes = [alreadyOn(placed), unavailable].filter((text) => text !== '');
      return `the EgressIP needs another node (${nodes.join(', ')})`;
    }
  }
}

/** What the loss of a zone costs, given the EgressIPs that would keep no address. */
export const lastAddressText = (egressIPs: readonly string[]): string =>
  egressIPs.length === 0
    ? 'No EgressIP loses its last address.'
    : `${count(egressIPs.length, 'EgressIP keeps', 'EgressIPs keep')} no address: ` +
      `${list(egressIPs)}.`;

/** Follows an address that is refused with HostConflict. */
export function describeTaken({
  node,
  role,
  heldUntilMs,
}: Pick<Refusal, 'node' | 'role' | 'heldUntilMs'>): string {
  if (role === 'gateway') return `is the gateway of ${node} (${GATEWAY_CONFIG})`;
  if (role !== undefined) return `is the ${role} address of a subnet of ${node}`;
  return heldUntilMs === undefined
    ? `is a host address of ${node}`
    : `was a host address of ${node} a moment ago, and may be moving to another node`;
}

const noOther = (selector: string): string =>
  selector === EVERY_NODE ? 'there is no other node' : `no other node matches ${selector}`;

function whyInvalid(address: string): string {
  if (omittedCount(address) !== undefined) return 'too many addresses';
  return parseCidr(address) === undefined
    ? 'not a valid IP address'
    : 'it is a range; list single addresses';
}

function alreadyOn(placed: readonly Placement[]): string {
  if (placed.length > 3) return `${placed.length} nodes already have one of its addresses each`;
  return placed.map(({ address, node }) => `${node} already has ${address}`).join(', ');
}

const SERVICE_WIDTH = 9;
const SEQUENCE_WIDTH: number = 5;
const TOPIC_WIDTH = 24;

/**
 * `10:14:02.117  assigner   egressip/prod-web         203.0.113.10 placed on worker-3   ← watcher
 * 4812`. The time is UTC; the causes stand by stream and sequence, as `sluice why` finds them.
 */
export function tailLine(stored: StoredEvent, { isNumbered = false } = {}): string {
  const { kind, name } = topicOf(stored.event);
  const source = isNumbered
    ? `${stored.stream} ${stored.sequence}`.padEnd(SERVICE_WIDTH + 1 + SEQUENCE_WIDTH)
    : stored.stream.padEnd(SERVICE_WIDTH);
  const head = [
    timeOfDay(stored.atMs),
    source,
    `${kind}/${name}`.padEnd(TOPIC_WIDTH),
    stored.summary,
  ].join('  ');
  return `${head}${causesOf(stored)}`.trimEnd();
}

/** `10:14:02.117`: the time of day in UTC. */
export function timeOfDay(atMs: number): string {
  return new Date(atMs).toISOString().slice(11, 23);
}

/** `   ← watcher 4812, 4820`. */
function causesOf({ causes }: StoredEvent): string {
  if (causes.length === 0) return '';
  const streams = [...new Set(causes.map(({ stream }) => stream))];
  const parts = streams.map((stream) => {
    const sequences = causes.filter((cause) => cause.stream === stream);
    return `${stream} ${sequences.map(({ sequence }) => sequence).join(', ')}`;
  });
  return `   ← ${parts.join(', ')}`;
}

/** Characters that can deceive a reader: they move the cursor, hide text or reverse it. */
export const deceptive = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

export const escapeOf = (letter: string): string =>
  letter.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** The text on one line, with such characters escaped. Objects may contain any text. */
export const printable = (text: string): string => text.replace(deceptive, escapeOf);

const MAX_QUOTED: number = 100;

/** Quotes the beginning of an invalid value, and says what it should be. */
export const isNot = (text: string, expected: string): string =>
  `${JSON.stringify(text.slice(0, MAX_QUOTED))} is not ${expected}`;
