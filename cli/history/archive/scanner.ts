/** Finds Sluice's records in text of any length, by its braces and quotes. */
import { parseJson, textOf } from '../../../core/json.ts';
import { isRecord, MAX_RECORD_LENGTH, recordKeys } from './format.ts';

const MAX_DEPTH = 100;
/** Each collector may put the JSON that it gets into a string. */
const MAX_QUOTINGS = 4;
const MAX_KEY_LENGTH = 10;

export interface Found {
  /** The line in which the record begins. */
  readonly line: number;
  readonly text: string;
}

interface OpenObject {
  readonly start: number;
  readonly line: number;
  /** It has those of its keys that tell a record. */
  readonly keys: Set<string>;
}

const isOurs = ({ keys }: OpenObject): boolean => isRecord((key) => keys.has(key));

export class Scanner {
  /** So many characters were written. */
  length: number = 0;
  readonly #take: (found: Found) => void;
  readonly #quotings: number;
  readonly #open: OpenObject[] = [];
  /** The text is kept as far back as a record can begin. */
  #parts: { readonly start: number; readonly text: string }[] = [];
  /** Text inside an event may come from a tenant. So a record waits for the end of its wrapper. */
  #waiting: (Found & { readonly start: number })[] = [];
  #stringStart: number | undefined;
  #escapedAt = -1;
  #key = '';

  constructor(take: (found: Found) => void, quotings: number = 0) {
    this.#take = take;
    this.#quotings = quotings;
  }

  get isInObject(): boolean {
    return this.#open.length > 0;
  }

  /** Takes a line, or the next part of one. */
  write(text: string, line: number): void {
    const start = this.length;
    this.#parts.push({ start, text });
    this.length += text.length;
    for (let index = 0; index < text.length; index++) {
      const letter = text[index];
      const at = start + index;
      if (this.#stringStart !== undefined) {
        if (at === this.#escapedAt) continue;
        if (letter === '\\') this.#escapedAt = at + 1;
        else if (letter === '"') this.#endString(this.#stringStart, at + 1, line);
      } else if (letter === '"') this.#stringStart = at;
      else if (letter === ':' && recordKeys.has(this.#key)) this.#open.at(-1)?.keys.add(this.#key);
      else if (letter === '{') this.#beginObject(at, line);
      else if (letter === '}') this.#endObject(at + 1);
    }
    const oldest = this.length - MAX_RECORD_LENGTH;
    if ((this.#parts[0]?.start ?? 0) < oldest - MAX_RECORD_LENGTH) this.#release(oldest);
  }

  /** No string of JSON continues in the next line. */
  endLine(): void {
    this.#stringStart = undefined;
  }

  end(): void {
    this.#release(Infinity);
  }

  #release(before: number): void {
    const unfinished = this.#open.find((one) => isOurs(one) || one.keys.has('causes'));
    if (unfinished !== undefined) this.#dropInside(unfinished);
    for (const found of this.#waiting) if (found.start < before) this.#take(found);
    this.#waiting = this.#waiting.filter(({ start }) => start >= before);
    this.#parts = this.#parts.filter(({ start, text }) => start + text.length > before);
  }

  #dropInside(object: OpenObject): void {
    this.#waiting.length = this.#waiting.findLastIndex(({ start }) => start < object.start) + 1;
  }

  #beginObject(start: number, line: number): void {
    if (this.#open.length === MAX_DEPTH) this.#open.shift();
    this.#open.push({ start, line, keys: new Set() });
  }

  #endObject(end: number): void {
    const object = this.#open.pop();
    if (object === undefined || !isOurs(object)) return;
    this.#dropInside(object);
    const { start, line } = object;
    if (end - start > MAX_RECORD_LENGTH) return;
    this.#waiting.push({ start, line, text: this.#slice(start, end) });
  }

  #endString(start: number, end: number, line: number): void {
    this.#stringStart = undefined;
    this.#key = end - start <= MAX_KEY_LENGTH ? this.#slice(start + 1, end - 1) : '';
    const hasEscapes = this.#escapedAt > start;
    if (!hasEscapes || this.#quotings === MAX_QUOTINGS || end - start > MAX_RECORD_LENGTH) return;
    const wait = (found: Found): void => void this.#waiting.push({ ...found, start });
    const inner = new Scanner(wait, this.#quotings + 1);
    inner.write(textOf(parseJson(this.#slice(start, end))), line);
    inner.end();
  }

  #slice(from: number, to: number): string {
    let result = '';
    for (let index = this.#parts.length - 1; index >= 0; index--) {
      const { start = 0, text = '' } = this.#parts[index] ?? {};
      result = text.slice(Math.max(0, from - start), to - start) + result;
      if (start <= from) break;
    }
    return result;
  }
}
