/** On Google Cloud a change counts when its operation has succeeded. */
import assert from 'node:assert/strict';
import { refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { gone, message } from './cluster.ts';
import { GcpBench, ours } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';

const TEXT = "Required 'compute.networks.get' permission";
const ofSpoke = { code: 7, message: TEXT };
const ofCompute = { code: 'INVALID_USAGE', message: TEXT };

async function ready(nodes: number): Promise<GcpBench> {
  const bench = new GcpBench(nodes, true).inherit(nodes);
  await bench.run(3 * MINUTE);
  assert.equal(bench.phase, 'Ready');
  return bench;
}

const resultsSince = ({ events }: GcpBench, from: number): string[] =>
  events.slice(from).flatMap(({ event }) => ('result' in event ? [event.result] : []));

describe('an operation of Google Cloud', () => {
  const failures: Record<string, readonly [nodes: number, (bench: GcpBench) => void]> = {
    'a new spoke': [
      0,
      (bench) => {
        bench.gcp.spokes.lastingError = ofSpoke;
        bench.observe(bench.node(1, true));
      },
    ],
    'a new member': [
      1,
      (bench) => {
        bench.gcp.spokes.lastingError = ofSpoke;
        bench.observe(bench.node(2, true));
      },
    ],
    'the removal of a member': [
      2,
      (bench) => {
        bench.gcp.spokes.lastingError = ofSpoke;
        bench.observe(gone('worker-2'));
      },
    ],
    'the removal of a spoke': [
      9,
      (bench) => {
        bench.gcp.spokes.lastingError = ofSpoke;
        bench.observe(gone('worker-9'));
      },
    ],
    'a slow patch of the router': [
      1,
      ({ gcp }) =>
        Object.assign(gcp, { routerError: ofCompute, writeMs: 90_000, peers: gcp.peers.slice(1) }),
    ],
    'a slow update of an instance': [
      1,
      (bench) => {
        Object.assign(bench.gcp, { instanceError: ofCompute, writeMs: 90_000 });
        bench.observe(bench.node(2));
      },
    ],
  };
  for (const [name, [nodes, cause]] of Object.entries(failures))
    it(`shows its error until a later one succeeds: ${name}`, async () => {
      const bench = await ready(nodes);
      const { gcp } = bench;
      cause(bench);
      await bench.until('Degraded', 4 * MINUTE, () => bench.phase === 'Degraded');
      const from = bench.events.length;
      for (let ms = 0; ms < 15 * MINUTE; ms += 5_000) {
        assert.equal(bench.phase, 'Degraded');
        assert.match(message(bench), /1 failed: .*compute\.networks\.get/);
        await bench.run(5_000);
      }
      assert.deepEqual(new Set(resultsSince(bench, from)), new Set(['refused']));
      gcp.spokes.lastingError = gcp.routerError = gcp.instanceError = undefined;
      await bench.until('Ready', 20 * MINUTE, () => bench.phase === 'Ready');
    });

  it('on a spoke is not done before Google says so, and its node gets no peer', async () => {
    const bench = new GcpBench(1, true);
    await bench.run(110_000);
    assert.deepEqual(
      [bench.gcp.spokes.all.get('prod-0')?.state, resultsSince(bench, 0), bench.peers],
      ['CREATING', [], []],
    );
    await bench.run(MINUTE);
    assert.deepEqual([bench.phase, bench.peers], ['Ready', ours(1)]);
  });

  it('on a spoke is awaited after a restart, too', async () => {
    const bench = new GcpBench(1, true);
    await bench.run(20_000);
    bench.restart();
    await bench.run(90_000);
    assert.deepEqual([bench.spokes, bench.peers], [['prod-0: worker-1'], []]);
    await bench.run(MINUTE);
    assert.deepEqual([bench.phase, bench.peers], ['Ready', ours(1)]);
  });

  it('on a spoke does not hold up the repair of a peer', async () => {
    const bench = await ready(1);
    bench.gcp.spokes.updateMs = 5 * MINUTE;
    bench.observe(bench.node(2, true));
    await bench.run(MINUTE / 2);
    bench.gcp.peers = [];
    await bench.run(MINUTE);
    assert.deepEqual([bench.spokes, bench.peers], [['prod-0: worker-1'], ours(1)]);
  });

  for (const [name, end] of Object.entries({
    deleted: { deleting: true },
    edited: { aws: undefined },
  }))
    it(`on a spoke is awaited and undone, if the config is ${name} meanwhile`, async () => {
      const bench = new GcpBench(1, true);
      await bench.run(50_000);
      bench.edit(end);
      const isReleased = (): boolean =>
        bench.events.some(({ event }) => event.kind === 'AwsDecided' && event.released);
      await bench.until('released', 10 * MINUTE, isReleased);
      assert.deepEqual(bench.spokes, []);
    });

  it('keeps its error if one poll fails', async () => {
    const bench = new GcpBench(1, true);
    const { gcp } = bench;
    gcp.spokes.nextError = ofSpoke;
    gcp.fault = ({ url }) => {
      if (!url.includes('/operations/')) return undefined;
      gcp.fault = () => undefined;
      return refusal(503, 'backendError');
    };
    await bench.until('Degraded', 3 * MINUTE, () => bench.phase === 'Degraded');
    assert.match(message(bench), /compute\.networks\.get is not allowed/);
  });
});
