/** The syntax of a document, from js-yaml. A node is the index of its event. */
import {
  EVENT_ID,
  type Event,
  getScalarValue,
  parseEvents,
  SCALAR_STYLE,
  YAMLException,
} from 'js-yaml';
import { MOST, type Position, type Source, YamlError } from './source.ts';

const types = {
  [EVENT_ID.SCALAR]: 'scalar',
  [EVENT_ID.SEQUENCE]: 'list',
  [EVENT_ID.MAPPING]: 'mapping',
  [EVENT_ID.ALIAS]: 'alias',
  [EVENT_ID.DOCUMENT]: 'other',
  [EVENT_ID.POP]: 'other',
} as const;

interface Entry {
  /** The value itself if it has no key. */
  readonly key: number;
  readonly value: number;
  /** False if this is only the nearest parent. */
  readonly isExact: boolean;
}

/** A part of a source, as it was parsed. */
interface Parsed {
  readonly text: string;
  readonly events: readonly Event[];
  positionOf(offset: number): Position;
}

export class Tree {
  readonly root = 1;
  readonly #parsed: Parsed;
  /** For each node, the index after its last event. */
  readonly #ends: Int32Array;
  readonly #targets = new Map<number, number>();

  constructor(parsed: Parsed) {
    this.#parsed = parsed;
    const { events, text } = parsed;
    this.#ends = new Int32Array(events.length);
    const open: number[] = [];
    const anchors = new Map<string, number>();
    events.forEach((event, node) => {
      if (event.type === EVENT_ID.POP) return void (this.#ends[open.pop() ?? 0] = node + 1);
      if (event.type === EVENT_ID.SCALAR || event.type === EVENT_ID.ALIAS)
        this.#ends[node] = node + 1;
      else open.push(node);
      if (event.type === EVENT_ID.DOCUMENT || event.anchorStart < 0) return;
      const name = text.slice(event.anchorStart, event.anchorEnd);
      if (event.type !== EVENT_ID.ALIAS) return void anchors.set(name, node);
      const target = anchors.get(name) ?? this.fail('this alias has no anchor above it', node);
      if (open.includes(target)) this.fail(`the alias *${name} is inside its own anchor`, node);
      this.#targets.set(node, target);
    });
    // kubectl would drop it without a word.
    const next = this.#ends[0] ?? 0;
    if (next < events.length) this.fail('a document after "..." must begin with ---', next + 1);
  }

  typeOf(node: number): (typeof types)[keyof typeof types] {
    return types[this.#parsed.events[node]?.type ?? EVENT_ID.POP];
  }

  /** The anchor of an alias; any other node itself. */
  targetOf(node: number): number {
    return this.#targets.get(node) ?? node;
  }

  /** The items of a list, or keys and values in turn. */
  childrenOf(node: number): number[] {
    const children: number[] = [];
    const last = (this.#ends[node] ?? 0) - 1;
    for (let child = node + 1; child < last; child = this.#ends[child] ?? last)
      children.push(child);
    return children;
  }

  /** '' unless it is a scalar. */
  textOf(node: number): string {
    const event = this.#parsed.events[node];
    return event?.type === EVENT_ID.SCALAR ? getScalarValue(this.#parsed.text, event) : '';
  }

  isPlain(node: number): boolean {
    const event = this.#parsed.events[node];
    return event?.type === EVENT_ID.SCALAR && event.style === SCALAR_STYLE.PLAIN;
  }

  /** `!!str`, or ''. */
  tagOf(node: number): string {
    const event = this.#parsed.events[node];
    if (event?.type !== EVENT_ID.SCALAR || event.tagStart < 0) return '';
    return this.#parsed.text.slice(event.tagStart, event.tagEnd);
  }

  entryAt(path: readonly (string | number)[]): Entry {
    let entry: Entry = { key: this.root, value: this.root, isExact: true };
    for (const step of path) {
      const children = this.childrenOf(entry.value);
      const isList = this.typeOf(entry.value) === 'list';
      const at = isList
        ? Number(step)
        : children.findLastIndex((key, index) => index % 2 === 0 && this.textOf(key) === step);
      const [key, value] = [children[at], children[isList ? at : at + 1]];
      if (key === undefined || value === undefined) return { ...entry, isExact: false };
      entry = { key, value, isExact: true };
    }
    return entry;
  }

  /** An empty value has the position of what is before it. */
  positionOf(node: number): Position {
    const { events, positionOf } = this.#parsed;
    const offset = offsetOf(events[node]);
    return offset >= 0 || node <= 0 ? positionOf(Math.max(0, offset)) : this.positionOf(node - 1);
  }

  fail(message: string, node: number): never {
    throw new YamlError(message, this.positionOf(node));
  }
}

function offsetOf(event: Event | undefined): number {
  if (event?.type === EVENT_ID.ALIAS) return event.anchorStart - 1;
  if (event?.type !== EVENT_ID.SCALAR) return event && 'start' in event ? event.start : -1;
  const { style, valueStart } = event;
  const isQuoted = style === SCALAR_STYLE.SINGLE_QUOTED || style === SCALAR_STYLE.DOUBLE_QUOTED;
  return valueStart - Number(isQuoted);
}

/** `bareSeparators`: only a comment may follow `---` on its line, as for kubectl. */
export function* treesOf(source: Source, bareSeparators: boolean, work: Work): Generator<Tree> {
  const starts = source.starts();
  for (const [index, start] of starts.entries()) {
    const text = source.text.slice(start, starts[index + 1]);
    if (bareSeparators && /^---[ \t]*[^#\s]/.test(text))
      source.fail('only a comment may follow --- on its line', start);
    // Nothing but comments and directives.
    if (!/^[ \t]*[^\s#%]/m.test(text)) continue;
    yield new Tree(parse(text, source, start, work));
  }
}

/** Characters of one file that may be parsed again after a line was indented. */
const MOST_REPARSED = 50_000_000;

interface Work {
  left: number;
}

export const newWork = (): Work => ({ left: MOST_REPARSED });

const INDENT = ' '.repeat(16);

/**
 * Inside brackets and quotes kubectl ignores indentation, where YAML 1.2 demands it. Such lines are
 * indented for the parser.
 */
function parse(given: string, source: Source, start: number, work: Work): Parsed {
  const inserted: number[] = [];
  const positionOf = (offset: number): Position => {
    const undo = (at: number, line: number): number =>
      at < line ? at : Math.max(line, at - INDENT.length);
    return source.positionOf(start + inserted.reduceRight(undo, offset));
  };
  for (let text = given; ;) {
    try {
      return { text, events: parseEvents(text, { maxDepth: MOST.depth }), positionOf };
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      const offset = Math.min(error.mark?.position ?? 0, text.length);
      work.left -= text.length;
      if (error.reason !== 'deficient indentation' || offset === text.length || work.left < 0)
        throw new YamlError(causeOf(error.reason, text, offset), positionOf(offset));
      const line = text.lastIndexOf('\n', offset - 1) + 1;
      inserted.push(line);
      text = text.slice(0, line) + INDENT + text.slice(line);
    }
  }
}

function causeOf(reason: string, text: string, offset: number): string {
  const isAtEnd = offset === text.length;
  const around = text.slice(Math.max(0, offset - 200), offset + 200);
  if (around.includes('\u00a0')) return `${reason}; a no-break space is near this place`;
  if (text.startsWith('```', offset)) return 'this is a fence of Markdown; remove it';
  if (reason.includes('maxDepth')) return `values are nested more than ${MOST.depth} deep`;
  if (reason.startsWith('null byte'))
    return 'this is not text, or UTF-16 without a byte order mark';
  return isAtEnd && reason === 'deficient indentation'
    ? 'a bracket or quote is not closed'
    : reason;
}
