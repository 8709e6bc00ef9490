/** In pools, the cluster manager, the webhook and the publisher go down, while users work on. */
import { type JsonObject, listOf, property } from '../../core/json.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import type { WebhookState } from '../../dev/emulators/built-in/policy.ts';
import { mergePatch } from '../../simulation/patch.ts';
import type { BuiltIn } from './built-in.ts';
import { type Draw, draw } from './draw.ts';
import { egressIPSpec, SELECTOR, selectings, selectorTexts } from './objects.ts';
import { windowMs } from './plan.ts';
import type { Simulation } from './simulation.ts';

/** Each part goes down at most once in a round, and is back at its end. */
const ROUND_MS: number = 240_000;
const LONGEST_PAUSE_MS: number = 120_000;

export function beginOutages(state: Simulation, manager: BuiltIn): void {
  const random = draw(state.plan.seed, 'outages');
  const count = Math.floor(state.plan.chaosMs / ROUND_MS);
  for (let index = 0; index < count; index++) new Round(state, random, index).plan(manager);
  // A clock that is ahead makes the manager's Lease look lapsed, so that fault must end too.
  const replace = (): void => void state.processes.kill('publisher');
  if (state.plan.steps.some(({ kind }) => kind === 'clock jumps'))
    state.scheduler.after(state.plan.chaosMs, undefined, 'outage', replace);
}

class Round {
  readonly #state: Simulation;
  readonly #random: Draw;
  readonly #index: number;

  constructor(state: Simulation, random: Draw, index: number) {
    this.#state = state;
    this.#random = random;
    this.#index = index;
  }

  plan(manager: BuiltIn): void {
    const { plan, processes, server } = this.#state;
    const random = this.#random;
    const killMs = random.between(15_000, 30_000);
    const downMs = random.one([random.between(2_000, 30_000), random.between(30_000, 150_000)]);
    const startMs = killMs + downMs;
    const createMs = random.between(killMs, startMs);
    this.#at(killMs, () => manager.kill());
    this.#at(createMs, () => this.#create(`late-${this.#index}`, 200));
    if (random.chance(0.6))
      this.#at(random.between(createMs, startMs), () => this.#edit(`late-${this.#index}`));
    this.#at(startMs, () => manager.restart());
    // Only the checks of a plan with slow faults allow for such a pause.
    if (windowMs(plan) > LONGEST_PAUSE_MS && random.chance(0.3))
      this.#at(killMs, () => processes.pause('publisher', Math.min(startMs, LONGEST_PAUSE_MS)));
    if (server.pools?.hasWebhook) this.#planWebhook(random.between(10_000, startMs + 20_000));
  }

  #planWebhook(failMs: number): void {
    const random = this.#random;
    // The webhook then fails between a creation and its mark.
    if (random.chance(0.3)) this.#at(failMs - 1, () => this.#create(`last-${this.#index}`, 220));
    this.#at(failMs, () => this.#setWebhook(random.one(['down', 'hanging'])));
    this.#at(random.between(failMs + 1, ROUND_MS - 1), () => this.#setWebhook('up'));
  }

  #at(ms: number, act: () => void): void {
    this.#state.scheduler.after(this.#index * ROUND_MS + ms, undefined, 'outage', act);
  }

  #setWebhook(to: WebhookState): void {
    const { pools } = this.#state.server;
    if (pools !== undefined) pools.state = to;
    this.#state.note('STEP', `the webhook is ${to}`);
  }

  /** The EgressIP may have a second address, which is in no network. */
  #create(name: string, firstHost: number): void {
    const host = firstHost + this.#index;
    const wanted = [`10.0.0.${host}`, `198.51.100.${host}`].slice(0, this.#random.between(1, 2));
    const object = mergePatch({ spec: egressIPSpec(wanted, 'default') }, this.#selector());
    this.#state.server.set(EGRESSIPS, name, object as JsonObject);
  }

  #edit(name: string): void {
    const { server } = this.#state;
    const known = server.get(EGRESSIPS, name);
    if (known === undefined) return;
    const old = listOf(property(known, 'spec', 'egressIPs'));
    const other = `10.0.0.${240 + this.#index}`;
    const egressIPs = this.#random.one([[...old, other], [...old, ...old], [other]]);
    const patch = this.#random.chance(0.7) ? { spec: { egressIPs } } : this.#selector();
    server.set(EGRESSIPS, name, mergePatch(known, patch) as JsonObject);
  }

  #selector(): JsonObject {
    const text = selectorTexts[this.#random.one(selectings)] ?? null;
    return { metadata: { annotations: { [SELECTOR]: text } } };
  }
}
