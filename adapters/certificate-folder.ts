/** The certificate of a server, from the folder of a mounted Secret whose files may change. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { same } from '../core/json.ts';

/** A new certificate waits so long, so that the clients learn of its authority first. */
export const SETTLE_MS: number = 10_000;

/** A Secret cannot be larger. */
const MAX_FILE_BYTES: number = 1_024 * 1_024;

interface Files {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export interface Certificate {
  readonly files: Files;
  readonly beginsMs: number;
  /** This is the earliest end in the chain, with the authority if `ca.crt` has it. */
  readonly expiresMs: number;
}

/** Why a client would reject the certificate at this time, or ''. */
export function invalidityOf({ beginsMs, expiresMs }: Certificate, nowMs: number): string {
  if (nowMs > expiresMs) return `the certificate expired at ${new Date(expiresMs).toISOString()}`;
  if (nowMs < beginsMs) return `the certificate begins at ${new Date(beginsMs).toISOString()}`;
  return '';
}

interface Demands {
  /** A DNS name that the certificate must have. */
  readonly host?: string;
  /** Whether `ca.crt` must have an authority, by which the server judges its clients. */
  readonly hasAuthority?: boolean;
}

export class CertificateFolder {
  current: Certificate;
  readonly #folder: string;
  readonly #demands: Demands;
  #next: { readonly certificate: Certificate; readonly seenMs: number } | undefined;

  /** Throws if the folder has no such certificate with its key. */
  constructor(folder: string, demands: Demands) {
    this.#folder = folder;
    this.#demands = demands;
    this.current = certificateOf(filesIn(folder), demands);
  }

  /** Returns whether `current` has changed. It throws for bad files, and `current` stays. */
  reload(nowMs: number): boolean {
    const files = filesIn(this.#folder);
    if (!same(files, this.#next?.certificate.files)) this.#next = undefined;
    if (same(files, this.current.files)) return false;
    this.#next ??= { certificate: certificateOf(files, this.#demands), seenMs: nowMs };
    const { certificate, seenMs } = this.#next;
    const invalidity = invalidityOf(certificate, nowMs);
    if (invalidity !== '') throw new Error(invalidity);
    const canWait = invalidityOf(this.current, nowMs) === '';
    if (canWait && nowMs < seenMs + SETTLE_MS) return false;
    this.current = certificate;
    return true;
  }
}

function filesIn(folder: string): Files {
  const read = (name: string): string => {
    const file = join(folder, name);
    if (statSync(file).size > MAX_FILE_BYTES) throw new Error(`${name} is larger than 1 MiB`);
    return readFileSync(file, 'utf8');
  };
  const ca = existsSync(join(folder, 'ca.crt')) ? read('ca.crt') : '';
  return { cert: read('tls.crt'), key: read('tls.key'), ca };
}

/** The errors of OpenSSL name no file. */
function parsed<T>(name: string, parse: () => T): T {
  try {
    return parse();
  } catch (cause) {
    throw new Error(`${name} is not usable PEM (${String(cause)})`, { cause });
  }
}

function certificatesIn(name: string, text: string): readonly X509Certificate[] {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?/g) ?? [];
  return parsed(name, () => blocks.map((block) => new X509Certificate(block)));
}

const endOf = ({ validToDate }: X509Certificate): number => validToDate.getTime();

function certificateOf(files: Files, { host, hasAuthority }: Demands): Certificate {
  const { cert, key, ca } = files;
  const chain = certificatesIn('tls.crt', cert);
  const [leaf] = chain;
  if (leaf === undefined) throw new Error('tls.crt has no certificate');
  const privateKey = parsed('tls.key', () => createPrivateKey(key));
  if (!leaf.checkPrivateKey(privateKey)) throw new Error('tls.key is not the key of tls.crt');
  if (host !== undefined && leaf.checkHost(host, { subject: 'never' }) === undefined)
    throw new Error(`tls.crt lacks the DNS name ${host}`);
  parsed('tls.crt', () => createSecureContext({ cert, key }));
  const authorities = certificatesIn('ca.crt', ca);
  if (hasAuthority === true && authorities.length === 0) throw new Error('ca.crt has no authority');
  // During a rotation, ca.crt also has authorities on which this chain does not depend.
  const issuers = authorities.filter(({ publicKey }) => chain.some((one) => one.verify(publicKey)));
  const trustEndsMs = issuers.length === 0 ? Infinity : Math.max(...issuers.map(endOf));
  const expiresMs = Math.min(trustEndsMs, ...chain.map(endOf));
  return { files, beginsMs: leaf.validFromDate.getTime(), expiresMs };
}
