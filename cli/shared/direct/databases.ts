/** The northbound databases below the paths of `--from`. Only their rules for egress IPs stay. */
import { readNorthbound } from '../../../adapters/ovn/northbound.ts';
import type { NorthboundCopy } from '../../../core/northbound.ts';
import { count, list } from '../../../core/sentences.ts';
import { Failure } from '../failure.ts';
import type { Content, Entry } from '../files/entries.ts';

/** Of all databases together. */
const MAX_RULES = 1_000_000;

/** A must-gather has the databases in this archive, which people may have unpacked. */
export const isInStore = (name: string): boolean => /(^|\/)ovnk_database_store[./]/.test(name);

export const isDatabase = (name: string, { head }: Content): boolean =>
  head.toString('latin1', 0, 6) === 'OVSDB ' || /(nbdb|ovnnb_db\.db)$/.test(name);

export class DatabaseReader {
  readonly #byNode = new Map<string, { readonly file: string; readonly copy: NorthboundCopy }>();
  readonly #gaps: string[] = [];
  #rules = 0;

  /** The store also has the southbound databases, which no answer uses. */
  async addStored(entry: Entry): Promise<void> {
    if (!/(nbdb|\.tar)(\.gz)?$/.test(entry.name)) return;
    try {
      await entry.open((content) => this.add(entry, content));
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      this.#gaps.push(error.message);
    }
  }

  async add({ file, modifiedMs }: Entry, { stream }: Content): Promise<void> {
    try {
      this.#keep(file, { ...(await readNorthbound(stream)), modifiedMs: await modifiedMs() });
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      this.#gaps.push(`the database ${file} is unknown: ${why}`);
    }
  }

  #keep(file: string, copy: NorthboundCopy): void {
    const { node, nats, reroutes, removedMs, cutOff, lastMs } = copy;
    const other = this.#byNode.get(node);
    if (other !== undefined && other.copy.lastMs !== lastMs)
      this.#gaps.push(`${other.file} and ${file} are databases of ${node}; only the later counts`);
    if (other !== undefined && other.copy.lastMs >= lastMs) return;
    const rules = this.#rules + nats.length + reroutes.length + removedMs.size;
    if (rules > MAX_RULES) throw new Error(`the databases have more than ${MAX_RULES} rules`);
    this.#rules = rules;
    this.#byNode.set(node, { file, copy });
    if (cutOff !== '')
      this.#gaps.push(`${file} counts only until ${new Date(lastMs).toISOString()}: ${cutOff}`);
  }

  /** The databases of these nodes, what was left out, and a note on the nodes without one. */
  of(nodes: readonly string[]): Readonly<Record<'gaps' | 'notes', readonly string[]>> & {
    readonly copies: readonly NorthboundCopy[];
  } {
    const names = new Set(nodes);
    const copies = nodes.flatMap((node) => this.#byNode.get(node)?.copy ?? []);
    const foreign = [...this.#byNode.values()]
      .filter(({ copy }) => !names.has(copy.node))
      .map(({ file, copy }) => `${file} is left out: its node ${copy.node} is not in the files`);
    const missing = nodes.filter((node) => !this.#byNode.has(node));
    const some = count(missing.length, 'node');
    const note = `the northbound database of ${some} is unknown: ${list(missing)}`;
    const notes = copies.length > 0 && missing.length > 0 ? [note] : [];
    return { copies, gaps: [...this.#gaps, ...foreign], notes };
  }
}
