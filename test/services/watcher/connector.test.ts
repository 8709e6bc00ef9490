/** The watcher tells bgp-cloud-connector from a tenant's copy by the rights of its account. */
import assert from 'node:assert/strict';
import { EventEmitter, on } from 'node:events';
import { SUCCESSORS } from '../../../core/connector.ts';
import { CLOUD_CONFIGURATIONS } from '../../../core/kinds.ts';
import type { Cluster, KubeObject, WatchEvent } from '../../../core/ports.ts';
import type { Input } from '../../../services/watcher/actions.ts';
import { watcherSources } from '../../../services/watcher/adapter.ts';
import { round } from '../../../simulation/activity.ts';
import { SimulatedClock } from '../../../simulation/clock.ts';
import { gone, listed, noProbes, put, Watched } from './bench.ts';

const TITLE = 'bgp-cloud-connector/manager';
const settings = { ...noProbes, platform: 'None' };
const config: KubeObject = { metadata: { name: 'cluster', uid: 'c', resourceVersion: '1' } };

function deployment(uid: string = 'first'): KubeObject {
  const metadata = { name: 'manager', namespace: 'bgp-cloud-connector', uid, resourceVersion: '1' };
  return { metadata, status: { readyReplicas: 1 } };
}

/** The watcher with its adapter. The test feeds the watches, and answers the reviews. */
class Bench {
  readonly watcher = new Watched(settings);
  status = 201;
  allowed = false;
  reviews = 0;
  readonly #clock = new SimulatedClock();
  readonly #feed = new EventEmitter().setMaxListeners(0);

  async start(): Promise<void> {
    const cluster: Cluster = {
      watch: (collection) => on(this.#feed, collection),
      request: async () => {
        this.reviews += 1;
        const body = this.status === 201 ? { status: { allowed: this.allowed } } : undefined;
        return { status: this.status, body, message: '', retryAfterMs: 0 };
      },
      hasStatusSubresource: async () => true,
    };
    const sources = watcherSources(cluster, this.#clock, settings)(new AbortController().signal);
    for (const source of sources) void this.#read(source);
    await this.deliver(listed(CLOUD_CONFIGURATIONS, [config]));
    await this.deliver(listed(SUCCESSORS, [deployment()]));
  }

  async #read(source: AsyncIterable<readonly Input[]>): Promise<void> {
    for await (const inputs of source) this.watcher.observe(...inputs);
  }

  async deliver(event: WatchEvent): Promise<void> {
    this.#feed.emit(event.collection, event);
    await round();
  }

  async pass(ms: number): Promise<void> {
    await this.#clock.advance(ms, round);
    await round();
  }

  get connector(): string | undefined {
    const fact = this.watcher.log.get('platform/cluster');
    return fact?.kind === 'PlatformObserved' ? fact.successor : undefined;
  }

  get hasConfig(): boolean {
    return this.watcher.log.has('bgpcloudconfiguration/cluster');
  }
}

describe('a Deployment with the label of bgp-cloud-connector', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = new Bench();
  });

  for (const status of [0, 429, 500])
    it(`is reported before the config, however long reviews end with ${status}`, async () => {
      bench.status = status;
      bench.allowed = true;
      await bench.start();
      await bench.pass(120_000);
      assert.equal(bench.hasConfig, false);
      bench.status = 201;
      await bench.pass(5_000);
      assert.match(bench.watcher.sentences.join(), /left to Deployment.*bgpcloudconfiguration\//);
    });

  for (const status of [201, 403])
    it(`stops nothing after a refusal with ${status}, and counts once it has rights`, async () => {
      bench.status = status;
      await bench.start();
      for (let edit = 0; edit < 20; edit++) await bench.deliver(put(SUCCESSORS, deployment()));
      assert.deepEqual([bench.connector, bench.hasConfig, bench.reviews], [undefined, true, 1]);
      bench.status = 201;
      bench.allowed = true;
      await bench.pass(35_000);
      assert.equal(bench.connector, TITLE);
      await bench.pass(600_000);
      assert.equal(bench.reviews, 2);
    });

  it('costs at most four reviews for each namespace', async () => {
    await bench.start();
    bench.reviews = 0;
    const copies = Array.from({ length: 100 }, (_, index) => ({
      ...deployment(`copy-${index}`),
      spec: { template: { spec: { serviceAccountName: `account-${index}` } } },
    }));
    await bench.deliver(listed(SUCCESSORS, copies));
    assert.equal(bench.reviews, 4);
  });

  it('stays reported while a restarted watcher waits for the review', async () => {
    bench.allowed = true;
    await bench.start();
    bench.watcher.restart().observe(listed(SUCCESSORS, [deployment()]));
    assert.equal(bench.connector, TITLE);
  });

  it('does not inherit the rights of an earlier one with its name', async () => {
    bench.allowed = true;
    await bench.start();
    await bench.deliver(gone(SUCCESSORS, 'manager', 'first'));
    bench.allowed = false;
    await bench.deliver(put(SUCCESSORS, deployment('second')));
    assert.deepEqual([bench.connector, bench.reviews], [undefined, 2]);
  });
});
