/**
 * Keeps a reader up to date on a collection: lists it, watches it, and starts again when needed.
 */
import { backoffMs } from '../../core/backoff.ts';
import { property, textOf } from '../../core/json.ts';
import type { Collection, KubeAnswer, KubeObject, WatchEvent } from '../../core/ports.ts';
import { sleep } from '../clock.ts';
import { type Api, noAnswer } from './api.ts';
import { withQuery } from './http.ts';
import type { Timing } from './options.ts';
import { kubeObject, openFeed, type Watched } from './watch.ts';

/**
 * Invariant: the reader has received every event up to `version`, so that a watch from there misses
 * nothing. Undefined = only a list can help.
 */
interface Position {
  version: string | undefined;
  /** Undefined until the server has said whether it serves the kind. */
  served: boolean | undefined;
  /** When the server last showed that it has reached `version`. */
  confirmedMs: number;
  /** Watches in a row that found no working server. */
  unserved: number;
  /** The version at which a steady watch was last cut. */
  cutAt?: string | undefined;
}

interface Reflected {
  readonly collection: Collection;
  readonly timing: Timing;
  readonly onTrouble: (sentence: string) => void;
  /** How long to wait while the kind is not served; `timing.absentMs` by default. */
  readonly absentWaitMs?: () => number;
}

/** The server cannot continue from the given version. */
const versionRefused: readonly number[] = [400, 404, 410, 504];

/**
 * After so many watches without a server, a list follows: etcd may have been restored meanwhile,
 * and have passed our version with other changes. A restarted server would demand the list anyway.
 */
const OUTAGE = 3;

/**
 * Yields the events of the collection until `signal` aborts; when it ends, no connection is left.
 * Never throws: problems are reported and retried.
 */
export async function* reflect(
  api: Api,
  what: Reflected,
  signal: AbortSignal,
): AsyncGenerator<readonly WatchEvent[], void, void> {
  const position: Position = { version: undefined, served: undefined, confirmedMs: 0, unserved: 0 };
  const pace = new RelistBackoff(what.timing, Math.random);
  while (!signal.aborted) {
    const step = position.version === undefined ? relist : follow;
    const waitMs = yield* step(api, what, position, pace, signal);
    await sleep(waitMs, signal);
  }
}

/** Lists once; returns how many milliseconds to wait before the next step. */
async function* relist(
  api: Api,
  what: Reflected,
  position: Position,
  pace: RelistBackoff,
  signal: AbortSignal,
): AsyncGenerator<readonly WatchEvent[], number, void> {
  const { collection, timing } = what;
  const listing = await listAll(api, collection, timing, signal);
  if (signal.aborted) return 0;
  if (listing.complete) {
    yield [{ kind: 'Replaced', collection, objects: listing.objects }];
    position.version = listing.version;
    position.served = true;
    position.confirmedMs = performance.now();
    position.unserved = 0;
    return 0;
  }
  if (listing.answer.status === 404) {
    if (position.served !== false) yield [{ kind: 'NotServed', collection }];
    position.served = false;
    return what.absentWaitMs?.() ?? timing.absentMs;
  }
  what.onTrouble(`${collection} cannot be listed: ${listing.answer.message}`);
  return listing.answer.status === 410 ? pace.expired() : pace.failed(listing.answer.retryAfterMs);
}

/** Watches until the watch is over; returns how many milliseconds to wait before the next step. */
async function* follow(
  api: Api,
  what: Reflected,
  position: Position,
  pace: RelistBackoff,
  signal: AbortSignal,
): AsyncGenerator<readonly WatchEvent[], number, void> {
  const { collection, timing } = what;
  const order = { collection, timing, version: position.version ?? '' };
  const feed = openFeed(api, order, signal);
  // Beside the watch, so that no event waits for it.
  const check = new AbortController();
  const restored = isRestored(api, what, position, check.signal);
  void restored.then((is) => (is ? feed.stop() : undefined));
  try {
    for (let batch = await feed.take(); batch !== undefined; batch = await feed.take()) {
      if (batch.watchEvents.length > 0) yield batch.watchEvents;
      if (batch.version !== position.version) position.confirmedMs = performance.now();
      position.version = batch.version;
    }
  } finally {
    check.abort();
    await feed.stop();
  }
  if (signal.aborted) return 0;
  if (!(await restored)) return afterWatch(what, position, pace, await feed.stop());
  what.onTrouble(`${collection} is older than version ${order.version}: was etcd restored?`);
  position.version = undefined;
  return pace.expired();
}

/**
 * Whether the server is behind us. It accepts a watch from a version that it has not reached, and
 * stays silent, just as when nothing changes.
 */
