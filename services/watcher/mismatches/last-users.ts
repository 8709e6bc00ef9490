/**
 * On a secondary host network, a node lists an address only while a selected pod runs. The watcher
 * reads no pods, so only a recent entry in a living node's list shows that an address is needed.
 */

/** A failover takes no longer than this. After a longer gap, the last pod may have ended. */
const MAX_GAP_MS: number = 15_000;

interface Use {
  readonly node: string;
  /** Infinity = the node still lives, hosts the address and lists it. */
  untilMs: number;
}

export class LastUsers {
  /** By address. */
  readonly #uses: Map<string, Use> = new Map();
  /** By node: the uses that have not ended. */
  readonly #running: Map<string, readonly Use[]> = new Map();

  /** The node now uses exactly these addresses. */
  update(node: string, addresses: readonly string[], nowMs: number): void {
    for (const use of this.#running.get(node) ?? []) use.untilMs = nowMs;
    const running = addresses.map((address) => {
      const use = { node, untilMs: Infinity };
      this.#uses.set(address, use);
      return use;
    });
    if (running.length > 0) this.#running.set(node, running);
    else this.#running.delete(node);
  }

  forget(address: string): void {
    this.#uses.delete(address);
  }

  /** Whether another node used the address until it moved to this one. */
  hasJustMoved(address: string, node: string, nowMs: number): boolean {
    const use = this.#uses.get(address);
    // The node itself has dropped the address, so its last pod has ended.
    if (use?.node === node) this.forget(address);
    return use !== undefined && use.node !== node && nowMs - use.untilMs <= MAX_GAP_MS;
  }
}
