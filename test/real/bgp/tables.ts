/** Judges one prefix by the kernel's table of each neighbor. It asks neither Sluice nor frr-k8s. */
import type { Rig } from '../../../dev/labs/bgp/rig.ts';
import type { Neighbor } from '../../../dev/labs/bgp/neighbor.ts';

const SAMPLE_MS: number = 50;
/** A letter stands for a node, in the order of the rig. */
const LETTERS: readonly string[] = ['a', 'b'];

export class Tables {
  readonly #rig: Rig;
  readonly #prefix: string;
  readonly #timer: NodeJS.Timeout;
  #sampledAtMs: number = performance.now();
  #outageMs: number = 0;

  constructor(rig: Rig, prefix: string) {
    this.#rig = rig;
    this.#prefix = prefix;
    this.#timer = setInterval(() => this.#sample(), SAMPLE_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** For each neighbor, the nodes to which its route leads: `ab`, `a`, `b` or ''. */
  byNeighbor(): readonly string[] {
    return this.#rig.neighbors.map((upstream) => this.#lettersOf(upstream.nextHops(this.#prefix)));
  }

  /** The nodes to which the route of any neighbor leads. */
  joined(): string {
    return this.#lettersOf(this.#rig.neighbors.flatMap((one) => one.nextHops(this.#prefix)));
  }

  /** Whether the route of each neighbor leads to exactly those of its nodes that are named. */
  leadTo(letters: string): boolean {
    return this.#rig.neighbors.every((upstream) => {
      const own: string = this.#lettersOf(upstream.nodeAddresses);
      const expected: string = own
        .split('')
        .filter((letter) => letters.includes(letter))
        .join('');
      return this.#lettersOf(upstream.nextHops(this.#prefix)) === expected;
    });
  }

  /** An outage is a time in which a neighbor of two nodes has no route, or no neighbor has one. */
  hasOutage(): boolean {
    const { neighbors } = this.#rig;
    const without: readonly Neighbor[] = neighbors.filter((one) => !one.hasRoute(this.#prefix));
    if (without.length === neighbors.length) return true;
    return without.some(({ nodeAddresses }) => nodeAddresses.length > 1);
  }

  /** Returns the length of all outages since the last call. */
  takeOutageMs(): number {
    this.#sample();
    const outageMs: number = this.#outageMs;
    this.#outageMs = 0;
    return outageMs;
  }

  #sample(): void {
    const nowMs: number = performance.now();
    if (this.hasOutage()) this.#outageMs += nowMs - this.#sampledAtMs;
    this.#sampledAtMs = nowMs;
  }

  #lettersOf(addresses: readonly string[]): string {
    const { nodes } = this.#rig;
    return LETTERS.filter((_, index) => addresses.includes(nodes[index]?.address ?? '')).join('');
  }
}
