/** A decision says as data which addresses got, changed or lost a node. */
import assert from 'node:assert/strict';
import { encode } from '../../../adapters/nats/envelope.ts';
import { must } from '../../../core/assert.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { summarize, transitionEvent } from '../../../core/events/transitions.ts';
import { egressIP, node, seen, where } from '../../facts.ts';
import { Bench, type Decided } from './bench.ts';

const last = (bench: Bench): Decided => must(bench.decided.get('web'), 'decision');

/** An EgressIP whose addresses all move from one pool of nodes to another. */
function moved(addresses: number, nameLength: number): Decided {
  const range = Array.from({ length: addresses }, (_, at) => at);
  const nodesOf = (pool: string, net: number): Fact[] =>
    range.map((at) => {
      const base = node(`${pool}${at}`.padEnd(nameLength, 'x'), 1, { labels: { pool } });
      const ipv4 = `10.${net}.${at >> 8}.${at & 255}/8`;
      const annotations = {
        ...base.annotations,
        'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4 }),
        'k8s.ovn.org/host-cidrs': JSON.stringify([ipv4]),
      };
      return seen({ ...base, annotations });
    });
  const all = range.map((at) => `10.9.${at >> 8}.${at & 255}`);
  const bench = new Bench();
  bench.observe([...nodesOf('a', 1), ...nodesOf('b', 2)]);
  for (const pool of ['a', 'b'])
    bench.observe([egressIP('web', all, { nodeSelector: where({ pool }) })]);
  return last(bench);
}

describe('the transitions of a decision', () => {
  it('name the address, both nodes and the reason', () => {
    const address = '10.0.0.100';
    const bench = new Bench();
    bench.observe([seen(node('a', 1)), egressIP('web', [address])]);
    assert.deepEqual(last(bench).transitions, [{ address, from: '', to: 'a', because: '' }]);
    bench.observe([seen(node('b', 2)), seen(node('a', 1, { ready: false }))]);
    assert.deepEqual(last(bench).transitions, [
      { address, from: 'a', to: 'b', because: 'a is not ready' },
    ]);
    bench.observe([seen(node('b', 2, { ready: false }))]);
    assert.deepEqual(last(bench).transitions, [
      { address, from: 'b', to: '', because: 'b is not ready' },
    ]);
  });

  it('omit an address that was adopted', () => {
    const items = [{ egressIP: '10.0.0.100', node: 'a' }];
    const bench = new Bench();
    bench.observe([seen(node('a', 1)), egressIP('web', ['10.0.0.100'], { items })]);
    assert.deepEqual(last(bench).transitions, []);
  });

  it('are complete where the Events are summarized', () => {
    const { transitions = [], kubeEvents } = moved(1_000, 63);
    assert.equal(transitions.length, 1_000);
    assert.equal(kubeEvents.length, 1);
    assert.deepEqual(summarize(transitions.map(transitionEvent)), kubeEvents);
  });

  it('are left out where the decision would not fit on the log', () => {
    const event = moved(1_000, 253);
    assert.deepEqual(event.transitions, []);
    assert.match(event.kubeEvents[0]?.note ?? '', / moved from .*; and 997 more$/);
    assert.ok(encode({ event, causes: [], summary: '', atMs: 0 }).length < 1_048_576);
  });
});
