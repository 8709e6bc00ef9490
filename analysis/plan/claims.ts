/** What ranges and claims would become after some changes, and what Sluice would write for them. */
import { assert } from '../../core/assert.ts';
import type { Condition } from '../../core/events/bgp.ts';
import { sealOf } from '../../core/events/claim-status.ts';
import {
  type ClaimDecided,
  claimOfKey,
  egressIPNameOf,
  namespaceSelectorOf,
} from '../../core/events/claims.ts';
import type { EgressIP, Fact } from '../../core/events/fact.ts';
import { everything } from '../../core/events/label-selector.ts';
import { topicOf } from '../../core/events/subject.ts';
import { same } from '../../core/json.ts';
import { compile } from '../../core/selector.ts';
import { apply } from '../../services/assigner/apply.ts';
import { endMs, isSameTenant } from '../../services/assigner/claims/holds.ts';
import type { Tenancy } from '../../services/assigner/claims/state.ts';
import { finish, settle, supposed } from '../../services/assigner/headroom/settle.ts';
import type { State } from '../../services/assigner/state/state.ts';
import type { Problem } from '../problems.ts';
import type { Snapshot } from '../snapshot.ts';
import { claimTitle, hasClaims } from '../why/claims.ts';
import { publish } from './addresses.ts';

/** The status after the change. One that is deleted has no conditions. */
export interface ClaimChange {
  readonly object: string;
  readonly conditions: readonly Condition[];
  /** Of a claim. */
  readonly addresses?: readonly string[];
  /** Of a range. */
  readonly counts?: Readonly<Record<'used' | 'held' | 'free', number>>;
}

interface ClaimPlan {
  /** The changes with all that Sluice would write for claims, one fact for each object. */
  readonly facts: readonly Fact[];
  readonly claims: readonly ClaimChange[];
  readonly losses: readonly Problem[];
}

const objectOf = (fact: Fact): string => `${topicOf(fact).kind}/${topicOf(fact).name}`;

export function claimPlanOf(snapshot: Snapshot, facts: readonly Fact[], nowMs: number): ClaimPlan {
  if (!hasClaims(snapshot)) return { facts, claims: [], losses: [] };
  const state = snapshot.assignerFrom(snapshot);
  state.advanceTime(nowMs);
  writesUntilRest(state);
  const before = statusesIn(state);
  const holds = [...state.claims.ledger.values()].filter((one) => one.state === 'held');
  const ends = new Map(holds.map((one) => [one, protectedUntil(state, one)]));
  const closed = [...state.claims.ranges.keys()].map((range) => ({
    range,
    untilMs: allHeldUntil(state, range),
  }));
  for (const fact of facts) apply(state, supposed(fact));
  const writes = writesUntilRest(state).map((fact) => withoutMoves(snapshot, fact));
  const after = statusesIn(state);
  const given = new Set(facts.map(objectOf));
  const claims = [...new Set([...before.keys(), ...after.keys()])]
    .filter((object) => given.has(object) || !same(before.get(object), after.get(object)))
    .sort()
    .map((object) => after.get(object) ?? { object, conditions: [] });
  const last = new Map([...facts, ...writes].map((fact) => [objectOf(fact), fact]));
  const losses = holds
    .filter((one) => protectedUntil(state, one) < (ends.get(one) ?? 0))
    .map(lossOf);
  for (const { range, untilMs } of closed)
    if (allHeldUntil(state, range) < untilMs) losses.push(openingOf(range));
  return { facts: [...last.values()], claims, losses };
}

/** Until when no other tenant can get a held address. */
function protectedUntil({ claims }: State, hold: Tenancy): number {
  const now = claims.ledger.get(hold.address);
  if (now === undefined || (now.claim !== hold.claim && sealOf(now) !== sealOf(hold))) return 0;
  const claim = claims.entries.get(hold.claim)?.observed;
  // An administrator's EgressIP may take back what one of them had.
  if (now.state !== 'held') return claim === undefined || isSameTenant(hold, claim) ? Infinity : 0;
  const isHanded = claims.layout.ranges.get(now.range)?.handOver.has(hold.address);
  return isHanded ? 0 : endMs(claims, now.range, now.sinceMs);
}

function allHeldUntil({ claims }: State, range: string): number {
  const sinceMs = claims.ranges.get(range)?.decided?.status.allHeldSinceMs ?? 0;
  return sinceMs && endMs(claims, range, sinceMs);
}

const HOLD_ENDS: Problem['kind'] = {
  reason: 'HoldEnds',
  severity: 'problem',
  topic: 'CLAIMS',
  headline: () => 'a hold ends',
};

