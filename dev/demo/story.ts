/** Which events of a step the demo prints: what Sluice changed, and the result. */
import type { Event } from '../../core/events/event.ts';

/** An event of `sluice tail -o json`. */
export interface LogLine {
  readonly object: string;
  readonly summary: string;
  readonly event: Event;
}

/** Of more changes of one sort, the first is printed and the others are counted. */
const MOST_ALIKE = 2;

const peerVerbs = { create: 'created', tag: 'adopted', delete: 'deleted' } as const;

/** The changes in their order, then the last decision on each claim and resource of BGP routing. */
export function storyOf(lines: readonly LogLine[]): readonly string[] {
  const changes = Map.groupBy(lines, ({ event }) => sortOf(event));
  changes.delete(undefined);
  const told = [...changes].flatMap(([sort, alike]) => {
    const all = [...new Set(alike.map(textOf))];
    if (all.length <= MOST_ALIKE) return all;
    return [...all.slice(0, 1), `… and ${all.length - 1} more ${sort}`];
  });
  const results = new Map(lines.filter(isResult).map((line) => [line.object, line]));
  return [...told, ...[...results.values()].map(textOf)];
}

const textOf = ({ object, summary }: LogLine): string => `${object} ${summary}`;

/** What such changes are called; undefined = the event changes nothing. */
function sortOf(event: Event): string | undefined {
  switch (event.kind) {
    case 'EgressIPDecided':
      return `decisions on ${event.name}`;
    case 'ObjectPublished':
      if (event.wrote === '' || event.failing !== '') return undefined;
      return `${event.object} objects ${event.wrote}d`;
    case 'PeerChanged':
      return event.result === 'done' ? `peers ${peerVerbs[event.change]}` : undefined;
    case 'InterfaceChanged':
      return event.result === 'done' ? 'source/destination checks changed' : undefined;
    default:
      return undefined;
  }
}

const isResult = ({ event: { kind } }: LogLine): boolean =>
  ['BgpConfigDecided', 'BgpRoutingDecided', 'ResourceForgotten', 'ClaimDecided'].includes(kind);
