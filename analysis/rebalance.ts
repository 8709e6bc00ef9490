/** The moves of `sluice rebalance`, by the assigner's rules. */
import { HOSTNAME } from '../core/annotations.ts';
import { isRebalancing } from '../core/exclusion.ts';
import type { Selector } from '../core/selector.ts';
import { type Improvement, improvementOf } from '../services/assigner/assist/balance.ts';
import { isWithheld } from '../services/assigner/assist/label-state.ts';
import { addressesOn } from '../services/assigner/assist/room.ts';
import { candidatesFor } from '../services/assigner/placement/candidates.ts';
import { byLoadThenName, type NodeState } from '../services/assigner/state/entities.ts';
import type { State } from '../services/assigner/state/state.ts';
import { nodeFaults, type Problem } from './problems.ts';
import type { Snapshot } from './snapshot.ts';

export interface Move {
  readonly egressIP: string;
  readonly address: string;
  readonly from: string;
  /** OVN-Kubernetes may choose another node that is just as good. */
  readonly to: string;
  /** The hostnames to exclude; undefined = they do not tell the nodes apart. */
  readonly excluded: readonly string[] | undefined;
}

export class Rebalancing {
  /** The nodes that get no address, although the assigner's rules would allow it. */
  readonly doubtful: Set<string> = new Set();
  readonly nodes: readonly NodeState[];
  readonly isCloud: boolean;
  readonly #state: State;
  readonly #others: ReadonlySet<string>;
  readonly #moved: Set<string> = new Set();

  /** Addresses move only between the nodes of `scope`. */
  constructor(snapshot: Snapshot, problems: readonly Problem[], scope: Selector | undefined) {
    this.#state = snapshot.assignerFrom(snapshot);
    this.isCloud = this.#state.cloud;
    const all = [...this.#state.nodes.values()];
    this.nodes = all.filter(({ labels }) => scope?.matches(labels) ?? true);
    this.#others = new Set([...new Set(all).difference(new Set(this.nodes))].map(nameOf));
    const faultOf = nodeFaults(problems);
    for (const node of this.nodes)
      if (isWithheld(node) || faultOf(node.name)) this.doubtful.add(node.name);
  }

  /** The fullest node gives first, and no address moves twice, so no move is made up for later. */
  next(doubtful: ReadonlySet<string> = this.doubtful): Move | undefined {
    const closed = doubtful.union(this.#others);
    for (const node of this.nodes.toSorted((a, b) => byLoadThenName(b, a))) {
      const all = addressesOn(node)
        .filter(({ address }) => !this.#moved.has(address.text))
        .filter(({ egressIP: { observed } }) => observed && !isRebalancing(observed))
        .flatMap((one) => improvementOf(this.#state, one, closed) ?? []);
      const best = all.find(({ egressIP, to }) => egressIP.prefer && to.preferred) ?? all[0];
      if (best !== undefined) return this.#moveOf(best, closed);
    }
    return undefined;
  }

  record({ address }: Move, node: string): void {
    const egressIP = this.#state.assigneeOf(address);
    this.#moved.add(address);
    if (egressIP === undefined) return;
    this.#state.unassign(egressIP, address);
    this.#state.assign(egressIP, address, node, '');
  }

  /** OVN-Kubernetes takes the emptiest node that it may, and a secondary network before others. */
  #moveOf({ egressIP, address, from, to }: Improvement, closed: ReadonlySet<string>): Move {
    const good = candidatesFor(this.#state, egressIP, address, Infinity)
      .filter(({ node, penalty }) => penalty === to.penalty && !closed.has(node.name))
      .map(({ node }) => node);
    const staying = [...egressIP.assignments.values()].map(({ node }) => this.#state.node(node));
    const kept = new Set([...good, ...staying].filter((node) => node !== from));
    const rivals = [...this.#state.nodes.values()]
      .filter((node) => !kept.has(node) && egressIP.group?.selector.matches(node.labels))
      .filter((node) => node.load <= to.node.load || node.networkOf(address)?.kind === 'secondary');
    const hostnames = new Set([from, ...rivals].map(hostnameOf));
    const isClear = !hostnames.has('') && !kept.values().some((n) => hostnames.has(hostnameOf(n)));
    const names = { egressIP: egressIP.name, address: address.text, from: from.name };
    return { ...names, to: to.node.name, excluded: isClear ? [...hostnames] : undefined };
  }
}

const nameOf = ({ name }: NodeState): string => name;
const hostnameOf = ({ labels }: NodeState): string => labels[HOSTNAME] ?? '';
