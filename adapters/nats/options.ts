/** How to connect to the log. */
import type { Duplex } from 'node:stream';
import type { TraceHook } from '../otlp/tracing.ts';
import type { Limits } from './stream-limits.ts';

export interface LogOptions {
  /** `nats://host:4222`, one or several of the same cluster. */
  readonly servers: readonly string[];
  /** The servers are tried in their order, not in a random one. */
  readonly isOrdered?: boolean;
  /** The name of the connection on the server, and the prefix of its inboxes. */
  readonly name: string;
  /** The first token of every subject; `sluice` by default. */
  readonly prefix?: string;
  /** Copies of each stream that is created; 1 by default. */
  readonly replicas?: 1 | 3;
  /** Whether missing streams are created, or waited for. */
  readonly makes?: boolean;
  readonly limits?: Limits | undefined;
  /** Whether a lease is answered on this connection each second, which saves the pings. */
  readonly hasLease?: boolean;
  /** Adds the header `traceparent` to messages, and reads it. */
  readonly trace?: TraceHook | undefined;
  readonly user?: string;
  readonly password?: string;
  readonly token?: string;
  /** Path of a `.creds` file. */
  readonly credentials?: string;
  /** Paths of PEM files; without an authority those of the system are trusted. */
  readonly tls?: Tls;
  /** The first certificate of another authority ends the attempts, with UnknownAuthority. */
  readonly needsTrust?: boolean;
  /** Opens the stream of each connection, instead of a TCP connection to one of the servers. */
  readonly dial?: () => Promise<Duplex>;
  /** For a client whose link may be slow: how long a step of a handshake, or a ping, may take. */
  readonly stepMs?: number;
  /** Called with the reason of each attempt that failed; another one follows. */
  readonly onFailure?: (reason: string) => void;
  /** Called with the reason for each message of the log that is ignored. */
  readonly onIgnored?: (why: string) => void;
  /** Ends the attempts. One that has begun goes on while the server answers. */
  readonly signal?: AbortSignal;
}

export class UnknownAuthority extends Error {
  override readonly name = 'UnknownAuthority';
}

export interface Tls {
  /** The text of a PEM file, instead of its path. */
  readonly ca?: string;
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

/**
 * By default, the client would give up after ten attempts. Its timeout covers a whole attempt, so
 * it is only the last resort: the limit for each step ends an attempt whose packets are lost.
 */
export const patience = {
  maxReconnectAttempts: -1,
  reconnectTimeWait: 500,
  reconnectJitter: 200,
  timeout: 60_000,
} as const;

/** How long a server may take for its greeting, and then for TLS. */
export const MAX_STEP_MS: number = 3_000;

/**
 * Each login has its own prefix, so that the server's permissions keep others from reading answers.
 */
export function inboxPrefixOf({ name }: LogOptions): string {
  return `_INBOX_${name.replaceAll(/[^a-zA-Z0-9_-]/g, '_')}`;
}

/** Atomic batches came with nats-server 2.12 (ADR-50 of NATS). */
export function knowsBatches(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > 2 || (major === 2 && minor >= 12);
}
