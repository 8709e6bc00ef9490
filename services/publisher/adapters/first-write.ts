/** Before an installation first writes EgressIPs, it checks that no other controller does. */
import { sleep } from '../../../adapters/clock.ts';
import { parseJson, property, textOf } from '../../../core/json.ts';
import { FIELD_MANAGER } from '../../../core/kinds.ts';
import type { Cluster, KubeAnswer, KubeRequest } from '../../../core/ports.ts';
import { configMapPath } from './checkpoint.ts';
import type { Check } from '../../../runtime/health.ts';
import type { Logger } from '../../../runtime/logger.ts';

/** What is read before the first write, and the objections that follow from it. */
interface Evidence {
  readonly paths: readonly string[];
  readonly objections: (
    answers: ReadonlyMap<string, KubeAnswer>,
    nowMs: number,
  ) => readonly string[];
}

interface FirstWriteOptions {
  /** Only `enforce` writes EgressIPs. */
  readonly mode: 'enforce' | 'shadow' | 'routing' | 'assist';
  /** The user has confirmed that Sluice may write. */
  readonly confirmed: boolean;
  /** `namespace/name` of the ConfigMap that remembers the first write, or ''. */
  readonly record: string;
}

const RETRY_MS = 1_000;
/** An operator may put the other controller or the old CRD back at any time. */
const CHECK_MS = 60_000;
/** The key in the ConfigMap. */
const ENFORCES = 'enforces';
/** Set if there were objections when an installation that already wrote was upgraded. */
const CONFIRMED = 'confirmed';

export class FirstWrite {
  readonly #options: FirstWriteOptions;
  readonly #path: string;
  readonly #cluster: Pick<Cluster, 'request'>;
  readonly #evidence: Evidence;
  readonly #logger: Logger;
  #held = '';
  /** Undefined until the first check after writing began. */
  #objections: string | undefined = undefined;
  #decided = false;
  #isConfirmedByUpgrade = false;

  constructor(
    options: FirstWriteOptions,
    cluster: Pick<Cluster, 'request'>,
    evidence: Evidence,
    logger: Logger,
  ) {
    this.#options = options;
    this.#path = configMapPath(options.record);
    this.#cluster = cluster;
    this.#evidence = evidence;
    this.#logger = logger;
  }

  /** Why EgressIPs are not written although the mode is `enforce`; '' = they are. */
  get held(): string {
    return this.#held;
  }

  /** Objections that came up after writing began, for `/readyz`. */
  checks(): readonly Check[] {
    if (this.#objections === undefined) return [];
    const confirmed = this.#options.confirmed || this.#isConfirmedByUpgrade;
    const accepted = confirmed ? 'confirmed, although ' : '';
    const ok = this.#objections === '';
    const state = ok ? 'none found' : `${accepted}${this.#objections}`;
    return [{ name: 'other controllers', ok: ok || confirmed, state }];
  }

  /** Decides once in each process. `signal` ends the attempt, `stop` the process. */
  async check(signal: AbortSignal, stop: AbortSignal): Promise<void> {
    if (this.#decided) return;
    const data = await this.#recorded(signal);
    const isUpgraded = hasOldCheckpoint(data) && property(data, ENFORCES) === undefined;
    const enforced = isUpgraded || property(data, ENFORCES) === 'true';
    const { mode, confirmed } = this.#options;
    const asks = mode === 'enforce' && !enforced && !confirmed;
    const held = asks ? await this.#findObjections(signal) : '';
    this.#isConfirmedByUpgrade = isUpgraded
      ? (await this.#findObjections(signal)) !== ''
      : enforced && property(data, CONFIRMED) === 'true';
    if (signal.aborted) return;
    this.#decided = true;
    this.#held = held;
    if (held !== '') {
      const how = 'see docs/install/migration.md, then set SLUICE_TAKE_OVER to confirmed';
      this.#logger.warn('EgressIPs are in shadow mode until you confirm', { because: held, how });
      return;
    }
    // In another mode another controller may take over, so the next change of mode looks again.
    const enforces = mode === 'enforce';
    const off = hasOldCheckpoint(data) ? 'false' : null;
    const changes = {
      [ENFORCES]: enforces ? 'true' : off,
      [CONFIRMED]: enforces && this.#isConfirmedByUpgrade ? 'true' : null,
    };
    if (enforces !== enforced || isUpgraded) void this.#remember(changes, stop);
    if (enforces) void this.#watch(stop);
  }

  async #watch(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      const objections = await this.#findObjections(stop);
      if (stop.aborted) return;
      if (objections !== '' && objections !== this.#objections)
        this.#logger.warn('another controller may interfere', { because: objections });
      this.#objections = objections;
      await sleep(CHECK_MS, stop);
    }
  }

  async #recorded(signal: AbortSignal): Promise<unknown> {
    if (this.#path === '') return undefined;
    const answer = await this.#read(this.#path, signal);
    return property(answer.body, 'data');
  }

  async #findObjections(signal: AbortSignal): Promise<string> {
    const { paths, objections } = this.#evidence;
    const read = async (path: string) => [path, await this.#read(path, signal)] as const;
    return objections(new Map(await Promise.all(paths.map(read))), Date.now()).join('; ');
  }

  #read(path: string, signal: AbortSignal): Promise<KubeAnswer> {
    const request = { method: 'GET', path, contentType: '', body: undefined } as const;
    return this.#request(request, 'cannot look for other controllers yet', signal);
  }

  /** Repeats the request until the server gives an answer that will not change by itself. */
  async #request(request: KubeRequest, trouble: string, signal: AbortSignal): Promise<KubeAnswer> {
    for (let logged = ''; ; ) {
      const answer = await this.#cluster.request(request, signal).catch(refused);
      if ([200, 403, 404].includes(answer.status) || signal.aborted) return answer;
      if (answer.message !== logged) this.#logger.warn(trouble, { because: answer.message });
      logged = answer.message;
      await sleep(RETRY_MS, signal);
    }
  }

  /** Writing does not wait for it; but without it, the next start might not write. */
  async #remember(data: Readonly<Record<string, string | null>>, stop: AbortSignal): Promise<void> {
    if (this.#path === '') return;
    const path = `${this.#path}?${FIELD_MANAGER}`;
    const contentType = 'application/merge-patch+json';
    const request = { method: 'PATCH', path, contentType, body: { data } } as const;
    const answer = await this.#request(request, 'cannot remember the mode yet', stop);
    if (answer.status === 200 || stop.aborted) return;
    this.#logger.warn('cannot remember the mode', { because: answer.message });
  }
}

/** The first release recorded no mode. It wrote its checkpoints, as `marks`, only in `enforce`. */
const hasOldCheckpoint = (data: unknown): boolean =>
  property(parseJson(textOf(property(data, 'log'))), 'marks') !== undefined;

/** Another replica leads at the moment, so this one may not write. */
const refused = (error: unknown): KubeAnswer => {
  return { status: 0, body: undefined, message: String(error), retryAfterMs: 0 };
};
