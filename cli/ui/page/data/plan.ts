/** The answer of `sluice plan`, and the map as it would be then. */
import type { Block, ProblemWithParts } from '../../wire.ts';
import { keyOf, type Model, withEgressIPs } from './model.ts';

/** As `sluice plan -o json` prints it. */
export interface PlanAnswer {
  /** The command would exit with 0. */
  readonly safe: boolean;
  readonly blocks: readonly Block[];
  readonly problems: readonly ProblemWithParts[];
  readonly addresses: readonly {
    readonly address: string;
    readonly egressIP: string;
    readonly from: string;
    readonly to: string;
    readonly what: 'moves' | 'placed' | 'released' | 'unassigned' | 'refused';
    readonly because: string;
  }[];
  /** For the loss of a zone: the EgressIPs that would keep no address. */
  readonly withoutAddress?: readonly string[];
  /** Absent where BGP routing is not used. */
  readonly routing?: {
    readonly sessions: readonly { readonly node: string; readonly neighbor: string }[];
  };
}

/** The cluster as it would be then. */
export function withPlan(model: Model, { addresses: changes }: PlanAnswer): Model {
  const byName = Map.groupBy(changes, ({ egressIP }) => egressIP);
  const planned = new Set(changes.map(({ egressIP, address }) => keyOf(egressIP, address)));
  const put = [...byName].flatMap(([name, own]) => {
    const known = model.egressIPs.get(name);
    if (known === undefined) return [];
    const addresses = known.addresses.map((one) => {
      const change = own.find(({ address }) => address === one.address);
      if (change === undefined) return one;
      const { to: node, from: previous, because: reason } = change;
      return { ...one, node, previous, reason, sinceMs: 0, troubleMs: node === '' ? 1 : 0 };
    });
    return [{ ...known, addresses }];
  });
  return { ...model, ...withEgressIPs(model, put, [], planned) };
}
