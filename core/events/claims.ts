/** Self-service: ranges of addresses, and the claims of tenants on them (ADR 78). */
import type { Labels } from '../annotations.ts';
import type { WithUnknownKeys } from './annotated.ts';
import type { Condition } from './bgp.ts';
import type { LabelSelector } from './label-selector.ts';

export const MOST_GROUPS = 8;
export const MOST_ENTRIES = 64;
/** Of `holds`, and of `others`, in the status of one range. */
export const MOST_HOLDS = 2_000;
/** Counts end here, so that each is exact in JSON. */
export const MOST_COUNTED = 1e15;

/** The labels of an EgressIP that Sluice has made for a claim. */
export const claimLabels = {
  name: 'sluice.dev/claim',
  namespace: 'sluice.dev/claim-namespace',
  namespaceUid: 'sluice.dev/claim-namespace-uid',
  range: 'sluice.dev/range',
} as const;

/** A fifth label, which EgressIPs of version 0.3.0 lack. */
export const KEY_DIGEST = 'sluice.dev/claim-key-digest';

/** What those labels say. */
export type Owner = { readonly [Key in keyof typeof claimLabels]: string } & {
  readonly keyDigest?: string | undefined;
};

/** A backup keeps these, unlike uids and statuses. `record` is on ranges, the others on claims. */
export const restoreAnnotations = {
  key: 'sluice.dev/restore-key',
  addresses: 'sluice.dev/addresses',
  record: 'sluice.dev/record',
} as const;

/** On a range. It names the `status.allHeldSince` that it ends, so it ends no later one. */
export const END_ALL_HELD: string = 'sluice.dev/end-all-held';

/** In characters. All annotations of an object together may have 256 KiB. */
export const LONGEST_RECORD = 250_000;

type Named = Pick<Owner, 'namespace' | 'name'>;

/** The name of a claim on the log: `shop:web`. */
export const claimKey = ({ namespace, name }: Named): string => `${namespace}:${name}`;

/** The same as people write it: `shop/web`. */
export const textOfClaimKey = (key: string): string => key.replace(':', '/');

export function claimOfKey(key: string): Named {
  const [namespace = '', name = ''] = key.split(':');
  return { namespace, name };
}

/** A namespace has no dot in its name, so no two claims get the same. */
export const egressIPNameOf = ({ namespace, name }: Named): string => `claim.${namespace}.${name}`;

/** The EgressIP of a claim selects its namespace alone. */
export const namespaceSelectorOf = ({ namespace }: Named): LabelSelector => ({
  matchLabels: { 'kubernetes.io/metadata.name': namespace },
  matchExpressions: [],
});

/** An EgressIP is that of a claim only with all four labels, and with the name that they give. */
export function ownerOf(egressIP: string, labels: Labels): Owner | undefined {
  const label = (key: keyof typeof claimLabels): string => labels[claimLabels[key]] ?? '';
  const owner = {
    name: label('name'),
    namespace: label('namespace'),
    namespaceUid: label('namespaceUid'),
    range: label('range'),
  };
  const isComplete = !Object.values(owner).includes('') && !owner.namespace.includes('.');
  if (!isComplete || egressIP !== egressIPNameOf(owner)) return undefined;
  const keyDigest = labels[KEY_DIGEST];
  return keyDigest ? { ...owner, keyDigest } : owner;
}

export interface Group {
  readonly name: string;
  /** Verbatim: addresses, `FIRST-LAST`, or CIDRs. */
  readonly addresses: readonly string[];
}

/** An address that was released, and that firewalls may still trust. */
export interface Hold {
  readonly address: string;
  /** It ends `holdFor` after this time. Whole seconds, in milliseconds since 1970. */
  readonly sinceMs: number;
  /** `shop:web`, which gets it back in the same namespace; '' = none, or its name is unknown. */
  readonly claim: string;
  readonly namespaceUid: string;
}

/** By what a claim is known to be that of the same tenant. */
export interface Tenant extends Pick<Hold, 'claim' | 'namespaceUid'> {
  readonly keyDigest?: string | undefined;
  /** When its EgressIP was created, if that has no digest. */
  readonly createdMs?: number | undefined;
  /** A digest of `claim` and `keyDigest`, where a record had no room for these. */
  readonly seal?: string | undefined;
}

export interface GroupCount {
  readonly name: string;
  readonly total: number;
  readonly free: number;
}

export interface RangeStatus {
  readonly total: number;
  /** By claims, other EgressIPs, nodes and the network itself. */
  readonly used: number;
  readonly held: number;
  readonly free: number;
  readonly groups: readonly GroupCount[];
  /** Sorted by address text, as the next. */
  readonly holds: readonly Hold[];
  /** Addresses of the range that EgressIPs of others list. One that they drop is held. */
  readonly others: readonly string[];
  /** After a restore or too many holds, all free addresses are held since then; 0 = no. */
  readonly allHeldSinceMs: number;
  /** Without times; the publisher keeps `lastTransitionTime`. */
  readonly conditions: readonly Condition[];
  readonly observedGeneration: number;
}

/** Only this claim may get the address, and no hold keeps it from that. */
export interface HandOver {
  readonly address: string;
  /** `shop:web`. */
  readonly claim: string;
}

