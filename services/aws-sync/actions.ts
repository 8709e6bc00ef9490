/** The settings, actions and inputs of aws-sync. */
import type { Answer, CloudChange, CloudPeer, CloudSnapshot } from '../../core/cloud-port.ts';
import type { InterfaceChange, PeerChange } from '../../core/events/aws.ts';

/** Times in milliseconds, with their defaults (`docs/reference/clouds.md`). */
export interface Times {
  /** The interval between complete discoveries. */
  readonly refreshMs: number;
  /** The interval while a change is pending. */
  readonly pendingMs: number;
  /** The wait after a failure that does not pass by itself. */
  readonly retryMs: number;
  /** Transient failures are reported after this time without a successful discovery. */
  readonly patienceMs: number;
  /** An unneeded peer is deleted after this time. */
  readonly graceMs: number;
  /** Without any router node no peer is deleted for this time. */
  readonly emptyMs: number;
  /** An endpoint that vanishes without being deleted still counts for this time. */
  readonly vanishedMs: number;
  /** Lists may be outdated by this much; our own later changes take precedence. */
  readonly lagMs: number;
  /** How long the deletion of AWS resources waits for the FRRConfigurations at most. */
  readonly withdrawMs: number;
}

export const defaultTimes: Times = {
  refreshMs: 60_000,
  pendingMs: 5_000,
  retryMs: 30_000,
  patienceMs: 120_000,
  graceMs: 30_000,
  emptyMs: 600_000,
  vanishedMs: 300_000,
  lagMs: 30_000,
  withdrawMs: 300_000,
};

export interface Settings {
  readonly times: Times;
  /** The quota of AWS, 20 unless it was raised. Peers that are being deleted count, too. */
  readonly peersPerEndpoint: number;
  readonly isShadow?: boolean;
}

/** Reads a region, or only its peers. */
export interface Discovery {
  readonly kind: 'Discover';
  readonly region: string;
  readonly what: 'all' | 'peers';
  /** Checks the credentials first. */
  readonly identify: boolean;
  readonly instances: readonly string[];
  readonly owner: string;
  /** The propagations of these Route Servers are read too. */
  readonly comparedServers?: readonly string[];
}

export interface ApplyPeer {
  readonly kind: 'ApplyPeer';
  readonly change: PeerChange;
  readonly call: CloudChange;
}

export interface ApplyInterface {
  readonly kind: 'ApplyInterface';
  readonly change: InterfaceChange;
}

export type Action = Discovery | ApplyPeer | ApplyInterface;

export type DiscoveryResult =
  | { readonly what: 'all'; readonly snapshot: CloudSnapshot }
  | { readonly what: 'peers'; readonly peers: readonly CloudPeer[] };

export interface Discovered {
  readonly kind: 'Discovered';
  readonly action: Discovery;
  /** The result is at least as new as this. */
  readonly startedMs: number;
  readonly nowMs: number;
  readonly answer: Answer<DiscoveryResult>;
}

export interface Applied {
  readonly kind: 'Applied';
  readonly action: ApplyPeer | ApplyInterface;
  readonly nowMs: number;
  readonly answer: Answer<CloudPeer | null>;
}

export type Input = Discovered | Applied;
