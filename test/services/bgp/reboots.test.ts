/** A planned reboot degrades nothing and pages nobody while each prefix has a path. */
import assert from 'node:assert/strict';
import type { BgpBench } from './bench.ts';
import { changeNode, edit, MINUTE, routed, silence } from './routed.ts';

/** Returns the reason of the condition, and the metric that silences the alert for zone a. */
function verdictOf(cluster: BgpBench): string {
  const metric = [...(cluster.service.metrics?.(cluster.state) ?? [])].find(
    ({ name, labels }) => name === 'bgp_zone_excused' && labels?.['zone'] === 'us-east-1a',
  );
  return `${cluster.condition('SessionsEstablished')} ${metric?.value}`;
}

const EXCUSED = 'False SessionsDown 1';
const DOWN = 'False ZoneDown 0';

async function keepPod(cluster: BgpBench, isReady: boolean, minutes: number): Promise<void> {
  await cluster.pod('worker-a', isReady).rest();
  await cluster.pass(minutes * MINUTE);
}

async function drainedAndOff(letters: string): Promise<BgpBench> {
  const cluster = await routed(letters);
  await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
  await keepPod(cluster, false, 30);
  return cluster;
}

describe('a zone without a session', () => {
  it('is excused while its router is drained, also after a restart of bgp', async () => {
    const cluster = await drainedAndOff('abc');
    assert.equal(verdictOf(cluster.restart()), EXCUSED);
    await keepPod(cluster, true, 5);
    assert.equal(verdictOf(cluster), 'True Established 0');
    assert.ok(!cluster.log.some(({ event }) => 'phase' in event && event.phase === 'Degraded'));
  });

  it('is excused for ten minutes without a drain', async () => {
    const cluster = await routed('ab');
    await keepPod(cluster, false, 9);
    assert.equal(verdictOf(cluster), EXCUSED);
    await cluster.pass(2 * MINUTE);
    assert.equal(verdictOf(cluster), DOWN);
  });

  it('is excused in the turn of its router', async () => {
    const cluster = await routed('ab');
    cluster.ovnStopped = true;
    await edit(cluster, { localASN: 65_002 });
    silence(cluster, 0);
    cluster.ovnStopped = false;
    await cluster.rest();
    await cluster.pass(2 * MINUTE);
    assert.equal(verdictOf(cluster), EXCUSED);
  });

  it('is down if it had the only router', async () => {
    assert.equal(verdictOf(await drainedAndOff('a')), DOWN);
  });

  it('is down if the other sessions do not carry a prefix', async () => {
    const cluster = await drainedAndOff('ab');
    cluster.ovnStopped = true;
    for (const { object, name } of cluster.objects.values())
      if (name.startsWith('ovnk-generated-')) cluster.remove(object, name);
    await keepPod(cluster, false, 1);
    assert.equal(verdictOf(cluster), DOWN);
  });

  it('is down if its FRR restarts again and again', async () => {
    const cluster = await routed('ab');
    silence(cluster, 0);
    for (let round = 0; round < 6; round++) await keepPod(cluster, round % 2 === 1, 5);
    assert.equal(verdictOf(cluster), DOWN);
  });
});
