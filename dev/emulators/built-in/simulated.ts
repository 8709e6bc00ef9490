/** The built-in controller in a simulated cluster. */
import { EGRESSIP_CRD_NAME, EGRESSIP_CRDS } from '../../../core/egressip-crd.ts';
import type { JsonObject } from '../../../core/json.ts';
import { EGRESSIPS } from '../../../core/kinds.ts';
import type { Clock, KubeAnswer, KubeRequest, Prober } from '../../../core/ports.ts';
import { type Activity, round } from '../../../simulation/activity.ts';
import { noAnswer } from '../../../simulation/api-server.ts';
import type { Served, SimulatedCluster } from '../../../simulation/cluster.ts';
import { BuiltInController, type BuiltInSettings } from './controller.ts';
import {
  keepingStatus,
  patchesEgressIP,
  WEBHOOK_TIMEOUT_MS,
  webhookFailure,
  type WebhookState,
} from './policy.ts';
import { NEWEST, type ReleaseName, releaseOf } from './releases.ts';
import { Requests } from './requests.ts';

interface Surroundings {
  readonly activity: Activity;
  readonly clock: Clock;
  readonly cluster: SimulatedCluster;
  readonly prober: Prober;
}

/** The CRD that comes with the release, as far as Sluice reads it. */
export function crdOf(release: ReleaseName): JsonObject {
  const fields = releaseOf(release).obeysSelectors ? { egressNodeSelector: {} } : {};
  const schema = { openAPIV3Schema: { properties: { spec: { properties: fields } } } };
  return { metadata: { name: EGRESSIP_CRD_NAME }, spec: { versions: [{ served: true, schema }] } };
}

export class SimulatedBuiltIn {
  /** All of its requests as it sent them, in order. */
  readonly requests: Served[] = [];
  /** The admission policy for node pools is installed. */
  isNeutralised = false;
  /** Unless it is up, a webhook does the work of that policy, and fails. */
  webhook: WebhookState = 'up';
  /** This is its current or last process. */
  controller: BuiltInController | undefined;
  /** What it plays from its next start on. */
  release: ReleaseName = NEWEST;
  /** Why the process has ended by itself, or ''. */
  exit = '';
  readonly #around: Surroundings;
  readonly #settings: BuiltInSettings;
  #life: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined;

  constructor(around: Surroundings, settings: Omit<BuiltInSettings, 'release'> = {}) {
    this.#around = around;
    this.#settings = settings;
  }

  /** Does nothing if it runs. */
  start(): void {
    if (this.#life !== undefined) return;
    const { cluster: simulated, clock, prober } = this.#around;
    const cluster = { watch: simulated.watch.bind(simulated), request: this.#serve.bind(this) };
    simulated.set(EGRESSIP_CRDS, EGRESSIP_CRD_NAME, crdOf(this.release));
    simulated.setServed(EGRESSIP_CRDS, true);
    const stop = new AbortController();
    const settings = { ...this.#settings, release: this.release };
    const controller = new BuiltInController({ cluster, clock, prober }, settings);
    this.controller = controller;
    this.exit = '';
    const ended = controller.run(stop.signal).then((why) => void (this.exit = why));
    this.#life = { stop, ended };
  }

  async stop(): Promise<void> {
    const life = this.#life;
    this.#life = undefined;
    life?.stop.abort();
    await life?.ended;
  }

  /** Unlike `stop`, which is a crash, it gives the Lease back. */
  async resign(): Promise<void> {
    await this.stop();
    const ports = { clock: this.#around.clock, cluster: { request: this.#serve.bind(this) } };
    await new Requests(ports, new AbortController().signal).releaseLease();
  }

  async restart(): Promise<void> {
    await this.stop();
    this.start();
  }

  async #serve(request: KubeRequest, signal: AbortSignal): Promise<KubeAnswer> {
    await this.#around.activity.during(round);
    if (signal.aborted) return noAnswer('cut off');
    const { clock, cluster } = this.#around;
    const webhook = this.isNeutralised && patchesEgressIP(request) ? this.webhook : 'up';
    if (webhook === 'hanging') await clock.sleep(WEBHOOK_TIMEOUT_MS, signal);
    const admitted = this.isNeutralised
      ? keepingStatus(request, (name) => cluster.get(EGRESSIPS, name))
      : request;
    const answer = webhook === 'up' ? cluster.action(admitted) : webhookFailure('keep', webhook);
    this.requests.push({ request, answer });
    return answer;
  }
}
