/** Which rows of a long table people are shown: problems first. */
import { count } from '../../core/sentences.ts';
import { table } from './table.ts';
import { paint, type Paint, type Terminal } from './terminal.ts';

/** `brief` = problems, and the others if they are few. */
export type Rows = 'brief' | 'problems' | 'all';

export interface Row {
  readonly fine: boolean;
  /** An earlier row has the same cause, so a long table leaves this one out. */
  readonly repeats?: boolean;
  readonly cells: readonly string[];
}

/** More rows than this are only counted. */
export const MAX_ROWS: number = 20;

export interface Selection {
  readonly rows: Rows;
  /** What a row is about: `address`, `addresses`. */
  readonly nouns: readonly [one: string, many: string];
  /** With `--all` it shows every row. */
  readonly command?: string;
  /** How many more rows there are, all without a problem. */
  readonly unread?: number;
}

export type Screen = Pick<Terminal, 'colours' | 'columns'>;

export function shownRows<One extends Pick<Row, 'fine' | 'repeats'>>(
  all: readonly One[],
  rows: Rows,
  unread: number = 0,
): One[] {
  const problems = all.filter(({ fine }) => !fine);
  if (rows === 'problems') return problems;
  if (rows === 'brief' && all.length + unread > MAX_ROWS)
    return problems.filter(({ repeats }) => !repeats).slice(0, MAX_ROWS);
  return [...problems, ...all.filter(({ fine }) => fine)];
}

/** The table, and a line about the rows that are not in it. '' where there is no row. */
export function tableOf(
  heads: readonly string[],
  all: readonly Row[],
  { rows, nouns, command = 'sluice status', unread = 0 }: Selection,
  { colours, columns }: Screen,
): string {
  const problems = all.filter(({ fine }) => !fine);
  const others = all.length - problems.length + unread;
  const shown = shownRows(all, rows, unread);
  const paintOf = (row: number): Paint | undefined =>
    colours && row < problems.length ? paint.red : undefined;
  const cells = shown.map((row) => row.cells);
  const text = shown.length === 0 ? '' : table(heads, cells, { width: columns, paint: paintOf });
  if (shown.length === all.length + unread || rows === 'problems') return text;
  const more = problems.length - shown.length;
  const hidden = [
    more > 0 ? `${more} more ${nouns[more === 1 ? 0 : 1]} with a problem` : '',
    others > 0 ? `${count(others, ...nouns)} without a problem` : '',
  ];
  return `${text}${hidden.filter((part) => part !== '').join(', ')}: ${command} --all\n`;
}