export interface Range extends WithUnknownKeys {
  readonly name: string;
  readonly uid: string;
  readonly createdMs: number;
  readonly generation: number;
  readonly groups: readonly Group[];
  readonly namespaceSelector: LabelSelector;
  readonly maxPerNamespace: number;
  /** -1 = `holdFor` cannot be read. */
  readonly holdForMs: number;
  /** `spec.endHolds`, verbatim: these addresses are not held. */
  readonly endHolds: readonly string[];
  readonly handOver?: readonly HandOver[] | undefined;
  /** Its annotation, verbatim: who has or had which address. */
  readonly record?: string | undefined;
  /** The time in the annotation `END_ALL_HELD`. */
  readonly endAllHeldMs?: number | undefined;
  readonly nodeSelector?: LabelSelector | undefined;
  /** Absent = none is written yet. */
  readonly status?: RangeStatus | undefined;
}

export interface ClaimStatus {
  readonly addresses: readonly string[];
  /** '' = it has none. */
  readonly egressIP: string;
  readonly conditions: readonly Condition[];
  readonly observedGeneration: number;
}

/** What the annotations of a claim say. */
export interface Receipt {
  readonly keyDigest: string;
  /** The key is written, and so a part of each backup. */
  readonly hasKey: boolean;
  /** Verbatim. A claim without addresses asks for these. */
  readonly addresses: readonly string[];
}

export interface Claim extends WithUnknownKeys {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly createdMs: number;
  readonly generation: number;
  /** '' = the watcher has not seen the namespace yet; the claim then waits. */
  readonly namespaceUid: string;
  readonly namespaceLabels: Labels;
  readonly namespaceCreatedMs?: number | undefined;
  readonly receipt?: Receipt | undefined;
  readonly range: string;
  readonly podSelector?: LabelSelector | undefined;
  /** `spec.addresses`, verbatim. */
  readonly addresses: readonly string[];
  readonly status?: ClaimStatus | undefined;
}

export type ClaimFact =
  | { readonly kind: 'RangeObserved'; readonly range: Range }
  | { readonly kind: 'RangeDeleted'; readonly name: string; readonly uid: string }
  | { readonly kind: 'ClaimObserved'; readonly claim: Claim }
  /** `name` is the key of the claim, as in all its events. */
  | { readonly kind: 'ClaimDeleted'; readonly name: string; readonly uid: string }
  /**
   * All ranges, claims, namespaces and EgressIPs are on the log. While it is false or missing,
   * nothing is decided or written for claims.
   */
  | {
      readonly kind: 'ClaimListObserved';
      readonly listed: boolean;
      /** Up to 100 namespaces whose claims wait for their budget, with commas between them. */
      readonly delayed?: string | undefined;
    };

/** The EgressIP of a claim. */
export interface Allocation {
  readonly range: string;
  readonly namespaceUid: string;
  readonly keyDigest?: string | undefined;
  /** Canonical, one for each group. */
  readonly addresses: readonly string[];
  readonly podSelector?: LabelSelector | undefined;
  readonly nodeSelector?: LabelSelector | undefined;
}

/** The states of a claim's life, which `services/assigner/claims/life.ts` explains. */
export type Stage = 'Refused' | 'Waiting' | 'Creating' | 'Bound' | 'Replacing' | 'Releasing';

/** On a cloud: the addresses that Sluice has chosen, and that have never worked. */
export interface Trial {
  readonly untried: readonly string[];
  /** The cloud has refused these, and they were replaced. */
  readonly refused: readonly string[];
}

export interface ClaimDecided {
  readonly kind: 'ClaimDecided';
  readonly name: string;
  /** '' = the claim is gone. */
  readonly uid: string;
  /** Absent in decisions of version 0.3.0. */
  readonly stage?: Stage | undefined;
  readonly trial?: Trial | undefined;
  /** Absent = it has no addresses. */
  readonly allocation?: Allocation | undefined;
  /**
   * `create`: create the EgressIP of `allocation` if it is missing, else as `update`.
   * `update`: make an existing one equal, but create none.
   * `delete`: delete the one with `egressIPUid`.
   */
  readonly write: 'create' | 'update' | 'delete' | 'nothing';
  /** Of the EgressIP when this was decided, or ''. */
  readonly egressIPUid: string;
  /** The addresses have reached the claim's status or are decided for it, so they never change. */
  readonly isGranted: boolean;
  /** Absent = the status stays as it is, for a moment. */
  readonly status?: ClaimStatus | undefined;
}

export interface RangeDecided {
  readonly kind: 'RangeDecided';
  readonly name: string;
  /** '' = the range does not exist, and only this decision has its holds. */
  readonly uid: string;
  readonly status: RangeStatus;
  /** The text of its annotation. Absent in decisions of version 0.3.0, as the next. */
  readonly record?: string | undefined;
  readonly holdForMs?: number | undefined;
  /** The blocks to which `status.allHeldSinceMs` applies, with commas between them. */
  readonly heldBlocks?: string | undefined;
}

export type ClaimDecision =
  | ClaimDecided
  | RangeDecided
  | { readonly kind: 'ClaimForgotten'; readonly name: string }
  | { readonly kind: 'RangeForgotten'; readonly name: string };

interface Trouble {
  readonly name: string;
  readonly failure: string;
  /** The field manager that keeps changing it, or the EgressIP of a claim; absent = none does. */
  readonly conflictingWriter?: string;
}

/** Only where a write fails or is undone, and when that ends. The facts show all other writes. */
export type ClaimOutcome =
  (Trouble & { readonly kind: 'ClaimPublished' }) | (Trouble & { readonly kind: 'RangePublished' });

/** `ClaimListObserved` names this many namespaces whose claims wait for their budget. */
export const MAX_DELAYED_NAMES: number = 100;
