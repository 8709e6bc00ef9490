/** Creates, adopts, replaces or keeps the peer at each place where one is needed. */
import { backoffMs } from '../../../core/backoff.ts';
import type { CloudChange, CloudPeer } from '../../../core/cloud-port.ts';
import type { PeerChange } from '../../../core/events/aws.ts';
import type { AwsScope, BgpConfig } from '../../../core/events/bgp.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import type { Region } from '../discovery/region.ts';
import { placeOf, type State } from '../state.ts';
import { isPaused } from '../status/paused.ts';
import { isMade, type Owner, ownerOf, readyMs } from './change-history.ts';
import type { PeerDeletions } from './delete-peers.ts';
import { hasSessionWith, type Purpose } from './deletion-check.ts';
import type { DesiredPeer } from './desired-peers.ts';
import { type Attributes, attributesOf, type Draft, differs, type Stage } from './draft.ts';
import { LONGEST_REPAIR_MS, MOST_REPAIRS, reportedFailure } from './retries.ts';
import { mayAttract } from './source-dest-checks.ts';

export class DesiredPeerPlan {
  readonly #state: State;
  readonly #region: Region;
  readonly #target: Attributes;
  readonly #scope: AwsScope;
  readonly #draft: Draft;
  readonly #removals: PeerDeletions;
  /** The number of peers at each endpoint, with those that this plan creates. */
  readonly #counts = new Map<string, number>();

  constructor(
    state: State,
    region: Region,
    config: BgpConfig,
    scope: AwsScope,
    draft: Draft,
    deletions: PeerDeletions,
  ) {
    this.#state = state;
    this.#region = region;
    this.#target = attributesOf(config, region.traits);
    this.#scope = scope;
    this.#draft = draft;
    this.#removals = deletions;
  }

