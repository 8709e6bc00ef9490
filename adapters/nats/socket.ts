/** Sockets to NATS servers. A machine that loses power closes none, and may take DNS with it. */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { createConnection, type LookupFunction, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/** How long DNS may take where it has answered before. Its own retry comes after 5 s. */
const LOOKUP_MS = 100;
const PING_MS = 250;

type Resolve = (host: string) => Promise<LookupAddress[]>;

/** Resolves the names of servers, and falls back on their last addresses. */
export class AddressCache {
  readonly #known = new Map<string, LookupAddress[]>();
  readonly #resolve: Resolve;

  constructor(resolve: Resolve = (host) => lookup(host, { all: true })) {
    this.#resolve = resolve;
  }

  addressesOf(host: string): Promise<LookupAddress[]> {
    const known = this.#known.get(host);
    const fresh = this.#resolve(host).then((addresses) => {
      this.#known.set(host, addresses);
      return addresses;
    });
    if (known === undefined) return fresh;
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(known), LOOKUP_MS);
      void fresh.then(resolve, () => resolve(known)).finally(() => clearTimeout(timer));
    });
  }

  /** Looks up servers that may be needed later. */
  refresh(urls: readonly string[]): void {
    for (const url of urls) {
      const host = URL.parse(url)?.hostname ?? '';
      if (/^[\w.-]+$/.test(host)) this.addressesOf(host).catch(() => {});
    }
  }
}

/** Begins to connect; the socket reports a failure as its `error`. */
export function openSocket(host: string, port: number, cache: AddressCache): Socket {
  const cached: LookupFunction = (name, _, done) => {
    cache.addressesOf(name).then(
      (addresses) => done(null, addresses),
      (error: NodeJS.ErrnoException) => done(error, []),
    );
  };
  return createConnection({ host, port, lookup: cached, autoSelectFamily: true, noDelay: true });
}

/** After how much silence a server is pinged, and after how many pings it counts as dead. */
export const silences = {
  usual: { quietMs: PING_MS, pings: 5 },
  withLease: { quietMs: 1_100, pings: 3 },
} as const;

export interface Silence {
  readonly quietMs: number;
  readonly pings: number;
}

/** The first ping may take this long to be answered. */
export const silenceOf = (ms: number): Silence => ({
  quietMs: PING_MS,
  pings: Math.ceil(ms / PING_MS),
});

/**
 * Any data counts as an answer, because on a slow link the answer to a ping waits behind it. Pings
 * are counted instead of time, so that a pause of this process is not taken for silence.
 */
export function destroyWhenSilent(
  socket: Duplex,
  { quietMs, pings }: Silence,
  ping: () => void,
): void {
  let sent = 0;
  // A ping before the login would be refused for good.
  let hasAnswered = false;
  let timer = setTimeout(ask, quietMs).unref();
  function ask(): void {
    if (socket.destroyed) return;
    if (sent++ === pings) return void socket.destroy(new Error('the server is silent'));
    if (hasAnswered) ping();
    timer = setTimeout(ask, PING_MS).unref();
  }
  socket.on('data', () => {
    sent = 0;
    hasAnswered = true;
    clearTimeout(timer);
    timer = setTimeout(ask, quietMs).unref();
  });
}
