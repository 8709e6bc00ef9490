/** Assist: watcher, assigner and publisher steer the label, and the built-in controller assigns. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE, EGRESS_IPCONFIG, REMOVED_LABEL } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { INFRASTRUCTURES, NODES } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { labelled } from '../simulation/built-in-scene.ts';
import { AssistScene } from './assist-scene.ts';

/** Much less than the built-in controller needs by itself. */
const SOON_MS = 2_500;

describe('assist', function () {
  this.timeout(60_000);
  let scene: AssistScene;
  beforeEach(() => void (scene = new AssistScene()));
  afterEach(() => scene.end());

  /** These nodes, and the EgressIP web on a. */
  async function begin(...nodes: readonly string[]): Promise<void> {
    for (const node of nodes) scene.node(node);
    scene.placed('web', 1, 'a');
    await scene.begin();
  }

  async function cut(...nodes: readonly string[]): Promise<void> {
    for (const node of nodes) scene.prober.setReachable(node, false);
    await scene.advance(SOON_MS);
  }

  it('takes the label from a dead node, and gives it back with its value', async () => {
    const given = { [EGRESS_ASSIGNABLE]: 'yes', zone: 'east' };
    scene.node('a', { labels: given });
    await begin('b');
    assert.deepEqual(scene.writes, []);
    await cut('a');
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['(a) b', 'b']);
    scene.prober.setReachable('a', true);
    await scene.advance(SOON_MS);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['a b', 'b']);
    const labels = property(scene.cluster.get(NODES, 'a'), 'metadata', 'labels');
    assert.deepEqual(labels, given);
    const { length } = scene.events;
    await scene.restart();
    await scene.advance(30_000);
    assert.deepEqual(scene.writes, ['nodes/a', 'nodes/a']);
    assert.deepEqual(scene.reasons.toSorted(), ['LabelRemoved', 'LabelRestored']);
    assert.equal(scene.events.length, length);
    await scene.verify();
  });

  it('takes the labels of two dead nodes together', async () => {
    await begin('a', 'b', 'c', 'd', 'e');
    const seen = new Set<string>();
    scene.cluster.onServed = () => void seen.add(scene.nodesOf('web'));
    await cut('a', 'b');
    assert.equal(scene.labels, '(a) (b) c d e');
    assert.ok(!seen.has('b') && !['a', 'b', ''].includes(scene.nodesOf('web')));
    await scene.verify();
  });

  it('restores the label of a node that was not ready only after a good probe', async () => {
    await begin('a', 'b');
    await cut('a');
    for (const ready of [false, true]) {
      scene.patch(`${NODES}/a/status`, { status: readiness(ready) });
      await scene.advance(5_000);
      assert.equal(scene.labels, '(a) b');
    }
    scene.prober.setReachable('a', true);
    await scene.advance(SOON_MS);
    assert.deepEqual(scene.writes, ['nodes/a', 'nodes/a']);
  });

  it('leaves the last label, until another node has one', async () => {
    scene.node('b', {});
    await begin('a');
    await cut('a');
    await scene.advance(10_000);
    assert.deepEqual([scene.labels, scene.reasons], ['a', ['LabelKept']]);
    scene.label('b', true);
    await scene.advance(1_500);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['(a) b', 'b']);
    await scene.verify();
  });

  it('takes no label when nodes that were all unreachable answer one after the other', async () => {
    const nodes = ['a', 'b', 'c'];
    for (const node of nodes) scene.node(node);
    for (const node of nodes) scene.prober.setReachable(node, false);
    await scene.begin();
    for (const node of nodes) {
      scene.prober.setReachable(node, true);
      await scene.advance(1_000);
    }
    await scene.advance(5_000);
    assert.deepEqual([scene.labels, scene.writes], ['a b c', []]);
    assert.ok(scene.reasons.includes('LabelKept'));
    await scene.verify();
  });

  it('leaves the label of the only node on the network of an address', async () => {
    scene.node('a', { labels: labelled, networks: ['192.0.2.1/24'] });
    scene.egressIP('dmz', ['192.0.2.100']);
    await begin('b');
    await cut('a');
    assert.equal(scene.labels, 'a b');
    scene.patch('/apis/k8s.ovn.org/v1/egressips/dmz', { spec: { egressIPs: ['10.0.1.9'] } });
    await scene.advance(1_500);
    assert.equal(scene.labels, '(a) b');
  });

  it('takes an address from a dead node although the other node has the second one', async () => {
    for (const node of ['a', 'b']) scene.node(node);
    scene.placed('web', 1, 'a', 'b');
    await scene.begin();
    await cut('a');
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['(a) b', 'b']);
  });

  it('never labels a node that had no label, or whose record was removed', async () => {
    scene.node('c', {});
    await begin('a', 'b');
    scene.drain('c');
    await cut('a', 'c');
    scene.patch(`${NODES}/a`, { metadata: { annotations: { [REMOVED_LABEL]: null } } });
    for (const node of ['a', 'c']) scene.prober.setReachable(node, true);
    scene.drain('c', false);
    await scene.advance(10_000);
    assert.deepEqual([scene.labels, scene.writes], ['b', ['nodes/a']]);
    await scene.verify();
  });

  it('keeps a dead node unlabelled when the log is lost, and restores it later', async () => {
    await begin('a', 'b');
    await cut('a');
    await scene.stop();
    scene.log.lose();
    scene.start();
    await scene.advance(10_000);
    assert.deepEqual([scene.labels, scene.writes], ['(a) b', ['nodes/a']]);
    await scene.stop();
    scene.log.lose();
    scene.prober.setReachable('a', true);
    scene.start();
    await scene.advance(SOON_MS);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['a b', 'b']);
  });

  it('steers a node that was replaced under its name', async () => {
    await begin('a', 'b');
    await cut('a');
    scene.cluster.hold(NODES);
    scene.cluster.action({ method: 'DELETE', path: `${NODES}/a`, contentType: '', body: {} });
    scene.node('a');
    scene.cluster.release(NODES, true);
    await scene.advance(5_000);
    assert.deepEqual(scene.labels.split(' ').sort(), ['(a)', 'b']);
  });

  it('reports a tool that puts the label back, and does not fight it without end', async () => {
    await begin('a', 'b');
    await cut('a');
    scene.label('a', true);
    await scene.advance(1_000);
    assert.equal(scene.labels, '(a) b');
    assert.ok(scene.reasons.includes('ConflictingWriter'));
    for (let seconds = 0; seconds < 30; seconds++) {
      scene.label('a', true);
      await scene.advance(1_000);
    }
    assert.ok(scene.writes.length < 10, `${scene.writes.length} writes`);
    scene.prober.setReachable('a', true);
    await scene.advance(SOON_MS);
    assert.equal(scene.labels, 'a b');
  });

  it('leaves failover to the built-in controller where the label returns at once', async () => {
    await begin('a', 'b');
    scene.cluster.onServed = ({ request }) => {
      if (request.method === 'PATCH' && request.path.startsWith(NODES)) scene.label('a', true);
    };
    await cut('a');
    await scene.advance(60_000);
    assert.equal(scene.nodesOf('web'), 'b');
    assert.ok(scene.writes.length < 10, `${scene.writes.length} writes`);
    assert.ok(scene.reasons.includes('ConflictingWriter'));
  });

  it('has a removal without a decision found by `sluice verify`', async () => {
    await begin('a', 'b');
    await scene.stop();
    const label = { wrote: 'remove', failing: '', conflictingWriter: '' } as const;
    const outcome = { name: 'b', uid: '', recordedDecision: 0, failure: '', label };
    const forged = {
      event: { kind: 'NodePublished', ...outcome },
      causes: [],
      summary: '',
    } as const;
    const last = scene.log.events('publisher').length;
    await scene.log.append('publisher', [forged], last, new AbortController().signal);
    await assert.rejects(scene.verify(), /removed the label, but it names no decision/);
  });

  it('drains a node, and takes it back while its addresses have no other', async () => {
    await begin('a', 'b');
    scene.drain('a');
    await scene.advance(500);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['(a) b', 'b']);
    await cut('b');
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['a (b)', 'a']);
    scene.prober.setReachable('b', true);
    await scene.advance(10_000);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['(a) b', 'b']);
    scene.drain('a', false);
    await scene.advance(500);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['a b', 'b']);
    await scene.verify();
  });

  it('drains only as many nodes as the addresses of an EgressIP can spare', async () => {
    for (const node of ['a', 'b', 'c']) scene.node(node);
    scene.placed('web', 1, 'a', 'b');
    await scene.begin();
    for (const node of ['a', 'b']) scene.drain(node);
    await scene.advance(10_000);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['(a) b c', 'b c']);
    assert.deepEqual(scene.writes, ['nodes/a']);
  });

  it('takes no label from a node that misses only its first probes', async () => {
    await begin('a', 'b');
    scene.prober.setReachable('c', false);
    scene.node('c');
    await scene.advance(1_500);
    scene.prober.setReachable('c', true);
    await scene.advance(10_000);
    assert.deepEqual([scene.labels, scene.writes], ['a b c', []]);
  });

  it('leaves one label where it is when all nodes are drained', async () => {
    await begin('a', 'b');
    for (const node of ['a', 'b']) scene.drain(node);
    await scene.advance(30_000);
    assert.deepEqual([scene.labels, scene.nodesOf('web')], ['a (b)', 'a']);
    assert.deepEqual(scene.writes, ['nodes/b']);
  });

  describe('on a cloud', () => {
    async function beginWith(capacity: number): Promise<void> {
      scene = new AssistScene(wayOf('assist'), new SimulatedCloud({ delayMs: 1_000 }));
      scene.cluster.set(INFRASTRUCTURES, 'cluster', { status: { platform: 'AWS' } });
      const node = (name: string, ipv4: number): void => {
        const config = [{ ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ipv4 } }];
        const annotations = { [EGRESS_IPCONFIG]: JSON.stringify(config) };
        scene.node(name, { labels: labelled, annotations });
      };
      node('a', 10);
      scene.egressIP('web', ['10.0.1.1']);
      scene.egressIP('db', ['10.0.1.2']);
      await scene.begin();
      node('b', capacity);
      await scene.advance(6_000);
      scene.drain('a');
      await scene.advance(10_000);
    }

    it('writes only the label', async () => {
      await beginWith(2);
      assert.deepEqual([scene.nodesOf('web'), scene.nodesOf('db')], ['b', 'b']);
      assert.deepEqual(scene.writes, ['nodes/a']);
      await scene.verify();
    });

    it('drains no node whose addresses exceed the capacity of the others', async () => {
      await beginWith(1);
      assert.deepEqual([scene.nodesOf('web'), scene.nodesOf('db'), scene.writes], ['a', 'a', []]);
    });
  });

  for (const [way, restoresAlways, labels] of [
    ['assist', false, 'a b c'],
    ['ask', true, 'a b c'],
    ['ask', false, 'a b (c)'],
  ] as const)
    it(`ends with ${labels} in the way ${way}, restoring always: ${restoresAlways}`, async () => {
      scene = new AssistScene(wayOf(way), undefined, restoresAlways);
      scene.node('c', { annotations: { [REMOVED_LABEL]: '' } });
      await begin('a', 'b');
      const isLeft = labels.includes('(');
      assert.deepEqual([scene.labels, scene.writes], [labels, isLeft ? [] : ['nodes/c']]);
      const summaries = scene.log.events('publisher').map(({ summary }) => summary);
      assert.equal(/no right on nodes; set the label yourself/.test(summaries.join()), isLeft);
    });

  for (const way of [wayOf('assist', 'shadow'), wayOf('never'), wayOf('ask')])
    it(`writes nothing with a publisher in ${way.isShadow ? 'shadow' : way.name}`, async () => {
      scene = new AssistScene(way);
      await begin('a', 'b');
      await cut('a');
      await scene.advance(15_000);
      assert.deepEqual([scene.nodesOf('web'), scene.writes], ['b', []]);
      const summaries = scene.log.events('publisher').map(({ summary }) => summary);
      assert.match(summaries.join('\n'), /(would|could not) remove the label/);
    });
});
