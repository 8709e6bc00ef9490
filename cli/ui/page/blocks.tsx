/** Draws the blocks of an answer. Their words are those of the command. */
import { NONE } from '../../../core/sentences.ts';
import { age } from '../../shared/time.ts';
import type { Block, Part, Row, Table } from '../wire.ts';
import { Command } from './command.tsx';
import type { Go } from './data/place.ts';
import { createContext, useContext, useState } from './preact.ts';
import { useShortNames } from './short-names.ts';
import { grouped } from './words.ts';

/** So many rows are drawn at first, and each time more. */
const PAGE: number = 500;

/** The time on the clock, what is selected, and the way to another place. */
export const Here = createContext({ atMs: 0, on: '', go: (() => {}) as Go });

/** A browser would break a line after a dash in a flag or a name. */
export function Text({ text }: { readonly text: string }) {
  const short = useShortNames();
  return short(text)
    .split(/(--[a-z-]+|(?<!\S)[^\s-]+-\w\S*)/)
    .map((own, index) => (index % 2 ? <span class="whole">{own}</span> : own));
}

function Piece({ part }: { readonly part: Part }) {
  const short = useShortNames();
  const here = useContext(Here);
  if (typeof part === 'string') return <Text text={part} />;
  if (part.kind === 'age') return age(here.atMs - part.sinceMs);
  if (part.kind === 'command') return <Command command={part.text} choices={part.choices} />;
  if (part.kind === 'name' && part.atMs === undefined && part.on === here.on)
    return <Text text={part.text} />;
  const open = (): void => {
    if (part.kind === 'all') return here.go({ all: true });
    const time = part.atMs !== undefined && { atMs: part.atMs, speed: 0 };
    here.go({ ...(part.on !== '' && { on: part.on }), ...time });
  };
  return (
    <button type="button" class="link" onClick={open}>
      {short(part.text)}
    </button>
  );
}

export const pieces = (parts: readonly Part[] = []) => parts.map((part) => <Piece part={part} />);

export function Sentences({ blocks }: { readonly blocks: readonly Block[] }) {
  return blocks.map(
    (block) =>
      block.kind === 'sentence' && <p class={`said ${block.role ?? ''}`}>{pieces(block.parts)}</p>,
  );
}

/** For the narrow panel. The paragraph with the advice follows the first one. */
export function Paragraphs({ blocks }: { readonly blocks: readonly Block[] }) {
  let gaps = 0;
  const [first = [], ...rest] = Map.groupBy(blocks, ({ kind }) =>
    kind === 'gap' ? ++gaps : gaps,
  ).values();
  const count = blocks.filter(
    (one) => one.kind === 'sentence' && /answer|bad/.test(one.role ?? ''),
  ).length;
  const isAdvice = (own: readonly Block[]): boolean =>
    count === 1 && own.some((one) => one.kind === 'sentence' && one.role === 'advice');
  return [first, ...rest.filter(isAdvice), ...rest.filter((own) => !isAdvice(own))].map((own) => (
    <div class="paragraph">
      {own.map((block) =>
        block.kind === 'table' ? <NarrowTable table={block} /> : <Sentences blocks={[block]} />,
      )}
    </div>
  ));
}

function NarrowTable({ table }: { readonly table: Table }) {
  if (table.main !== undefined) return <FoldedTable table={table} main={table.main} />;
  if (table.heads !== undefined) return <PlainTable table={table} />;
  return (
    <ol class="past">
      {table.rows.map(({ cells }) => (
        <li>{cells.map((cell) => [<span>{pieces(cell)}</span>, ' '])}</li>
      ))}
    </ol>
  );
}

export const textOf = (parts: readonly Part[]): string =>
  parts.map((part) => (typeof part === 'string' ? part : part.text)).join('');

/** Two columns, with the others below them. Rows that differ only in their subject are one. */
function FoldedTable({
  table,
  main,
}: {
  readonly table: Table;
  readonly main: readonly [number, number];
}) {
  const { title, heads = [], rows } = table;
  const [subject, result] = main;
  const groups = Map.groupBy(rows, ({ cells }) =>
    cells.toSpliced(subject, 1).map(textOf).join('\n'),
  );
  // The fewer subjects a result has, the more it says.
  const rank = (own: readonly Row[]): number => (own[0]?.role === undefined ? own.length : 0);
  const sorted = [...groups.values()].sort((a, b) => rank(a) - rank(b));
  const isFact = (cell: readonly Part[], index: number): boolean =>
    !main.includes(index) && !['', NONE].includes(textOf(cell));
  return (
    <table class="folded">
      <caption>{title}</caption>
      {sorted.map((own) => (
        <tbody class={own[0]?.role}>
          <tr>
            <th scope="row">{own.map(({ cells }) => [pieces(cells[subject]), ' '])}</th>
            <td>{pieces(own[0]?.cells[result])}</td>
          </tr>
          <tr>
            <td colSpan={2} class="facts">
              {own[0]?.cells.map(
                (cell, index) =>
                  isFact(cell, index) && [
                    <span>
                      {heads[index]?.toLowerCase()}: {pieces(cell)}
                    </span>,
                    ' ',
                  ],
              )}
            </td>
          </tr>
        </tbody>
      ))}
    </table>
  );
}

export function PlainTable({ table: { heads = [], rows } }: { readonly table: Table }) {
  const [shown, setShown] = useState(PAGE);
  return (
    <>
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th scope="col">{head}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, shown).map(({ cells, role }) => (
            <tr class={role}>
              {cells.map((cell) => (
                <td>{pieces(cell)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > shown && (
        <button type="button" class="more" onClick={() => setShown(shown + PAGE)}>
          Show more of {grouped(rows.length)}
        </button>
      )}
    </>
  );
}
