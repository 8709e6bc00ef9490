/** A write to a Cloud Router does not undo one that is under way. */
import assert from 'node:assert/strict';
import { refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { foreignPeer, GcpBench, ours } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';

/** The node is in its spoke, and needs two peers. */
function withoutPeers() {
  const bench = new GcpBench(1, true).inherit(1);
  bench.gcp.peers = [];
  bench.gcp.writeMs = 20_000;
  return bench;
}

async function assertNoPeerIsLost(bench: GcpBench, expected: readonly string[]) {
  for (let ms = 0; ms < 5 * MINUTE; ms += 500) {
    const before = bench.peers;
    await bench.run(500);
    bench.gcp.operations.settle();
    for (const name of before) assert.ok(bench.peers.includes(name), `${name} was removed`);
  }
  assert.deepEqual([bench.peers, bench.phase], [expected, 'Ready']);
}

describe('a write to a Cloud Router', () => {
  for (const mayList of [true, false])
    it(`waits for one whose reply was lost, ${mayList ? 'with' : 'without'} the list`, async () => {
      const bench = withoutPeers();
      let isLost = false;
      bench.gcp.fault = (request) => {
        if (!mayList && request.url.includes('/operations?')) return refusal(403, 'forbidden');
        if (isLost || request.method !== 'PATCH' || !request.url.includes('routers'))
          return undefined;
        isLost = true;
        bench.gcp.serve(request);
        return refusal(503, 'backendError');
      };
      await assertNoPeerIsLost(bench, ours(1));
      assert.ok(isLost);
    });

  for (const seconds of [20, 120])
    it(`waits for one of another user that takes ${seconds} s`, async () => {
      const bench = withoutPeers();
      bench.gcp.writeMs = seconds * 1_000;
      bench.gcp.patchAs('terraform@shop.example', [foreignPeer('vpn', '10.0.9.1')]);
      bench.gcp.writeMs = 20_000;
      await assertNoPeerIsLost(bench, [...ours(1), 'vpn']);
    });
});
