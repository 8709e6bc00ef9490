/** What aws-sync knows: the cluster, each AWS region, and the changes that it has made. */
import type { Answer, FailureClass } from '../../core/cloud-port.ts';
import type { AwsDecision, InterfaceChange, PeerChange, Streak } from '../../core/events/aws.ts';
import type { BgpConfig } from '../../core/events/bgp.ts';
import type { Event, NewEvent } from '../../core/events/event.ts';
import type { Node } from '../../core/events/fact.ts';
import { peerOwnerOf } from '../../core/events/clouds.ts';
import type { Machine } from '../../core/events/machine.ts';
import { RoutingFacts } from '../../core/routing/facts.ts';
import type { Settings } from './actions.ts';
import { Region } from './discovery/region.ts';

/** The name of the only valid CUDNBgpConfig (rule B1). */
export const CONFIG = 'cluster';

/** The state of an endpoint that AWS no longer lists, although it was not being deleted. */
export const VANISHED = 'vanished';

/** A change and its result. */
export interface ChangeRecord<Change> {
  readonly change: Change;
  /** `open`: the intent is on the log, the result is not. */
  readonly result: 'open' | 'done' | 'gone' | 'refused' | 'unknown';
  readonly failureClass: FailureClass | '';
  readonly code: string;
  readonly message: string;
  readonly atMs: number;
  /** Absent = no failure. While a further attempt is open, it and `message` are still the last. */
  readonly streak?: Streak;
}

export type AwsDecided = Extract<AwsDecision, { kind: 'AwsDecided' }>;

export class State {
  readonly settings: Settings;
  /** The latest known time; 0 = none yet. */
  nowMs = 0;
  /** Since when a resource is pending; 0 = none is. */
  pendingSinceMs = 0;
  config: BgpConfig | undefined;
  /** One of each API at most; `config` is the one that leads. */
  readonly configs = new Map<string, BgpConfig>();
  infrastructureName = '';
  /** The running Deployment of bgp-cloud-connector. */
  successor: string | undefined;
  readonly nodes = new Map<string, Node>();
  /** The instance of each node that has one, by the node's name. */
  readonly instances = new Map<string, string>();
  readonly machines = new Map<string, Machine>();
  /** The watcher has reported all nodes. */
  nodesKnown = false;
  readonly routings = new Set<string>();
  readonly routing = new RoutingFacts();
  readonly regions = new Map<string, Region>();
  /** The last change of the peer at each `endpoint:address`. */
  readonly peerChanges = new Map<string, ChangeRecord<PeerChange>>();
  /** How often in a row the cloud has accepted a creation at each of them. */
  readonly peerWrites = new Map<string, number>();
  /** The last change of each node's source/destination check. */
  readonly interfaceChanges = new Map<string, ChangeRecord<InterfaceChange>>();
  /** When peers of each Route Server were deleted, in the last minute. */
  readonly deletions = new Map<string, number[]>();
  readonly reported = new Map<string, Event>();
  /** The time of our oldest event on the log. Earlier changes are not known. */
  logStartMs = Infinity;
  /** Only lists of AWS show changes before this time; undefined = no config yet. */
  knownFromMs: number | undefined;
  /** Changes in flight: `endpoint:address` or node → region. */
  readonly inFlight = new Map<string, string>();
  /** The outcomes of finished changes, to be emitted by the next `decide`. */
  readonly outcomes: NewEvent[] = [];
  /** When to decide again even if nothing happens; Infinity = never. */
  wakeAtMs = Infinity;
  /** Since when no node is a router; 0 = there are some. */
  emptySinceMs = 0;
  /** Since when the deletion of AWS resources waits for the FRRConfigurations; 0 = it does not. */
  withdrawingSinceMs = 0;
  /** Counts what was learned of the cluster. */
  revision = 0;
  /** Something was learned since the last decision. */
  dirty = true;
  readonly counters = new Counters();

  constructor(settings: Settings) {
    this.settings = settings;
  }

  region(name: string): Region {
    const known = this.regions.get(name);
    if (known !== undefined) return known;
    const region = new Region(name, this.settings.times.lagMs);
    this.regions.set(name, region);
    return region;
  }

  /** The value of the tag `managed-by` on our peers (rule B1). */
  get owner(): string {
    return peerOwnerOf(this.infrastructureName);
  }

  peersPerEndpoint({ traits }: Region): number {
    return traits.peersPerEndpoint ?? this.settings.peersPerEndpoint;
  }

  /** Clocks may go back; the time of the state does not. */
  advanceTime(nowMs: number): void {
    this.nowMs = Math.max(this.nowMs, nowMs);
    if (this.wakeAtMs <= this.nowMs) this.dirty = true;
  }

  lastReported<Kind extends Event['kind']>(
    kind: Kind,
    topic: string,
  ): Extract<Event, { kind: Kind }> | undefined {
    const event = this.reported.get(topic);
    return event?.kind === kind ? (event as Extract<Event, { kind: Kind }>) : undefined;
  }
}

/** Identifies a peer: an endpoint has at most one live peer for an address. */
export const placeOf = (peer: { readonly endpoint: string; readonly address: string }): string =>
  `${peer.endpoint}:${peer.address}`;

export class Counters {
  /** By action and code. */
  readonly calls = new Map<string, { action: string; code: string; count: number }>();
  queuedMs = 0;
  /** How often a source/destination check was turned off again after someone had turned it on. */
  reverts = 0;
  desiredPeers = 0;
  settled = 0;

  count({ calls, queuedMs }: Answer<unknown>): void {
    this.queuedMs += queuedMs;
    for (const { action, code } of calls) {
      const key = `${action} ${code}`;
      const known = this.calls.get(key) ?? { action, code, count: 0 };
      known.count++;
      this.calls.set(key, known);
    }
  }
}
