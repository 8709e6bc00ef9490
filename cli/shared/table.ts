/** Prints tables in the style of kubectl: upper-case heads, no borders. */
import { printable } from '../../core/sentences.ts';
import type { Paint } from './terminal.ts';
import { lengthOf, wrap } from './wrap.ts';

export interface Style {
  /** The width of the screen: the last column is wrapped to fit. Undefined = never wrap. */
  readonly width?: number | undefined;
  /** Colours the row with this index; undefined = none. */
  readonly paint?: (row: number) => Paint | undefined;
}

/** A last column narrower than this is not wrapped: it would become a ribbon of single words. */
const MIN_WIDTH = 16;

/**
 * One line per row, whatever a cell holds; `heads` undefined = no head line. Columns are two blanks
 * apart; nothing follows the last column.
 */
export function table(
  heads: readonly string[] | undefined,
  rows: readonly (readonly string[])[],
  { width, paint }: Style = {},
): string {
  const all = (heads === undefined ? rows : [heads, ...rows]).map((row) => row.map(printable));
  const widths: number[] = [];
  for (const row of all)
    for (const [index, cell] of row.entries())
      widths[index] = Math.max(widths[index] ?? 0, lengthOf(cell));
  const first = heads === undefined ? 0 : 1;
  return all
    .map((row, index) => {
      const text = linesOf(row, widths, width).join('\n');
      return `${(index < first ? undefined : paint?.(index - first))?.(text) ?? text}\n`;
    })
    .join('');
}

function linesOf(
  row: readonly string[],
  widths: readonly number[],
  width: number | undefined,
): readonly string[] {
  const cells = row.map((cell, index) => cell + ' '.repeat((widths[index] ?? 0) - lengthOf(cell)));
  const line = cells.join('  ').trimEnd();
  const last = widths.length - 1;
  const indent = widths.slice(0, last).reduce((sum, one) => sum + one + 2, 0);
  if (width === undefined || lengthOf(line) <= width || row.length <= last) return [line];
  if (width - indent < MIN_WIDTH) return [line];
  const before = cells.slice(0, last).join('  ');
  const [start = '', ...rest] = wrap(row[last] ?? '', width - indent);
  const head = last === 0 ? start : `${before}  ${start}`;
  return [head, ...rest.map((text) => ' '.repeat(indent) + text)];
}
