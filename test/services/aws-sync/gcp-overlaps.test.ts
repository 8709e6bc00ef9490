/** A write to a Cloud Router does not undo one that is under way. */
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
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

  it('ends its wait when aws-sync stops', async () => {
    const bench = withoutPeers();
    let isWaiting = false;
    bench.gcp.fault = ({ url }) => {
      if (!url.includes('/operations?')) return undefined;
      isWaiting = true;
      return refusal(403, 'forbidden');
    };
    await bench.until('the wait', MINUTE, () => isWaiting);
    const sleep = bench.clock.sleep.bind(bench.clock);
    let skippedPauses = 0;
    bench.clock.sleep = (ms, signal) => {
      // An endless loop would block the test, so its pause never ends.
      if (signal.aborted && ++skippedPauses > 100) return new Promise(() => {});
      return sleep(ms, signal);
    };
    bench.restart();
    await setImmediate();
    assert.ok(skippedPauses < 20, `it polled ${skippedPauses} times without a pause`);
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
