/**
 * The account of what is true, for all commands and the page (ADR 55). An address is decided for
 * a node, and written when the status has it there. Both are unknown while probes are ignored.
 */
import { canonicalAddress, parseAddress } from '../core/address.ts';
import { EGRESSIP_MARK } from '../core/annotations.ts';
import { must } from '../core/assert.ts';
import type { Event } from '../core/events/event.ts';
import type { Outcome } from '../core/events/outcome.ts';
import { RETRY_MS } from '../core/events/write-failure.ts';
import { BUILT_IN, moment } from '../core/sentences.ts';
import { isFine, type Standing, standingOf } from '../services/assigner/headroom/standing.ts';
import type { EgressIPState } from '../services/assigner/state/entities.ts';
import type { State } from '../services/assigner/state/state.ts';
import type { Snapshot } from './snapshot.ts';
import { addressesOf, describeRelease } from './why/address-state.ts';

export { isFine, isWritten } from '../services/assigner/headroom/standing.ts';

export interface AddressStatus extends Standing {
  /** Sluice is in shadow mode and does not write this status. */
  readonly shadow: boolean;
  /** The built-in controller writes this status, and Sluice only follows it. */
  readonly isBuiltIn: boolean;
  readonly awaitsMark: boolean;
  /** Why the last write failed, or ''. */
  readonly failure: string;
  /** Half a sentence if the cloud has failed to release it from its former node. */
  readonly failedRelease?: string;
  /** When it is tried again, in milliseconds since 1970. */
  readonly retryAtMs: number;
  readonly decidedMs: number;
}

/** A write may take this long before the page lists it as trouble. */
export const GRACE_MS = 10_000;

export type Published = Extract<Outcome, { kind: 'EgressIPPublished' }>;

export function outcomeOf(snapshot: Snapshot, name: string): Published | undefined {
  const event = snapshot.latest('publisher', 'egressip', name)?.event;
  return event?.kind === 'EgressIPPublished' ? event : undefined;
}

/** By address, for everything that an existing EgressIP lists. */
export function addressStatuses(
  snapshot: Snapshot,
  name: string,
): ReadonlyMap<string, AddressStatus> {
  const egressIP = must(snapshot.assigner.egressIPs.get(name), `EgressIP ${name}`);
  const decidedMs = snapshot.latest('assigner', 'egressip', name)?.atMs ?? 0;
  const knowsCloud = snapshot.knows('cloudprivateipconfigs');
  return statusesOf(snapshot.assigner, egressIP, outcomeOf(snapshot, name), decidedMs, knowsCloud);
}

/** The same from its last decision, of `decidedMs`, and the last outcome. */
export function statusesOf(
  assigner: State,
  egressIP: EgressIPState,
  outcome: Published | undefined,
  decidedMs: number,
  knowsCloud: boolean,
): ReadonlyMap<string, AddressStatus> {
  const placements = egressIP.decided?.placements ?? [];
  const decided = new Map(placements.map(({ address, node }) => [address, node]));
  const actual = nodesInStatus(egressIP);
  const common = {
    shadow: outcome?.shadow === true,
    isBuiltIn: assigner.roles.chooses === 'built-in',
    awaitsMark: awaitsMark(egressIP),
    failure: outcome?.failure ?? '',
    retryAtMs: outcome?.retryAtMs ?? 0,
    decidedMs,
  };
  return new Map(
    addressesOf(egressIP).map((address) => {
      const nodes = { decided: decided.get(address) ?? '', actual: actual.get(address) ?? '' };
      const standing = standingOf(assigner, address, nodes, knowsCloud);
      const failedRelease = describeRelease(assigner, address, false);
      return [address, { ...standing, ...common, ...(failedRelease && { failedRelease }) }];
    }),
  );
}

/** The publisher replaces the placeholders only after the cluster manager has given a mark. */
export const awaitsMark = ({ observed }: EgressIPState): boolean =>
  Boolean(observed?.placeholders) && observed?.annotations[EGRESSIP_MARK] === undefined;

const nodesInStatus = ({ observed }: EgressIPState): ReadonlyMap<string, string> =>
  new Map(observed?.items.map(({ egressIP, node }) => [parseAddress(egressIP)?.text ?? '', node]));

