/** What the northbound database of one node says about egress IPs (ADR 81). */
import type { KubeObject } from './json.ts';

/** Where a policy sends the packets of a pod. */
export type NextHop = { readonly address: string } & (
  | { readonly to: 'node'; readonly node: string }
  /** The node that has this address on the transit switch, if there is one. */
  | { readonly to: 'transit' }
  | { readonly to: 'nobody' }
  | { readonly to: 'unknown' }
);

export interface PodRule {
  readonly egressIP: string;
  /** `NAMESPACE/NAME`; '' = the release does not record it. */
  readonly pod: string;
  readonly podAddress: string;
  /** The row has not changed after this time. */
  readonly changedMs: number;
}

export interface Nat extends PodRule {
  readonly address: string;
}

export interface Reroute extends PodRule {
  readonly isDefaultNetwork: boolean;
  readonly nextHops: readonly NextHop[];
}

/** A policy of another feature that sends a pod's traffic elsewhere, before an egress IP can. */
export interface Override {
  readonly podAddress: string;
  /** For people: `the EgressService shop/web (priority 101)`. */
  readonly owner: string;
}

export interface Northbound {
  readonly node: string;
  readonly nats: readonly Nat[];
  readonly reroutes: readonly Reroute[];
  /** Only those for pods with a reroute. */
  readonly overrides: readonly Override[];
  /** By the address of a pod, when a rule for it was last removed. */
  readonly removedMs: ReadonlyMap<string, number>;
  /** The file has no history before this time. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** Why the file was not read to its end, or ''. */
  readonly cutOff: string;
}

/** A database in a file. */
export interface NorthboundCopy extends Northbound {
  readonly modifiedMs: number;
}

export type ApiObjects = Readonly<
  Record<'nodes' | 'egressIPs' | 'namespaces' | 'pods', readonly KubeObject[]>
>;

/** When the objects were read. */
export interface Period {
  /** No object was read before this. */
  readonly fromMs: number;
  /** The latest time in any object. */
  readonly atMs: number;
}

/** The databases in some files, and the objects beside them. */
export interface NorthboundEvidence {
  readonly copies: readonly NorthboundCopy[];
  readonly objects: ApiObjects;
  readonly period: Period;
  /** False = an EgressIP may exist that is not here. */
  readonly hasAllEgressIPs: boolean;
  /** The pods were listed across namespaces, so a namespace without any is taken for empty. */
  readonly hasAllPods: boolean;
}

/** The commands that show the rules on a node. */
export const nbctl = {
  nats: (podAddress: string): string => `ovn-nbctl find NAT 'logical_ip="${podAddress}"'`,
  reroutes: (podAddress: string): string => {
    const family = podAddress.includes(':') ? 'ip6' : 'ip4';
    return `ovn-nbctl find Logical_Router_Policy 'match="${family}.src == ${podAddress}"'`;
  },
} as const;
