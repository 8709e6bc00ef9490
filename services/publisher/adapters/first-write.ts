/** EgressIPs are written only while no other controller writes them, or a person accepts that. */
import { sleep } from '../../../adapters/clock.ts';
import { listOf, parseJson, property, textOf } from '../../../core/json.ts';
import { FIELD_MANAGER } from '../../../core/kinds.ts';
import {
  type Cluster,
  type KubeAnswer,
  type KubeRequest,
  StaleWriter,
} from '../../../core/ports.ts';
import type { Way } from '../../../core/ways.ts';
import type { Check } from '../../../runtime/health.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { isDoubt, type Objection, objectionsText } from '../report/objections.ts';
import type { Hold } from '../report/refusals.ts';
import { configMapPath } from './checkpoint.ts';

type Answers = ReadonlyMap<string, KubeAnswer>;

/** What is read, and what follows from it. */
export interface Evidence {
  readonly paths: readonly string[];
  /** A person can accept these. */
  readonly objections: (answers: Answers, nowMs: number) => readonly Objection[];
  readonly refusals: (answers: Answers) => readonly string[];
}

interface FirstWriteOptions {
  readonly way: Way;
  /** `namespace/name` of the ConfigMap that remembers the first write, or ''. */
  readonly record: string;
  /** An operator may put the other controller or the old CRD back at any time. */
  readonly everyMs?: number;
}

interface Found {
  readonly objections: readonly Objection[];
  readonly refusals: readonly string[];
}

type Changes = Readonly<Record<string, string | null>>;

const RETRY_MS = 1_000;
const CHECK_MS = 10_000;
/** The keys in the ConfigMap. */
const ENFORCES = 'enforces';
/** The objections that were confirmed and still exist, the way, and whether writing has stopped. */
const ACCEPTED = 'accepted';

export class FirstWrite {
  readonly #options: FirstWriteOptions;
  readonly #path: string;
  readonly #cluster: Pick<Cluster, 'request'>;
  readonly #evidence: Evidence;
  readonly #logger: Logger;
  #hold: Hold | undefined = undefined;
  /** Undefined while nothing is watched. */
  #found: Found | undefined = undefined;
  /** The keys of objections; undefined before a takeover. */
  #accepted: readonly string[] | undefined = undefined;
  /** The value of ACCEPTED, saved or not. */
  #recordedText = '';
  /** What the ConfigMap lacks. Without one, this is the only record. */
  #unsaved: Changes = {};
  #isSaveDue = false;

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

  /** Why EgressIPs are not written although the mode is `enforce`. */
  get hold(): Hold | undefined {
    return this.#hold;
  }

