/** Nodes whose last probe failed keep their addresses, and get no new ones (rule E22). */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import { egressIP, node, seen } from '../../facts.ts';
import { Bench } from './bench.ts';

const probed = (name: string, state: 'good' | 'suspect' | 'unreachable'): Fact => ({
  kind: 'ReachabilityObserved',
  name,
  uid: `uid-${name}`,
  reachable: state !== 'unreachable',
  suspect: state === 'suspect',
  because: 'a probe',
});

/** Three nodes, and an address on a. */
function bench(): Bench {
  const names = ['a', 'b', 'c'];
  const made = new Bench('grpc');
  made.observe(names.map((name, index) => seen(node(name, index + 1))));
  made.observe(names.map((name) => probed(name, 'good')));
  made.observe([egressIP('web', ['10.0.0.100'])]);
  assert.deepEqual(made.placements('web'), { '10.0.0.100': 'a' });
  return made;
}

describe('a node whose last probe failed', () => {
  it('keeps its addresses, and nothing is decided', () => {
    const made = bench();
    assert.deepEqual(made.observe([probed('a', 'suspect')]), []);
    assert.deepEqual(made.observe([probed('a', 'good')]), []);
  });

  it('gets no new address while another node is there', () => {
    const made = bench();
    made.observe([probed('b', 'suspect'), egressIP('new', ['10.0.0.101'])]);
    assert.deepEqual(made.placements('new'), { '10.0.0.101': 'c' });
  });

  it('does not get the addresses of a node that dies together with it', () => {
    const made = bench();
    made.observe([probed('a', 'unreachable'), probed('b', 'suspect')]);
    assert.deepEqual(made.placements('web'), { '10.0.0.100': 'c' });
    assert.deepEqual(made.observe([probed('b', 'unreachable')]), []);
  });

  it('gets them when it answers again, if there is no other node', () => {
    const made = bench();
    made.observe([probed('a', 'unreachable'), probed('b', 'suspect'), probed('c', 'unreachable')]);
    assert.deepEqual(made.placements('web'), { '10.0.0.100': 'a' }, 'until then they stay');
    made.observe([probed('b', 'good')]);
    assert.deepEqual(made.placements('web'), { '10.0.0.100': 'b' });
  });

  it('leaves them without a node if it dies, too', () => {
    const made = bench();
    made.observe([probed('a', 'unreachable'), probed('b', 'suspect'), probed('c', 'unreachable')]);
    made.observe([probed('b', 'unreachable')]);
    assert.deepEqual(made.refusals('web'), { '10.0.0.100': 'NoAvailableNode' });
  });

  it('gets a new address as soon as it answers again', () => {
    const made = bench();
    made.observe([probed('a', 'suspect'), probed('b', 'suspect'), probed('c', 'suspect')]);
    made.observe([egressIP('new', ['10.0.0.101'])]);
    assert.deepEqual(made.placements('new'), {});
    made.observe([probed('b', 'good')]);
    assert.deepEqual(made.placements('new'), { '10.0.0.101': 'b' });
  });
});
