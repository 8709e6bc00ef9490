/** Reads the specs of all ranges: each address belongs to one group of the oldest range with it. */
import { canonicalAddress, parseAddress } from '../../../core/address.ts';
import { MOST_ENTRIES, MOST_GROUPS, type Range } from '../../../core/events/claims.ts';
import { byName } from '../../../core/names.ts';
import { compile, type Selector } from '../../../core/selector.ts';
import {
  type Block,
  blockAt,
  byFirst,
  familyAt,
  merged,
  numberOf,
  parseBlock,
  textOfBlock,
  within,
  without,
} from './blocks.ts';

export interface GroupLayout {
  readonly name: string;
  readonly range: string;
  readonly blocks: readonly Block[];
}

export interface RangeLayout {
  readonly spec: Range;
  readonly groups: readonly GroupLayout[];
  readonly namespaces: Selector;
  /** Canonical. */
  readonly endHolds: ReadonlySet<string>;
  /** Address → the key of the only claim that may get it; and the same by claim. */
  readonly handOver: ReadonlyMap<string, string>;
  readonly handedTo: ReadonlyMap<string | undefined, readonly string[]>;
  /** Why it gives out no address, with the remedy; or ''. */
  readonly invalid: string;
  /** Which of its addresses belong to others, with the remedy; or ''. */
  readonly overlap: string;
}

type Owned = Block & { readonly group: GroupLayout };

export class Layout {
  readonly ranges = new Map<string, RangeLayout>();
  #blocks: readonly Owned[] = [];

  constructor(specs: Iterable<Range>) {
    for (const spec of [...specs].sort((a, b) => a.createdMs - b.createdMs || byName(a, b)))
      this.ranges.set(spec.name, this.#read(spec));
  }

  groupOf(address: string): GroupLayout | undefined {
    const parsed = this.#blocks.length === 0 ? undefined : parseAddress(address);
    return parsed && blockAt(this.#blocks, numberOf(parsed))?.group;
  }

  #read(spec: Range): RangeLayout {
    const namespaces = compile(spec.namespaceSelector);
    const problems = specProblems(spec, namespaces);
    let overlap = '';
    const groups = spec.groups.map(({ name, addresses }): GroupLayout => {
      const entries = addresses.flatMap((text) => {
        const block = parseBlock(text);
        if (typeof block === 'string') problems.push(`"${text}" of group ${name} ${block}`);
        return typeof block === 'string' ? [] : [block];
      });
      if (new Set(entries.map(({ first }) => familyAt(first))).size > 1)
        problems.push(`group ${name} has two address families; use one group for each`);
      const wanted = merged(entries);
      const [shared] = within(wanted, this.#blocks);
      const older = shared && blockAt(this.#blocks, shared.first)?.group;
      if (shared !== undefined && older !== undefined)
        overlap ||=
          `${textOfBlock(shared)} of group ${name} belongs to group ${older.name} of range ` +
          `${older.range}; remove it from one of them`;
      const group = { name, range: spec.name, blocks: without(wanted, this.#blocks) };
      this.#blocks = [...this.#blocks, ...group.blocks.map((one) => ({ ...one, group }))].sort(
        byFirst,
      );
      return group;
    });
    const endHolds = new Set(spec.endHolds.map((text) => parseAddress(text)?.text ?? text));
    const handOver = new Map(
      spec.handOver?.map((one) => [canonicalAddress(one.address), one.claim]),
    );
    const handedTo = Map.groupBy(handOver.keys(), (address) => handOver.get(address));
    return {
      spec,
      groups,
      namespaces,
      endHolds,
      handOver,
      handedTo,
      invalid: problems[0] ?? '',
      overlap,
    };
  }
}

function specProblems(spec: Range, namespaces: Selector): string[] {
  const { groups, holdForMs, nodeSelector, endHolds } = spec;
  const nodes = compile(nodeSelector).problem;
  const isTooLarge =
    groups.length > MOST_GROUPS || groups.some(({ addresses }) => addresses.length > MOST_ENTRIES);
  const wrong = endHolds.find((text) => parseAddress(text) === undefined);
  return [
    groups.length === 0 && 'it has no group; add one',
    isTooLarge && `it is too large; use at most ${MOST_GROUPS} groups of ${MOST_ENTRIES} entries`,
    holdForMs < 0 && 'holdFor is invalid; write a duration such as 168h',
    namespaces.problem !== undefined && `correct its namespaceSelector: ${namespaces.problem}`,
    nodes !== undefined && `correct its egressNodeSelector: ${nodes}`,
    wrong !== undefined && `"${wrong}" in endHolds is no address; remove it`,
  ].filter((one) => one !== false);
}
