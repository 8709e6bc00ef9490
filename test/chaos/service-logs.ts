/**
 * Reads from the logs of the services why they restarted, and why the event log was reset.
 */
import { readFileSync, statSync } from 'node:fs';
import type { Services } from '../../dev/controlplane/services.ts';

export class ServiceLogs {
  readonly #services: Services['all'];
  readonly #ends: ReadonlyMap<string, number>;

  /** From now on. */
  constructor(services: Services['all']) {
    this.#services = services;
    this.#ends = new Map(services.map(({ logFile }) => [logFile, statSync(logFile).size]));
  }

  /** Why services restarted: `watcher: stream SLUICE_WATCHER was deleted`. */
  restarts(): string[] {
    return this.#found(/"because":"([^"]*)","msg":"starting again from the event log"/g);
  }

  /** Why the publisher reset the event log. */
  resets(): string[] {
    return this.#found(/"because":"([^"]*)","msg":"the event log was restored from an older copy/g);
  }

  #found(sought: RegExp): string[] {
    return this.#services.flatMap(({ name, logFile }) => {
      const text = readFileSync(logFile)
        .subarray(this.#ends.get(logFile) ?? 0)
        .toString();
      return [...text.matchAll(sought)].map(([, because]) => `${name}: ${because}`);
    });
  }
}
