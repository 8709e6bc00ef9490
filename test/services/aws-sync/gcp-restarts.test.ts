/** Which instances aws-sync restarts for nested virtualization (`docs/guide/google-cloud.md`). */
import assert from 'node:assert/strict';
import type { Node } from '../../../core/events/fact.ts';
import { type JsonObject, property } from '../../../core/json.ts';
import { refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { message, routerNode } from './cluster.ts';
import { GcpBench, ours } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';

const OLD = { creationTimestamp: '2001-01-01T00:00:00.000-08:00' };
const REASON = 'NestedVirtualizationOff';

/** It fails as soon as an instance with a peer is down, or two are. */
class Bench extends GcpBench {
  restarts = 0;

  constructor(nodes: number, forwards = true) {
    super(nodes, forwards, { nestedVirtualization: true });
    const serve = this.gcp.serve.bind(this.gcp);
    this.gcp.serve = (request) => {
      const reply = serve(request);
      if (request.url.includes('=RESTART')) this.restarts++;
      const down = [...this.gcp.instances].filter(([, { status }]) => status === 'STOPPING');
      assert.ok(down.length <= 1);
      for (const [name] of down) assert.ok(!JSON.stringify(this.gcp.peers).includes(`/${name}"`));
      return reply;
    };
  }

  /** worker-N has these fields now, and the usual ones otherwise. */
  change(name: string, fields: Partial<Node>): void {
    const zone = 'europe-west1-b';
    const address = `10.0.2.${name.at(-1)}`;
    const usual = routerNode(name, { providerID: `gce://shop/${zone}/${name}`, address, zone });
    assert.ok(usual.kind === 'NodeObserved');
    this.observe({ ...usual, node: { ...usual.node, ...fields } });
  }

  get nested(): string[] {
    const has = (json: JsonObject): unknown =>
      property(json, 'advancedMachineFeatures', 'enableNestedVirtualization');
    return [...this.gcp.instances].filter(([, json]) => has(json)).map(([name]) => name);
  }
}

describe('nested virtualization', function () {
  it('restarts new nodes one at a time, before they get peers', async () => {
    const bench = new Bench(3, false);
    bench.gcp.restartMs = 100_000;
    await bench.until('Ready', 20 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual(
      [bench.nested.length, bench.restarts, bench.peers, bench.warnings(REASON)],
      [3, 3, ours(1, 2, 3), []],
    );
  });

  it('restarts no node that has peers, even a new or cordoned one', async () => {
    const bench = new Bench(2).inherit(2);
    bench.change('worker-2', { cordoned: true });
    await bench.run(15 * MINUTE);
    assert.deepEqual([bench.phase, bench.restarts, bench.peers], ['Ready', 0, ours(1, 2)]);
    assert.match(message(bench), /virtualization is off on worker-1, worker-2: .*in use/);
    assert.equal(bench.warnings(REASON).length, 1);
  });

  it('restarts an old node only when it becomes a router while it is cordoned', async () => {
    const bench = new Bench(2);
    for (const name of ['worker-1', 'worker-2']) bench.gcp.alter(name, OLD);
    await bench.run(6 * MINUTE);
    assert.deepEqual([bench.phase, bench.restarts, bench.peers], ['Ready', 0, ours(1, 2)]);
    bench.change('worker-2', { cordoned: true, labels: {} });
    await bench.run(3 * MINUTE);
    bench.change('worker-2', { cordoned: true });
    await bench.run(6 * MINUTE);
    assert.deepEqual([bench.phase, bench.nested, bench.peers], ['Ready', ['worker-2'], ours(1, 2)]);
  });

  const node = 'worker-1';
  const session = { name: node, uid: node, node, peer: '10.9.9.9', vrf: '', bfdStatus: '' };
  const traffic: Record<string, (bench: Bench) => void> = {
    'a session with another router': (bench) =>
      bench.observe({ kind: 'SessionObserved', session: { ...session, bgpStatus: 'Established' } }),
    'the label for egress IPs': (bench) =>
      bench.change(node, { labels: { bgp_router: 'true', 'k8s.ovn.org/egress-assignable': '' } }),
  };
  for (const [name, cause] of Object.entries(traffic))
    it(`does not restart a new node with ${name}`, async () => {
      const bench = new Bench(1);
      cause(bench);
      await bench.run(5 * MINUTE);
      assert.deepEqual([bench.phase, bench.restarts, bench.peers], ['Ready', 0, ours(1)]);
    });

  it('does not restart a cordoned node with the label for egress IPs', async () => {
    const bench = new Bench(1);
    bench.gcp.alter(node, OLD);
    const labels = { bgp_router: 'true', 'k8s.ovn.org/egress-assignable': '' };
    bench.change(node, { cordoned: true, labels });
    await bench.run(5 * MINUTE);
    assert.deepEqual([bench.phase, bench.restarts, bench.peers], ['Ready', 0, ours(1)]);
  });

  const types = {
    'e2-standard-4': 'Intel Broadwell',
    'n2d-standard-4': 'AMD Milan',
    't2a-standard-4': 'Ampere Altra',
  };
  for (const [type, cpuPlatform] of Object.entries(types))
    it(`skips ${type} with a warning`, async () => {
      const bench = new Bench(1);
      bench.gcp.alter(node, { machineType: `zones/z/machineTypes/${type}`, cpuPlatform });
      await bench.run(5 * MINUTE);
      assert.deepEqual([bench.phase, bench.restarts, bench.peers], ['Ready', 0, ours(1)]);
      assert.match(bench.warnings(REASON).join(), new RegExp(`off on worker-1: .*${type}`));
    });

  const refusals: Record<string, readonly [(bench: Bench) => unknown, RegExp]> = {
    'an organization policy': [
      ({ gcp }) => gcp.constraints.add('compute.disableNestedVirtualization'),
      /constraints\/compute\.disableNestedVirtualization violated/,
    ],
    'an operation that fails late': [
      ({ gcp }) =>
        Object.assign(gcp, { restartMs: 90_000, instanceError: { code: 'X', message: 'No CPU.' } }),
      /No CPU/,
    ],
    'errors of the server': [
      ({ gcp }) =>
        (gcp.fault = ({ method }) =>
          method === 'PUT' ? refusal(503, 'backendError', 'Try later.') : undefined),
      /Try later/,
    ],
  };
  for (const [name, [cause, text]] of Object.entries(refusals))
    it(`is given up after ${name}, and the node gets its peers`, async () => {
      const bench = new Bench(1);
      cause(bench);
      await bench.until('Ready', 15 * MINUTE, () => bench.phase === 'Ready');
      const { restarts } = bench;
      bench.restart();
      await bench.run(30 * MINUTE);
      assert.deepEqual([bench.phase, bench.peers, bench.restarts], ['Ready', ours(1), restarts]);
      assert.match(message(bench), text);
      assert.equal(bench.warnings(REASON).length, 1);
    });

  it('restarts no other node while one does not come back', async () => {
    const bench = new Bench(2);
    await bench.until('a restart', MINUTE, () => bench.restarts === 1);
    bench.change(node, { ready: false });
    await bench.run(20 * MINUTE);
    assert.deepEqual([bench.nested, bench.peers], [[node], ours(1, 2)]);
    assert.match(bench.warnings(REASON).join(), /worker-2: worker-1 has not come back/);
  });

  it('restarts a node once, even if aws-sync is killed meanwhile', async () => {
    const bench = new Bench(2);
    await bench.until('a restart', MINUTE, () => bench.restarts === 1);
    bench.restart();
    await bench.until('Ready', 15 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual([bench.nested.length, bench.restarts, bench.peers], [2, 2, ours(1, 2)]);
  });

  it('gives no peers while the restart that a killed aws-sync has sent may arrive', async () => {
    const bench = new Bench(1);
    bench.onCall = (moment, method) => {
      if (moment !== 'before' || method !== 'PUT') return;
      bench.onCall = () => {};
      bench.restart();
      // Now the node is in use, so it is not restarted again.
      bench.gcp.alter(node, OLD);
      throw new Error('killed');
    };
    await bench.run(2.5 * MINUTE);
    assert.deepEqual([bench.restarts, bench.peers], [0, []]);
    await bench.run(5 * MINUTE);
    assert.deepEqual([bench.phase, bench.restarts, bench.peers], ['Ready', 0, ours(1)]);
  });

  it('restarts a node only ten minutes after a call that may have made its peers', async () => {
    const bench = new Bench(1);
    bench.gcp.alter(node, OLD);
    let askedMs = 0;
    bench.gcp.fault = ({ method, url }) => {
      if (method !== 'PATCH' || !url.includes('/routers/')) return undefined;
      askedMs = bench.clock.nowMs();
      throw new Error('the connection is cut');
    };
    await bench.until('a call for peers', 5 * MINUTE, () => askedMs > 0);
    bench.change(node, { cordoned: true, labels: {} });
    await bench.run(8 * MINUTE);
    assert.equal(bench.restarts, 0);
    bench.change(node, { cordoned: true });
    await bench.run(MINUTE);
    assert.equal(bench.restarts, 0);
    bench.change(node, { cordoned: true, labels: {} });
    await bench.run(11 * MINUTE);
    bench.change(node, { cordoned: true });
    await bench.until('a restart', 3 * MINUTE, () => bench.restarts === 1);
  });
});
