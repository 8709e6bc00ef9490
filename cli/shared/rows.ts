/** Which rows of a long table people are shown: problems first. */
import { count } from '../../core/sentences.ts';
import { table } from './table.ts';
import { paint, type Paint, type Terminal } from './terminal.ts';

/** `brief` = problems, and the others if they are few. */
export type Rows = 'brief' | 'problems' | 'all';

export interface Row {
  readonly fine: boolean;
  readonly cells: readonly string[];
}

/** More rows than this are only counted. */
const MAX_ROWS = 20;

export interface Selection {
  readonly rows: Rows;
  /** What a row is about: `address`, `addresses`. */
  readonly nouns: readonly [one: string, many: string];
  /** With `--all` it shows every row. */
  readonly command?: string;
}

export type Screen = Pick<Terminal, 'colours' | 'columns'>;

export function shownRows<One extends Pick<Row, 'fine'>>(all: readonly One[], rows: Rows): One[] {
  const problems = all.filter(({ fine }) => !fine);
  if (rows === 'problems') return problems;
  if (rows === 'brief' && all.length > MAX_ROWS) return problems.slice(0, MAX_ROWS);
  return [...problems, ...all.filter(({ fine }) => fine)];
}

/** The table, and a line about the rows that are not in it. '' where there is no row. */
export function tableOf(
  heads: readonly string[],
  all: readonly Row[],
  { rows, nouns, command = 'sluice status' }: Selection,
  { colours, columns }: Screen,
): string {
  const problems = all.filter(({ fine }) => !fine);
  const others = all.filter(({ fine }) => fine);
  const shown = shownRows(all, rows);
  const paintOf = (row: number): Paint | undefined =>
    colours && row < problems.length ? paint.red : undefined;
  const cells = shown.map((row) => row.cells);
  const text = shown.length === 0 ? '' : table(heads, cells, { width: columns, paint: paintOf });
  if (shown.length === all.length || rows === 'problems') return text;
  const more = problems.length - shown.length;
  const hidden = [
    more > 0 ? `${more} more ${nouns[more === 1 ? 0 : 1]} with a problem` : '',
    others.length > 0 ? `${count(others.length, ...nouns)} without a problem` : '',
  ];
  return `${text}${hidden.filter((part) => part !== '').join(', ')}: ${command} --all\n`;
}