  /** Returns surplus peers of ours at the same place; they are deleted. */
  plan(desired: DesiredPeer, stage: Stage | undefined): readonly CloudPeer[] {
    const here = this.#region.peers.atPlace(desired.place).map((peer) => servingOf(desired, peer));
    const actions = here.map((peer) => ({ peer, action: this.#actionFor(peer) }));
    actions.sort(
      (a, b) => preference[a.action] - preference[b.action] || (a.peer.id < b.peer.id ? -1 : 1),
    );
    const [best, ...rest] = actions;
    if (best === undefined) this.#create(desired, stage?.effective ?? this.#target);
    else this.#carryOut(desired, best.peer, best.action, stage);
    return rest.flatMap(({ peer }) => (ownerOf(this.#state, peer) === 'ours' ? [peer] : []));
  }

  #actionFor(peer: CloudPeer): PeerAction {
    const owner = ownerOf(this.#state, peer);
    const { adoptionPolicy } = this.#scope;
    return peerActionFor(peer.state, owner, differs(peer, this.#target), adoptionPolicy);
  }

  #carryOut(
    desired: DesiredPeer,
    peer: CloudPeer,
    action: PeerAction,
    stage: Stage | undefined,
  ): void {
    const draft = this.#draft;
    const what = titleOf(desired);
    switch (action) {
      case 'keep':
        if (peer.owner === '') return this.#tag(desired, peer, 'its tag is missing');
        return draft.ok(what);
      case 'wait':
        if (peer.state === 'pending' && peer.because !== '' && this.#region.traits.repairsInPlace) {
          draft.pending = true;
          return draft.fail(what, `the peer ${peer.id} is written again: ${peer.because}`);
        }
        return draft.wait(what, `the peer ${peer.id} is ${peer.state}`);
      case 'adopt':
        return this.#tag(desired, peer, 'it has no owner tag, and the node needs it');
      case 'conflict':
        return draft.fail(what, conflictOf(peer, this.#target));
      case 'failing':
      case 'unknown':
        return draft.fail(what, problemOf(peer));
      case 'replace':
        return differs(peer, this.#target) && !isForAnother(desired, peer)
          ? this.#replace(desired, peer, stage)
          : this.#repair(desired, peer);
    }
  }

  /** At a full endpoint the creation waits, because AWS would refuse it. */
  #create(desired: DesiredPeer, settings: Attributes): void {
    const { endpoint, address, instance } = desired;
    const what = titleOf(desired);
    const state = this.#region.endpoints.get(endpoint.id)?.state ?? 'not listed';
    if (state !== 'available') return this.#draft.wait(what, `the endpoint is ${state}`);
    // While changes are only recorded, the check stays on, and `sluice diff` lists the peers too.
    const isRecorded = isPaused(this.#state) && !this.#region.traits.forwardsFirst;
    if (!mayAttract(this.#region, instance) && !isRecorded)
      return this.#draft.wait(what, 'the node does not forward yet');
    const { membership, peers } = this.#region;
    const members = membership && peers.atPlace(placeOf({ endpoint: membership.id, address }));
    // Only a list names the instance: a write that is still running does not count.
    const isMember = members?.some((one) => one.state !== 'deleting' && one.instance === instance);
    if (isMember === false && !endpoint.isMembership)
      return this.#draft.wait(what, 'the node is in no spoke yet');
    const count =
      this.#counts.get(endpoint.id) ?? this.#region.peers.atEndpoint(endpoint.id).length;
    if (count >= this.#state.peersPerEndpoint(this.#region) && !endpoint.isMembership)
      return this.#draft.wait(
        what,
        `the endpoint is full (${count} peers): waiting for others to be deleted`,
      );
    if (this.#write(desired, 'the node has no peer at this endpoint', settings))
      this.#counts.set(endpoint.id, count + 1);
  }

  #write(desired: DesiredPeer, because: string, settings: Attributes = this.#target): boolean {
    const { endpoint, address, node, place, instance } = desired;
    const target = endpoint.isMembership ? { asn: 0, liveness: '' } : settings;
    const { siteToSiteDataTransfer } = this.#scope;
    const made: PeerChange = {
      change: 'create',
      region: this.#region.name,
      server: endpoint.server,
      endpoint: endpoint.id,
      address,
      id: '',
      ...target,
      node,
      isOurs: false,
    };
    const call: CloudChange = {
      kind: 'create',
      endpoint: endpoint.id,
      address,
      ...target,
      owner: this.#state.owner,
      instance,
      ...(siteToSiteDataTransfer && { siteToSiteDataTransfer }),
    };
    return this.#try(titleOf(desired), place, made, call, because);
  }

  #tag(desired: DesiredPeer, peer: CloudPeer, because: string): void {
    const { endpoint, address, node, place } = desired;
    const change: PeerChange = {
      change: 'tag',
      region: this.#region.name,
      server: endpoint.server,
      endpoint: endpoint.id,
      address,
      id: peer.id,
      asn: peer.asn,
      liveness: peer.liveness,
      node,
      isOurs: isMade(this.#state, peer),
    };
    const call: CloudChange = { kind: 'tag', id: peer.id, owner: this.#state.owner };
    this.#try(titleOf(desired), place, change, call, because);
  }

  /** A peer with other settings. */
  #replace(desired: DesiredPeer, peer: CloudPeer, stage: Stage | undefined): void {
    const { asn, liveness } = this.#target;
    const { state = 'replaceable', because = '' } = stage?.replacement ?? {};
    const endings = {
      replaceable: " in the node's turn",
      changing: '',
      irreplaceable: `, but ${because}`,
    };
    const successor = `one with ASN ${asn} and ${liveness}`;
    this.#draft.waitForReplacement(
      titleOf(desired),
      `the peer ${peer.id} will be replaced by ${successor}${endings[state]}`,
      state === 'irreplaceable',
    );
    if (stage?.replaceable === peer.id) this.#delete(desired, peer, 'replaced');
  }

  /** A peer that has failed. It is never deleted while it has a session. */
  #repair(desired: DesiredPeer, peer: CloudPeer): void {
    const [state, region, what] = [this.#state, this.#region, titleOf(desired)];
    const { repairsInPlace, writeMs } = region.traits;
    const node = state.nodes.get(desired.node);
    const isKept = !repairsInPlace && node !== undefined && !isForAnother(desired, peer);
    const isUp = hasSessionWith(state, region, desired.node, peer);
    if (isKept && isUp && (node.ready || peer.bgp === 'up'))
      return this.#draft.fail(what, `${problemOf(peer)}; it stays while its session is up`);
    const { atMs = 0, result } = state.peerChanges.get(desired.place) ?? {};
    const writes = repairsInPlace ? (state.peerWrites.get(desired.place) ?? 0) : 0;
    const firstMs = (result === 'done' ? writeMs : 0) + 2 * state.settings.times.retryMs;
    const earlier = result === 'done' ? Math.max(0, writes - 1) : 0;
    const untilMs = atMs + backoffMs({ firstMs, longestMs: LONGEST_REPAIR_MS }, earlier);
    if (untilMs > state.nowMs) {
      // The last list may be older than the write.
      this.#draft.pending ||= repairsInPlace && region.peers.listedMs <= atMs;
      return this.#draft.fail(what, problemOf(peer), untilMs);
    }
    const isReported = state.routing.sessions.size > 0 || peer.bgp !== '';
    const isHopeless = writes >= MOST_REPAIRS && node !== undefined && isReported && !isUp;
    if (repairsInPlace && !isHopeless) return this.#writeAgain(desired, peer);
    this.#draft.fail(what, problemOf(peer));
    this.#delete(desired, peer, 'useless');
  }

  #writeAgain(desired: DesiredPeer, peer: CloudPeer): void {
    const [{ peerChanges }, { items, steps, repairs }] = [this.#state, this.#draft];
    // Only a list shows that another failed peer is being written, which locks the server.
    const isListed = peerChanges.values().every(({ atMs }) => atMs < this.#region.peers.listedMs);
    const { length } = items;
    const mayWrite = isListed && mayAttract(this.#region, desired.instance);
    if (mayWrite && this.#write(desired, problemOf(peer))) repairs.push(...steps.splice(-1));
    this.#draft.pending ||= !isListed;
    // It stays failed while the write is pending; a refusal of the write says more.
    if (items[length]?.state === 'failed') return;
    items.length = length;
    this.#draft.fail(titleOf(desired), problemOf(peer));
  }

  #delete({ node }: DesiredPeer, peer: CloudPeer, purpose: Purpose): void {
    this.#removals.delete(peer, node, { because: 'a new peer replaces it', purpose });
  }

  /** Returns whether the change starts now; if not, the item says why. */
  #try(
    what: string,
    place: string,
    change: PeerChange,
    call: CloudChange,
    because: string,
  ): boolean {
    const state = this.#state;
    const last = state.peerChanges.get(place);
    const dueMs = readyMs(state, this.#region, place);
    const failure = last?.change.change === change.change ? reportedFailure(last) : '';
    const why = waitingFor(last?.result, change, dueMs);
    if (failure === '') this.#draft.wait(what, why, dueMs);
    else this.#draft.fail(what, failure, dueMs);
    // The next attempt waits for a list that shows the result of the last.
    this.#draft.pending ||= dueMs === Infinity;
    if (dueMs > state.nowMs || state.inFlight.has(place)) return false;
    this.#draft.steps.push({ kind: 'peer', change, call, because });
    return true;
  }
}

/** A new instance may have got the address of an old one. */
const isForAnother = ({ instance }: DesiredPeer, peer: CloudPeer): boolean =>
  Boolean(peer.instance) && peer.instance !== instance;

const servingOf = (desired: DesiredPeer, peer: CloudPeer): CloudPeer =>
  peer.state === 'available' && isForAnother(desired, peer)
    ? { ...peer, state: 'failed', because: 'it names another instance' }
    : peer;

/** What happens to an existing peer at a place where one is needed. */
type PeerAction =
  | 'keep'
  /** It is pending, or still uses the address while it is being deleted. */
  | 'wait'
  /** Our tag makes it ours. */
  | 'adopt'
  /** It belongs to someone else, or has other settings: it is left alone and reported. */
  | 'conflict'
  /** It is deleted, then a new one is created; or it is written again where that repairs it. */
  | 'replace'
  /** It fails, but AWS may repair it: it is kept and reported. */
  | 'failing'
  /** It has an unknown state: it is left alone and reported. */
  | 'unknown';

interface Row {
  readonly ours: PeerAction;
  readonly untagged: PeerAction;
  readonly other: PeerAction;
  /** Its ASN or liveness detection are not the desired ones. */
  readonly oursDiffers: PeerAction;
  readonly untaggedDiffers: PeerAction;
}

const same = (action: PeerAction): Row => ({
  ours: action,
  untagged: action,
  other: action,
  oursDiffers: action,
  untaggedDiffers: action,
});

/** By the state of the peer. A `deleted` peer counts as absent. */
const table: Readonly<Record<string, Row>> = {
  pending: {
    ours: 'wait',
    untagged: 'adopt',
    other: 'conflict',
    oursDiffers: 'wait',
    untaggedDiffers: 'conflict',
  },
  available: {
    ours: 'keep',
    untagged: 'adopt',
    other: 'conflict',
    oursDiffers: 'replace',
    untaggedDiffers: 'conflict',
  },
  deleting: same('wait'),
  failing: {
    ours: 'failing',
    untagged: 'failing',
    other: 'conflict',
    oursDiffers: 'replace',
    untaggedDiffers: 'conflict',
  },
  failed: {
    ours: 'replace',
    untagged: 'conflict',
    other: 'conflict',
    oursDiffers: 'replace',
    untaggedDiffers: 'conflict',
  },
};

/** `policy` is `spec.aws.adoptionPolicy`; an unknown value counts as the default. */
export function peerActionFor(
  state: string,
  owner: Owner,
  differs: boolean,
  policy: string,
): PeerAction {
  const row = Object.hasOwn(table, state) ? table[state] : undefined;
  if (row === undefined) return owner === 'other' ? 'conflict' : 'unknown';
  if (owner === 'other') return row.other;
  if (owner === 'ours') return differs ? row.oursDiffers : row.ours;
  const isTakeable = state === 'available' || state === 'pending';
  if (differs) return policy === 'IfUntagged' && isTakeable ? 'adopt' : row.untaggedDiffers;
  return row.untagged === 'adopt' && policy === 'Never' ? 'conflict' : row.untagged;
}

/** If several peers are at one place, the one with the lowest number is kept. */
export const preference: Readonly<Record<PeerAction, number>> = {
  keep: 0,
  failing: 1,
  wait: 2,
  adopt: 3,
  replace: 4,
  unknown: 5,
  conflict: 6,
};

export function conflictOf(peer: CloudPeer, target: Attributes): string {
  const { asn, liveness } = target;
  const whose = peer.owner === '' ? 'is not managed by Sluice' : `belongs to ${peer.owner}`;
  const is = `has ASN ${peer.asn} and ${peer.liveness} instead of ${asn} and ${liveness}`;
  return `the existing peer ${peer.id} ${whose}${differs(peer, target) ? ` and ${is}` : ''}`;
}

export const titleOf = ({ address, endpoint, node }: DesiredPeer): string =>
  `peer ${address} at ${endpoint.id} (${node})`;

export const problemOf = ({ id, state, because }: CloudPeer): string =>
  `the peer ${id} is ${state}${because === '' ? '' : `: ${because}`}`;

export function waitingFor(
  result: string | undefined,
  { change, region }: PeerChange,
  dueMs: number,
): string {
  const { name } = traitsOf(region);
  if (result === 'open' || result === 'unknown')
    return `the result of the last ${name} call is not known yet`;
  if (result === undefined && dueMs === Infinity)
    return `the event log was lost: waiting for ${name} to list the latest peers`;
  return change === 'create' ? 'it will be created' : 'it will be tagged';
}
