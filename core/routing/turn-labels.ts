/**
 * A turn is a label on the FRRConfiguration that its node has left. So the progress of a rollout,
 * and its stop, outlast the event log (ADR 28).
 */
import { type Labels, ROLLOUT, TURN_PREFIX } from '../annotations.ts';
import type { RoutingFacts } from './facts.ts';
import { hostOf, nodesOf, selectorOf, withoutClosure } from './node-choice.ts';
import { decidedOn, ownFrrConfigurations } from './ownership.ts';

export interface Turn {
  /** This is the `editOf` the config for which the node has left. */
  readonly edit: string;
  /** The node had sessions in these address families, and must get them back. */
  readonly families: readonly number[];
}

interface Labelled {
  readonly labels: Labels;
  readonly spec: string;
}

export const isTurnLabel = (key: string): boolean => key.startsWith(TURN_PREFIX) || key === ROLLOUT;

/** A value looks like `5f3a09c1.IPv4.IPv6`. */
export const turnLabels = (turns: ReadonlyMap<string, Turn>): Labels =>
  Object.fromEntries(
    [...turns].map(([host, { edit, families }]) => [
      `${TURN_PREFIX}${host}`,
      [edit, ...families.map((family) => `IPv${family}`)].join('.'),
    ]),
  );

function parseTurn(text: string): Turn {
  const [edit = '', ...names] = text.split('.');
  return { edit, families: [4, 6].filter((family) => names.includes(`IPv${family}`)) };
}

/** Returns the turns by host name. Until 0.6.0, one label gave all nodes of an object a turn. */
export function turnsOn(
  cluster: Pick<RoutingFacts, 'nodes'>,
  { labels, spec }: Labelled,
): Map<string, Turn> {
  const turns = new Map<string, Turn>();
  for (const [key, value] of Object.entries(labels)) {
    if (key.startsWith(TURN_PREFIX)) turns.set(key.slice(TURN_PREFIX.length), parseTurn(value));
    if (key !== ROLLOUT) continue;
    for (const node of nodesOf(cluster, selectorOf(withoutClosure(spec))))
      turns.set(hostOf(cluster, node), parseTurn(value));
  }
  return turns;
}

/** Returns the hosts whose turn is observed or decided. */
export function hostsInTurn(facts: RoutingFacts): ReadonlySet<string> {
  const objects = ownFrrConfigurations(facts).flatMap((observed) => [
    observed,
    decidedOn(facts, observed.object, observed.name) ?? observed,
  ]);
  return new Set(objects.flatMap((object) => [...turnsOn(facts, object).keys()]));
}
