/** The claims and ranges that the publisher knows, and how events change them. */
import { canonicalAddress } from '../../../../core/address.ts';
import {
  claimStatusFields,
  claimStatusOf,
  digestOf,
  rangeStatusFields,
  rangeStatusOf,
  receiptOf,
  recordIn,
} from '../../../../core/events/claim-status.ts';
import {
  type ClaimDecided,
  claimKey,
  claimOfKey,
  type ClaimStatus,
  MAX_DELAYED_NAMES,
  type RangeDecided,
  type RangeStatus,
  textOfClaimKey,
} from '../../../../core/events/claims.ts';
import type { StoredEvent } from '../../../../core/events/event.ts';
import type { EgressIP } from '../../../../core/events/fact.ts';
import { same } from '../../../../core/json.ts';
import { RANGES } from '../../../../core/kinds.ts';
import { objectPath } from '../../reconcile/requests.ts';
import type { SharedState } from '../../state/state.ts';
import type { OwnCloudState } from '../cloudprivateipconfig/state.ts';
import { ClaimEgressIP, claimPath, shapeOf } from './egressip.ts';
import { type Shape, StatusTarget } from './status.ts';

export type AnyTarget = ClaimEgressIP | StatusTarget<ClaimStatus> | StatusTarget<RangeStatus>;

interface Entry<Decided, Status extends ClaimStatus | RangeStatus> {
  decided?: Decided | undefined;
  /** Of the decision. */
  sequence: number;
  readonly status: StatusTarget<Status>;
}

export interface ClaimEntry extends Entry<ClaimDecided, ClaimStatus> {
  readonly egressIP: ClaimEgressIP;
  /** The restore key for the claim with this uid, until it is written. */
  drawn?: { readonly uid: string; readonly key: string } | undefined;
}

export type RangeEntry = Entry<RangeDecided, RangeStatus>;

export const targetsOf = (entry: ClaimEntry | RangeEntry): readonly AnyTarget[] =>
  'egressIP' in entry ? [entry.egressIP, entry.status] : [entry.status];

export class Claims {
  /** While it is false, nothing is written. */
  listed = false;
  /** The namespaces whose new claims wait for their budget, as far as the watcher names them. */
  delayed: readonly string[] = [];
  /** Random, from the adapter. The keys of this process are derived from it. */
  secret = '';
  #keys = 0;
  readonly claims = new Map<string, ClaimEntry>();
  readonly ranges = new Map<string, RangeEntry>();
  /** `spec.egressIPs` of each EgressIP, also of one that is being created. */
  readonly #addresses = new Map<string, readonly string[]>();
  /** How many of these list an address. */
  readonly #listers = new Map<string, number>();

  claim(key: string): ClaimEntry {
    const known = this.claims.get(key);
    if (known !== undefined) return known;
    const title = `EgressIPClaim ${textOfClaimKey(key)}`;
    const names = { kind: 'egressipclaim', name: key, title, path: claimPath(key) } as const;
    const status = new StatusTarget(names, {
      read: claimStatusOf,
      fields: claimStatusFields,
      annotated: (object) => ({ receipt: receiptOf(object) }),
    });
    const entry = { sequence: 0, status, egressIP: new ClaimEgressIP(key) };
    this.claims.set(key, entry);
    return entry;
  }

  range(name: string): RangeEntry {
    const known = this.ranges.get(name);
    if (known !== undefined) return known;
    const path = objectPath(RANGES, name);
    const names = { kind: 'egressiprange', name, title: `EgressIPRange ${name}`, path } as const;
    const status = new StatusTarget(names, {
      read: rangeStatusOf,
      fields: rangeStatusFields,
      annotated: ({ metadata }) => ({ record: recordIn(metadata) }),
    });
    const entry = { sequence: 0, status };
    this.ranges.set(name, entry);
    return entry;
  }

  /** The key for a claim that has none. Its EgressIP gets the digest first, which saves a write. */
  newKey(entry: ClaimEntry): string | undefined {
    const { uid = '', receipt } = entry.status.known ?? {};
    if (receipt?.hasKey !== false) entry.drawn = undefined;
    else if (entry.drawn?.uid !== uid)
      entry.drawn = { uid, key: digestOf(`${this.secret} ${uid} ${this.#keys++}`) };
    return entry.drawn?.key;
  }

  /** Whether a new claim of this key might not be reported for a long time. */
  mayWait(key: string): boolean {
    return (
      this.delayed.length >= MAX_DELAYED_NAMES || this.delayed.includes(claimOfKey(key).namespace)
    );
  }

