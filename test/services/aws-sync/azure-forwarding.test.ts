/** Azure accepts the write of an interface at once, and carries it out later or not at all. */
import assert from 'node:assert/strict';
import { forbidden } from '../../../dev/emulators/azure/azure.ts';
import { AzureBench, ours } from './azure-bench.ts';
import { message } from './cluster.ts';
import { MINUTE } from './json-bench.ts';

/** The nodes for which a connection was requested while they did not forward. */
const early: string[] = [];

function watched(bench: AzureBench): AzureBench {
  bench.azure.fault = ({ method, url }) => {
    const number = /bgpConnections\/.*-(\d+)\?/.exec(url)?.[1];
    const node = `worker-${number}`;
    if (method === 'PUT' && number && !bench.azure.forwards(node)) early.push(node);
    return undefined;
  };
  return bench;
}

const interfaceWrites = ({ azure }: AzureBench): string[] =>
  azure.writes.filter((one) => one.includes('networkInterfaces'));

describe('IP forwarding on Azure', () => {
  afterEach(() => assert.deepEqual(early.splice(0), []));

  for (const [what, writeMs, restarts] of [
    ['takes half a minute', 30_000, false],
    ['takes longer than the adapter waits', 12 * MINUTE, false],
    ['outlasts the process', 2 * MINUTE, true],
  ] as const)
    it(`counts only when a write that ${what} has succeeded`, async () => {
      const bench = watched(new AzureBench(1));
      bench.azure.interfaceWriteMs = writeMs;
      await bench.run(10_000);
      if (restarts) bench.restart();
      await bench.until('Ready', 20 * MINUTE, () => bench.phase === 'Ready');
      assert.deepEqual([bench.connections, interfaceWrites(bench).length], [ours(1), 1]);
    });

  it("shows Azure's error without a break until a later write succeeds", async () => {
    const bench = watched(new AzureBench(2));
    bench.azure.interfaceFailures.set('worker-2', 'The subnet is being moved.');
    await bench.until('Degraded', MINUTE, () => bench.phase === 'Degraded');
    const outcome = bench.events.findLast(({ summary }) => summary.includes('worker-2-nic on: r'));
    assert.match(outcome?.summary ?? '', /refused, Failed: .*The subnet is being moved/);
    const { length } = bench.events;
    await bench.run(5 * MINUTE);
    bench.restart();
    await bench.run(5 * MINUTE);
    for (const { event, summary } of bench.events.slice(length))
      if (event.kind === 'AwsDecided')
        assert.match(summary, /^Degraded.*IP forwarding of worker-2: .*subnet is being moved/);
    assert.deepEqual(bench.connections, ours(1));
    bench.azure.interfaceFailures.clear();
    await bench.until('Ready', 20 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual(bench.connections, ours(1, 2));
  });

  it('names the error of a slow write, and serves the other nodes meanwhile', async () => {
    const bench = watched(new AzureBench(1));
    bench.observe(bench.node(2, true));
    bench.azure.interfaceWriteMs = 5 * MINUTE;
    bench.azure.interfaceFailures.set('worker-1', 'It took too long.');
    await bench.run(4 * MINUTE);
    assert.match(message(bench), /^2 of 4 peers and interfaces ready, 2 pending/);
    await bench.run(2 * MINUTE);
    assert.match(message(bench), /IP forwarding of worker-1: .*It took too long/);
  });

  it('reports a failed write whose operation may not be read', async () => {
    const bench = new AzureBench(1);
    bench.azure.interfaceFailures.set('worker-1', 'Secret.');
    bench.azure.fault = ({ url }) => (url.includes('/operations/') ? forbidden('a/b') : undefined);
    await bench.run(MINUTE);
    assert.match(message(bench), /worker-1: .*accepted the write.*operations\/read/);
    assert.deepEqual(bench.connections, []);
  });
});
