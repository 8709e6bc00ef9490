/** Assist: the distinct selectors that have the line on `AVOID`, and which nodes they match. */
import type { Selector } from '../../../core/selector.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';

interface Pool {
  readonly selector: Selector;
  readonly egressIPs: Set<EgressIPState>;
  /** By the labels that the administrator has set, so a withheld node stays in its pool. */
  readonly nodes: Set<NodeState>;
}

export class AvoidLines {
  readonly #byText: Map<string, Pool> = new Map();
  readonly #byEgressIP: Map<EgressIPState, Pool> = new Map();

  /** Whether any EgressIP has the line. */
  get isUsed(): boolean {
    return this.#byText.size > 0;
  }

  /** Undefined = its selector has no line. */
  nodesOf(egressIP: EgressIPState): ReadonlySet<NodeState> | undefined {
    return this.#byEgressIP.get(egressIP)?.nodes;
  }

  /** `selector` = undefined: it has no line. Returns the nodes that have joined or left a pool. */
  trackEgressIP(
    egressIP: EgressIPState,
    selector: Selector | undefined,
    nodes: Iterable<NodeState>,
  ): readonly NodeState[] {
    if (this.#byEgressIP.get(egressIP)?.selector.text === selector?.text) return [];
    const left = this.#leave(egressIP);
    return selector === undefined ? left : [...left, ...this.#join(egressIP, selector, nodes)];
  }

  /** To be called after each change of a node. */
  trackNode(node: NodeState): void {
    for (const pool of this.#byText.values()) setMember(pool, node, matches(pool, node));
  }

  #leave(egressIP: EgressIPState): readonly NodeState[] {
    const pool = this.#byEgressIP.get(egressIP);
    if (pool === undefined) return [];
    this.#byEgressIP.delete(egressIP);
    pool.egressIPs.delete(egressIP);
    if (pool.egressIPs.size > 0) return [];
    this.#byText.delete(pool.selector.text);
    const members = [...pool.nodes];
    for (const node of members) setMember(pool, node, false);
    return members;
  }

  #join(
    egressIP: EgressIPState,
    selector: Selector,
    nodes: Iterable<NodeState>,
  ): readonly NodeState[] {
    const known = this.#byText.get(selector.text);
    const pool: Pool = known ?? { selector, egressIPs: new Set(), nodes: new Set() };
    this.#byText.set(selector.text, pool);
    this.#byEgressIP.set(egressIP, pool);
    pool.egressIPs.add(egressIP);
    if (known !== undefined) return [];
    for (const node of nodes) setMember(pool, node, matches(pool, node));
    return [...pool.nodes];
  }
}

const matches = ({ selector }: Pool, node: NodeState): boolean =>
  node.exists && selector.matches(node.labels);

function setMember({ nodes }: Pool, node: NodeState, isMember: boolean): void {
  if (nodes.has(node) === isMember) return;
  if (isMember) nodes.add(node);
  else nodes.delete(node);
  node.label.poolCount += isMember ? 1 : -1;
}
