/** What the copies that keep NAT off cost a new routing in a large cluster, beside 0.16.0. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DRAIN } from '../../core/annotations.ts';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { nodes } from '../../dev/cluster/objects.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { NoNatSite } from '../contract/no-nat-site.ts';
import { unpackRelease } from '../released.ts';
import { median, range, timed } from './measure.ts';
import type { Row } from './row.ts';

/** It had the cluster manager write the copies. */
const RELEASE = 'd9be7d3';
const NODES = 300;
const NETWORKS = 40;
/** The site begins with these nodes. */
const FIRST_NODES = 3;
const MAX_WAIT_MS = 600_000;
const CYCLES = 100;

/** A kubelet lists up to 50 images, which make most of a Node's 14 kB. */
const images = range(50).map((index) => ({
  names: [`@sha256:${String(index).padStart(64, 'f')}`, `:v4.21.${index}`].map(
    (version) => `registry.example/openshift-release/platform-component-${index}${version}`,
  ),
  sizeBytes: 400_000_000 + index,
}));

export async function benchNoNat(): Promise<readonly Row[]> {
  const folder = temporaryFolder();
  try {
    const release = await unpackRelease(RELEASE, folder);
    const [before, now] = [await secondRouting(release), await secondRouting(repository)];
    const [cycleBefore, cycleNow] = await cyclesMs(release, repository);
    const title = `BGP: a second routing on ${NODES} nodes`;
    const cycle = `BGP: a cycle of bgp with ${NODES} nodes and ${NETWORKS} networks`;
    const sooner = before.readySeconds / now.readySeconds;
    return [
      { name: `${title}: Ready`, value: now.readySeconds, unit: 's' },
      { name: `${title}: Ready with 0.16.0`, value: before.readySeconds, unit: 's' },
      { name: `${title}: sooner than with 0.16.0`, value: sooner, unit: 'times', least: 2 },
      { name: `${title}: events`, value: now.events, unit: '', limit: 4 * NODES },
      { name: `${title}: events with 0.16.0`, value: before.events, unit: '' },
      { name: `${title}: a drain meanwhile`, value: now.drainSeconds, unit: 's', limit: 5 },
      { name: `${title}: a drain meanwhile with 0.16.0`, value: before.drainSeconds, unit: 's' },
      { name: cycle, value: cycleNow, unit: 'ms of CPU' },
      {
        name: `${cycle}, against 0.16.0`,
        value: cycleNow / cycleBefore,
        unit: 'times',
        limit: 1.5,
      },
    ];
  } finally {
    removeFolder(folder);
  }
}

/** The first routing has the copies created, and the second one has them rewritten. */
async function secondRouting(checkout: string) {
  const site = await NoNatSite.open({ checkout });
  const { system } = site;
  const events = async (): Promise<number> => {
    const counts = await system.untilIdle(3_000);
    return ['WATCHER', 'BGP', 'PUBLISHER'].reduce((sum, name) => sum + (counts[name] ?? 0), 0);
  };
  const route = async (name: string, subnet: string): Promise<void> => {
    await system.create(routing(name, name, subnet));
    const isReady = (): boolean => system.phase('cudnbgproutings', name) === 'Ready';
    await system.until(`${name} is Ready`, isReady, MAX_WAIT_MS);
  };
  const setDrain = async (value: string | null, advertisers: string): Promise<void> => {
    await system.api.patch(`${nodes}/a1`, { metadata: { annotations: { [DRAIN]: value } } });
    await eventually(`${advertisers} advertise`, () => site.advertisers() === advertisers);
  };
  try {
    for (let index = FIRST_NODES; index < NODES; index++)
      await site.addNode(`n${index}`, {}, { images });
    await system.create(config(['a', 'b']));
    for (const name of ['first', 'second']) await system.create(namespace(name, name));
    await route('first', '10.100.0.0/16');
    const before = await events();
    const [readySeconds, drainSeconds] = await Promise.all([
      secondsOf(() => route('second', '10.101.0.0/16')),
      sleep(4_000).then(() => secondsOf(() => setDrain('true', 'b1'))),
    ]);
    assert.deepEqual(site.nat('second'), []);
    const added = (await events()) - before;
    await setDrain(null, 'a1,b1');
    if (checkout === repository) await system.assertIdle(await system.untilIdle(6_000), 6_000);
    return { readySeconds, drainSeconds, events: added };
  } finally {
    await site.stop();
  }
}

const secondsOf = async (work: () => Promise<void>): Promise<number> => (await timed(work)) / 1_000;

/** The medians of whole cycles at rest. The checkouts take turns, so a busy machine hits both. */
async function cyclesMs(...checkouts: [string, string]): Promise<readonly [number, number]> {
  const [first, second] = [await cycleOf(checkouts[0]), await cycleOf(checkouts[1])];
  const pairs = range(CYCLES).map(() => [first(), second()] as const);
  return [median(pairs.map(([ms]) => ms)), median(pairs.map(([, ms]) => ms))];
}

/** Returns a function that runs one cycle, and gives its milliseconds of processor time. */
async function cycleOf(checkout: string): Promise<() => number> {
  const load = (file: string) => import(join(checkout, 'test/services/bgp', file));
  const [{ BgpBench }, { givenRouting }] = [await load('bench.ts'), await load('givens.ts')];
  const cluster = await BgpBench.ready('abc');
  for (let index = FIRST_NODES; index < NODES; index++)
    cluster.addNode(`n${index}`, 'z').label(`n${index}`, 'bgp_router');
  for (const index of range(NETWORKS)) {
    const [name, subnets] = [`net${index}`, [`10.${100 + index}.0.0/16`]];
    cluster.namespace(name, name).routing(givenRouting(name, { subnets }));
  }
  await cluster.rest();
  assert.equal(cluster.routingState('net0').phase, 'Ready');
  const { service, state } = cluster;
  return () => {
    const before = process.threadCpuUsage();
    state.dirty = true;
    while (service.decide(state).more);
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / 1_000;
  };
}
