/** The text of a file, its positions, and where its documents begin. */

/** A place in a text, counted from 1 as editors do. */
export interface Position {
  readonly file?: string;
  readonly line: number;
  readonly column: number;
}

/** `web.yaml:14:7`. */
export const placeText = ({ file, line, column }: Position, usual = ''): string =>
  `${file ?? usual}:${line}:${column}`;

/** The text is invalid, or exceeds a limit. */
export class YamlError extends Error {
  override readonly name = 'YamlError';
  readonly position: Position;

  constructor(message: string, position: Position) {
    super(message);
    this.position = position;
  }
}

/** The limits of one file (docs/reference/limits.md). */
export const MOST = { depth: 100, values: 8_000_000, repeatedValues: 1_000_000 } as const;

export class Source {
  readonly text: string;
  readonly #file: string | undefined;
  #lineStarts: number[] | undefined;

  constructor(text: string, file?: string) {
    // Files that were joined have a byte order mark at the start of each part.
    this.text = text.replace(/\r(?!\n)/g, '\n').replace(/^\uFEFF/gm, '');
    this.#file = file;
  }

  positionOf(offset: number): Position {
    this.#lineStarts ??= lineStartsOf(this.text);
    const starts = this.#lineStarts;
    let [low, high] = [0, starts.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((starts[middle] ?? 0) <= offset) low = middle;
      else high = middle - 1;
    }
    const position = { line: low + 1, column: offset - (starts[low] ?? 0) + 1 };
    return this.#file === undefined ? position : { file: this.#file, ...position };
  }

  fail(message: string, offset: number): never {
    throw new YamlError(message, this.positionOf(offset));
  }

  /** The offsets at which documents begin. Throws before a parser would run out of memory. */
  starts(): readonly number[] {
    const { text } = this;
    const value = /[,[{]|[-:?]\s/g;
    for (let values = 0; text.length > MOST.values && value.test(text); )
      if (++values > MOST.values)
        this.fail(`the file has more than ${MOST.values} values`, value.lastIndex);
    const stream = /^\s*\{\s*"/.test(text) ? jsonStarts(text) : undefined;
    if (stream !== undefined) return stream;
    return [0, ...text.matchAll(/(?<=\n)---(?=\s|$)/g).map(({ index }) => index)];
  }
}

function lineStartsOf(text: string): number[] {
  const starts = [0];
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) starts.push(at + 1);
  return starts;
}

/** Where each object of a stream begins, as `jq` prints it; undefined if YAML is between them. */
function jsonStarts(text: string): readonly number[] | undefined {
  const starts: number[] = [];
  let depth = 0;
  let isQuoted = false;
  for (let at = 0; at < text.length; at++) {
    const letter = text[at] ?? '';
    if (isQuoted) {
      if (letter === '\\') at++;
      else if (letter === '"') isQuoted = false;
    } else if (letter === '{') {
      if (depth++ === 0) starts.push(at);
    } else if (depth === 0) {
      if (letter > ' ') return undefined;
    } else if (letter === '}') depth--;
    else if (letter === '"') isQuoted = true;
  }
  return starts;
}
