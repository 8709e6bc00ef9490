/** Configs and routings that are not Ready, or Ready with a warning, and sessions that are down. */
import { isProblemWhenTrue, isWarning } from '../../core/conditions.ts';
import { configTopic, routingTopic } from '../../core/events/apis.ts';
import type { Condition } from '../../core/events/bgp.ts';
import { count, list } from '../../core/sentences.ts';
import { reworded, see } from '../../core/shell.ts';
import {
  adviceOn,
  type ConfigView,
  configView,
  mainCondition,
  offerOf,
  type ResourceStatus,
  type RoutingView,
  routingViews,
  wrongRouters,
} from '../bgp.ts';
import type { State } from '../../services/bgp/state/state.ts';
import { downForAll } from '../router-sessions.ts';
import type { Snapshot } from '../snapshot.ts';
import { keptRouteProblems } from './kept-routes.ts';
import type { Kind, Problem } from './problem.ts';

const SESSION_DOWN: Kind = {
  reason: 'SessionDown',
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'BGP session')} down`,
  disablesNode: true,
};

/** A new session is reported only after FRR has got its configuration. */
const SESSION_MISSING: Kind = { ...SESSION_DOWN, reason: 'SessionNotReported', passes: true };

/** No router reaches the neighbor, so the node is not at fault. */
const NEIGHBOR_DOWN: Kind = { ...SESSION_DOWN, disablesNode: false };

const ROUTER_UNREACHABLE: Kind = {
  reason: 'RouterUnreachable',
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'warning')} about BGP routing`,
};

export function routingProblems(snapshot: Snapshot): readonly Problem[] {
  const config = configView(snapshot);
  const configs = [config, config?.other].filter((one) => one !== undefined);
  const routers = wrongRouters(snapshot);
  const routings = routingViews(snapshot);
  const on = (routing?: RoutingView) => (problem: Problem) =>
    problem.kind.severity === 'problem' ? { ...problem, nodes: routers(routing) } : problem;
  return [
    ...configs.flatMap((one) =>
      statusProblems(snapshot, `${configTopic(one)}/cluster`, one).map(on()),
    ),
    ...routings.flatMap((one) =>
      statusProblems(snapshot, `${routingTopic(one)}/${one.name}`, one).map(on(one)),
    ),
    ...(config === undefined ? [] : sessionProblems(snapshot.bgp, config)),
    ...(config === undefined ? [] : unreachableRouters(snapshot.bgp, config, routings)),
    ...keptRouteProblems(snapshot, config),
  ];
}

const isBad = (one: Condition): boolean =>
  one.status === (isProblemWhenTrue(one) ? 'True' : 'False');

const isConflict = (one: Condition): boolean => one.type === 'ConflictingWriter' && isBad(one);

/** With these reasons, the config explains the sessions and the routings that do not work. */
const rootReasons: readonly string[] = [
  'ZoneDown',
  'NoSession',
  'NoRouterNodes',
  'WaitingForConfig',
];

const hasNoSession = (status: ResourceStatus | ConfigView): boolean =>
  'zones' in status &&
  status.phase !== 'Ready' &&
  status.zones.every(({ sessions }) => sessions.every(({ state }) => state !== 'established'));

/** The other steps of a new config end by themselves, but no router node appears by itself. */
export const lacksRouters = ({ reason }: Condition): boolean => reason === 'NoRouterNodes';

function statusProblems(
  snapshot: Snapshot,
  object: string,
  status: ResourceStatus,
): readonly Problem[] {
  const { phase, sinceMs } = status;
  // `outgoing.ts` reports these nodes.
  const reported = ['AllNodesAdvertised', ...(phase === 'Ready' ? ['PodAddressesKept'] : [])];
  const conditions = status.conditions.filter(({ type }) => !reported.includes(type));
  const isConfig = object.startsWith(`${configTopic(status)}/`);
  const problemOf = (kind: Kind, state: string, condition: Condition | undefined): Problem => {
    const advice = condition ? adviceOn(condition, snapshot.bgp, status) : '';
    const offer = condition && offerOf(condition, snapshot.bgp, status);
    const isExplained =
      rootReasons.includes(condition?.reason ?? '') ||
      (kind.severity === 'problem' && hasNoSession(status));
    return {
      kind,
      object,
      cause: `${object} is ${state}${condition?.message ? `: ${condition.message}` : ''}`,
      ...(condition && { specificReason: condition.reason }),
      ...(isExplained && { root: `${configTopic(status)}/cluster` }),
      ...(advice !== '' && { remedy: reworded(advice, halfSentence) }),
      ...(offer && { offer }),
      ...(sinceMs > 0 && { sinceMs }),
    };
  };
  const warningOf = (condition: Condition): Problem => {
    const headline = (number: number): string => `${count(number, 'warning')} about BGP routing`;
    const kind: Kind = { reason: condition.reason, severity: 'warning', topic: 'BGP', headline };
    return problemOf(kind, `${phase} with a warning`, condition);
  };
  if (phase !== 'Ready') {
    const state = phase || 'not decided yet';
    const isEarly = phase === '' || phase === 'Configuring';
    const lasting = isEarly ? conditions.find(lacksRouters) : undefined;
    const kind: Kind = {
      reason: phase === 'Degraded' ? 'Degraded' : 'NotReady',
      severity: 'problem',
      topic: 'BGP',
      headline: (number) =>
        isConfig ? `BGP routing is ${state}` : `${count(number, 'routed network')} ${state}`,
      ...(isEarly && lasting === undefined && { passes: true }),
    };
    return [
      problemOf(kind, state, lasting ?? mainCondition(status)),
      ...conditions.filter((one) => isWarning(one) || isConflict(one)).map(warningOf),
    ];
  }
  // Each session has an entry of its own.
  const others = conditions.filter((one) => isBad(one) && one.reason !== 'SessionsDown');
  return others.map(warningOf);
}