  /** For `/readyz` and `sluice status`. */
  checks(): readonly Check[] {
    const name = 'other controllers';
    if (this.#hold !== undefined)
      return [{ name, ok: false, needsPerson: true, state: sentenceOf(this.#hold) }];
    if (this.#found === undefined) return [];
    const { objections } = this.#found;
    if (this.#options.way.needs === 'status-policy')
      return [{ name, ok: true, state: 'the policy exists' }];
    if (objections.length === 0) return [{ name, ok: true, state: 'none found' }];
    const ok = this.#unaccepted(objections).every(({ kind }) => kind === 'rollout');
    const state = `writing, although ${objectionsText(objections)}`;
    return [{ name, ok, needsPerson: true, state }];
  }

  /** Decides before each start of the service. */
  async check(signal: AbortSignal): Promise<void> {
    const { way } = this.#options;
    const writes = way.writes.includes('statuses');
    const [data, found] = await Promise.all([
      this.#recorded(signal),
      writes ? this.#find(signal) : undefined,
    ]);
    if (signal.aborted) return;
    const isOld = hasOldCheckpoint(data);
    const enforced = data[ENFORCES] === 'true' || (isOld && data[ENFORCES] === undefined);
    this.#found = found;
    if (found === undefined || way.needs === 'status-policy') {
      // Another controller may take over now, so the next takeover looks again.
      if (enforced) this.#remember({ [ENFORCES]: isOld ? 'false' : null, [ACCEPTED]: null });
      this.#hold = found && this.#holdOf(found, false);
    } else this.#takeOver(found, enforced, enforced ? textOf(data[ACCEPTED]) : '');
    if (this.#hold !== undefined)
      this.#logger.warn('EgressIPs are in shadow mode', { because: sentenceOf(this.#hold) });
  }

  /** A source without inputs. When writing must stop or may go on, it starts the service again. */
  // oxlint-disable-next-line require-yield -- it only ends the service
  async *watch(signal: AbortSignal): AsyncGenerator<never> {
    try {
      while (!signal.aborted) {
        await this.#save(signal);
        await sleep(this.#options.everyMs ?? CHECK_MS, signal);
        if (this.#found !== undefined && this.#hold?.until !== 'confirmation')
          await this.#lookAgain(signal);
      }
    } finally {
      // A replica that no longer leads has nothing to report.
      if (signal.aborted) this.#found = this.#hold = undefined;
    }
  }

  async #lookAgain(signal: AbortSignal): Promise<void> {
    const found = await this.#find(signal);
    if (signal.aborted) return;
    const wasHeld = this.#hold !== undefined;
    this.#found = found;
    this.#update(found, wasHeld);
    if (wasHeld !== (this.#hold !== undefined))
      throw new StaleWriter(this.#hold?.because ?? 'nothing objects to writing EgressIPs now');
  }

  /** A confirmation counts once. So does an upgrade from a release that recorded no objections. */
  #takeOver(found: Found, enforced: boolean, recorded: string): void {
    const { way } = this.#options;
    const record = parseJson(recorded);
    const confirms = way.confirms && property(record, 'way') !== way.name;
    const acceptsAll = confirms || (enforced && record === undefined);
    const mayBegin = found.refusals.length === 0 && (confirms || found.objections.length === 0);
    const before = listOf(property(record, 'objections')).map(textOf);
    const accepted = acceptsAll ? found.objections.map(keyOf) : before;
    this.#accepted = enforced || mayBegin ? accepted : undefined;
    this.#recordedText = recorded;
    this.#update(found, property(record, 'held') === true);
  }

  /** An accepted objection that ends is forgotten: if it comes back, it is a new one. */
  #update(found: Found, wasHeld: boolean): void {
    const { objections } = found;
    if (!objections.some(({ kind }) => kind === 'unread'))
      this.#accepted = this.#accepted?.filter((one) => objections.map(keyOf).includes(one));
    this.#hold = this.#holdOf(found, wasHeld);
    if (this.#accepted === undefined) return;
    const held = this.#hold !== undefined;
    const text = JSON.stringify({ way: this.#options.way.name, objections: this.#accepted, held });
    if (text !== this.#recordedText) this.#remember({ [ENFORCES]: 'true', [ACCEPTED]: text });
    this.#recordedText = text;
  }

  /** A doubt prolongs a hold, but stops no failover. */
  #holdOf({ objections, refusals }: Found, isHeld: boolean): Hold | undefined {
    if (refusals.length > 0) return { until: 'repair', because: refusals.join('; ') };
    if (this.#accepted === undefined && objections.length > 0)
      return { until: 'confirmation', because: objectionsText(objections) };
    const news = this.#unaccepted(objections).filter((one) => isHeld || !isDoubt(one));
    return news.length === 0 ? undefined : { until: 'repair', because: objectionsText(news) };
  }

  #unaccepted(objections: readonly Objection[]): readonly Objection[] {
    return objections.filter((one) => this.#accepted?.includes(keyOf(one)) !== true);
  }

  async #recorded(signal: AbortSignal): Promise<Readonly<Record<string, unknown>>> {
    const answer = this.#path === '' ? undefined : await this.#read(this.#path, signal);
    return Object.assign({}, property(answer?.body, 'data'), this.#unsaved);
  }

  async #find(signal: AbortSignal): Promise<Found> {
    const { paths, objections, refusals } = this.#evidence;
    const read = async (path: string) => [path, await this.#read(path, signal)] as const;
    const answers = new Map(await Promise.all(paths.map(read)));
    return { objections: objections(answers, Date.now()), refusals: refusals(answers) };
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

  #remember(changes: Changes): void {
    this.#unsaved = changes;
    this.#isSaveDue = this.#path !== '';
  }

  /** Writing does not wait for it; but without it, the next start might not write. */
  async #save(signal: AbortSignal): Promise<void> {
    if (!this.#isSaveDue) return;
    const path = `${this.#path}?${FIELD_MANAGER}`;
    const contentType = 'application/merge-patch+json';
    const request = { method: 'PATCH', path, contentType, body: { data: this.#unsaved } } as const;
    const answer = await this.#request(request, 'cannot remember the mode yet', signal);
    if (signal.aborted) return;
    this.#isSaveDue = false;
    if (answer.status === 200) this.#unsaved = {};
    else this.#logger.warn('cannot remember the mode', { because: answer.message });
  }
}

const keyOf = ({ kind, about }: Objection): string => `${kind}/${about}`;

const sentenceOf = ({ until, because }: Hold): string =>
  until === 'confirmation'
    ? `waiting for your confirmation: ${because} (docs/install/platforms.md)`
    : `writes no EgressIP: ${because} (docs/operate/alerts.md)`;

/** The first release recorded no mode. It wrote its checkpoints, as `marks`, only in `enforce`. */
const hasOldCheckpoint = (data: unknown): boolean =>
  property(parseJson(textOf(property(data, 'log'))), 'marks') !== undefined;

/** Another replica leads at the moment, so this one may not write. */
const refused = (error: unknown): KubeAnswer => {
  return { status: 0, body: undefined, message: String(error), retryAfterMs: 0 };
};