const openingOf = (range: string): Problem => ({
  kind: HOLD_ENDS,
  object: `egressiprange/${range}`,
  cause: `the hold of all unused addresses of range ${range} would end early`,
  remedy: 'make sure first that no firewall trusts one of them',
});

const lossOf = ({ address, claim, range }: Tenancy): Problem => ({
  kind: HOLD_ENDS,
  object: `egressiprange/${range}`,
  address,
  cause:
    `the hold of ${address} would end early, and firewalls may still trust ` +
    `it for ${claim === '' ? 'its last user' : claimTitle(claimOfKey(claim))}`,
  remedy: 'remove the address from those firewalls first',
});

/** Where its addresses go is left to the plan of addresses. */
function withoutMoves(snapshot: Snapshot, fact: Fact): Fact {
  if (fact.kind !== 'EgressIPObserved') return fact;
  const known = snapshot.latest('watcher', 'egressip', fact.egressIP.name)?.event;
  const isSame = known?.kind === 'EgressIPObserved' && known.egressIP.uid === fact.egressIP.uid;
  return { ...fact, egressIP: { ...fact.egressIP, items: isSame ? known.egressIP.items : [] } };
}

function statusesIn({ claims }: State): ReadonlyMap<string, ClaimChange> {
  const all: ClaimChange[] = [];
  for (const [name, { observed }] of claims.ranges) {
    const { conditions = [], used = 0, held = 0, free = 0 } = observed?.status ?? {};
    if (observed)
      all.push({ object: `egressiprange/${name}`, conditions, counts: { used, held, free } });
  }
  for (const [key, { observed }] of claims.entries) {
    const { conditions = [], addresses = [] } = observed?.status ?? {};
    if (observed) all.push({ object: `egressipclaim/${key}`, conditions, addresses });
  }
  return new Map(all.map((one) => [one.object, one]));
}

const MAX_ROUNDS = 100;

/** A release is decided one round before its hold, so it ends after two quiet rounds. */
function writesUntilRest(state: State): readonly Fact[] {
  const all: Fact[] = [];
  for (let [round, quiet] = [0, 0]; quiet < 2; round++) {
    assert(round < MAX_ROUNDS, 'claims come to rest');
    // A plan does not wait for the next count of the ranges.
    state.claims.rangesDueMs = 0;
    finish(settle(state));
    publish(state);
    finish(settle(state));
    const writes = writesOf(state);
    for (const fact of writes) apply(state, supposed(fact));
    for (const fact of writes) all.push(fact);
    quiet = writes.length === 0 ? quiet + 1 : 0;
  }
  return all;
}

/** The facts that follow if the publisher carries out each decision. */
function writesOf({ claims, nowMs }: State): readonly Fact[] {
  const facts: Fact[] = [];
  for (const { observed, decided } of claims.ranges.values())
    if (
      observed &&
      decided &&
      !same([observed.status, observed.record], [decided.status, decided.record])
    )
      facts.push({
        kind: 'RangeObserved',
        range: { ...observed, status: decided.status, record: decided.record },
      });
  for (const { observed, decided, egressIP } of claims.entries.values()) {
    if (decided === undefined) continue;
    facts.push(...egressIPWrites(decided, egressIP, nowMs));
    if (observed && decided.status && !same(observed.status, decided.status))
      facts.push({ kind: 'ClaimObserved', claim: { ...observed, status: decided.status } });
  }
  return facts;
}

function egressIPWrites(
  { name: key, write, allocation }: ClaimDecided,
  known: EgressIP | undefined,
  nowMs: number,
): readonly Fact[] {
  if (write === 'delete' && known)
    return [{ kind: 'EgressIPDeleted', name: known.name, uid: known.uid }];
  if (!allocation || !(write === 'create' || (write === 'update' && known))) return [];
  const { range, namespaceUid, keyDigest, addresses, podSelector, nodeSelector } = allocation;
  const claim = { ...claimOfKey(key), range, namespaceUid, keyDigest };
  const name = egressIPNameOf(claim);
  const namespaceSelector = namespaceSelectorOf(claim);
  const base = known ?? {
    name,
    uid: `planned-${name}`,
    createdMs: nowMs,
    items: [],
    annotations: {},
  };
  const egressIP = { ...base, claim, addresses, namespaceSelector, podSelector, nodeSelector };
  return known && same(specOf(known), specOf(egressIP))
    ? []
    : [{ kind: 'EgressIPObserved', egressIP }];
}

const specOf = (one: EgressIP): readonly unknown[] => [
  one.addresses,
  one.namespaceSelector,
  one.podSelector ?? everything,
  compile(one.nodeSelector).text,
];
