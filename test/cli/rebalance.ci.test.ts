/** `sluice rebalance` beside the stand-in. test/contract/ has the owners of the fields. */
import assert from 'node:assert/strict';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import type { Answering } from '../../cli/shared/components.ts';
import { HOSTNAME, type Labels, PREFER, REBALANCE } from '../../core/annotations.ts';
import { AVOID_LINE } from '../../core/avoid.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, NODES, RANGES } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { wayOf } from '../../core/ways.ts';
import { assistWorld, playRelease, startBoth } from '../worlds/assist.ts';
import { addClaim, claimsWorld } from '../worlds/claims.ts';
import { World } from '../worlds/world.ts';
import { ask, type Given } from './direct/ask.ts';
import { logOf } from './stage.ts';

const dmz = { pool: 'dmz' };

describe('sluice rebalance', () => {
  let world: World;
  let writes: KubeRequest[];
  let onWrite: () => void;
  afterEach(() => world.end());

  /** The nodes a, b, … are one pool, and have so many addresses. */
  async function begin(loads: readonly number[], labels: Record<string, Labels> = {}) {
    world = assistWorld();
    let number = 0;
    for (const [at, load] of loads.entries()) {
      const node = 'abcd'.charAt(at);
      world.node(node, { labels: { ...dmz, [HOSTNAME]: node, ...labels[node] } });
      for (let own = 0; own < load; own++) {
        world.placed(`e${++number}`, number, node);
        const egressNodeSelector = { matchLabels: dmz, matchExpressions: [AVOID_LINE] };
        world.patch(`${EGRESSIPS}/e${number}`, { spec: { egressNodeSelector } });
      }
    }
    await startBoth(world);
  }

  const hosts = () => world.cluster.list(EGRESSIPS).map((one) => world.nodesOf(one.metadata.name));
  const loads = (nodes: string) =>
    nodes
      .split('')
      .map((node) => hosts().filter((host) => host === node).length)
      .join();
  const specs = () =>
    world.cluster
      .list(EGRESSIPS)
      .map((one) => [property(one.metadata, 'annotations'), one['spec']]);

  const log: Answering = {
    servicesNow: (signal) => logOf(world.events).servicesNow(signal),
    read(options, signal) {
      const after = options.after?.['watcher'] ?? 0;
      return logOf(world.events.filter(({ sequence }) => sequence > after)).read(options, signal);
    },
  };

  const cluster: Partial<OpenCluster> = {
    list: async (collection) => world.cluster.list(collection),
    async get(path) {
      await world.advance(200);
      return world.cluster.action({ method: 'GET', path, contentType: '', body: undefined });
    },
    async request(request) {
      writes.push(request);
      const answer = world.cluster.action(request);
      onWrite();
      await world.advance(200);
      return answer;
    },
  };

  async function run(line: string, more: Given = {}, hook = () => {}) {
    [writes, onWrite] = [[], hook];
    const given = { log, cluster, nowMs: () => world.nowMs, ...more };
    const { code, out, err } = await ask(line.split(' '), given);
    return { code, text: (out + err).replaceAll(/\s+/g, ' '), moves: out.split('→').length - 1 };
  }

  it('makes the fewest moves, and leaves the objects as they were', async () => {
    await begin([7, 6, 0]);
    const [before, started] = [specs(), hosts()];
    const status = await run('status --fail-on warning');
    assert.match(status.text, /BALANCE 1 pool is uneven \(a has 7 addresses, c has 0\)/);
    assert.equal(status.code, 0);
    assert.deepEqual([(await run('rebalance --dry-run')).moves, writes], [4, []]);
    const { code, moves, text } = await run('rebalance');
    const moved = hosts().filter((host, at) => host !== started[at]);
    assert.deepEqual([code, moves, moved.length, loads('abc')], [0, 4, 4, '5,4,4'], text);
    assert.deepEqual(specs(), before);
    assert.doesNotMatch((await run('status')).text, /BALANCE/);
    assert.deepEqual([(await run('rebalance')).code, writes], [0, []]);
  });

  const faults = {
    drained: () => world.drain('c'),
    cordoned: () => world.patch(`${NODES}/c`, { spec: { unschedulable: true } }),
    dead: () => world.prober.setReachable('c', false),
  };

  for (const [fault, cause] of Object.entries(faults))
    it(`moves nothing to a node that is ${fault}`, async () => {
      await begin([3, 1, 0]);
      cause();
      await world.advance(100_000);
      const { text } = await run('rebalance --timeout 5s');
      assert.equal(loads('abc'), '2,2,0', text);
    });

  it('fails, and gives no further address to a node that changes meanwhile', async () => {
    await begin([6, 0]);
    const { code, text } = await run('rebalance', {}, () => {
      if (writes.length === 3) world.patch(`${NODES}/b`, { metadata: { labels: { new: '' } } });
    });
    assert.deepEqual([code, loads('ab')], [1, '5,1'], text);
  });

  it('takes a preferred node, although another one is emptier', async () => {
    await begin([3, 1, 0], { b: { fast: 'yes' } });
    for (const name of ['e1', 'e2', 'e3', 'e4'])
      world.patch(`${EGRESSIPS}/${name}`, { metadata: { annotations: { [PREFER]: 'fast' } } });
    await world.advance(1_000);
    await run('rebalance');
    assert.equal(loads('abc'), '2,2,0');
  });

  it('is advised also where two long preferences differ only at their ends', async () => {
    await begin([2, 0]);
    const others = Array.from({ length: 9 }, (_, at) => `ip-10-0-1-${at}.eu-west-1.internal`);
    for (const [name, last] of Object.entries({ e1: 'z', e2: 'b' })) {
      const annotations = { [PREFER]: `${HOSTNAME} in (${others.join()},a,${last})` };
      world.patch(`${EGRESSIPS}/${name}`, { metadata: { annotations } });
    }
    await world.advance(1_000);
    assert.match((await run('status')).text, /BALANCE 1 pool is uneven/);
    await run('rebalance');
    assert.deepEqual(hosts(), ['a', 'b']);
  });

  it('keeps to the nodes that it is given', async () => {
    await begin([4, 0, 0], { a: { rack: '1' }, c: { rack: '1' } });
    assert.deepEqual([(await run('rebalance -l rack=1')).code, loads('abc')], [0, '2,0,2']);
    assert.match((await run('rebalance -l rack=9')).text, /no node matches rack=9/);
    assert.equal((await run('rebalance -l rack==(')).code, 64);
  });

  it('edits nothing if two nodes share their hostname', async () => {
    await begin([2, 0], { b: { [HOSTNAME]: 'a' } });
    assert.deepEqual([(await run('rebalance')).code, writes], [1, []]);
  });

  it('restores the selector after a timeout, and after an interrupt', async () => {
    await begin([2, 0]);
    await world.builtIn.stop();
    const [before, stop] = [specs(), new AbortController()];
    assert.deepEqual([(await run('rebalance --timeout 300ms')).code, specs()], [1, before]);
    const { code } = await run('rebalance', { signal: stop.signal }, () => stop.abort());
    assert.deepEqual([code, specs(), loads('ab')], [130, before, '2,0']);
  });

  it('moves the addresses of claims, and the publisher leaves its term alone', async () => {
    world = claimsWorld({ way: wayOf('assist') });
    for (const node of ['a', 'b'])
      world.patch(`${NODES}/${node}`, { metadata: { labels: { ...dmz, [HOSTNAME]: node } } });
    world.patch(`${RANGES}/dmz`, { spec: { egressNodeSelector: { matchLabels: dmz } } });
    await startBoth(world);
    for (const tenant of ['one', 'two']) addClaim(world, tenant);
    await world.advance(10_000);
    for (const isDrained of [true, false]) await world.writesOf(() => world.drain('b', isDrained));
    assert.equal(loads('ab'), '2,0');
    const own = await world.writesOf(() => run('rebalance'));
    const edits = own.filter(({ path }) => path.startsWith(EGRESSIPS));
    assert.deepEqual([loads('ab'), edits], ['1,1', []]);
  });

  it('says what to do where selectors are ignored', async () => {
    await begin([2, 0]);
    await playRelease(world, '1.4');
    const { code, text } = await run('rebalance');
    assert.deepEqual([code, writes], [1, []]);
    assert.match(text, /drain the fullest node/);
  });

  it('names the annotation where Sluice assigns', async () => {
    world = new World();
    world.node('a');
    world.start();
    await world.advance(3_000);
    assert.match(
      (await run('rebalance')).text,
      /annotate each EgressIP with sluice.dev\/rebalance/,
    );
  });

  it('replaces that annotation in assist, where it gets a warning', async () => {
    await begin([1, 0]);
    world.patch(`${EGRESSIPS}/e1`, { metadata: { annotations: { [REBALANCE]: '5/min' } } });
    await world.advance(1_000);
    const { code, text } = await run('status');
    assert.equal(code, 0);
    assert.match(
      text,
      /sluice.dev\/rebalance of e1 has no effect in assist.*run: sluice rebalance/,
    );
  });
});
