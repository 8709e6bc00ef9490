/** The hook of a Machine, beside a policy that strips it and a controller that removes it. */
import assert from 'node:assert/strict';
import { MACHINE_HOOK } from '../../../core/events/machine.ts';
import { answer, PublisherHarness } from './harness.ts';

const machine = { name: 'm', uid: 'u', node: 'a', deletingMs: 0, hooks: [] };

/** Returns the number of patches within a minute. The watcher shows no hook each 100 ms. */
async function patchesBeside(storedHooks: readonly object[]): Promise<number> {
  const harness = new PublisherHarness();
  const spec = { lifecycleHooks: { preTerminate: storedHooks } };
  let patches = 0;
  harness.fault = ({ method }) => {
    if (method === 'PATCH') patches++;
    const metadata = { name: 'm', uid: 'u', resourceVersion: String(patches) };
    return answer(200, { metadata, spec });
  };
  harness.receive('aws-sync', { kind: 'MachineDecided', name: 'm', uid: 'u', hook: true });
  for (let passedMs = 0; passedMs < 60_000; passedMs += 100) {
    await harness.append('watcher', { kind: 'MachineObserved', machine });
    harness.nowMs += 100;
  }
  return patches;
}

describe('the hook of a Machine is written again, but only a few times a minute', () => {
  for (const [other, hooks] of Object.entries({ policy: [], controller: [MACHINE_HOOK] }))
    it(`if a ${other} removes it`, async () => {
      const patches = await patchesBeside(hooks);
      assert.ok(patches >= 5 && patches <= 15, `${patches} patches`);
    });
});
