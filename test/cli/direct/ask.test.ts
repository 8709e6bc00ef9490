/** A whole command line runs on a log or a cluster that the process has open already. */
import assert from 'node:assert/strict';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { openCluster } from '../../simulation/simulated-setting.ts';
import { virtualTimers } from '../../virtual-timers.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from '../scene.ts';
import { logOf } from '../stage.ts';
import { ask, type Given } from './ask.ts';

/** Nothing moves the address of worker-1. */
function withStuckAddress(): NonNullable<Given['cluster']> {
  const { cluster } = openCluster();
  for (const name of ['worker-1', 'worker-2']) cluster.set(NODES, name, { metadata: { name } });
  cluster.set(EGRESSIPS, 'web', {
    metadata: { name: 'web' },
    spec: { egressIPs: ['10.0.0.1'], namespaceSelector: {} },
    status: { items: [{ egressIP: '10.0.0.1', node: 'worker-1' }] },
  });
  return {
    watch: (...given) => cluster.watch(...given),
    request: (...given) => cluster.request(...given),
    get: (path, signal) =>
      cluster.request({ method: 'GET', path, contentType: '', body: undefined }, signal),
    list: async (collection) => cluster.list(collection),
  };
}

describe('a command line without servers', () => {
  it('reads a log', async () => {
    const web = egressIP('web', ['203.0.113.100'], where({}));
    const facts = [synced('grpc'), seen(node('w1', 1)), probe('w1', true), web];
    const { events, nowMs } = new Scene().see(...facts).publish();
    const given = { log: logOf(events), nowMs };
    for (const words of [['status'], ['why', 'web'], ['history', 'web']]) {
      const { code, out, err } = await ask(words, given);
      assert.equal(code, 0, err);
      assert.match(out, /203\.0\.113\.100.*w1/);
    }
  });

  describe('of sluice drain', () => {
    virtualTimers();

    it('waits by default, and fails if an address stays', async () => {
      const words = ['drain', 'worker-1', '--timeout', '1s'];
      const given = () => ({ cluster: withStuckAddress(), nowMs: () => Date.now() });
      assert.equal((await ask(words, given())).code, 1);
      assert.equal((await ask([...words, '--no-wait'], given())).code, 0);
    });
  });
});
