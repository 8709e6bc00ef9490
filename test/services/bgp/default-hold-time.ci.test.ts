/** New sessions get a hold time, and no session restarts only to get one (ADR 84). */
import assert from 'node:assert/strict';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { BgpBench } from './bench.ts';
import { azure, google, inCloud } from './cloud-givens.ts';
import { givenConfig, givenRouting, zones3 } from './givens.ts';
import { allSessions } from './ovnk.ts';
import { APPLIED, configIn, MINUTE, nextHops } from './routed.ts';

const holdTimes = (cluster: BgpBench): readonly number[] => [
  ...new Set(allSessions(cluster).map(({ holdSeconds }) => holdSeconds)),
];

/** Gives the config exactly these timers. */
async function setTimers(cluster: BgpBench, timers: Partial<BgpConfig>): Promise<void> {
  const { holdTime: _, generation, ...config } = configIn(cluster);
  await cluster
    .config({ ...config, connectTime: '', ...timers, generation: generation + 1 })
    .rest();
}

async function running(timers: Partial<BgpConfig> = {}): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('abc').config(givenConfig(timers));
  await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

/** Its objects are those of 0.13.0, which wrote no timers for 180 s or for no hold time. */
async function withoutTimers(): Promise<BgpBench> {
  const cluster = await running({ holdTime: '180s' });
  await setTimers(cluster, {});
  return cluster;
}

/** Returns a function that lists the nodes whose sessions have ended since this call. */
function watchRestarts(cluster: BgpBench): () => readonly string[] {
  const { length } = cluster.log;
  return () => {
    const names = cluster.log
      .slice(length)
      .flatMap(({ event }) => (event.kind === 'SessionDeleted' ? event.name : []));
    return [...new Set(names.map((name) => name.slice(0, 'worker-a'.length)))].toSorted();
  };
}

async function assertSettled(cluster: BgpBench, holdSeconds: number): Promise<void> {
  await cluster.pass(30 * MINUTE);
  assert.deepEqual([holdTimes(cluster), nextHops(cluster)], [[holdSeconds], 'abc']);
  assert.equal(cluster.condition(APPLIED), 'True Applied');
  assert.deepEqual(cluster.denied, []);
}

describe('new sessions', () => {
  it('have a hold time of 30 s with own routers, also with BFD', async () => {
    assert.deepEqual(holdTimes(await running()), [30]);
    assert.deepEqual(holdTimes(await running({ livenessDetection: 'bfd' })), [30]);
  });

  const clouds = [
    ['AWS', 'us-east-1', 90],
    ['Azure', azure, 30],
    ['Google Cloud', google, 90],
  ] as const;
  for (const [cloud, region, seconds] of clouds)
    it(`have a hold time of ${seconds} s on ${cloud}`, async () => {
      const cluster = inCloud(BgpBench.withNodes('ab'), region);
      await cluster.rest();
      assert.deepEqual(holdTimes(cluster), [seconds]);
    });

  it('keep it on Azure beside a connect time', async () => {
    const cluster = inCloud(BgpBench.withNodes('ab'), azure, { connectTime: '60s' });
    await cluster.rest();
    assert.deepEqual(holdTimes(cluster), [30]);
  });

  it('get it when a chosen hold time is removed', async () => {
    const cluster = await running({ holdTime: '90s' });
    await setTimers(cluster, {});
    await assertSettled(cluster, 30);
  });

  it('do not restart when the config spells out the default timers', async () => {
    const cluster = await running();
    const restarts = watchRestarts(cluster);
    for (const timers of [{ connectTime: '10s' }, { holdTime: '30s' }, {}]) {
      await setTimers(cluster, timers);
      await assertSettled(cluster, 30);
    }
    assert.deepEqual(restarts(), []);
  });
});

describe('sessions without timers', () => {
  const happenings: Readonly<Record<string, (cluster: BgpBench) => unknown>> = {
    'a restart': (cluster) => cluster.restart(),
    'a lost log': (cluster) =>
      cluster.restart(cluster.log.filter(({ stream }) => stream !== 'bgp')),
    'a deleted object': (cluster) => cluster.remove('FRRConfiguration', 'cudn-bgp-us-east-1a'),
    'a new peer group': (cluster) => {
      const fourth = {
        ...zones3[0],
        nodeSelector: { rack: 'd' },
        neighbors: zones3[0]?.neighbors ?? [],
      };
      return setTimers(cluster, { zones: [...zones3, fourth] });
    },
  };
  for (const [what, happen] of Object.entries(happenings))
    it(`do not restart after ${what}`, async () => {
      const cluster = await withoutTimers();
      const restarts = watchRestarts(cluster);
      await happen(cluster);
      await cluster.rest();
      await assertSettled(cluster, 180);
      assert.deepEqual(restarts(), []);
    });

  it('get none from an edit of another setting', async () => {
    const cluster = await withoutTimers();
    await setTimers(cluster, { localASN: 65_010 });
    await assertSettled(cluster, 180);
  });
});

describe('an undo', () => {
  const edits = [
    [running, 30, { connectTime: '60s' }],
    [running, 30, { holdTime: '180s' }],
    [withoutTimers, 180, { connectTime: '60s' }],
    [withoutTimers, 180, { holdTime: '30s' }],
  ] as const;
  for (const [start, seconds, timers] of edits)
    for (const turns of [1, 2, 3])
      it(`of ${JSON.stringify(timers)} in turn ${turns} spares the other routers`, async () => {
        const cluster = await start();
        const restarts = watchRestarts(cluster);
        await setTimers(cluster, timers);
        while (restarts().length < turns) await cluster.pass(5_000);
        const changed = restarts();
        await setTimers(cluster.restart(), {});
        await assertSettled(cluster, seconds);
        assert.deepEqual(restarts(), changed);
      });

  it('of a connect time that all routers have brings the hold time back', async () => {
    const cluster = await running();
    await setTimers(cluster, { connectTime: '60s' });
    await assertSettled(cluster, 180);
    await setTimers(cluster, {});
    await assertSettled(cluster, 30);
  });
});
