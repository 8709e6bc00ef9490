/** An answer as sentences and tables. The terminal prints these blocks, and the map draws them. */
import { printable } from '../../core/sentences.ts';
import type { Advice } from '../../core/shell.ts';
import type { Block, Choice, Part, Row, Sentence, Table, Words } from './block-types.ts';
import type { Screen } from './rows.ts';
import { table } from './table.ts';
import { paint, type Terminal, writeText } from './terminal.ts';
import { age } from './time.ts';

export type { Block, Part, Row, Sentence, Words };

export const GAP: Block = { kind: 'gap' };
export const ALL: Part = { kind: 'all', text: '--all' };

/** A template whose values may be parts. */
export const words = (texts: TemplateStringsArray, ...values: readonly Words[]): Words =>
  texts.map((text, index) => [text, values[index] ?? '']);

export const joined = (items: readonly Words[], separator: string): Words =>
  items.map((item, index) => (index === 0 ? item : [separator, item]));

export const link = (text: string, on: string, atMs?: number): Part => ({
  kind: 'name',
  text,
  on,
  ...(atMs !== undefined && { atMs }),
});

export const nodeLink = (node: string): Part => link(node, `node/${node}`);

export const addressLink = (egressIP: string, address: string, atMs?: number): Part =>
  link(address, `egressip/${egressIP}/${address}`, atMs);

export const command = (text: string, choices: readonly Choice[] = []): Part => ({
  kind: 'command',
  text,
  ...(choices.length > 1 && { choices }),
});

export const ageSince = (sinceMs: number, nowMs: number): Part => ({
  kind: 'age',
  text: age(nowMs - sinceMs),
  sinceMs,
});

export const remedyWords = (remedy: Advice): Words =>
  typeof remedy === 'string' ? remedy : [remedy.lead, command(remedy.command)];

const flat = (all: Words): readonly Part[] =>
  typeof all === 'string' || 'kind' in all ? [all] : all.flatMap(flat);

export const plainText = (all: Words): string =>
  flat(all)
    .map((part) => (typeof part === 'string' ? part : part.text))
    .join('');

const printableParts = (all: Words): readonly Part[] =>
  flat(all)
    .filter((part) => part !== '')
    .map((part) =>
      typeof part === 'string' ? printable(part) : { ...part, text: printable(part.text) },
    );

export const sentence = (all: Words, role?: Sentence['role']): Sentence => ({
  kind: 'sentence',
  parts: printableParts(all),
  ...(role !== undefined && { role }),
});

export const row = (cells: readonly Words[], role?: Row['role']): Row => ({
  cells: cells.map(printableParts),
  ...(role !== undefined && { role }),
});

/** Without rows, there is no block. */
export const tableBlocks = (fields: Omit<Table, 'kind'>): readonly Table[] =>
  fields.rows.length === 0 ? [] : [{ kind: 'table', ...fields }];

export const indented = (blocks: readonly Sentence[]): readonly Sentence[] =>
  blocks.map((block) => ({ ...block, isIndented: true }));

/** Puts a gap between those groups that have blocks. */
export const paragraphs = (...groups: readonly (readonly Block[])[]): readonly Block[] =>
  groups.flatMap((group) => (group.length === 0 ? [] : [GAP, ...group])).slice(1);

const INDENT: string = '  ';

export function textOfBlocks(blocks: readonly Block[], screen?: Screen): string {
  const textOf = (block: Block): string => {
    if (block.kind === 'gap') return '\n';
    if (block.kind === 'table') return tableText(block, block.isStyled ? screen : undefined);
    return `${block.isIndented ? INDENT : ''}${plainText(block.parts)}\n`;
  };
  return blocks.map(textOf).join('');
}

function tableText({ heads, rows, isIndented }: Table, screen: Screen | undefined): string {
  const moved = ([first = '', ...rest]: readonly string[]): readonly string[] => [
    isIndented ? INDENT + first : first,
    ...rest,
  ];
  const texts = rows.map(({ cells }) => moved(cells.map(plainText)));
  const isRed = (index: number): boolean =>
    screen?.colours === true && rows[index]?.role === 'problem';
  return table(heads && moved(heads), texts, {
    width: screen?.columns,
    paint: (index) => (isRed(index) ? paint.red : undefined),
  });
}

/** The sentences as plain text, without the warnings about the components. */
export const sentenceTexts = (blocks: readonly Block[]): readonly string[] =>
  blocks
    .flatMap((block) => (block.kind === 'sentence' ? plainText(block.parts) : []))
    .filter((text) => !text.startsWith('WARNING'));

/** Writes an answer for people. */
export function writeBlocks(terminal: Terminal, blocks: readonly Block[]): void {
  if (terminal.draw === undefined) writeText(terminal, textOfBlocks(blocks, terminal));
  else terminal.draw(blocks);
}

/** Writes remarks on an answer to standard error. */
export function writeRemarks(terminal: Terminal, blocks: readonly Block[]): void {
  if (terminal.draw !== undefined) terminal.draw(blocks);
  else if (blocks.length > 0) terminal.err(textOfBlocks(blocks));
}
