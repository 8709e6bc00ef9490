/** The adapter to YAML: text to plain values with positions, and back. */
import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  stringify,
  visit,
} from 'yaml';

/** A place in a text, counted from 1 as editors do. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** The text is invalid, or has a duplicate key. */
export class YamlError extends Error {
  override readonly name = 'YamlError';
  readonly position: Position;

  constructor(message: string, position: Position) {
    super(message);
    this.position = position;
  }
}

export type Path = readonly (string | number)[];

/** One document of a file. */
export interface YamlDocument {
  /** Plain JSON values. */
  readonly value: unknown;
  /** The position of the value at a path, or of its nearest existing parent. */
  positionOf(path: Path): Position;
  /** The position of the key at a path, or of the value if it has no key. */
  keyPositionOf(path: Path): Position;
  /** A single value as it is written: `1.10`, `True`. Undefined behind an alias. */
  spellingOf(path: Path): string | undefined;
}

/**
 * The documents of a file, `---` between them; empty ones are left out. Throws YamlError on the
 * first error, duplicate keys among them: of two, a reader would not know which one counts.
 */
export function parseYamlDocuments(text: string): YamlDocument[] {
  const lines = new LineCounter();
  const at = (offset: number): Position => {
    const { line, col } = lines.linePos(offset);
    return { line, column: col };
  };
  const documents: YamlDocument[] = [];
  // kubectl reads `<<: *anchor`, too.
  const options = { lineCounter: lines, prettyErrors: false, merge: true };
  // YAML allows a carriage return alone as a line break, but the library does not.
  for (const document of parseAllDocuments(text.replace(/\r(?!\n)/g, '\n'), options)) {
    const [error] = document.errors;
    if (error !== undefined) throw new YamlError(error.message, at(error.pos[0]));
    const value = valueOf(document, at);
    if (value === null || value === undefined) continue;
    documents.push({
      value,
      positionOf: (path) => at(offsetOf(entryAt(document, path).value)),
      keyPositionOf: (path) => {
        const entry = entryAt(document, path);
        return at(offsetOf(entry.key ?? entry.value));
      },
      spellingOf: (path) => {
        const { value: node, isExact } = entryAt(document, path);
        return isExact && isScalar(node) ? node.source : undefined;
      },
    });
  }
  return documents;
}

const offsetOf = (node: unknown): number => (isNode(node) ? (node.range?.[0] ?? 0) : 0);

/** The library finds wrong aliases only while it makes the value, and names no position. */
function valueOf(document: Document, at: (offset: number) => Position): unknown {
  visit(document, {
    Alias: (_, alias, parents) => {
      const target = alias.resolve(document);
      if (target !== undefined && !parents.includes(target)) return;
      const why = target === undefined ? 'has no anchor above it' : 'is inside its own anchor';
      throw new YamlError(`the alias *${alias.source} ${why}`, at(offsetOf(alias)));
    },
  });
  try {
    return document.toJS();
  } catch (error) {
    throw new YamlError((error as Error).message, at(offsetOf(document.contents)));
  }
}

interface Entry {
  readonly key: unknown;
  readonly value: unknown;
  /** False if this is only the nearest parent. */
  readonly isExact: boolean;
}

function entryAt(document: Document, path: Path): Entry {
  let entry: Entry = { key: undefined, value: document.contents, isExact: true };
  for (const step of path) {
    const next = childOf(entry.value, step);
    if (next === undefined) return { ...entry, isExact: false };
    entry = { key: next.key, value: next.value ?? next.key, isExact: true };
  }
  return entry;
}

function childOf(node: unknown, step: string | number): Omit<Entry, 'isExact'> | undefined {
  if (isMap(node)) return node.items.find(({ key }) => isScalar(key) && String(key.value) === step);
  const value = isSeq(node) ? node.items[Number(step)] : undefined;
  return value === undefined ? undefined : { key: undefined, value };
}

/** The value of a text with one document; undefined when it is empty. Throws YamlError. */
export function parseYaml(text: string): unknown {
  const documents = parseYamlDocuments(text);
  if (documents.length > 1) throw new YamlError('one document expected', { line: 1, column: 1 });
  return documents[0]?.value;
}

/** Characters that only double quotes can escape. */
const invisible = /[\p{Cf}\p{Zl}\p{Zp}\x7f-\x9f]/gu;

/**
 * Plain JSON values as YAML text, two spaces deep, long lines unbroken. What a reader would not see
 * is escaped.
 */
export function stringifyYaml(value: unknown, version: '1.1' | '1.2' = '1.2'): string {
  const text = stringify(value, { lineWidth: 0, version });
  if (text.search(invisible) < 0) return text;
  const quoted = { defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' } as const;
  return stringify(value, { lineWidth: 0, ...quoted }).replace(invisible, (letter) =>
    letter.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}
