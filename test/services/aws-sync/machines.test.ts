/** The hook that keeps the instance of a router node until its peers are deleted. */
import assert from 'node:assert/strict';
import { ORPHAN_AWS, RELEASE_MACHINE } from '../../../core/annotations.ts';
import { MACHINE_HOOK } from '../../../core/events/machine.ts';
import { refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { AzureBench } from './azure-bench.ts';
import { message, scene } from './cluster.ts';
import { GcpBench, ours } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';
import type { SyncBench } from './sync-bench.ts';

function see(bench: SyncBench, hasHook: boolean, deletingMs = 0): void {
  const hooks = hasHook ? [MACHINE_HOOK.name] : [];
  const machine = { name: 'm', uid: 'uid-m', node: 'worker-1', deletingMs, hooks };
  bench.observe({ kind: 'MachineObserved', machine });
}

const hookOf = (bench: SyncBench): boolean | undefined => bench.last('MachineDecided')?.hook;

async function onGoogle(): Promise<GcpBench> {
  const bench = new GcpBench(3, true).inherit(3);
  see(bench, true);
  await bench.run(3 * MINUTE);
  assert.deepEqual([bench.phase, hookOf(bench)], ['Ready', true]);
  return bench;
}

describe('the hook of a Machine', () => {
  it('is asked for, and Sluice is not Ready before it is there', async () => {
    const bench = new GcpBench(1, true).inherit(1);
    see(bench, false);
    await bench.run(3 * MINUTE);
    assert.deepEqual([bench.phase, hookOf(bench)], ['Configuring', true]);
    assert.match(message(bench), /hook of the Machine m: the publisher has not added it yet/);
  });

  it('is not used on AWS', async () => {
    const { bench } = scene();
    see(bench, false);
    await bench.run(MINUTE);
    assert.equal(hookOf(bench), undefined);
  });

  it('goes after the routes, the peers and the membership, also across a restart', async () => {
    const bench = await onGoogle();
    see(bench, true, bench.clock.nowMs());
    await bench.run(1_000);
    assert.deepEqual(bench.last('NeighborsObserved')?.groups[0]?.nodes, ['worker-2', 'worker-3']);
    bench.restart();
    await bench.until('it is released', 5 * MINUTE, () => hookOf(bench) === false);
    assert.deepEqual([bench.peers, bench.spokes], [ours(2, 3), ['prod-0: worker-2 worker-3']]);
  });

  it('stays while its node joins a spoke, until it has left again', async () => {
    const bench = new GcpBench(1, true);
    bench.observe(bench.node(2, true));
    see(bench, true);
    await bench.run(20_000);
    see(bench, true, bench.clock.nowMs());
    const isReleased = (): boolean =>
      bench.events.some(({ event }) => event.kind === 'MachineDecided' && !event.hook);
    await bench.until('it is released', 10 * MINUTE, isReleased);
    assert.doesNotMatch(bench.spokes.join(), /worker-1/);
  });

  it('stays after a lost log until a list must show the latest peers', async () => {
    const bench = await onGoogle();
    see(bench, true, bench.clock.nowMs());
    await bench.until('it is released', 5 * MINUTE, () => hookOf(bench) === false);
    bench.forget(...bench.facts);
    const lostMs = bench.clock.nowMs();
    await bench.run(1_000);
    await bench.until('it is released again', 10 * MINUTE, () => hookOf(bench) === false);
    assert.ok(bench.clock.nowMs() - lostMs >= bench.state.settings.times.lagMs);
  });

  it('stays on Google Cloud while the cloud fails, unless the peers are orphaned', async () => {
    const bench = await onGoogle();
    bench.gcp.fault = () => refusal(503, 'backendError');
    see(bench, true, bench.clock.nowMs());
    await bench.run(60 * MINUTE);
    assert.equal(hookOf(bench), true);
    bench.edit({ deleting: true, annotations: { [ORPHAN_AWS]: 'true' } });
    await bench.run(1_000);
    assert.equal(hookOf(bench), false);
  });

  it('goes at once when the node has the annotation, although the cloud fails', async () => {
    const bench = await onGoogle();
    bench.gcp.fault = () => refusal(503, 'backendError');
    see(bench, true, bench.clock.nowMs());
    const seen = bench.node(1, true);
    assert.ok(seen.kind === 'NodeObserved');
    for (const [value, hook] of [
      ['false', true],
      ['true', false],
    ] as const) {
      bench.observe({ ...seen, node: { ...seen.node, annotations: { [RELEASE_MACHINE]: value } } });
      await bench.run(1_000);
      assert.equal(hookOf(bench), hook);
    }
  });

  it('goes on Azure after ten minutes at the latest', async () => {
    const bench = new AzureBench(1, true);
    see(bench, true);
    await bench.run(4 * MINUTE);
    bench.azure.fault = () => refusal(503, 'ServiceUnavailable');
    see(bench, true, bench.clock.nowMs());
    const tookMs = await bench.until('it is released', 11 * MINUTE, () => hookOf(bench) === false);
    assert.equal(tookMs, 10 * MINUTE);
  });

  it('goes with the config', async () => {
    const bench = await onGoogle();
    bench.edit({ deleting: true });
    await bench.until('it is released', 10 * MINUTE, () => hookOf(bench) === false);
    assert.doesNotMatch([...bench.peers, ...bench.spokes].join(), /10-0-2-1|worker-1/);
  });
});