const halfSentence = (sentence: string): string =>
  sentence.charAt(0).toLowerCase() + sentence.slice(1).replace(/\.$/, '');

/** FRR goes on where only `ovnkube` hangs, and attracts traffic that the node may not deliver. */
function unreachableRouters(
  { unreachable, notReady }: State,
  config: ConfigView,
  routings: readonly RoutingView[],
): readonly Problem[] {
  const nodes = config.zones
    .flatMap(({ sessions }) => sessions)
    .filter(
      ({ node, bgp }) => bgp === 'Established' && unreachable.has(node) && !notReady.has(node),
    )
    .map(({ node }) => node);
  if (nodes.length === 0) return [];
  const names = list([...new Set(nodes)]);
  return routings
    .filter(({ phase }) => phase === 'Ready')
    .map((routing) => `${routingTopic(routing)}/${routing.name}`)
    .map((object) => ({
      kind: ROUTER_UNREACHABLE,
      object,
      cause: `${object} may lose the traffic that enters at an unreachable router: ${names}`,
      remedy: 'repair ovnkube-node on that router, let the probes reach it, or drain it',
    }));
}

function whyStale({ notReady, unreachable }: State, node: string): string {
  if (notReady.has(node)) return 'the node is not ready';
  return unreachable.has(node) ? 'the node is unreachable' : 'FRR on the node is not ready';
}

function sessionProblems(cluster: State, config: ConfigView): readonly Problem[] {
  const own = `${configTopic(config)}/cluster`;
  const all = config.zones.flatMap(({ sessions }) => sessions).filter(({ node }) => node !== '');
  const served = new Set(
    all
      .filter(({ state }) => state === 'established' || !config.sessionsReported)
      .map(({ address }) => address),
  );
  const isExcused = downForAll(
    all.map(({ node, address: neighbor, state }) => ({ node, neighbor, state })),
  );
  return config.zones
    .flatMap(({ zone, sessions }) => {
      const working = sessions.filter(({ state }) => state === 'established');
      const neighbors = new Set(working.map(({ address }) => address));
      return sessions.map((session) => ({ ...session, zone, neighbors }));
    })
    .filter(({ state }) =>
      config.sessionsReported ? state !== 'established' : state === 'no-node',
    )
    .filter(({ node, address }) => node !== '' || !served.has(address))
    .map(({ node, address, state, bgp, zone, neighbors }): Problem => {
      const reported = state === 'down' ? `down (state ${bgp})` : 'not reported';
      const how = state === 'stale' ? `unknown: ${whyStale(cluster, node)}` : reported;
      const isZoneDown = neighbors.size === 0;
      const isNodeDown = cluster.notReady.has(node) || cluster.unreachable.has(node);
      const kindOfDown = isExcused(node, address) ? NEIGHBOR_DOWN : SESSION_DOWN;
      const side = neighbors.has(address) ? `on ${node}` : `with ${address}`;
      return {
        sharedCause: `BGP is not established ${isZoneDown ? `in ${zone}` : side}`,
        ...(isZoneDown && { root: own }),
        ...(isNodeDown && { root: `node/${node}` }),
        kind: state === 'missing' ? SESSION_MISSING : kindOfDown,
        object: node === '' ? own : `node/${node}`,
        address,
        nodes: node === '' ? [] : [node],
        cause:
          node === ''
            ? `no router node has a BGP session with ${address}`
            : `the BGP session of ${node} with ${address} is ${how}`,
        remedy: see(`sluice why ${own}`),
        explainedAt: own,
      };
    });
}
