/** The simulated cloud controller follows its watch, however late the API server answers. */
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { CLOUD_PRIVATE_IP_CONFIGS as collection } from '../../core/kinds.ts';
import type { Cluster, KubeObject } from '../../core/ports.ts';
import { SimulatedClock } from '../../simulation/clock.ts';
import { CloudController } from '../../simulation/cloud-controller.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';

const config = (uid: string, resourceVersion: string) => ({
  metadata: { name: '10.0.0.1', uid, resourceVersion },
  spec: { node: 'n1' },
});

describe('the simulated cloud controller', () => {
  it('serves an object that replaced another before a write to that was answered', async () => {
    const end = new AbortController();
    const replaced = Promise.withResolvers<void>();
    const written: string[] = [];
    const cluster: Pick<Cluster, 'watch' | 'request'> = {
      async *watch(watched) {
        if (watched !== collection) return;
        yield [{ kind: 'Upserted', collection, object: config('old', '1') }];
        yield [{ kind: 'Upserted', collection, object: config('new', '4') }];
        replaced.resolve();
      },
      async request({ body }) {
        written.push((body as KubeObject).metadata.uid);
        if (written.length === 2) end.abort();
        await replaced.promise;
        return { status: 200, message: '', retryAfterMs: 0, body: config('old', '2') };
      },
    };
    const ports = { cluster, clock: new SimulatedClock() };
    await new CloudController(ports, new SimulatedCloud()).run(end.signal);
    await setImmediate();
    assert.deepEqual(written, ['old', 'new']);
  });
});
