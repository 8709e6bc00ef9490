/** Where the Kubernetes API is, how requests are authorized, and their time limits. */
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { Collection, KubeAnswer } from '../../core/ports.ts';

/**
 * The value of the `authorization` header. `fresh` = the server has just refused the last one.
 * Undefined = a client certificate is used instead.
 */
export type Authorization = (fresh: boolean) => Promise<string | undefined>;

export class ExpiredLogin extends Error {
  override readonly name = 'ExpiredLogin';
}

export interface Timing {
  /** The limit for a request, or for one page of a list. */
  readonly deadlineMs: number;
  /** The limit for a call on a pooled connection, which may be dead, and for a new connection. */
  readonly answerMs: number;
  /** The limit for all pages of a list. */
  readonly listMs: number;
  /** The server ends each watch after this time, or up to twice that: a sign of life. */
  readonly watchSeconds: number;
  /** A watch that was silent for this long has a dead connection. */
  readonly silenceMs: number;
  /** A version that has not advanced for this long is compared with the server's. */
  readonly doubtMs: number;
  /** The pause after the first failure; it doubles with each further one, up to the cap. */
  readonly backoffMs: number;
  readonly backoffCapMs: number;
  /** A watch that ended earlier counts as a failure. */
  readonly steadyMs: number;
  /** How often to check for a kind that is not served. */
  readonly absentMs: number;
  /** Objects per page of a list. */
  readonly pageSize: number;
  /** With more events waiting for a busy reader, only the latest of each object is kept. */
  readonly maxWaiting: number;
}

export interface ClusterOptions extends Partial<Timing> {
  /** `https://10.0.0.1:443`, with a path where the API lives under one. */
  readonly server: string;
  readonly authorization?: Authorization | undefined;
  /** PEM. Without it the certificate authorities of the system are trusted. */
  readonly ca?: string | undefined;
  /** Reads `ca` again, for each new connection. While it throws, the last one is used. */
  readonly readCa?: (() => string | undefined) | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** The name that the server's certificate must carry, where it is not the one in `server`. */
  readonly serverName?: string | undefined;
  /** Accepts any certificate, when the kubeconfig says so. */
  readonly insecure?: boolean | undefined;
  /** Sent with every request, each value on a line of its own: the headers of impersonation. */
  readonly headers?: Readonly<Record<string, string[]>> | undefined;
  /** `http://`, `https://` or `socks5://`. */
  readonly proxy?: string | undefined;
  /** Calls accept gzip, follow `Retry-After`, and outlast `deadlineMs` while data arrives. */
  readonly isPatient?: boolean | undefined;
  /** Changes the answer to each call before the caller gets it; default: no change. */
  readonly interpret?: ((answer: KubeAnswer) => KubeAnswer) | undefined;
  /** How many calls are sent at once; further ones wait. */
  readonly connections?: number | undefined;
  /** Called right before a request that changes something; default: always true. */
  readonly mayWrite?: (() => boolean) | undefined;
  /** Reports a problem that is being retried. */
  readonly onTrouble?: ((sentence: string) => void) | undefined;
}

const usual: Timing = {
  // The server allows a write 34 s, of which a single webhook may take 30 s.
  deadlineMs: 35_000,
  answerMs: 4_000,
  listMs: 300_000,
  watchSeconds: 6,
  silenceMs: 14_000,
  doubtMs: 10_000,
  backoffMs: 500,
  backoffCapMs: 10_000,
  steadyMs: 1_000,
  absentMs: 5_000,
  pageSize: 500,
  maxWaiting: 1_000,
};

export function timingOf(options: Partial<Timing>): Timing {
  return { ...usual, ...options };
}

/** No failover waits for the other kinds, so their watches are renewed less often. */
export function watchTimingOf(options: Partial<Timing>, collection: Collection): Timing {
  const isUrgent = [NODES, EGRESSIPS, CLOUD_PRIVATE_IP_CONFIGS].includes(collection);
  return timingOf({ ...(!isUrgent && { watchSeconds: 20, silenceMs: 45_000 }), ...options });
}
