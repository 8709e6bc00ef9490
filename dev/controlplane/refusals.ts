/** Finds in the audit log the requests of Sluice that a role or an admission policy forbade. */
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';

export const RELEASE_NAMESPACE = 'sluice';
/** How the user names of all ServiceAccounts of the chart begin. */
export const SLUICE_USER = `system:serviceaccount:${RELEASE_NAMESPACE}:`;

/** For tests that edit EgressIPs quickly: the policy stops a status that an edit has overtaken. */
export const OVERTAKEN_STATUS = /may only assign addresses that the spec of the EgressIP lists/;

export interface AuditEvent {
  readonly user: {
    readonly username: string;
    readonly uid?: string;
    readonly groups?: readonly string[];
  };
  readonly verb: string;
  readonly requestURI: string;
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly responseStatus?: { readonly code?: number; readonly message?: string };
  readonly annotations?: Readonly<Record<string, string>>;
}

/** A policy refuses with 422, like a schema; only the message tells them apart. */
const isRefused = ({ annotations, responseStatus }: AuditEvent): boolean =>
  annotations?.['authorization.k8s.io/decision'] === 'forbid' ||
  /ValidatingAdmissionPolicy '.*denied request/.test(responseStatus?.message ?? '');

const lineOf = ({ user, verb, requestURI, responseStatus }: AuditEvent): string =>
  `${user.username} ${verb} ${requestURI}: ${responseStatus?.message ?? 'forbidden'}`;

const open = new Set<Refusals>();
/** Unreported refusals from API servers that were stopped or given back. */
const left: string[] = [];

/** Returns the new, unexpected refusals on all API servers of this process. */
export const takeAllRefusals = (): string[] => [
  ...new Set([...left.splice(0), ...[...open].flatMap((refusals) => refusals.take())]),
];

export class Refusals {
  readonly #file: string;
  #offset = 0;
  #expected: RegExp[] = [];
  /** Until it has read the roles, a starting API server forbids everything. */
  readonly #starts: { readonly fromMs: number; untilMs: number }[] = [];

  constructor(auditLog: string) {
    this.#file = auditLog;
    open.add(this);
  }

  /** Must be told each result while a start of the API server is awaited. */
  noteReadiness(isReady: boolean, askedAtMs: number): void {
    if (this.#starts.at(-1)?.untilMs !== Infinity)
      this.#starts.push({ fromMs: askedAtMs, untilMs: Infinity });
    const start = this.#starts.at(-1);
    if (isReady && start !== undefined) start.untilMs = Date.now();
  }

  expect(pattern: RegExp): void {
    this.#expected.push(pattern);
  }

  /** The unexpected refusals since the last call, as `user verb path: message`. */
  take(): string[] {
    const lines = this.#newEvents()
      .filter((event) => event.user.username.startsWith(SLUICE_USER) && isRefused(event))
      .filter((event) => !this.#wasStarting(Date.parse(event.requestReceivedTimestamp)))
      .map(lineOf);
    return [...new Set(lines)].filter((line) => !this.#expected.some((one) => one.test(line)));
  }

  /** Keeps what was not taken for `takeAllRefusals`, and forgets the expectations. */
  endUse(): void {
    left.push(...this.take());
    this.#expected = [];
  }

  /** Call it before the audit log is removed. */
  close(): void {
    this.endUse();
    open.delete(this);
  }

  #wasStarting(atMs: number): boolean {
    return this.#starts.some(({ fromMs, untilMs }) => atMs >= fromMs && atMs <= untilMs);
  }

  #newEvents(): AuditEvent[] {
    if (!existsSync(this.#file)) return [];
    const descriptor = openSync(this.#file, 'r');
    try {
      const { size } = fstatSync(descriptor);
      // The API server begins a new file at 100 MB.
      if (size < this.#offset) this.#offset = 0;
      const bytes = Buffer.alloc(size - this.#offset);
      readSync(descriptor, bytes, 0, bytes.length, this.#offset);
      // The last line may be half written.
      const whole = bytes.subarray(0, bytes.lastIndexOf('\n') + 1);
      this.#offset += whole.length;
      const lines = whole.toString().split('\n').slice(0, -1);
      return lines.map((line) => JSON.parse(line) as AuditEvent);
    } finally {
      closeSync(descriptor);
    }
  }
}
