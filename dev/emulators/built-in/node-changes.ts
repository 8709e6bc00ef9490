/** How the built-in controller reacts to edits of nodes and to the results of its probes. */
import { same } from '../../../core/json.ts';
import type { KubeObject, ProbeRequest } from '../../../core/ports.ts';
import type { Assignments } from './assignments.ts';
import type { Memory, Selection } from './memory.ts';
import { EgressNode, type ProbePorts } from './nodes.ts';

/** With `off`, every node is reachable. */
export type Probing = Pick<ProbeRequest, 'mode' | 'port'> | 'off';

export interface NodeChangesParts {
  readonly ports: ProbePorts;
  readonly probing: Probing;
  readonly memory: Memory;
  readonly assignments: Assignments;
  /** The Nodes, as watched. */
  readonly watched: ReadonlyMap<string, KubeObject>;
  readonly signal: AbortSignal;
}

/** Each list of EgressIPs that it checks after a change: those on the node, the incomplete ones. */
type Check = 'hosted' | 'incomplete';

export class NodeChanges {
  readonly #parts: NodeChangesParts;
  /** The checks that have failed, by node. */
  readonly #failed = new Map<string, readonly Check[]>();

  constructor(parts: NodeChangesParts) {
    this.#parts = parts;
  }

  /** Reads node after node, and then checks the EgressIPs. */
  async handle(names: readonly string[]): Promise<void> {
    const selection = this.#parts.memory.selection();
    await this.#checkAfter(names, (name) => this.#read(name, selection));
  }

  /** One round of probes. */
  async probeAll(): Promise<void> {
    const { memory } = this.#parts;
    const selection = memory.selection();
    await this.#checkAfter([...memory.nodes.keys()], async (name) => {
      const node = memory.nodes.get(name);
      return node === undefined ? [] : this.#probeInRound(node, selection);
    });
  }

  async retry(): Promise<void> {
    const failed = [...this.#failed];
    this.#failed.clear();
    for (const [name, checks] of failed) await this.#check(name, checks);
  }

  async #checkAfter(
    names: readonly string[],
    change: (name: string) => Promise<readonly Check[]>,
  ): Promise<void> {
    const checks = new Map<string, readonly Check[]>();
    for (const name of names) checks.set(name, await change(name));
    for (const [name, due] of checks) await this.#check(name, due);
  }

  async #check(name: string, checks: readonly Check[]): Promise<void> {
    const { assignments } = this.#parts;
    for (const check of checks) {
      const isDone = await (check === 'hosted' ? assignments.leave(name) : assignments.complete());
      if (isDone) continue;
      this.#failed.set(name, [...new Set([...(this.#failed.get(name) ?? []), ...checks])]);
      return;
    }
  }

  async #read(name: string, selection: Selection): Promise<readonly Check[]> {
    const { memory, watched, ports } = this.#parts;
    const { nodes, release } = memory;
    const object = watched.get(name);
    const node = nodes.get(name) ?? new EgressNode(name, release);
    if (object === undefined) {
      nodes.delete(name);
      node.disconnect(ports);
      return release.obeysSelectors || isUsable(node, selection) ? ['hosted'] : [];
    }
    const isNew = !nodes.has(name);
    nodes.set(name, node);
    if (release.obeysSelectors) return this.#readBySelectors(node, object, selection, isNew);
    return this.#readByLabel(node, object, selection);
  }

  /** Only a change of its usability counts, or of the networks of a usable node. */
  async #readByLabel(
    node: EgressNode,
    object: KubeObject,
    selection: Selection,
  ): Promise<readonly Check[]> {
    const wasUsable = isUsable(node, selection);
    const { hostCidrsText } = node;
    node.read(object);
    if (isProbed(node, selection) && node.reachable === undefined) await this.#probe(node);
    if (!isUsable(node, selection)) return wasUsable ? ['hosted'] : [];
    return !wasUsable || hostCidrsText !== node.hostCidrsText ? ['incomplete'] : [];
  }

  /** Each change of a selected node counts, because it may have left one selector of several. */
  async #readBySelectors(
    node: EgressNode,
    object: KubeObject,
    selection: Selection,
    isNew: boolean,
  ): Promise<readonly Check[]> {
    const wasSelected = !isNew && selection(node.labels);
    const before = node.watchedParts;
    node.read(object);
    if (!isNew && same(before, node.watchedParts)) return [];
    if (isProbed(node, selection) && node.reachable !== true) await this.#probe(node);
    const checks: Check[] = wasSelected ? ['hosted'] : [];
    return isUsable(node, selection) ? [...checks, 'incomplete'] : checks;
  }

  async #probeInRound(node: EgressNode, selection: Selection): Promise<readonly Check[]> {
    const { memory, ports } = this.#parts;
    if (!isProbed(node, selection)) {
      node.disconnect(ports);
      if (memory.release.forgetsReachability) node.reachable = undefined;
      return [];
    }
    const before = node.reachable;
    await this.#probe(node);
    if (node.reachable === before) return [];
    // A failed first probe also has the incomplete EgressIPs checked, which records their Events.
    return before === true ? ['hosted'] : ['incomplete'];
  }

  async #probe(node: EgressNode): Promise<void> {
    const { ports, probing, signal } = this.#parts;
    if (probing === 'off') node.reachable = true;
    else await node.probe(ports, probing, signal);
  }
}

const isProbed = (node: EgressNode, selection: Selection): boolean =>
  node.isEligible && selection(node.labels);

const isUsable = (node: EgressNode, selection: Selection): boolean =>
  node.isAvailable && selection(node.labels);
