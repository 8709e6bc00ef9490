/** Which collections are watched for BGP routing, and when. */
import assert from 'node:assert/strict';
import type { BgpLimit } from '../../../core/events/fact.ts';
import type { Cluster, WatchEvent } from '../../../core/ports.ts';
import { watcherSources } from '../../../services/watcher/adapter.ts';
import { round as yieldToEventLoop } from '../../../simulation/activity.ts';
import { SimulatedClock } from '../../../simulation/clock.ts';
import { infrastructure, INFRASTRUCTURES, listed, noProbes, notServed, Watched } from './bench.ts';
import {
  ADVERTISEMENTS,
  CONFIGS,
  CUDNS,
  FRR_CONFIGURATIONS,
  FRR_PODS,
  NAMESPACES,
  NETWORKS,
  ROUTINGS,
  SESSIONS,
} from './bgp-objects.ts';

const routingCollections = [
  ...[NETWORKS, FRR_CONFIGURATIONS, CUDNS, ADVERTISEMENTS, FRR_PODS, NAMESPACES, SESSIONS],
];

/** The watches of the watcher, fed by the test; what comes through is kept. */
class Door {
  readonly stop = new AbortController();
  readonly watched = new Set<string>();
  readonly seen: WatchEvent[] = [];
  readonly #feeds = new Map<string, (events: readonly WatchEvent[]) => void>();
  readonly #clock = new SimulatedClock();

  constructor(bgp?: BgpLimit) {
    const cluster: Pick<Cluster, 'watch'> = { watch: (collection) => this.#watch(collection) };
    const settings = { ...noProbes, platform: 'None', bgp };
    const all = watcherSources(cluster as Cluster, this.#clock, settings)(this.stop.signal);
    for (const one of all) void this.#read(one as AsyncIterable<readonly WatchEvent[]>);
  }

  async #read(watch: AsyncIterable<readonly WatchEvent[]>): Promise<void> {
    for await (const events of watch) this.seen.push(...events);
  }

  async *#watch(collection: string): AsyncGenerator<readonly WatchEvent[]> {
    this.watched.add(collection);
    const { signal } = this.stop;
    while (!signal.aborted) {
      const next = new Promise<readonly WatchEvent[]>((resolve) => {
        this.#feeds.set(collection, resolve);
        signal.addEventListener('abort', () => resolve([]));
      });
      yield await next;
    }
  }

  async deliver(...events: readonly WatchEvent[]): Promise<void> {
    for (const one of events) {
      this.#feeds.get(one.collection)?.([one]);
      for (let ticks = 0; ticks < 5; ticks++) await yieldToEventLoop();
    }
  }

  async pass(ms: number): Promise<void> {
    await this.#clock.advance(ms, yieldToEventLoop);
    for (let ticks = 0; ticks < 5; ticks++) await yieldToEventLoop();
  }

  countOf(collection: string): number {
    return this.seen.filter((one) => one.collection === collection).length;
  }
}

describe('the watches of BGP routing', () => {
  let port: Door;
  beforeEach(async () => {
    port = new Door();
    await yieldToEventLoop();
  });
  afterEach(() => port.stop.abort());

  const watchedOf = (): readonly string[] =>
    routingCollections.filter((one) => port.watched.has(one));

  it('are limited to both custom resources while neither is served', async () => {
    await port.deliver(notServed(CONFIGS), notServed(ROUTINGS));
    await port.pass(600_000);
    assert.deepEqual(watchedOf(), []);
    assert.ok(port.watched.has(CONFIGS) && port.watched.has(ROUTINGS));
  });

  for (const resource of [CONFIGS, ROUTINGS])
    it(`are all started as soon as ${resource.split('/').at(-1)} are served`, async () => {
      await port.deliver(notServed(CONFIGS), notServed(ROUTINGS), listed(resource, []));
      assert.deepEqual(watchedOf(), routingCollections);
    });

  it('do not exist while BGP routing is switched off', async () => {
    const without = new Door('off');
    await without.pass(600_000);
    without.stop.abort();
    assert.deepEqual([...without.watched].map((path) => path.split('/').at(-1) ?? '').toSorted(), [
      'cloudprivateipconfigs',
      'egressips',
      'infrastructures',
      'namespaces',
      'nodes',
    ]);
  });

  it('confirm a missing kind once after 30 s', async () => {
    await port.deliver(listed(CONFIGS, []), notServed(CUDNS));
    assert.equal(port.countOf(CUDNS), 1);
    await port.pass(29_000);
    assert.equal(port.countOf(CUDNS), 1);
    await port.pass(1_000);
    await port.pass(300_000);
    assert.equal(port.countOf(CUDNS), 2);
    await port.deliver(listed(CUDNS, []));
    assert.equal(port.countOf(CUDNS), 3, 'and go on watching');
  });

  it('do not confirm a missing kind that is served in the meantime', async () => {
    await port.deliver(listed(CONFIGS, []), notServed(CUDNS), listed(CUDNS, []));
    await port.pass(60_000);
    assert.deepEqual(
      port.seen.filter(({ collection }) => collection === CUDNS).map(({ kind }) => kind),
      ['NotServed', 'Replaced'],
    );
  });

  it('include the Infrastructure of the cluster even if the platform is configured', () => {
    assert.ok(port.watched.has(INFRASTRUCTURES));
  });
});

describe('the name of the cluster', () => {
  const named = { infrastructureName: 'demo-x7k2p', platform: 'AWS' };
  const platformOf = (one: Watched): unknown => {
    const fact = one.log.get('platform/cluster');
    return fact?.kind === 'PlatformObserved' && [fact.platform, fact.infrastructureName];
  };

  it('is reported with the platform', () => {
    const one = new Watched(noProbes).observe(listed(INFRASTRUCTURES, [infrastructure(named)]));
    assert.deepEqual(platformOf(one), ['AWS', 'demo-x7k2p']);
  });

  it('is reported beside a configured platform, and kept over restarts', () => {
    const one = new Watched({ ...noProbes, platform: 'None' });
    assert.deepEqual(platformOf(one), ['None', '']);
    one.observe(listed(INFRASTRUCTURES, [infrastructure(named)]));
    assert.deepEqual(platformOf(one), ['None', 'demo-x7k2p']);
    const before = one.written.length;
    one.restart().observe(notServed(INFRASTRUCTURES));
    one.restart().observe(listed(INFRASTRUCTURES, [infrastructure(named)]));
    assert.equal(one.written.length, before);
  });
});