  targets(): readonly AnyTarget[] {
    return [...this.ranges.values(), ...this.claims.values()].flatMap(targetsOf);
  }

  setAddresses(egressIP: string, addresses: readonly string[] = []): void {
    const before = this.#addresses.get(egressIP) ?? [];
    if (same(before, addresses)) return;
    for (const address of before) this.#count(canonicalAddress(address), -1);
    for (const address of addresses) this.#count(canonicalAddress(address), 1);
    if (addresses.length === 0) this.#addresses.delete(egressIP);
    else this.#addresses.set(egressIP, addresses);
  }

  #count(address: string, change: number): void {
    const listers = (this.#listers.get(address) ?? 0) + change;
    if (listers === 0) this.#listers.delete(address);
    else this.#listers.set(address, listers);
  }

  /** Whether another EgressIP lists the address, and this one does not. */
  isTaken(address: string, egressIP: string): boolean {
    const own = this.#addresses.get(egressIP)?.map(canonicalAddress) ?? [];
    return this.#listers.has(address) && !own.includes(address);
  }
}

export interface OwnClaimState {
  readonly claims: Claims;
}

export type ClaimState = SharedState & OwnClaimState & OwnCloudState;

export function applyToClaims(state: ClaimState, stored: StoredEvent): void {
  const entry = changedEntry(state, stored);
  if (entry === undefined) return;
  const targets = targetsOf(entry);
  for (const target of targets) state.enqueue(target);
  if (entry.decided !== undefined || targets.some(({ known }) => known !== undefined)) return;
  state.claims['egressIP' in entry ? 'claims' : 'ranges'].delete(entry.status.name);
}

function changedEntry(
  state: ClaimState,
  { event, sequence }: StoredEvent,
): ClaimEntry | RangeEntry | undefined {
  const { claims } = state;
  switch (event.kind) {
    case 'ClaimListObserved':
      claims.listed = event.listed;
      claims.delayed = event.delayed?.split(',') ?? [];
      for (const target of claims.targets()) state.enqueue(target);
      return undefined;
    case 'EgressIPObserved':
      return observeEgressIP(claims, event.egressIP.name, event.egressIP);
    case 'EgressIPDeleted':
      return observeEgressIP(claims, event.name, undefined);
    case 'ClaimObserved':
      return observe(claims.claim(claimKey(event.claim)), event.claim);
    case 'ClaimDeleted':
      return observe(claims.claim(event.name), undefined);
    case 'RangeObserved':
      return observe(claims.range(event.range.name), event.range);
    case 'RangeDeleted':
      return observe(claims.range(event.name), undefined);
    case 'ClaimDecided':
      return Object.assign(claims.claim(event.name), { decided: event, sequence });
    case 'RangeDecided':
      return Object.assign(claims.range(event.name), { decided: event, sequence });
    case 'ClaimForgotten':
      return Object.assign(claims.claim(event.name), { decided: undefined });
    case 'RangeForgotten':
      return Object.assign(claims.range(event.name), { decided: undefined });
    case 'ClaimPublished':
      return recall(claims.claim(event.name), event.failure);
    case 'RangePublished':
      return recall(claims.range(event.name), event.failure);
    default:
      return undefined;
  }
}

function observe<Decided, Status extends ClaimStatus | RangeStatus, More>(
  entry: Entry<Decided, Status> & More,
  object: Shape<Status> | undefined,
): Entry<Decided, Status> & More {
  const { status, receipt, record } = object ?? {};
  entry.status.observe(object && { uid: object.uid, status, receipt, record });
  return entry;
}

function observeEgressIP(
  claims: Claims,
  name: string,
  now: EgressIP | undefined,
): ClaimEntry | undefined {
  claims.setAddresses(name, now?.addresses);
  const [, namespace, claim] = /^claim\.([^.]+)\.(.+)$/.exec(name) ?? [];
  if (namespace === undefined || claim === undefined) return undefined;
  const entry = claims.claim(claimKey({ namespace, name: claim }));
  entry.egressIP.observe(now && shapeOf(now));
  claims.setAddresses(name, entry.egressIP.known?.addresses);
  return entry;
}

/** How the sentence about a failed write begins. */
export const cannotWrite = ({ title }: AnyTarget): string => `cannot write ${title}: `;

/** A failure from before a restart lasts until a write succeeds, or none is needed. */
function recall<One extends ClaimEntry | RangeEntry>(entry: One, failure: string): One {
  for (const target of targetsOf(entry))
    if (!target.writes.lived)
      target.failure = failure.startsWith(cannotWrite(target)) ? failure : '';
  return entry;
}
