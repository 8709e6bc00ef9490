/** What the page knows of the cluster, and how an update changes it. */
import { hasFailed } from '../../../../core/node-conditions.ts';
import type {
  ComponentsUpdate,
  MapAddress,
  MapEgressIP,
  MapNode,
  RoutingUpdate,
  Update,
  VerdictUpdate,
} from '../../wire.ts';

/** An address with its EgressIP. */
export interface Placed extends MapAddress {
  readonly egressIP: string;
  readonly selector: string;
  /** It is here only in a plan. */
  readonly planned: boolean;
}

/** A state of the cluster. Each change makes a new one, but the mere passing of time does not. */
export interface Moment {
  /** Undefined = the present. */
  readonly atMs: number | undefined;
  /** Since when the map has shown it, by `performance.now()`. */
  readonly shownMs: number;
}

export interface Model {
  /** Undefined until the first update. */
  readonly moment: Moment | undefined;
  /** The map knows the cluster from this time on. */
  readonly beginsMs: number;
  readonly logBeginsMs: number;
  readonly atMs: number;
  readonly live: boolean;
  readonly nodes: ReadonlyMap<string, MapNode>;
  readonly egressIPs: ReadonlyMap<string, MapEgressIP>;
  /** By node; '' = without one. Unchanged lists stay the same objects. */
  readonly addresses: ReadonlyMap<string, readonly Placed[]>;
  readonly routing: RoutingUpdate | null;
  /** Why results of probes are ignored, or ''. */
  readonly isolated: string;
  readonly components: ComponentsUpdate;
  readonly verdict: VerdictUpdate;
}

export const nothing: Model = {
  moment: undefined,
  beginsMs: 0,
  logBeginsMs: 0,
  atMs: 0,
  live: true,
  nodes: new Map(),
  egressIPs: new Map(),
  addresses: new Map(),
  routing: null,
  isolated: '',
  components: { all: [], warnings: [] },
  verdict: { fine: false, headline: 'reading the event log', count: 0, problems: [], causes: [] },
};

const collator = new Intl.Collator('en', { numeric: true });
export const compareNames = (a: string, b: string): number => collator.compare(a, b);

export function updated(model: Model, update: Update): Model {
  const before = update.complete ? nothing : model;
  const { nodes = [], egressIPs = [], goneNodes, atMs, live } = update;
  if (update.idle && !isBeforeLog(model)) return { ...model, atMs };
  return {
    moment: { atMs: live ? undefined : atMs, shownMs: performance.now() },
    beginsMs: update.beginsMs ?? before.beginsMs,
    logBeginsMs: update.logBeginsMs ?? before.logBeginsMs,
    atMs,
    live,
    nodes: changed(before.nodes, nodes, goneNodes),
    ...withEgressIPs(before, egressIPs, update.goneEgressIPs),
    routing: update.routing === undefined ? before.routing : update.routing,
    isolated: update.isolated ?? '',
    components: update.components ?? before.components,
    verdict: update.verdict ?? before.verdict,
  };
}

function changed<T extends { readonly name: string }>(
  before: ReadonlyMap<string, T>,
  put: readonly T[],
  gone: readonly string[],
): ReadonlyMap<string, T> {
  if (put.length + gone.length === 0) return before;
  const after = new Map(before);
  for (const one of put) after.set(one.name, one);
  for (const name of gone) after.delete(name);
  return after;
}

/** Only the lists of nodes that lose or get an address change. */
export function withEgressIPs(
  before: Pick<Model, 'egressIPs' | 'addresses'>,
  put: readonly MapEgressIP[],
  gone: readonly string[] = [],
  planned: ReadonlySet<string> = new Set(),
): Pick<Model, 'egressIPs' | 'addresses'> {
  // Not `before` itself: it may be a whole model, whose nodes are old.
  if (put.length + gone.length === 0)
    return { egressIPs: before.egressIPs, addresses: before.addresses };
  const addresses = new Map(before.addresses);
  const fresh = new Set<string>();
  const listOf = (node: string): Placed[] => {
    const list = addresses.get(node) ?? [];
    if (fresh.has(node)) return list as Placed[];
    fresh.add(node);
    const copy = [...list];
    addresses.set(node, copy);
    return copy;
  };
  for (const name of [...gone, ...put.map((one) => one.name)])
    for (const { node, address } of before.egressIPs.get(name)?.addresses ?? []) {
      const list = listOf(node);
      const at = list.findIndex((one) => one.egressIP === name && one.address === address);
      if (at >= 0) list.splice(at, 1);
    }
  for (const { name, selector, addresses: own } of put)
    for (const address of own) {
      const isPlanned = planned.has(keyOf(name, address.address));
      listOf(address.node).push({ ...address, egressIP: name, selector, planned: isPlanned });
    }
  for (const node of fresh)
    (addresses.get(node) as Placed[]).sort((a, b) => compareNames(a.address, b.address));
  return { egressIPs: changed(before.egressIPs, put, gone), addresses };
}

/** `egressip/prod-web/203.0.113.10` */
export const keyOf = (egressIP: string, address: string): string =>
  `egressip/${egressIP}/${address}`;

/** The objects were read once, so there is neither a present nor a past. */
export const isSnapshot = ({ components }: Model): boolean => components.note !== undefined;

export const isBeforeLog = ({ atMs, beginsMs }: Model): boolean => atMs < beginsMs;

export const isDown = ({ condition }: MapNode): boolean => hasFailed(condition);

/** An address that has another node than before. */
export interface Move {
  readonly key: string;
  readonly address: string;
  readonly from: string;
  readonly to: string;
}

export function movesBetween(before: Model, { egressIPs = [] }: Update): readonly Move[] {
  return egressIPs.flatMap(({ name, addresses }) => {
    const known = before.egressIPs.get(name)?.addresses ?? [];
    return addresses.flatMap(({ address, node }) => {
      const last = known.find((one) => one.address === address);
      if (last === undefined || last.node === node) return [];
      return [{ key: keyOf(name, address), address, from: last.node, to: node }];
    });
  });
}
