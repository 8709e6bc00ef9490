/**
 * A law of the simulator, in each way and each cloud: commands, JSON and the page agree, and none
 * gives the all-clear while the cluster has lasting harm. More clusters: SEEDS=20 FIRST=1.
 */
import assert from 'node:assert/strict';
import { serviceNames } from '../../../core/events/event.ts';
import {
  CONFIGS,
  EGRESSIPS,
  FRR_CONFIGURATIONS,
  NAMESPACES,
  NODES,
  ROUTINGS,
  SESSIONS,
} from '../../../core/kinds.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import type { Change } from '../../simulator/api-server.ts';
import { draw } from '../../simulator/draw.ts';
import { playGlobals } from '../../simulator/globals.ts';
import {
  FIRST_BESIDE_SEED,
  FIRST_CLOUD_SEED,
  type Plan,
  planOf,
  type Shape,
  windowMs,
} from '../../simulator/plan.ts';
import { configSpec, namespaceObject, routingSpec } from '../../simulator/routing/objects.ts';
import { configOf, isLive, metaOf, statusOf, zoneIn } from '../../simulator/routing/truth.ts';
import { applyConfig, remove } from '../../simulator/routing/workload.ts';
import { servicesOf } from '../../simulator/services.ts';
import { Simulation } from '../../simulator/simulation.ts';
import { askAll, logAt, type Moment } from '../all-commands.ts';
import { copiesIn, type Harm, harmsIn } from './harms.ts';

const SEEDS = seeds(2, 1);
const FIRST = Number(process.env['FIRST'] ?? 1);
const STEP_MS = 5_000;
/** Of the moments with the same kinds of harm, this many are asked about. */
const MOMENTS = 4;
/** A routing is degraded when no zone has had a session for this long. */
const SESSION_MS = 60_000;

/** The first seed of each kind of cluster, and which of the following ones are of that kind. */
const clusters: Readonly<Record<string, readonly [number, (shape: Shape) => boolean]>> = {
  'with named neighbors': [0, ({ routing }) => routing === 'named'],
  'on AWS': [0, ({ routing }) => routing === 'aws'],
  'on Azure': [FIRST_CLOUD_SEED, ({ routing }) => routing === 'azure'],
  'on Google Cloud': [FIRST_CLOUD_SEED, ({ routing }) => routing === 'gcp'],
  'in assist': [FIRST_BESIDE_SEED, ({ beside }) => beside === 'assist'],
  'in pools': [FIRST_BESIDE_SEED, ({ beside }) => beside === 'pools'],
};

function plansOf(first: number, fits: (shape: Shape) => boolean): readonly Plan[] {
  const plans: Plan[] = [];
  for (let seed = first + FIRST; plans.length < SEEDS; seed++)
    if (fits(planOf(seed).shape)) plans.push(planOf(seed));
  return plans;
}

interface Sample extends Moment {
  /** What has lasted so long that every component can know it. */
  readonly harms: readonly Harm[];
  /** What an all-clear at this moment shows. Without any, the law would hold for no reason. */
  readonly ifClear: string;
}

const healing = new Set([EGRESSIPS, NODES, FRR_CONFIGURATIONS, SESSIONS, ROUTINGS, NAMESPACES]);

/** Runs a simulation, and looks at it every few seconds. */
class Observer {
  readonly samples: Sample[] = [];
  readonly state: Simulation;
  #harms = new Map<string, { readonly harm: Harm; readonly sinceMs: number }>();

