/** Fits text to the width of a screen. It breaks between words, and never inside a command. */

/** The codes of `paint`, which take no room. */
const COLOUR: string = '\x1b\\[\\d+m';
const COLOURS: RegExp = new RegExp(COLOUR, 'g');

/** A command goes on to the end of its clause. */
const COMMAND: string = `(?:kubectl|oc|helm|sluice) (?:'[^']*'|"[^"]*"|[^ ]|(?<![,;.]) )+`;
const CAUSE: string = '← [^ ]+ [^ ]+';
const WORDS: RegExp = new RegExp(`( *)(${COMMAND}|${CAUSE}|[^ ]+)`, 'g');

const MARGIN: RegExp = new RegExp(`^(?:${COLOUR})*( *)`);

/** Columns are at least two blanks apart. An arrow to the causes belongs to the text before it. */
const CELLS: RegExp = /( *)((?:[^ ]| (?! )| +(?=←))+)/g;

/** How much further than its start the rest of a line is indented. */
const INDENT: number = 4;

/** With less room than this, a long last column begins below the other columns. */
const MIN_COLUMN_WIDTH: number = 30;

/** Code points, not UTF-16 units; names and sentences hold no double-width letters. */
export const lengthOf = (text: string): number =>
  Array.from(text.includes('\x1b') ? text.replace(COLOURS, '') : text).length;

/** Breaks a text between words; a longer word gets a line of its own. A command is one word. */
export const wrap = (text: string, width: number): readonly string[] =>
  fill(text, WORDS, width, '');

/**
 * Breaks each line that is wider than the screen. In a row of a table, the last column is wrapped,
 * and the other cells stay whole. Without a width, as in a pipe, the text stays as it is.
 */
export function fitted(text: string, width: number | undefined): string {
  if (!width) return text;
  const lines = text.split('\n');
  return lines.flatMap((line) => (lengthOf(line) > width ? broken(line, width) : line)).join('\n');
}

function broken(line: string, width: number): readonly string[] {
  const [margin = '', blanks = ''] = MARGIN.exec(line) ?? [];
  const indent = `${blanks}${' '.repeat(INDENT)}`;
  const last = [...line.slice(margin.length).matchAll(CELLS)].slice(1).at(-1)?.[2];
  if (last === undefined) return fill(line, WORDS, width, indent);
  const before = line.slice(0, line.lastIndexOf(last));
  const cells = fill(before.trimEnd(), CELLS, width, indent);
  const start = `${cells.at(-1)}${before.slice(before.trimEnd().length)}`;
  const column = columnOf(last, width - lengthOf(start));
  if (column === undefined) return [...cells, ...fill(indent + last, WORDS, width, indent)];
  const [first = '', ...rest] = column;
  const under = rest.map((text) => ' '.repeat(lengthOf(start)) + text);
  return [...cells.slice(0, -1), start + first, ...under];
}

/** The lines of a last column, or undefined if it needs more room. */
function columnOf(text: string, room: number): readonly string[] | undefined {
  const lines = wrap(text, room);
  if (lines.length > 1 && room < MIN_COLUMN_WIDTH) return undefined;
  return lines.every((line) => lengthOf(line) <= room) ? lines : undefined;
}

/** `parts` matches the blanks before a part, and that part. Later lines begin with `indent`. */
function fill(text: string, parts: RegExp, width: number, indent: string): readonly string[] {
  const lines: string[] = [];
  for (const [spaced, , part] of text.matchAll(parts)) {
    const line = lines.at(-1);
    if (line === undefined) lines.push(spaced);
    else if (lengthOf(line + spaced) > width) lines.push(indent + part);
    else lines[lines.length - 1] = line + spaced;
  }
  return lines;
}
