/** A company's certificate authority, which signs for anybody. It needs OpenSSL. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import { namespace } from './installed.ts';

export const OPENSSL: string = '/usr/bin/openssl';

/** The files of a Secret of the type `kubernetes.io/tls`. */
export type Issued = Readonly<Record<'ca.crt' | 'tls.crt' | 'tls.key', string>>;

export class Authority {
  readonly #folder: string;

  /** With an `issuer`, it is an intermediate authority. */
  constructor(parent: string, name: string, days: number = 365, issuer?: Authority) {
    this.#folder = mkdtempSync(join(parent, 'authority-'));
    this.#create('ca', name, days, issuer ? issuer.#signing() : []);
  }

  #signing(): readonly string[] {
    return ['-CA', join(this.#folder, 'ca.crt'), '-CAkey', join(this.#folder, 'ca.key')];
  }

  /** `names` are spelled as for OpenSSL: `DNS:shop.example`, `IP:127.0.0.1`. */
  issue(names: readonly string[], days: number = 90): Issued {
    const extensions = [
      'basicConstraints=CA:FALSE',
      'extendedKeyUsage=serverAuth,clientAuth',
      `subjectAltName=${names.join()}`,
    ];
    const signer = this.#signing();
    this.#create('tls', 'holder', days, [...signer, ...extensions.flatMap((x) => ['-addext', x])]);
    const read = (name: string): string => readFileSync(join(this.#folder, name), 'utf8');
    return { 'ca.crt': read('ca.crt'), 'tls.crt': read('tls.crt'), 'tls.key': read('tls.key') };
  }

  #create(file: string, name: string, days: number, more: readonly string[]): void {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];
    const files = ['-keyout', `${file}.key`, '-out', `${file}.crt`];
    const args = ['req', '-x509', ...key, ...files, '-subj', `/CN=${name}`, '-days', String(days)];
    execFileSync(OPENSSL, [...args, ...more], { cwd: this.#folder, stdio: 'pipe' });
  }
}

export const secretObject = (name: string, stringData: Issued): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace },
  type: 'kubernetes.io/tls',
  stringData,
});