async function isRestored(
  api: Api,
  { collection, timing }: Reflected,
  position: Position,
  signal: AbortSignal,
): Promise<boolean> {
  const { version: ours = '', confirmedMs } = position;
  if (performance.now() - confirmedMs < timing.doubtMs) return false;
  const path = withQuery(collection, { limit: '1' });
  const { status, body } = await api.call({ method: 'GET', path }, signal);
  const theirs = textOf(property(body, 'metadata', 'resourceVersion'));
  if (status !== 200 || ![ours, theirs].every((version) => /^\d+$/.test(version))) return false;
  position.confirmedMs = performance.now();
  return BigInt(theirs) < BigInt(ours);
}

function afterWatch(
  what: Reflected,
  position: Position,
  pace: RelistBackoff,
  watched: Watched,
): number {
  const { ending, lastedMs } = watched;
  const steady = lastedMs >= what.timing.steadyMs;
  if (steady) pace.steady();
  if (ending.kind !== 'Refused') position.unserved = 0;
  if (ending.kind === 'Idle' || (ending.kind === 'Ended' && steady)) return 0;
  // A server that stops can cut its watches. The next watch shows whether another server answers.
  if (ending.kind === 'Cut' && steady && position.cutAt !== position.version) {
    position.cutAt = position.version;
    return pace.failed(0);
  }
  what.onTrouble(`the watch of ${what.collection} ${sentenceOfEnding(watched)}`);
  if (ending.kind === 'Cut' || ending.kind === 'Ended') return pace.failed(0);
  if (ending.kind === 'Refused') return afterRefusal(ending.answer, position, pace);
  position.version = undefined;
  return ending.kind === 'Error' ? pace.expired() : pace.failed(0);
}

function afterRefusal(answer: KubeAnswer, position: Position, pace: RelistBackoff): number {
  if (answer.status === 0 || answer.status >= 500) position.unserved += 1;
  if (position.unserved >= OUTAGE) position.version = undefined;
  if (!versionRefused.includes(answer.status)) return pace.failed(answer.retryAfterMs);
  position.version = undefined;
  return pace.expired();
}

function sentenceOfEnding({ ending, lastedMs }: Watched): string {
  switch (ending.kind) {
    case 'Ended':
    case 'Idle':
      return `ended after ${Math.round(lastedMs)} ms`;
    case 'Cut':
      return `was cut: ${ending.message}`;
    case 'Refused':
      return `was refused: ${ending.answer.message}`;
    case 'Error':
      return `failed: ${ending.code} ${ending.message}`;
    case 'Unreadable':
      return `returned an unreadable line: ${ending.line}`;
  }
}

// A complete and consistent list of a collection, page by page.

export type Listing =
  | { readonly complete: true; readonly objects: readonly KubeObject[]; readonly version: string }
  | { readonly complete: false; readonly answer: KubeAnswer };

/**
 * Without a resourceVersion the server answers from a quorum, and all pages show the version of
 * the first. One page that fails fails the list: half a collection would look like deletions.
 */
export async function listAll(
  api: Api,
  collection: Collection,
  { pageSize, listMs }: Timing,
  signal: AbortSignal,
): Promise<Listing> {
  const objects: KubeObject[] = [];
  const endMs = performance.now() + listMs;
  let next = '';
  for (;;) {
    const query = { limit: String(pageSize), ...(next === '' ? {} : { continue: next }) };
    const answer = await api.call({ method: 'GET', path: withQuery(collection, query) }, signal);
    const items = property(answer.body, 'items');
    const version = textOf(property(answer.body, 'metadata', 'resourceVersion'));
    if (answer.status !== 200) return { complete: false, answer };
    if (!Array.isArray(items) || version === '') {
      return { complete: false, answer: { ...answer, message: 'the answer is not a list' } };
    }
    for (const item of items) {
      const object = kubeObject(item);
      if (object !== undefined) objects.push(object);
    }
    next = textOf(property(answer.body, 'metadata', 'continue'));
    if (next === '') return { complete: true, objects, version };
    if (performance.now() >= endMs)
      return { complete: false, answer: noAnswer(`no last page within ${listMs} ms`) };
  }
}

interface PaceOptions {
  readonly backoffMs: number;
  readonly backoffCapMs: number;
}

export class RelistBackoff {
  readonly #options: PaceOptions;
  readonly #random: () => number;
  #failures = 0;
  #expired = false;

  constructor(options: PaceOptions, random: () => number) {
    this.#options = options;
    this.#random = random;
  }

  /** It has worked for a while. */
  steady(): void {
    this.#failures = 0;
    this.#expired = false;
  }

  /** Milliseconds to wait after a failure; never less than the server asked for. */
  failed(retryAfterMs: number): number {
    const { backoffMs: firstMs, backoffCapMs: longestMs } = this.#options;
    const waitMs = backoffMs({ firstMs, longestMs }, this.#failures, 1 - this.#random());
    this.#failures += 1;
    return Math.max(retryAfterMs, waitMs);
  }

  /**
   * Milliseconds to wait when the known version is too old (410): none, as a new list helps, unless
   * that has just been tried.
   */
  expired(): number {
    if (this.#expired) return this.failed(0);
    this.#expired = true;
    return 0;
  }
}
