/** Records in the cluster how far the log had come, to recognise a log from an older backup. */
import { sleep } from '../../../adapters/clock.ts';
import type { Checkpoints } from '../../../adapters/nats/checkpoint.ts';
import type { CheckpointLog } from '../../../adapters/nats/log.ts';
import { property, textOf } from '../../../core/json.ts';
import { FIELD_MANAGER, isDryRun } from '../../../core/kinds.ts';
import { type Cluster, type KubeAnswer, StaleWriter } from '../../../core/ports.ts';
import type { Logger } from '../../../runtime/logger.ts';

/** How long after a write the checkpoint follows; it covers all writes until then. */
const AFTER_MS = 1_000;
const RETRY_MS = 1_000;
const never = new AbortController().signal;

interface CheckpointRecord {
  readonly checkpoints: Checkpoints;
  /** How often an older copy of the log was ever found. */
  readonly rollbacks: number;
}

/** Writes only after another write to the cluster: without changes, nothing is written. */
export class CheckpointWriter {
  readonly #path: string;
  readonly #cluster: Pick<Cluster, 'request'>;
  readonly #logger: Logger;
  #log: CheckpointLog | undefined;
  #rollbacks = 0;
  #due = false;
  /** What the record has, as far as this replica knows. */
  #recorded: Checkpoints = {};

  /** `name` = `namespace/name` of the ConfigMap; '' = no record. */
  constructor(name: string, cluster: Pick<Cluster, 'request'>, logger: Logger) {
    this.#path = configMapPath(name);
    this.#cluster = cluster;
    this.#logger = logger;
  }

  /** The same cluster; each change that it accepts leads to a checkpoint. */
  watching<C extends Pick<Cluster, 'request'>>(cluster: C): C {
    const request: Cluster['request'] = async (sent, signal) => {
      const answer = await cluster.request(sent, signal);
      // Without an answer, it may have been written.
      const isWritten = answer.status === 0 || (answer.status >= 200 && answer.status < 300);
      const isWrite = sent.method !== 'GET' && !isDryRun(sent);
      if (isWrite && isWritten) this.#wrote();
      return answer;
    };
    return { ...cluster, request };
  }

  /**
   * Compares the log with the record, and resets an older copy. Repeats until it has both, or
   * `signal` aborts. Returns how often older copies were ever found.
   */
  async check(log: CheckpointLog, signal: AbortSignal): Promise<number> {
    this.#log = log;
    while (this.#path !== '' && !signal.aborted) {
      try {
        const answer = await this.#read();
        if (answer.status === 200) return await this.#compare(log, recordOf(answer));
        this.#logger.warn('cannot read the log record', { because: answer.message });
        // It does not exist or cannot be read: the service works without it.
        if (answer.status === 404 || answer.status === 403) break;
      } catch (error) {
        this.#logger.warn('cannot compare the event log with the log record', { err: error });
      }
      await sleep(RETRY_MS, signal);
    }
    return this.#rollbacks;
  }

  /** Writes a checkpoint that is due now. */
  async close(): Promise<void> {
    if (!this.#due) return;
    this.#due = false;
    await this.#checkpoint();
  }

  async #compare(
    log: CheckpointLog,
    { checkpoints, rollbacks }: CheckpointRecord,
  ): Promise<number> {
    // One that was found before, and could not be recorded yet, counts.
    this.#rollbacks = Math.max(rollbacks, this.#rollbacks);
    const because = await log.contradiction(checkpoints);
    this.#recorded = checkpoints;
    if (because === '') return this.#rollbacks;
    this.#rollbacks += 1;
    this.#logger.error('the event log was restored from an older copy: deleting it', { because });
    await log.reset();
    this.#recorded = {};
    await this.#write({ checkpoints: {}, rollbacks: this.#rollbacks });
    return this.#rollbacks;
  }

  #wrote(): void {
    if (this.#due || this.#path === '') return;
    this.#due = true;
    void sleep(AFTER_MS, never).then(() => this.close());
  }

  /** Where it fails, the next write to the cluster leads to another one. */
  async #checkpoint(): Promise<void> {
    try {
      if (this.#log === undefined) return;
      const checkpoints = await this.#log.checkpoints();
      // Checkpoints of an older copy would erase the evidence before `check` has seen it.
      if ((await this.#log.contradiction(this.#recorded)) !== '') return;
      this.#recorded = checkpoints;
      const answer = await this.#write({ checkpoints, rollbacks: this.#rollbacks });
      if (answer.status === 200) return;
      this.#logger.warn('cannot write the log record', { because: answer.message });
    } catch (error) {
      if (error instanceof StaleWriter) return;
      this.#logger.warn('cannot update the log record', { err: error });
    }
  }

  #read(): Promise<KubeAnswer> {
    const read = { method: 'GET', path: this.#path, contentType: '', body: undefined } as const;
    return this.#cluster.request(read, never);
  }

  #write(record: CheckpointRecord): Promise<KubeAnswer> {
    const body = { data: { log: JSON.stringify(record) } };
    const path = `${this.#path}?${FIELD_MANAGER}`;
    const contentType = 'application/merge-patch+json';
    return this.#cluster.request({ method: 'PATCH', path, contentType, body }, never);
  }
}

/** The path of the ConfigMap `namespace/name`; '' for ''. */
export function configMapPath(name: string): string {
  const [namespace = '', own = ''] = name.split('/');
  return name === '' ? '' : `/api/v1/namespaces/${namespace}/configmaps/${own}`;
}

/** Empty where it cannot be read: people may have changed it. */
function recordOf({ body }: KubeAnswer): CheckpointRecord {
  try {
    const record = JSON.parse(textOf(property(body, 'data', 'log'))) as Partial<CheckpointRecord>;
    // The name in the first release.
    const marks = property(record, 'marks') as Checkpoints | undefined;
    return { checkpoints: record.checkpoints ?? marks ?? {}, rollbacks: record.rollbacks ?? 0 };
  } catch {
    return { checkpoints: {}, rollbacks: 0 };
  }
}
