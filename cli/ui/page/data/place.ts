/** The place in the page: everything that a link contains. */
import { parseQueryTime } from '../../../shared/time.ts';

export interface Place {
  /** A time in the past, in milliseconds since 1970; undefined = now. */
  readonly atMs: number | undefined;
  /** The time of a link that could not be read, or ''. */
  readonly unreadable: string;
  /** How fast the past is played; 0 = it stands still. */
  readonly speed: number;
  /** What is explained: `egressip/NAME/ADDRESS`, `node/NAME`, or ''. */
  readonly on: string;
  /** The answer about it has no limits, as with `--all`. */
  readonly all: boolean;
  /** Planned changes, as `sluice plan` reads them. */
  readonly lose: readonly string[];
  readonly label: readonly string[];
  readonly unlabel: readonly string[];
  /** The label by which nodes are grouped; '' = the one that fits. */
  readonly by: string;
}

/** Changes a part of the place. */
export type Go = (to: Partial<Place>) => void;

/** As in the commands, a time without a zone is in UTC. NaN = it is no time. */
function timeOf(text: string): number {
  if (/^\d{13}$/.test(text)) return Number(text);
  return parseQueryTime(text) ?? Number.NaN;
}

export function placeOf(hash: string): Place {
  const query = new URLSearchParams(hash.replace(/^#/, ''));
  const at = query.get('at') ?? '';
  const atMs = timeOf(at);
  return {
    atMs: atMs >= 0 ? atMs : undefined,
    unreadable: atMs >= 0 ? '' : at,
    speed: 0,
    on: query.get('on') ?? '',
    all: query.has('all'),
    lose: query.getAll('lose'),
    label: query.getAll('label'),
    unlabel: query.getAll('unlabel'),
    by: query.get('by') ?? '',
  };
}

export function hashOf({ atMs, on, all, by, ...changes }: Place): string {
  const query = new URLSearchParams();
  if (atMs !== undefined) query.set('at', new Date(atMs).toISOString());
  if (on !== '') query.set('on', on);
  if (all) query.set('all', 'true');
  if (by !== '') query.set('by', by);
  for (const [name, value] of changesOf(changes)) query.append(name, value);
  // These characters may stay as they are, and are easier to read.
  const text = String(query).replaceAll('%3A', ':').replaceAll('%2F', '/');
  return text === '' ? '' : `#${text}`;
}

type Changes = Pick<Place, 'lose' | 'label' | 'unlabel'>;

export const changesOf = ({ lose, label, unlabel }: Changes): readonly [string, string][] => [
  ...lose.map((value): [string, string] => ['lose', value]),
  ...label.map((value): [string, string] => ['label', value]),
  ...unlabel.map((value): [string, string] => ['unlabel', value]),
];

/** One more change; the same one counts once. */
export const adding = (changes: readonly string[], change: string): readonly string[] =>
  changes.includes(change) ? changes : [...changes, change];

export const isPlan = (place: Changes): boolean => changesOf(place).length > 0;