export const isOnlyAgainstCloud = (status: AddressStatus): boolean =>
  status.cloudFault !== '' && isFine({ ...status, cloudFault: '' });

/** `denied by policy freeze; next attempt at 10:14:20`. */
export function unwrittenReason(status: AddressStatus, nowMs: number): string {
  const { shadow, failure, retryAtMs } = status;
  if (shadow) return 'Sluice is in shadow mode and writes nothing';
  if (status.isBuiltIn) return `${BUILT_IN} has not changed the status`;
  if (failure === '' && status.failedRelease) return status.failedRelease;
  if (failure === '' && status.awaitsMark)
    return 'the EgressIP awaits its mark from the cluster manager';
  if (failure === '') return 'the status is not written yet';
  // Only the first failure is on the log, not each later attempt.
  const next =
    retryAtMs > nowMs
      ? `next attempt at ${moment(retryAtMs, nowMs)}`
      : `tried again every ${RETRY_MS / 1_000} s`;
  return `${failure}; ${next}`;
}

/** Whether the status as a whole is as the last decision says. */
export function isPublished(egressIP: EgressIPState): boolean {
  const placements = egressIP.decided?.placements ?? [];
  const nodes = nodesInStatus(egressIP);
  return (
    (egressIP.observed?.items.length ?? 0) === placements.length &&
    placements.every(({ address, node }) => nodes.get(address) === node)
  );
}

export interface HostedAddress {
  readonly address: string;
  readonly egressIP: string;
  /** Absent = written. `arriving`: only decided for the node; `leaving`: only in the status. */
  readonly unwritten?: 'arriving' | 'leaving';
}

/** By node. An address counts on its old node until the status no longer has it there. */
export function hostedByNode({ egressIPs }: State): ReadonlyMap<string, readonly HostedAddress[]> {
  const byNode = new Map<string, HostedAddress[]>();
  const add = (node: string, hosted: HostedAddress): void => {
    const own = byNode.get(node);
    if (own === undefined) byNode.set(node, [hosted]);
    else own.push(hosted);
  };
  for (const { name: egressIP, observed, assignments } of egressIPs.values()) {
    const written = new Set<string>();
    for (const { egressIP: text, node } of observed?.items ?? []) {
      const address = canonicalAddress(text);
      if (assignments.get(address)?.node === node) written.add(address);
      else add(node, { address, egressIP, unwritten: 'leaving' });
    }
    for (const [address, { node }] of assignments)
      add(node, { address, egressIP, ...(!written.has(address) && { unwritten: 'arriving' }) });
  }
  return byNode;
}

/** The addresses that only the status has on the nodes that these changes take away. */
export function strandedBy(
  { assigner }: Snapshot,
  changes: readonly Event[],
): readonly (HostedAddress & { readonly node: string })[] {
  const lost = changes.flatMap((fact) => (fact.kind === 'NodeDeleted' ? [fact.name] : []));
  const hosted = lost.length === 0 ? undefined : hostedByNode(assigner);
  return lost.flatMap((node) =>
    (hosted?.get(node) ?? [])
      .filter(({ unwritten }) => unwritten === 'leaving')
      .map((one) => ({ ...one, node })),
  );
}

/** Why results of probes are ignored, or ''. `event` is the last one about the prober. */
export const isolationIn = (event: Event | undefined): string =>
  event?.kind === 'ProberObserved' && event.isolated ? event.because : '';

export const isolationOf = (snapshot: Snapshot): string =>
  isolationIn(snapshot.latest('watcher', 'prober', 'cluster')?.event);

export const ISOLATED = 'the prober appears isolated';

export const NOT_LISTED = 'the watcher has not listed the whole cluster yet';

/** Until then, an object that the log lacks may exist. */
export const isListed = (snapshot: Snapshot): boolean =>
  snapshot.latest('watcher', 'sync', 'cluster') !== undefined;

/** Why the log may call a dead node alive although the watcher runs, or ''. */
export function unconfirmedOf(snapshot: Snapshot): string {
  if (isolationOf(snapshot) !== '') return ISOLATED;
  // The components may have answered just before the log was lost.
  return isListed(snapshot) ? '' : NOT_LISTED;
}
