/** The sessions over which the networks are reached, and whether some can stand in for others. */
import { familyOf } from '../../core/address.ts';
import { ADVERTISED } from '../../core/annotations.ts';
import type { Copy } from '../../core/copies.ts';
import { ROUTES_DELAY_MS } from '../../core/rollout.ts';
import { readyNodes } from './conditions/sessions.ts';
import { excludedHosts, hostOf } from './desired/exclusion.ts';
import { decidedOn, ownFrrConfigurations } from './desired/object.ts';
import { runningOf } from './desired/running.ts';
import { isOrWasOurs, shapeOf } from './routes.ts';
import type { State } from './state.ts';

/** An established session of a router node. */
export interface Path {
  /** The FRRConfiguration of its zone. */
  readonly source: string;
  readonly node: string;
  readonly peer: string;
  readonly family: number;
  /** The name of its BGPSessionState; '' = frr-k8s reports none. */
  readonly session: string;
  /** The subnets of Layer2 networks that it advertises. Those of Layer3 have no second node. */
  readonly prefixes: ReadonlySet<string>;
  /** A drain takes its routes away, or has done so. */
  readonly isDrained: boolean;
  /** A rollout or a deletion takes its routes away, or has done so. */
  readonly isWithdrawn: boolean;
  /** From when its report must be newer than its settings. */
  readonly confirmedMs: number;
  /** From when the neighbor also has its routes. */
  readonly carriesMs: number;
}

/** The paths of the nodes that are not known to be down. */
export function pathsOf(state: State): readonly Path[] {
  const ready = readyNodes(state);
  return reportedPaths(state).filter(({ node }) => ready.has(node));
}

/** This includes nodes that seem down: FRR goes on where only the kubelet has failed. */
export function reportedPaths(state: State): readonly Path[] {
  const subnets = layer2Subnets(state);
  const copiesAt = Map.groupBy(ownCopies(state), ({ source, node }) => `${source}/${node}`);
  return ownFrrConfigurations(state).flatMap(({ name: source, spec, deleting }) => {
    const decided = decidedOn(state, 'FRRConfiguration', source);
    const isWithdrawn =
      deleting ||
      decided?.desired === 'absent' ||
      decided?.removedLabels.includes(ADVERTISED) === true;
    const excluded = excludedHosts(state, source);
    return runningOf(state, spec).map(({ node, address: peer, session }): Path => {
      const family = familyOf(peer);
      const copies = copiesAt.get(`${source}/${node}`) ?? [];
      const prefixes = offeredBy(copies, subnets.get(family) ?? new Set());
      const confirmedMs = state.reports.confirmedMs(source, peer, session);
      const copiedMs = Math.max(0, ...copies.map(({ createdMs }) => createdMs));
      const carriesMs = Math.max(confirmedMs, copiedMs + ROUTES_DELAY_MS);
      const isDrained = state.drained.has(node) || excluded.has(hostOf(state, node));
      const place = { source, node, peer, family, session };
      return { ...place, prefixes, isDrained, isWithdrawn, confirmedMs, carriesMs };
    });
  });
}

/** The copies that our RouteAdvertisements have led to. */
export const ownCopies = (state: State): readonly Copy[] =>
  [...state.copies.all()].filter(({ advertisements }) => isOrWasOurs(state, advertisements));

/** The subnets of all Layer2 networks, by address family. */
function layer2Subnets(state: State): ReadonlyMap<number, ReadonlySet<string>> {
  const shapes = state.objectsOf('ClusterUserDefinedNetwork').map(shapeOf);
  const cidrs = shapes.filter(({ isLayer3 }) => !isLayer3).flatMap((shape) => shape.cidrs);
  const byFamily = [...Map.groupBy(cidrs, ({ address }) => address.family)];
  return new Map(
    byFamily.map(([family, own]) => [family, new Set(own.map(({ network }) => network))]),
  );
}

/** A copy whose prefixes are unknown may have each of the subnets. */
const offeredBy = (copies: readonly Copy[], subnets: ReadonlySet<string>): ReadonlySet<string> =>
  new Set(copies.flatMap(({ prefixes = subnets }) => [...subnets.intersection(prefixes)]));

/** Whether the staying paths have each address family and each network of the leaving ones. */
export const covers = (staying: readonly Path[], leaving: readonly Path[]): boolean =>
  leaving.every(
    ({ family, prefixes }) =>
      staying.some((path) => path.family === family) &&
      prefixes.values().every((prefix) => staying.some((path) => path.prefixes.has(prefix))),
  );
