/** Configs and routings that are not Ready, or Ready with a warning, and sessions that are down. */
import { isProblemWhenTrue, isWarning } from '../../core/conditions.ts';
import { configTopic, routingTopic } from '../../core/events/apis.ts';
import type { Condition } from '../../core/events/bgp.ts';
import { count } from '../../core/sentences.ts';
import {
  adviceOn,
  type ConfigView,
  configView,
  mainCondition,
  type ResourceStatus,
  type RoutingView,
  routingViews,
  wrongRouters,
} from '../bgp.ts';
import type { Snapshot } from '../snapshot.ts';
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

export function routingProblems(snapshot: Snapshot): readonly Problem[] {
  const config = configView(snapshot);
  const configs = [config, config?.other].filter((one) => one !== undefined);
  const labels = config?.missingLabels ?? '';
  const routers = wrongRouters(snapshot);
  const on = (routing?: RoutingView) => (problem: Problem) =>
    problem.kind.severity === 'problem' ? { ...problem, nodes: routers(routing) } : problem;
  return [
    ...configs.flatMap((one) =>
      statusProblems(snapshot, `${configTopic(one)}/cluster`, one, labels).map(on()),
    ),
    ...routingViews(snapshot).flatMap((one) =>
      statusProblems(snapshot, `${routingTopic(one)}/${one.name}`, one, labels).map(on(one)),
    ),
    ...(config === undefined ? [] : sessionProblems(config)),
  ];
}

const isBad = (one: Condition): boolean =>
  one.status === (isProblemWhenTrue(one) ? 'True' : 'False');

function statusProblems(
  snapshot: Snapshot,
  object: string,
  status: ResourceStatus,
  missingLabels: string,
): readonly Problem[] {
  const { phase, conditions, api, sinceMs } = status;
  const isConfig = object.startsWith(`${configTopic(status)}/`);
  const problemOf = (kind: Kind, state: string, condition: Condition | undefined): Problem => {
    const advice = condition ? adviceOn(condition, missingLabels, snapshot.bgp, api) : '';
    return {
      kind,
      object,
      cause: `${object} is ${state}${condition?.message ? `: ${condition.message}` : ''}`,
      ...(advice !== '' && { remedy: halfSentence(advice) }),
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
    const kind: Kind = {
      reason: phase === 'Degraded' ? 'Degraded' : 'NotReady',
      severity: 'problem',
      topic: 'BGP',
      headline: (number) =>
        isConfig ? `BGP routing is ${state}` : `${count(number, 'routed network')} ${state}`,
      ...((phase === '' || phase === 'Configuring') && { passes: true }),
    };
    return [
      problemOf(kind, state, mainCondition(status)),
      ...conditions.filter(isWarning).map(warningOf),
    ];
  }
  // Each session has an entry of its own.
  const others = conditions.filter((one) => isBad(one) && one.reason !== 'SessionsDown');
  return others.map(warningOf);
}

const halfSentence = (sentence: string): string =>
  sentence.charAt(0).toLowerCase() + sentence.slice(1).replace(/\.$/, '');

function sessionProblems(config: ConfigView): readonly Problem[] {
  const own = `${configTopic(config)}/cluster`;
  return config.zones
    .flatMap(({ sessions }) => sessions)
    .filter(({ state }) =>
      config.sessionsReported ? state !== 'established' : state === 'no-node',
    )
    .map(({ node, address, state, bgp }): Problem => {
      const how = state === 'down' ? bgp : state.replace('missing', 'not reported');
      return {
        kind: state === 'missing' ? SESSION_MISSING : SESSION_DOWN,
        object: node === '' ? own : `node/${node}`,
        address,
        nodes: node === '' ? [] : [node],
        cause:
          node === ''
            ? `no router node has a BGP session with ${address}`
            : `the BGP session of ${node} with ${address} is ${how}`,
        remedy: `see sluice why ${own}`,
      };
    });
}
