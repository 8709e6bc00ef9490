/** What a plan consists of: the next changes, and the state of each resource. */
import type { CloudChange, CloudPeer } from '../../../core/cloud-port.ts';
import type { InterfaceChange, PeerChange, PeerReplacement } from '../../../core/events/aws.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Traits } from '../../../core/events/clouds.ts';
import type { KubeEvent, KubeEventReason } from '../../../core/events/kube-event.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import type { Group } from './desired-peers.ts';

/** One peer, or one network interface. */
export interface Item {
  /** `peer 10.0.1.10 at rse-1 (worker-1)`. */
  readonly what: string;
  readonly state: 'ok' | 'pending' | 'failed';
  /** Why it is not ok. */
  readonly because: string;
  /** It is pending, and its session will be interrupted. */
  readonly interrupts?: true;
}

export type Step =
  | {
      readonly kind: 'peer';
      readonly change: PeerChange;
      readonly call: CloudChange;
      readonly because: string;
    }
  | { readonly kind: 'check'; readonly change: InterfaceChange; readonly because: string };

export interface Plan {
  readonly steps: readonly Step[];
  readonly items: readonly Item[];
  /** What people should know, although the phase stays. */
  readonly warnings: readonly KubeEvent[];
  readonly groups: readonly Group[];
  /** By the name of the node. */
  readonly stages: ReadonlyMap<string, Stage>;
  readonly routers: readonly RouterStatus[];
  /** Ready routers that have no endpoint in their subnet. */
  readonly uncovered: readonly RouterStatus[];
  readonly nodesOverCapacity: readonly string[];
  /** How many peers should exist. */
  readonly desiredPeers: number;
  /** All existing peers of ours, needed or not. */
  readonly ownPeers: readonly string[];
  /** A resource is pending, so the region is discovered again soon. */
  readonly pending: boolean;
  /** When the next change is due. */
  readonly nextMs: number;
}

const MOST_WARNINGS = 5;

/** Collects a plan. Steps are carried out in their order. */
export class Draft {
  readonly steps: Step[] = [];
  /** They follow all other steps: repairs that keep failing would take every turn. */
  readonly repairs: Step[] = [];
  readonly items: Item[] = [];
  readonly warnings: KubeEvent[] = [];
  nextMs = Infinity;
  pending = false;
  readonly #nowMs: number;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  ok(what: string): void {
    this.items.push({ what, state: 'ok', because: '' });
  }

  wait(what: string, because: string, untilMs = Infinity): void {
    this.items.push({ what, state: 'pending', because });
    this.pending = true;
    this.at(untilMs);
  }

  waitForReplacement(what: string, because: string, needsPerson = false): void {
    this.items.push({ what, state: needsPerson ? 'failed' : 'pending', because, interrupts: true });
    this.pending = true;
  }

  /** Drops all steps. The reason comes first, because a status names few items. */
  postpone(what: string, because: string): void {
    const dropped = [...this.steps.splice(0), ...this.repairs.splice(0)];
    if (dropped.length > 0) this.items.unshift({ what, state: 'pending', because });
  }

  fail(what: string, because: string, untilMs = Infinity): void {
    this.items.push({ what, state: 'failed', because });
    this.at(untilMs);
  }

  warn(reason: KubeEventReason, note: string): void {
    if (this.warnings.length < MOST_WARNINGS) this.warnings.push({ reason, type: 'Warning', note });
  }

  /** A time in the past has no effect: that change is a step already, or needs a new list first. */
  at(nextMs: number): void {
    if (nextMs > this.#nowMs) this.nextMs = Math.min(this.nextMs, nextMs);
  }
}

/** The settings of a peer. They cannot be changed, so a peer with others is replaced. */
export interface Attributes {
  readonly asn: number;
  readonly liveness: string;
}

export const attributesOf = (config: BgpConfig, { hasBfd }: Traits): Attributes => ({
  asn: config.localASN,
  liveness: hasBfd ? config.livenessDetection : 'bgp-keepalive',
});

/** A member of a spoke has no settings. */
export const differs = (peer: CloudPeer, { asn, liveness }: Attributes): boolean =>
  (peer.asn !== asn || peer.liveness !== liveness) && !(peer.asn === 0 && peer.liveness === '');

/** Where a router node stands in a change of these settings. */
export interface Stage {
  readonly group: string;
  readonly host: string;
  /** The settings that FRR on the node uses now. */
  readonly effective: Attributes;
  /** The ID of the peer that may be replaced now. */
  readonly replaceable?: string | undefined;
  /** This is absent if the node and its peers have the settings of the config. */
  readonly replacement?: Omit<PeerReplacement, 'node'>;
}
