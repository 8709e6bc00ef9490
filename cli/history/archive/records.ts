/** Splits a file into the entries of a log system, and takes Sluice's records out of each. */
import { parseJson, property } from '../../../core/json.ts';
import { isRecord, MAX_RECORD_LENGTH, parseRecord } from './format.ts';
import { type Found, Scanner } from './scanner.ts';

/** A longer line is scanned in parts, because it may be an array of any length. */
const PART_LENGTH = 2 ** 20;
const SAMPLE_LENGTH = 16_384;
const DAMAGED = 'it is damaged, or is not JSON';

const otherForms: readonly (readonly [RegExp, string])[] = [
  [
    /\d\d:\d\d\.\d{3} {2}(watcher|assigner|bgp|aws-sync|publisher) /,
    'it is the text form of an event; only "tail -o json" has its content',
  ],
  [/\bevent[._]kind\b/, 'its fields were flattened; export the original line instead'],
  [/^\S+ stdout P /, 'the container runtime has split it; read it with kubectl logs'],
  [/^"?apiVersion"?:|^\{\s*"apiVersion"/, 'it is a Kubernetes object, which "why --from" reads'],
  [/^(---|time: )/, 'it is YAML; convert it to JSON'],
];

export interface RecordReader {
  readonly take: (record: unknown, found: Found) => void;
  readonly leaveOut: (line: number, why: string) => void;
}

/** An entry is one line, or the lines of an indented object. */
interface Entry {
  readonly line: number;
  readonly scanner: Scanner;
  sample: string;
  hasRecord: boolean;
}

export class Records {
  /** The number of the line that is being read. */
  line: number = 1;
  readonly #reader: RecordReader;
  #rest = '';
  #isInLine = false;
  #entry: Entry | undefined;

  constructor(reader: RecordReader) {
    this.#reader = reader;
  }

  write(chunk: string): void {
    for (const [index, part] of chunk.split('\n').entries()) {
      if (index > 0) this.#endLine();
      this.#rest += part;
    }
    if (this.#rest.length > PART_LENGTH) this.#scan();
  }

  end(): void {
    this.#endLine();
    this.#endEntry();
  }

  #endLine(): void {
    if (this.#rest !== '' && !this.#takePlainLine()) this.#scan();
    this.#entry?.scanner.endLine();
    if (this.#entry?.scanner.isInObject === false) this.#endEntry();
    this.#rest = '';
    this.#isInLine = false;
    this.line++;
  }

  /** Most lines end with a whole record, and need no scan. */
  #takePlainLine(): boolean {
    const start = this.#rest.indexOf('{"');
    if (start < 0 || this.#entry !== undefined || !this.#rest.trimEnd().endsWith('}')) return false;
    const text = this.#rest.slice(start);
    const record = parseRecord(text);
    if (!isRecord((key) => property(record, key) !== undefined)) return false;
    this.#reader.take(record, { line: this.line, text });
    return true;
  }

  #scan(): void {
    const continues = this.#isInLine || /^[\s"}\]]/.test(this.#rest);
    if (!continues) this.#endEntry();
    this.#entry ??= this.#newEntry();
    const text = this.#isInLine ? this.#rest : withoutCsvQuotes(this.#rest);
    this.#entry.sample += text.slice(0, SAMPLE_LENGTH - this.#entry.sample.length);
    this.#entry.scanner.write(text, this.line);
    this.#rest = '';
    this.#isInLine = true;
  }

  #newEntry(): Entry {
    const scanner = new Scanner((found) => {
      entry.hasRecord = true;
      const record = parseRecord(found.text);
      if (record === undefined) this.#reader.leaveOut(found.line, DAMAGED);
      else this.#reader.take(record, found);
    });
    const entry: Entry = { line: this.line, scanner, sample: '', hasRecord: false };
    return entry;
  }

  #endEntry(): void {
    const entry = this.#entry;
    if (entry === undefined) return;
    this.#entry = undefined;
    entry.scanner.end();
    if (entry.hasRecord || /^[\s[\],]*$/.test(entry.sample)) return;
    this.#reader.leaveOut(entry.line, whatItIs(entry));
  }
}

/** CSV doubles the quotes in a cell. */
function withoutCsvQuotes(line: string): string {
  const start = line.indexOf('{');
  const isCell = start > 0 && /^\{""\w/.test(line.slice(start, start + 4));
  return isCell ? line.slice(start).replaceAll('""', '"') : line;
}

function whatItIs({ sample, scanner }: Entry): string {
  const form = otherForms.find(([pattern]) => pattern.test(sample));
  if (form !== undefined) return form[1];
  if (scanner.length > MAX_RECORD_LENGTH) return `it has more than ${MAX_RECORD_LENGTH} characters`;
  const object = sample.slice(sample.indexOf('{'), sample.lastIndexOf('}') + 1);
  const isWhole = scanner.length > sample.length || parseJson(object) !== undefined;
  return isWhole && !scanner.isInObject ? 'it is not a Sluice event' : DAMAGED;
}
