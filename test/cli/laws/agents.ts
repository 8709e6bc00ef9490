/** A stand-in for `ovnkube-node` of each release: the addresses on each bridge, and their list. */
import { BRIDGE_EGRESS_IPS } from '../../../core/annotations.ts';
import { property } from '../../../core/json.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { itemsIn } from '../../../dev/emulators/built-in/memory.ts';
import type { Release } from '../../../dev/emulators/built-in/releases.ts';
import type { World } from '../../worlds/world.ts';

export class Agent {
  /** The node answers ARP for these. */
  held = new Set<string>();
  listed = new Set<string>();
  readonly name: string;
  readonly #world: World;
  readonly #release: Release;
  #state: 'runs' | 'frozen' | 'off' = 'runs';

  constructor(world: World, name: string, release: Release) {
    [this.#world, this.name, this.#release] = [world, name, release];
  }

  freeze(): void {
    this.#state = 'frozen';
    this.#world.prober.setReachable(this.name, 'host');
  }

  /** The Node stays Ready, as it does at first. */
  powerOff(): void {
    this.#state = 'off';
    this.held.clear();
    this.#world.prober.setReachable(this.name, false);
  }

  /** Thaws or boots. */
  resume(): void {
    const { cluster, clock, prober } = this.#world;
    if (this.#state === 'off') {
      const node = cluster.get(NODES, this.name)!;
      const nodeInfo = { bootID: String(clock.nowMs()) };
      const status = { conditions: property(node, 'status', 'conditions'), nodeInfo };
      cluster.set(NODES, this.name, { ...node, status });
      if (!this.#release.keepsStaleEntries) this.#write(new Set());
    }
    this.#state = 'runs';
    prober.setReachable(this.name, true);
  }

  /** Follows the statuses, with one write for each address. */
  step(): void {
    if (this.#state !== 'runs') return;
    const items = this.#world.cluster.list(EGRESSIPS).flatMap(itemsIn);
    const own = new Set(
      items.flatMap(({ node, egressIP }) => (node === this.name ? egressIP : [])),
    );
    const cached = this.listed;
    for (const address of own.symmetricDifference(this.held)) {
      const next = new Set(this.#release.losesEntries ? cached : this.listed);
      if (own.has(address)) next.add(address);
      else next.delete(address);
      this.#write(next);
    }
    this.held = own;
  }

  #write(listed: Set<string>): void {
    if (!this.#release.hasBridgeLists) return;
    this.listed = listed;
    const annotations = { [BRIDGE_EGRESS_IPS]: JSON.stringify([...listed]) };
    this.#world.patch(`${NODES}/${this.name}`, { metadata: { annotations } });
  }
}
