/** Markdown for the generated parts of the reference. */

export const code = (text: string): string => (text === '' ? '' : `\`${text}\``);

const line = (cells: readonly string[]): string =>
  `| ${cells.map((cell) => cell.replace(/\s+/g, ' ').trim().replaceAll('|', '\\|')).join(' | ')} |`;

/** A heading with its table. */
export function section(
  title: string,
  columns: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const rule = `${'|---'.repeat(columns.length)}|`;
  return [`## ${title}`, '', line(columns), rule, ...rows.map(line)].join('\n');
}