  constructor(plan: Plan) {
    // A harm that ends between two samples and returns is a new one.
    const onChange = (state: Simulation, { collection }: Change): void => {
      if (this.#harms.size > 0 && healing.has(collection)) this.#look(state);
    };
    this.state = new Simulation(plan, [{ name: 'harms', onChange }], () => undefined);
  }

  #look(state: Simulation): void {
    const { nowMs: sinceMs } = state.scheduler;
    const all = harmsIn(state).map((harm) => [JSON.stringify(harm), harm] as const);
    this.#harms = new Map(
      all.map(([key, harm]) => [key, this.#harms.get(key) ?? { harm, sinceMs }]),
    );
  }

  async run(ms: number, ifClear = 'clear'): Promise<void> {
    for (let left = ms; left > 0; left -= STEP_MS) {
      await this.state.run(STEP_MS);
      assert.equal(this.state.failure, undefined);
      this.samples.push({ ...this.#sample(), ifClear });
    }
  }

  #sample(): Omit<Sample, 'ifClear'> {
    const { log, scheduler, processes, shape, plan } = this.state;
    const { nowMs } = scheduler;
    this.#look(this.state);
    const lasting = [...this.#harms.values()].filter(
      ({ harm, sinceMs }) =>
        nowMs - sinceMs > windowMs(plan) + (harm.kind === 'no session' ? SESSION_MS : 0),
    );
    return {
      events: serviceNames.flatMap((name) => log.latest(name)),
      nowMs,
      running: servicesOf(shape).filter((name) => processes.vitalsOf(name)?.caughtUp),
      installed: servicesOf(shape),
      harms: lasting.map(({ harm }) => harm),
    };
  }
}

async function samplesOf(plan: Plan): Promise<readonly Sample[]> {
  playGlobals();
  const observer = new Observer(plan);
  const { state } = observer;
  state.begin();
  await observer.run(plan.chaosMs);
  state.heal();
  await observer.run(state.processes.pausedMs() + 60_000);
  // From here on, no other problem hides a false all-clear.
  for (const collection of [EGRESSIPS, ROUTINGS])
    for (const { metadata } of state.server.list(collection))
      remove(state.server, collection, metadata.name);
  await observer.run(120_000);
  if (state.external !== undefined) await silences(state, observer);
  const spec = { egressIPs: ['198.51.100.1'], namespaceSelector: {} };
  state.server.set(EGRESSIPS, 'in-no-network', { spec });
  await observer.run(windowMs(plan) + 30_000);
  return observer.samples;
}

/** OVN-Kubernetes sleeps while one router loses its route, then while the routing is deleted. */
async function silences(state: Simulation, observer: Observer): Promise<void> {
  const { server, scheduler, plan, external } = state;
  for (const node of server.list(NODES)) {
    const metadata = { ...node.metadata, labels: { ...metaOf(node).labels, bgp_router: 'true' } };
    const status = { ...statusOf(node), conditions: [{ type: 'Ready', status: 'True' }] };
    server.set(NODES, metadata.name, { ...node, metadata, status });
  }
  if (!isLive(configOf(state))) applyConfig(state, draw(plan.seed, 'all-clear'));
  if (plan.shape.routing === 'named') {
    const zones = [...new Set(server.list(NODES).map((node) => zoneIn(node).slice(-1)))];
    const spec = configSpec({ localASN: 65_001, bfd: false, zones }, undefined);
    server.set(CONFIGS, 'cluster', { ...configOf(state), spec });
  }
  if (server.get(NAMESPACES, 'in-blue') === undefined)
    server.set(NAMESPACES, 'in-blue', namespaceObject('in-blue', 'blue'));
  server.set(ROUTINGS, 'last', { spec: routingSpec('blue', '10.150.0.0/16') });
  await observer.run(420_000);
  await observer.run(STEP_MS, 'clear with a routing');
  const sleepMs = windowMs(plan) + 30_000;
  for (const change of [
    () => remove(server, FRR_CONFIGURATIONS, copiesIn(state)[0]?.metadata.name ?? ''),
    () => remove(server, ROUTINGS, 'last'),
  ]) {
    if (external !== undefined) external.asleepUntilMs = scheduler.nowMs + sleepMs;
    change();
    await observer.run(sleepMs + 30_000);
  }
}

/** The last moments of each sort, and some before them. */
function chosen(samples: readonly Sample[]): readonly Sample[] {
  const sortOf = ({ harms, ifClear }: Sample): string =>
    [ifClear, ...new Set(harms.map(({ kind }) => kind))].toSorted().join();
  return [...Map.groupBy(samples, sortOf).values()].flatMap((own) => {
    const every = Math.ceil(own.length / MOMENTS);
    return own.filter((_, index) => (own.length - 1 - index) % every === 0);
  });
}

/** Returns whether the all-clear was given. */
async function judge(sample: Sample, harm: Harm | undefined, seed: number): Promise<boolean> {
  const { events, nowMs } = sample;
  const { object = '', node = '' } = harm ?? {};
  const asked = await askAll(logAt(sample), events, nowMs, object || 'none', node || 'none');
  const { status, json, headline } = asked;
  const about = `seed ${seed} at ${nowMs}, ${JSON.stringify(harm)}:\n${status.text}`;
  const isClear = status.code === 0;
  const { problems = [] } = json.code > 1 ? {} : JSON.parse(json.text);
  const isListed = problems.some(({ severity }: { severity: string }) => severity === 'problem');
  assert.deepEqual([json.code, headline.isWell], [status.code, isClear], about);
  if (json.code <= 1) assert.equal(isListed, !isClear, about);
  if (harm === undefined) return isClear;
  assert.ok(!isClear, about);
  const concerned = { ...(object && { why: asked.why }), ...(node && { node: asked.whyNode }) };
  for (const [command, { code, text }] of Object.entries(concerned))
    assert.notEqual(code, 0, `${command}, ${about}\n${text}`);
  if (node !== '' && asked.whyNode.code === 1 && asked.nodes.text.includes(node))
    assert.notEqual(asked.nodes.code, 0, `nodes, ${about}\n${asked.nodes.text}`);
  return false;
}

describe('the all-clear, judged by the cluster,', () => {
  for (const [title, [first, fits]] of Object.entries(clusters))
    it(`is the same everywhere, and never given during harm, ${title}`, async () => {
      const seen = new Set<string>();
      const plans = plansOf(first, fits);
      for (const plan of plans)
        for (const sample of chosen(await samplesOf(plan))) {
          const harms = [...new Map(sample.harms.map((one) => [one.kind, one])).values()];
          if (harms.length === 0 && (await judge(sample, undefined, plan.seed)))
            seen.add(sample.ifClear);
          for (const harm of harms) await judge(sample, harm, plan.seed);
          for (const { kind } of harms) seen.add(kind);
        }
      const isRouted = plans[0]?.shape.routing !== 'none';
      const ofRoutes = ['clear with a routing', 'missing route', 'unwanted route'];
      const required = ['no node', ...(isRouted ? ofRoutes : ['clear'])];
      assert.deepEqual(
        required.filter((one) => !seen.has(one)),
        [],
        `only seen: ${[...seen].join(', ')}`,
      );
    }).timeout(TIMEOUT_MS + 120_000 * SEEDS);
});
