/** A collection of the API server, watched: its objects now, and every write since the start. */
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { bodyOf } from '../controlplane/http.ts';
import type { Services } from '../controlplane/services.ts';
import { eventually } from '../controlplane/wait.ts';

export interface KubeObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly labels?: Readonly<Record<string, string>>;
  };
}

/** One write, as a watcher sees it. */
export interface Change<T> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: T;
}

/** After a lost connection. */
const reconnectMs = 50;

export class Watched<T extends KubeObject> {
  readonly objects = new Map<string, T>();
  /** Every change since the first list, oldest first. */
  readonly history: Change<T>[] = [];
  readonly path: string;
  readonly #plane: ControlPlane;
  readonly #stop = new AbortController();
  readonly #listeners = new Set<() => void>();
  #listed = false;
  #hasFailed = false;
  /** Of the last list or change. */
  #version = 0;

  constructor(plane: ControlPlane, path: string) {
    this.#plane = plane;
    this.path = path;
  }

  /** Resolves after the first list; watches until `stop`. */
  async start(): Promise<this> {
    const first = new Promise<void>((listed) => this.onChange(listed));
    void this.#follow();
    await first;
    return this;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** The first list has neither arrived nor failed, as it does for a kind that is not served. */
  get isStarting(): boolean {
    return !this.#listed && !this.#hasFailed;
  }

  /** Whether it runs, and has not reached this version of its collection yet. */
  isBehind(resourceVersion: string): boolean {
    return this.#listed && !this.#stop.signal.aborted && this.#version < Number(resourceVersion);
  }

  /** Calls back after each change; the result unsubscribes. */
  onChange(callback: () => void): () => void {
    this.#listeners.add(callback);
    return () => this.#listeners.delete(callback);
  }

  async #follow(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      try {
        await this.#watch(await this.#list());
      } catch {
        // The server is down or closed the connection: tests do this to it.
        this.#hasFailed = true;
      }
      await sleep(reconnectMs);
    }
  }

  async #list(): Promise<string> {
    const list = await this.#plane.api.get(this.path);
    const names = new Set<string>();
    for (const object of list.items as T[]) {
      names.add(object.metadata.name);
      const known = this.objects.get(object.metadata.name);
      const type = known === undefined ? 'ADDED' : 'MODIFIED';
      if (known?.metadata.resourceVersion !== object.metadata.resourceVersion)
        this.#record({ type, object });
    }
    for (const [name, object] of this.objects)
      if (!names.has(name)) this.#record({ type: 'DELETED', object });
    this.#listed = true;
    this.#version = Number(list.metadata.resourceVersion);
    this.#notify();
    return list.metadata.resourceVersion;
  }

  #record(change: Change<T>): void {
    const { name } = change.object.metadata;
    if (change.type === 'DELETED') this.objects.delete(name);
    else this.objects.set(name, change.object);
    if (this.#listed) this.history.push(change);
  }

  #notify(): void {
    for (const notify of this.#listeners) notify();
  }

  #watch(version: string): Promise<void> {
    const { server, token, ca } = this.#plane;
    const url = new URL(`${this.path}?watch=1&resourceVersion=${version}`, server);
    const headers = { authorization: `Bearer ${token}` };
    return new Promise((resolve, reject) => {
      const sent = request(url, { ca, headers, signal: this.#stop.signal }, (response) => {
        createInterface({ input: response })
          .on('line', (line) => this.#read(line))
          .on('error', reject)
          .on('close', resolve);
        response.on('error', reject);
      });
      sent.on('error', reject);
      sent.end();
    });
  }

  #read(line: string): void {
    const { type, object } = JSON.parse(line);
    if (!['ADDED', 'MODIFIED', 'DELETED'].includes(type)) return;
    this.#record({ type, object });
    this.#version = Number(object.metadata.resourceVersion);
    this.#notify();
  }
}

/** Waits for a change that makes `isSo` true; `snapshot` explains a failure. */
export async function untilChanged(
  watches: Iterable<Pick<Watched<KubeObject>, 'onChange'>>,
  what: string,
  isSo: () => boolean,
  { withinMs, snapshot }: { readonly withinMs: number; readonly snapshot: () => string },
): Promise<void> {
  if (isSo()) return;
  const unsubscribe: (() => void)[] = [];
  let timer: NodeJS.Timeout | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      const check = (): void => {
        if (isSo()) resolve();
      };
      for (const watched of watches) unsubscribe.push(watched.onChange(check));
      const late = (): void => reject(new Error(`"${what}" is not so: ${snapshot()}`));
      timer = setTimeout(late, withinMs);
    });
  } finally {
    clearTimeout(timer);
    for (const end of unsubscribe) end();
  }
}

/** How many writes each collection and each stream of the log has had. */
export type WriteCounts = Readonly<Record<string, number>>;

interface Counted {
  readonly services?: Services;
  writeCounts(): Promise<WriteCounts>;
  snapshot(): string;
}

/** A pause of a process, however long, counts as one step of quiet. */
const QUIET_STEP_MS: number = 100;

/** Waits until nothing has been written while each component has been running for `ms`. */
export async function untilCountsRest(system: Counted, ms: number): Promise<WriteCounts> {
  let before = await system.writeCounts();
  const waiting = { everyMs: 0, detail: () => `: ${JSON.stringify(before)}${system.snapshot()}` };
  return eventually('nothing is written', waiting, async () => {
    for (let leftMs = ms; leftMs > 0; leftMs -= QUIET_STEP_MS) {
      await sleep(Math.min(leftMs, QUIET_STEP_MS));
      const running = system.services?.all ?? [];
      await Promise.all(running.map(({ healthUrl }) => bodyOf(`${healthUrl}/healthz`)));
    }
    const earlier = before;
    before = await system.writeCounts();
    return isDeepStrictEqual(before, earlier) && before;
  });
}

/** Throws an error that says what was written, followed by the snapshot. */
export function assertSameCounts(now: WriteCounts, before: WriteCounts, snapshot: string): void {
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  const changes = names
    .filter((name) => now[name] !== before[name])
    .map((name) => `${name} from ${before[name]} to ${now[name]}`);
  if (changes.length > 0) throw new Error(`there were writes: ${changes.join(', ')}${snapshot}`);
}
