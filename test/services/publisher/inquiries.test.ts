/** Which inquiries the publisher sends, and when it stops. */
import assert from 'node:assert/strict';
import { MAX_INQUIRIES, MAX_INQUIRING_MS } from '../../../core/routing/inquiries.ts';
import { configDecided } from './bgp-decisions.ts';
import { answer, routingHarness } from './harness.ts';

const nodes = Array.from({ length: 20 }, (_, index) => `n${index}`);

/** The API server gives each inquiry this status. */
function asking(status = 201) {
  const bench = routingHarness();
  const sent: string[] = [];
  bench.fault = ({ method, path, body }) => {
    if (method !== 'POST' || !path.includes('bgpsessionstates')) return undefined;
    sent.push((body as { metadata: { name: string } }).metadata.name.split('.')[1] ?? '');
    return answer(status, body);
  };
  for (const node of nodes) {
    const pod = { name: `frr-${node}`, uid: node, node, ready: node !== 'n19' };
    bench.receive('watcher', { kind: 'FrrPodObserved', pod });
  }
  const decide = (asked: readonly string[], uid = 'config') => {
    const inquiries = asked.length > 0 ? { inquiries: { nodes: asked } } : {};
    return bench.append('bgp', configDecided(uid, 'Ready', [], inquiries));
  };
  return { bench, sent, decide };
}

describe('the inquiries of the publisher', () => {
  for (const status of [201, 403, 409])
    it(`are repeated every five seconds at most, after status ${status}`, async () => {
      const { bench, sent, decide } = asking(status);
      await decide(['n1']);
      await bench.pass(59_000);
      assert.ok(sent.length >= 6 && sent.length <= 12, String(sent.length));
    });

  it('end with the decision, but not with that of another config', async () => {
    const { bench, sent, decide } = asking();
    await decide(['n1']);
    await decide([], 'another');
    await bench.pass(6_000);
    await decide([]);
    await bench.pass(60_000);
    assert.deepEqual(sent, ['n1', 'n1']);
  });

  it('end by themselves if bgp has stopped', async () => {
    const { bench, sent, decide } = asking();
    await decide(['n1']);
    await bench.pass(MAX_INQUIRING_MS);
    sent.length = 0;
    await bench.pass(600_000);
    assert.deepEqual(sent, []);
  });

  it('go to a limited number of nodes, and only to those with a ready pod', async () => {
    const { sent, decide } = asking();
    await decide(['unknown', ...nodes.toReversed()]);
    assert.deepEqual(sent, nodes.toReversed().slice(1, MAX_INQUIRIES - 1));
  });
});
