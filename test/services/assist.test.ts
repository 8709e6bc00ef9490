/** Assist: watcher, assigner and publisher steer the label, and the built-in controller assigns. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE, EGRESS_IPCONFIG, REMOVED_LABEL } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { INFRASTRUCTURES, NODES } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import { mergePatch } from '../../services/publisher/reconcile/requests.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { assistWorld, labelsIn, notesIn, reasonsIn, startBoth } from '../worlds/assist.ts';
import { assertVerified } from '../worlds/verify.ts';
import { labelled, type World } from '../worlds/world.ts';

/** Much less than the built-in controller needs by itself. */
const SOON_MS = 2_500;

describe('assist', () => {
  let world: World;
  beforeEach(() => void (world = assistWorld()));
  afterEach(() => world.end());

  /** These nodes, and the EgressIP web on a. */
  async function begin(...nodes: readonly string[]): Promise<void> {
    for (const node of nodes) world.node(node);
    world.placed('web', 1, 'a');
    await startBoth(world);
  }

  async function cut(...nodes: readonly string[]): Promise<void> {
    for (const node of nodes) world.prober.setReachable(node, false);
    await world.advance(SOON_MS);
  }

  it('takes the label from a dead node, and gives it back with its value', async () => {
    const given = { [EGRESS_ASSIGNABLE]: 'yes', zone: 'east' };
    world.node('a', { labels: given });
    await begin('b');
    assert.deepEqual(world.writes, []);
    await cut('a');
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b', 'b']);
    world.prober.setReachable('a', true);
    await world.advance(SOON_MS);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['a b', 'b']);
    const labels = property(world.cluster.get(NODES, 'a'), 'metadata', 'labels');
    assert.deepEqual(labels, given);
    const { length } = world.events;
    await world.restart();
    await world.advance(30_000);
    assert.deepEqual(world.writes, ['nodes/a', 'nodes/a']);
    assert.deepEqual(reasonsIn(world).toSorted(), ['LabelRemoved', 'LabelRestored']);
    assert.equal(world.events.length, length);
    await assertVerified(world);
  });

  it('is verified after a person takes a label that has just returned', async () => {
    await begin('a', 'b', 'c');
    const drain = async (value: string | null) => {
      world.cluster.action(
        mergePatch(`${NODES}/c`, { metadata: { annotations: { 'sluice.dev/drain': value } } }),
      );
      await world.advance(30_000);
    };
    await drain('true');
    assert.equal(labelsIn(world), 'a b (c)');
    await drain(null);
    world.cluster.action(
      mergePatch(`${NODES}/c`, { metadata: { labels: { [EGRESS_ASSIGNABLE]: null } } }),
    );
    await world.advance(SOON_MS);
    await cut('a');
    await assertVerified(world);
  });

  it('takes the labels of two dead nodes together', async () => {
    await begin('a', 'b', 'c', 'd', 'e');
    const seen = new Set<string>();
    world.cluster.onServed = () => void seen.add(world.nodesOf('web'));
    await cut('a', 'b');
    assert.equal(labelsIn(world), '(a) (b) c d e');
    assert.ok(!seen.has('b') && !['a', 'b', ''].includes(world.nodesOf('web')));
    await assertVerified(world);
  });

  it('leaves the last label, until another node has one', async () => {
    world.node('b', {});
    await begin('a');
    await cut('a');
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), reasonsIn(world)], ['a', ['LabelKept']]);
    world.label('b', true);
    await world.advance(1_500);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b', 'b']);
    await assertVerified(world);
  });

  it('takes no label when nodes that were all unreachable answer one after the other', async () => {
    const nodes = ['a', 'b', 'c'];
    for (const node of nodes) world.node(node);
    for (const node of nodes) world.prober.setReachable(node, false);
    await startBoth(world);
    for (const node of nodes) {
      world.prober.setReachable(node, true);
      await world.advance(1_000);
    }
    await world.advance(5_000);
    assert.deepEqual([labelsIn(world), world.writes], ['a b c', []]);
    assert.ok(reasonsIn(world).includes('LabelKept'));
    await assertVerified(world);
  });

  it('leaves the label of the only node on the network of an address', async () => {
    world.node('a', { labels: labelled, networks: ['192.0.2.1/24'] });
    world.egressIP('dmz', ['192.0.2.100']);
    await begin('b');
    await cut('a');
    assert.equal(labelsIn(world), 'a b');
    world.patch('/apis/k8s.ovn.org/v1/egressips/dmz', { spec: { egressIPs: ['10.0.1.9'] } });
    await world.advance(1_500);
    assert.equal(labelsIn(world), '(a) b');
  });

  it('takes an address from a dead node although the other node has the second one', async () => {
    for (const node of ['a', 'b']) world.node(node);
    world.placed('web', 1, 'a', 'b');
    await startBoth(world);
    await cut('a');
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b', 'b']);
  });

  it('never labels a node that had no label, or whose record was removed', async () => {
    world.node('c', {});
    await begin('a', 'b');
    world.drain('c');
    await cut('a', 'c');
    world.patch(`${NODES}/a`, { metadata: { annotations: { [REMOVED_LABEL]: null } } });
    for (const node of ['a', 'c']) world.prober.setReachable(node, true);
    world.drain('c', false);
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.writes], ['b', ['nodes/a']]);
    await assertVerified(world);
  });

  it('keeps a dead node unlabelled when the log is lost, and restores it later', async () => {
    await begin('a', 'b');
    await cut('a');
    await world.stop();
    world.log.lose();
    world.start();
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.writes], ['(a) b', ['nodes/a']]);
    await world.stop();
    world.log.lose();
    world.prober.setReachable('a', true);
    world.start();
    await world.advance(SOON_MS);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['a b', 'b']);
  });

  it('steers a node that was replaced under its name', async () => {
    await begin('a', 'b');
    await cut('a');
    world.cluster.hold(NODES);
    world.cluster.action({ method: 'DELETE', path: `${NODES}/a`, contentType: '', body: {} });
    world.node('a');
    world.prober.setReachable('a', true);
    world.cluster.release(NODES, true);
    await world.advance(5_000);
    await cut('a');
    assert.deepEqual(labelsIn(world).split(' ').sort(), ['(a)', 'b']);
  });

  it('leaves failover to the built-in controller where the label returns at once', async () => {
    await begin('a', 'b');
    world.cluster.onServed = ({ request }) => {
      if (request.method === 'PATCH' && request.path.startsWith(NODES)) world.label('a', true);
    };
    await cut('a');
    await world.advance(60_000);
    assert.equal(world.nodesOf('web'), 'b');
    assert.deepEqual([labelsIn(world), world.writes], ['a b', ['nodes/a', 'nodes/a']]);
    assert.match(notesIn(world, 'LabelKept'), /its label was put back/);
  });

  it('has a removal without a decision found by `sluice verify`', async () => {
    await begin('a', 'b');
    await world.stop();
    const label = { wrote: 'remove', failing: '', conflictingWriter: '' } as const;
    const outcome = { name: 'b', uid: '', recordedDecision: 0, failure: '', label };
    const forged = {
      event: { kind: 'NodePublished', ...outcome },
      causes: [],
      summary: '',
    } as const;
    const last = world.log.events('publisher').length;
    await world.log.append('publisher', [forged], last, new AbortController().signal);
    await assert.rejects(assertVerified(world), /removed the label, but it names no decision/);
  });

  it('drains a node, and takes it back while its addresses have no other', async () => {
    await begin('a', 'b');
    world.drain('a');
    await world.advance(500);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b', 'b']);
    await cut('b');
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['a (b)', 'a']);
    world.prober.setReachable('b', true);
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b', 'b']);
    world.drain('a', false);
    await world.advance(500);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['a b', 'b']);
    await assertVerified(world);
  });

  it('drains only as many nodes as the addresses of an EgressIP can spare', async () => {
    for (const node of ['a', 'b', 'c']) world.node(node);
    world.placed('web', 1, 'a', 'b');
    await startBoth(world);
    for (const node of ['a', 'b']) world.drain(node);
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b c', 'b c']);
    assert.deepEqual(world.writes, ['nodes/a']);
  });

  it('takes no label from a node that misses only its first probes', async () => {
    await begin('a', 'b');
    world.prober.setReachable('c', false);
    world.node('c');
    await world.advance(1_500);
    world.prober.setReachable('c', true);
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.writes], ['a b c', []]);
  });

  it('takes the label at once from a node that died together with the assigner', async () => {
    await begin('a', 'b');
    await world.stop(['assigner']);
    await cut('a');
    world.start();
    await world.advance(200);
    assert.equal(labelsIn(world), '(a) b');
    await assertVerified(world);
  });

  it('forgives the first probes of a node also after a restart of the assigner', async () => {
    await begin('a', 'b');
    await world.stop(['assigner']);
    world.prober.setReachable('c', false);
    world.node('c');
    await world.advance(1_500);
    world.start();
    await world.advance(200);
    world.prober.setReachable('c', true);
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.writes], ['a b c', []]);
  });

  it('takes no label if the assigner starts while all nodes answer again in turn', async () => {
    await begin('a', 'b');
    await cut('a', 'b');
    await world.advance(20_000);
    assert.ok(reasonsIn(world).includes('LabelKept'));
    await world.stop(['assigner']);
    world.prober.setReachable('b', true);
    await world.advance(2_000);
    world.start();
    await world.advance(200);
    world.prober.setReachable('a', true);
    await world.advance(10_000);
    assert.deepEqual([labelsIn(world), world.writes], ['a b', []]);
    await assertVerified(world);
  });

  it('lets a drain wait for a node that recovered just before the assigner started', async () => {
    await begin('a', 'b');
    await cut('b');
    world.prober.setReachable('b', true);
    await world.advance(SOON_MS);
    await world.stop(['assigner']);
    world.drain('a');
    world.start();
    await world.advance(1_000);
    assert.equal(labelsIn(world), 'a b');
    await world.advance(7_000);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['(a) b', 'b']);
    await assertVerified(world);
  });

  it('leaves one label where it is when all nodes are drained', async () => {
    await begin('a', 'b');
    for (const node of ['a', 'b']) world.drain(node);
    await world.advance(30_000);
    assert.deepEqual([labelsIn(world), world.nodesOf('web')], ['a (b)', 'a']);
    assert.deepEqual(world.writes, ['nodes/b']);
  });

  describe('on a cloud', () => {
    async function beginWith(capacity: number): Promise<void> {
      world = assistWorld({ cloud: new SimulatedCloud({ delayMs: 1_000 }) });
      world.cluster.set(INFRASTRUCTURES, 'cluster', { status: { platform: 'AWS' } });
      const node = (name: string, ipv4: number): void => {
        const config = [{ ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ipv4 } }];
        const annotations = { [EGRESS_IPCONFIG]: JSON.stringify(config) };
        world.node(name, { labels: labelled, annotations });
      };
      node('a', 10);
      world.egressIP('web', ['10.0.1.1']);
      world.egressIP('db', ['10.0.1.2']);
      await startBoth(world);
      node('b', capacity);
      await world.advance(6_000);
      world.drain('a');
      await world.advance(10_000);
    }

    it('writes only the label', async () => {
      await beginWith(2);
      assert.deepEqual([world.nodesOf('web'), world.nodesOf('db')], ['b', 'b']);
      assert.deepEqual(world.writes, ['nodes/a']);
      await assertVerified(world);
    });

    it('drains no node whose addresses exceed the capacity of the others', async () => {
      await beginWith(1);
      assert.deepEqual([world.nodesOf('web'), world.nodesOf('db'), world.writes], ['a', 'a', []]);
    });
  });

  for (const [way, restoresAlways, labels] of [
    ['assist', false, 'a b c'],
    ['ask', true, 'a b c'],
    ['never', true, 'a b c'],
    ['ask', false, 'a b (c)'],
  ] as const)
    it(`ends with ${labels} in the way ${way}, restoring always: ${restoresAlways}`, async () => {
      world = assistWorld({ way: wayOf(way), restoresAlways });
      world.node('c', { annotations: { [REMOVED_LABEL]: '' } });
      await begin('a', 'b');
      const isLeft = labels.includes('(');
      assert.deepEqual([labelsIn(world), world.writes], [labels, isLeft ? [] : ['nodes/c']]);
      const summaries = world.log.events('publisher').map(({ summary }) => summary);
      assert.equal(/no right on nodes; set the label yourself/.test(summaries.join()), isLeft);
    });

  for (const [status, isRefusal] of [
    [403, true],
    [422, true],
    [503, false],
  ] as const)
    it(`warns of a refused label at status ${status}: ${isRefusal}`, async () => {
      await begin('a', 'b');
      const answer = { status, body: undefined, message: 'not now', retryAfterMs: 0 };
      world.cluster.fault = ({ method, path }) =>
        method === 'PATCH' && path.startsWith(NODES) ? answer : undefined;
      await cut('a');
      assert.equal(labelsIn(world), 'a b');
      assert.equal(reasonsIn(world).includes('WriteRefused'), isRefusal);
    });

  it('returns no label in shadow mode, even in the way never', async () => {
    world = assistWorld({ way: wayOf('never', 'shadow') });
    world.node('c', { annotations: { [REMOVED_LABEL]: '' } });
    await begin('a', 'b');
    assert.deepEqual([labelsIn(world), world.writes], ['a b (c)', []]);
  });

  for (const way of [wayOf('assist', 'shadow'), wayOf('never'), wayOf('ask')])
    it(`writes nothing with a publisher in ${way.isShadow ? 'shadow' : way.name}`, async () => {
      world = assistWorld({ way });
      await begin('a', 'b');
      await cut('a');
      await world.advance(15_000);
      assert.deepEqual([world.nodesOf('web'), world.writes], ['b', []]);
      const summaries = world.log.events('publisher').map(({ summary }) => summary);
      assert.match(summaries.join('\n'), /(would|could not) remove the label/);
    });
});
