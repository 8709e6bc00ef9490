/** A simulated cloud: which node has which address, and which calls fail. */

/** How a cloud behaves; times are in milliseconds. */
export interface CloudBehavior {
  /** Moves an address in one call, as OpenStack does; other clouds release it first. */
  readonly canMove: boolean;
  /** How long each call takes. */
  readonly delayMs: number;
  /** How long the controller waits after the first failed call; the wait doubles each time. */
  readonly retryMs: number;
  /** After this many failed calls the controller waits for a new node or a deletion. */
  readonly maxAttempts: number;
}

/** Those of the real controller: it gives up after five and a half minutes. */
const defaultBehavior: CloudBehavior = {
  canMove: false,
  delayMs: 0,
  retryMs: 5,
  maxAttempts: 17,
};

export type CallKind = 'assign' | 'release' | 'move';

export class SimulatedCloud {
  behavior: CloudBehavior;
  /** Address, in the form of the object's name, → its node. */
  readonly addresses = new Map<string, string>();
  /** Node → how many addresses it can have; without an entry, any number. */
  readonly limits = new Map<string, number>();
  /** Node → why nothing can be assigned to it, or moved there. */
  readonly assignFailures = new Map<string, string>();
  /** Node → why nothing can be released from it. */
  readonly releaseFailures = new Map<string, string>();
  /** How many of the next calls fail, whatever they are. */
  outages = 0;
  /** Every call that was made, `assign 10.0.0.1 on worker-1`, in order. */
  readonly calls: string[] = [];

  constructor(behavior: Partial<CloudBehavior> = {}) {
    this.behavior = { ...defaultBehavior, ...behavior };
  }

  /** Carries out a call for an address on a node; returns why it failed, or ''. */
  call(kind: CallKind, name: string, node: string): string {
    this.calls.push(`${kind} ${name} on ${node}`);
    const refusal = this.#refusalOf(kind, name, node);
    if (refusal !== '') return refusal;
    if (kind !== 'release') this.addresses.set(name, node);
    else if (this.addresses.get(name) === node) this.addresses.delete(name);
    return '';
  }

  #refusalOf(kind: CallKind, name: string, node: string): string {
    if (this.outages > 0) {
      this.outages--;
      return 'RequestLimitExceeded: the cloud is busy';
    }
    const failures = kind === 'release' ? this.releaseFailures : this.assignFailures;
    const failure = failures.get(node);
    if (failure !== undefined) return failure;
    const holder = this.addresses.get(name);
    if (kind === 'release' || holder === node) return '';
    if (kind === 'assign' && holder !== undefined) return `${name} is in use on ${holder}`;
    const taken = [...this.addresses.values()].filter((other) => other === node).length;
    const limit = this.limits.get(node) ?? Number.POSITIVE_INFINITY;
    return taken < limit ? '' : `AddressLimitExceeded: ${node} has room for ${limit}`;
  }
}
