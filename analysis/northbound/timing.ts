/** Objects and databases are of different moments. Could that explain a difference (ADR 81)? */
import { familyOf } from '../../core/address.ts';
import type { NorthboundCopy, Period, PodRule } from '../../core/northbound.ts';
import type { Cluster } from './cluster.ts';

/** A node has so long to follow a change. */
const GRACE_MS = 30_000;
const SKEW_MS = 5_000;
/** A kubelet renews its status this often, so a dump is no older than its last time plus this. */
const HEARTBEAT_MS = 300_000;
/** Collecting the objects, or the databases, takes at most this long. */
const MAX_COLLECTION_MS = 900_000;

/** A node that works writes a time stamp into its database this often. */
const STAMP_MS = 30_000;

const keyOf = (egressIP: string, address: string, node: string): string =>
  `${egressIP} ${familyOf(address)} ${node}`;

export class Timing {
  readonly objects: Period;
  readonly #cluster: Cluster;
  readonly #latestMs: number;
  /** Whether the files have the times at which they were read from the nodes. */
  readonly #hasFileTimes: boolean;
  /** Since when some database has an address of an EgressIP on a node. */
  readonly #followedMs = new Map<string, number>();

  constructor(cluster: Cluster, databases: readonly NorthboundCopy[], objects: Period) {
    this.objects = objects;
    this.#cluster = cluster;
    this.#latestMs = databases.reduce((ms, { lastMs }) => Math.max(ms, lastMs), 0);
    this.#hasFileTimes = databases.some(
      ({ lastMs, modifiedMs }) => Math.abs(modifiedMs - lastMs) <= STAMP_MS + SKEW_MS,
    );
    for (const { node, nats, reroutes } of databases) {
      for (const nat of nats) {
        const items = cluster.statuses.get(nat.egressIP)?.items ?? [];
        if (items.some(({ address }) => address === nat.address)) this.#note(nat, node);
      }
      for (const reroute of reroutes)
        for (const hop of reroute.nextHops) this.#note(reroute, cluster.nodeAt(hop) ?? '');
    }
  }

  #note({ egressIP, podAddress, changedMs }: PodRule, node: string): void {
    const key = keyOf(egressIP, podAddress, node);
    this.#followedMs.set(key, Math.min(changedMs, this.#followedMs.get(key) ?? Infinity));
  }

  /** By this time the EgressIP had its present status, for the family of the pod's address. */
  assignedMs(egressIP: string, podAddress: string): number {
    const { atMs } = this.objects;
    const { items = [], writtenMs = Infinity } = this.#cluster.statuses.get(egressIP) ?? {};
    if (writtenMs !== Infinity) return writtenMs;
    return items
      .filter(({ address }) => familyOf(address) === familyOf(podAddress))
      .map(({ address, node }) => this.#followedMs.get(keyOf(egressIP, address, node)))
      .reduce((latest: number, ms) => Math.max(latest, ms ?? atMs + HEARTBEAT_MS), atMs);
  }

  /** A node that hangs writes nothing, so its last transaction does not tell this. */
  #copiedMs({ cutOff, lastMs, modifiedMs }: NorthboundCopy): number {
    if (cutOff !== '' || !this.#hasFileTimes || modifiedMs < lastMs) return lastMs;
    return Math.max(Math.min(modifiedMs, this.#latestMs), this.#latestMs - MAX_COLLECTION_MS);
  }

  /**
   * Why a difference may not be real, or ''. The rules last changed at `changedMs`, and should have
   * followed something that happened by `dueMs`.
   */
  doubt(database: NorthboundCopy, changedMs: number, dueMs: number): string {
    const { fromMs } = this.objects;
    const copiedMs = this.#copiedMs(database);
    if (changedMs >= fromMs - SKEW_MS)
      return 'the rules may have changed after the objects were read';
    if (database.cutOff !== '' && copiedMs < fromMs) return 'the end of the database is missing';
    const isEarly = copiedMs < Math.max(dueMs + GRACE_MS, fromMs - MAX_COLLECTION_MS);
    if (isEarly && !this.#hasFileTimes && database.lastMs < this.#latestMs)
      return 'the files have lost their times, so this may be an earlier copy';
    if (copiedMs < fromMs - MAX_COLLECTION_MS) return 'the database is older than the objects';
    if (copiedMs < dueMs + GRACE_MS) return 'the database may have been copied during a change';
    return '';
  }
}
