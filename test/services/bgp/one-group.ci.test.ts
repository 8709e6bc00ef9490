/** The routers of one peer group take turns. */
import assert from 'node:assert/strict';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';
import type { BgpBench } from './bench.ts';
import { APPLIED, configIn, edit, MINUTE, nextHops, routed } from './routed.ts';

const HOME = 'cudn-bgp-us-east-1a';
const homeIn = (cluster: BgpBench) => cluster.object('FRRConfiguration', HOME) ?? assert.fail();

async function oneGroup(others: string) {
  const cluster = await routed('a');
  for (const letter of others) cluster.addNode(`worker-${letter}`, 'a');
  await cluster.rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

/** Checks the route after each step of the rollout. Returns each new size of the batch. */
async function finish(cluster: BgpBench, afterStep = () => {}): Promise<string> {
  const sizes: number[] = [];
  for (let step = 0; step < 600 && cluster.condition(APPLIED) !== 'True Applied'; step++) {
    if (!(await cluster.react())) cluster.nowMs += 4_000;
    assert.notEqual(nextHops(cluster), '');
    afterStep();
    cluster.decide();
    const { size } = hostsInTurn(cluster.state);
    if (size !== sizes.at(-1)) sizes.push(size);
  }
  await cluster.rest();
  assert.equal(cluster.condition(APPLIED), 'True Applied');
  assert.deepEqual([cluster.names('FRRConfiguration'), cluster.denied], [[HOME], []]);
  assert.match(homeIn(cluster).spec, /"holdTime":"9s"/);
  assert.doesNotMatch(JSON.stringify(homeIn(cluster)), /matchExpressions|turn\.|rollout/);
  return sizes.filter(Boolean).join(' ');
}

function beginEdit(cluster: BgpBench) {
  cluster.config({ ...configIn(cluster), holdTime: '9s', generation: 2 }).decide();
}

const forgetDecisions = (cluster: BgpBench) =>
  void cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher'));

describe('a new hold time for the only peer group', () => {
  it('reaches one router first, and then a quarter at a time', async () => {
    const cluster = await oneGroup('bcdefgh');
    beginEdit(cluster);
    assert.equal(await finish(cluster), '1 2 1');
  });

  it('keeps a route when bgp stops for an hour after each step', async () => {
    const cluster = await oneGroup('b');
    beginEdit(cluster);
    let objects = '';
    await finish(cluster, () => {
      const before = objects;
      objects = JSON.stringify([...cluster.objects.values()]);
      if (objects === before) return;
      cluster.nowMs += 60 * MINUTE;
      cluster.restart();
    });
  });

  it('gives the router its sessions back when the config becomes invalid', async () => {
    const cluster = await oneGroup('b');
    cluster.reportsDelayed = true;
    await edit(cluster, { holdTime: '9s' });
    assert.equal(nextHops(cluster), 'b');
    await edit(cluster, { holdTime: '1s' });
    assert.equal(nextHops(cluster), 'ab');
  });

  it('is finished after 0.7.0, whose labels name no neighbors, has begun a turn', async () => {
    const cluster = await oneGroup('b');
    await edit(cluster, { holdTime: '9s' });
    const labels = { ...homeIn(cluster).labels, 'turn.sluice.dev/worker-a': '5f3a09c1.IPv4' };
    cluster.put('FRRConfiguration', HOME, { labels });
    forgetDecisions(cluster);
    cluster.decide();
    await finish(cluster);
  });
});
