/** Reads the files of `history --from` once, and then gives their events in the order of time. */
import { stat } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { serviceNames } from '../../../core/events/event.ts';
import { exit, Failure } from '../../shared/failure.ts';
import { filesIn, refuseUrl, unreadable } from '../../shared/files/input.ts';
import { interrupted } from '../../shared/read.ts';
import { Baselines } from './baselines.ts';
import { contentOf, type EventLine, namesAddress } from './format.ts';
import { Records } from './records.ts';
import type { Found } from './scanner.ts';
import { Sorter } from './sorter.ts';
import { textIn } from './text.ts';

/** Of each file, so many lines that are left out are named. */
const MAX_NAMED_LINES = 10;
const MAX_FILES = 100_000;
/** After so many events, the program looks for Ctrl-C. */
const PAUSE_EVERY = 10_000;

export interface SortedLine extends EventLine {
  /** It may list the address that was asked about. */
  readonly hasAddress: boolean;
  /** The index of its file. */
  readonly file: number;
  readonly line: number;
  readonly text: () => string;
}

type Head = [object: string, uid: string, baseline: string, has: boolean, file: number, at: number];

interface Report {
  readonly file: string;
  readonly warnings: string[];
  good: number;
  bad: number;
}

export class EventFiles {
  readonly baselines: Baselines = new Baselines();
  readonly #sorter = new Sorter();
  readonly #reports: Report[] = [];
  readonly #address: string | undefined;
  readonly #signal: AbortSignal;

  constructor(address: string | undefined, signal: AbortSignal) {
    this.#address = address;
    this.#signal = signal;
  }

  get warnings(): readonly string[] {
    return this.#reports.flatMap(({ file, warnings, bad }) =>
      bad > MAX_NAMED_LINES ? [...warnings, `${file}: ${bad} lines are left out in all`] : warnings,
    );
  }

  /** Throws Failure 64 for a file or folder that cannot be read, or that has lines but no event. */
  async read(path: string): Promise<void> {
    refuseUrl(path);
    const isFolder = path !== '-' && (await stat(path).catch(unreadable(path))).isDirectory();
    const files = isFolder ? await filesIn(path, true, [], /./) : [path];
    if (files.length === 0) throw new Failure(exit.usage, `the folder ${path} has no file`);
    const before = this.#reports.length;
    if (before + files.length > MAX_FILES)
      throw new Failure(exit.usage, `--from names more than ${MAX_FILES} files`);
    for (const file of files) await this.#readFile(file, isFolder);
    const reports = this.#reports.slice(before);
    const bad = reports.find((report) => report.bad > 0);
    if (bad === undefined || reports.some(({ good }) => good > 0)) return;
    const advice = '--from reads what "sluice tail" prints with -o json or --archive';
    throw new Failure(exit.usage, `found no event (${bad.warnings[0]})`, advice);
  }

  /** Copies of an event follow each other, and those of baselines come last. */
  async forEach(take: (line: SortedLine) => void): Promise<void> {
    let count = 0;
    for (const { key, head, body: text } of this.#sorter.sorted()) {
      const [atMs, rank, sequence] = key;
      const [object, uid, baseline, hasAddress, file, line] = JSON.parse(head) as Head;
      const stream = serviceNames[rank] ?? 'watcher';
      take({ stream, sequence, atMs, object, uid, baseline, hasAddress, file, line, text });
      if (++count % PAUSE_EVERY === 0) await setImmediate();
      if (this.#signal.aborted) throw interrupted();
    }
  }

  leaveOut(file: number, line: number, why: string): void {
    const report = this.#reports[file];
    if (report !== undefined && ++report.bad <= MAX_NAMED_LINES)
      report.warnings.push(`${report.file}, line ${line} is left out: ${why}`);
  }

  close(): void {
    this.#sorter.close();
  }

  async #readFile(file: string, isInFolder: boolean): Promise<void> {
    const report: Report = { file, warnings: [], good: 0, bad: 0 };
    const index = this.#reports.push(report) - 1;
    const records = new Records({
      take: (record, found) => this.#add(record, found, index, report),
      leaveOut: (line, why) => this.leaveOut(index, line, why),
    });
    this.baselines.endBlock();
    try {
      if (isInFolder && !(await stat(file)).isFile()) throw new Error('it is not a regular file');
      for await (const chunk of textIn(file)) {
        this.#signal.throwIfAborted();
        records.write(chunk);
      }
      records.end();
    } catch (error) {
      if (this.#signal.aborted) throw interrupted();
      if (error instanceof Failure) throw error;
      const where = records.line > 1 ? ` beyond line ${records.line - 1}` : '';
      report.warnings.push(`${file} cannot be read${where} (${String(error)})`);
      records.end();
      if (report.good === 0 && !isInFolder) unreadable(file)(error);
      if (report.good === 0) report.bad++;
    }
    if (report.good + report.bad === 0) report.warnings.push(`${file} is empty`);
  }

  #add(record: unknown, { line, text }: Found, file: number, report: Report): void {
    const content = contentOf(record);
    if (typeof content === 'string') return this.leaveOut(file, line, content);
    report.good++;
    if ('archive' in content)
      return this.baselines.addSummary(content, `${report.file}, line ${line}`);
    const { stream, sequence, atMs, object, uid } = content;
    const baseline = this.baselines.nameOf(content, report.file);
    const hasAddress = this.#address !== undefined && namesAddress(record, text, this.#address);
    const head: Head = [object, uid, baseline, hasAddress, file, line];
    const key = [atMs, serviceNames.indexOf(stream), sequence, Number(baseline !== '')] as const;
    this.#sorter.add(key, JSON.stringify(head), text);
  }
}
