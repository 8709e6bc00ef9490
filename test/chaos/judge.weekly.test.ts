/** The checker of `make chaos` reports violations, and nothing else. */
import assert from 'node:assert/strict';
import type { Item } from '../../dev/cluster/objects.ts';
import type { Write } from './etcd-watch.ts';
import { Judge } from './judge.ts';
import { kinds, planOf } from './kinds.ts';

const bad = new Set<string>();
const nodes = {
  isGood: (node: string): boolean => !bad.has(node),
  stayedGood: (node: string): boolean => !bad.has(node),
};

const egressIPs = ['10.0.0.1', '10.0.0.2'];
const written = (
  name: string,
  items: readonly Item[],
  uid = name,
  asked: readonly string[] = egressIPs,
): Write => ({
  key: `/registry/k8s.ovn.org/egressips/${name}`,
  deleted: false,
  object: { metadata: { name, uid }, spec: { egressIPs: asked }, status: { items } },
});
const deleted = (name: string): Write => ({ ...written(name, []), deleted: true });
const on = (node: string, address = '10.0.0.1'): Item => ({ egressIP: address, node });

const checked = (...writes: readonly Write[]): Judge => {
  const judge = new Judge(nodes);
  for (const write of writes) judge.observe(write);
  return judge;
};

describe('the checker of make chaos', () => {
  beforeEach(() => bad.clear());

  it('reports an address that is in two statuses, even briefly', () => {
    const judge = checked(written('a', [on('n1')]), written('b', [on('n2')]), written('a', []));
    assert.deepEqual(judge.doubles, ['10.0.0.1 is on n1 for a and on n2 for b']);
  });

  it('reports two addresses of an EgressIP on one node', () => {
    const judge = checked(written('a', [on('n1'), on('n1', '10.0.0.2')]));
    assert.deepEqual(judge.doubles, ['addresses of a share a node: n1, n1']);
  });

  it('allows an address to pass to another EgressIP', () => {
    const judge = checked(written('a', [on('n1')]), deleted('a'), written('b', [on('n2')]));
    assert.deepEqual([judge.doubles, judge.moves], [[], []]);
  });

  it('reports an address that leaves a healthy node', () => {
    const judge = checked(written('a', [on('n1')]), written('a', [on('n2')]), written('a', []));
    const went = ['a: 10.0.0.1 went from n1 to n2', 'a: 10.0.0.1 went from n2 to nowhere'];
    assert.deepEqual(judge.moves, went);
  });

  it('allows an address to leave a failed node, or to follow a new object', () => {
    bad.add('n1');
    const judge = checked(
      written('a', [on('n1')]),
      written('a', [on('n2')]),
      written('a', [on('n3')], 'another'),
    );
    assert.deepEqual(judge.moves, []);
  });

  it('allows an address that was removed and added again to move once', () => {
    const taken = written('a', [on('n1')], 'a', ['10.0.0.2']);
    const judge = checked(written('a', [on('n1')]), taken, written('a', [on('n1')]));
    judge.observe(written('a', []));
    assert.deepEqual(judge.moves, []);
    for (const items of [[on('n1')], []]) judge.observe(written('a', items));
    assert.deepEqual(judge.moves, ['a: 10.0.0.1 went from n1 to nowhere']);
  });

  it('reports that move in the next round', () => {
    const judge = checked(written('a', [on('n1')], 'a', []), written('a', [on('n1')]));
    judge.beginRound();
    judge.observe(written('a', []));
    assert.equal(judge.moves.length, 1);
  });

  it('lists unassigned addresses, and those on failed nodes', () => {
    bad.add('n1');
    assert.deepEqual(checked(written('a', [on('n1')])).unsettled(), ['10.0.0.2', '10.0.0.1 on n1']);
    const settled = checked(written('a', [on('n2'), on('n3', '10.0.0.2')]), written('b', []));
    assert.deepEqual(settled.unsettled(), []);
  });

  it('does not count writes of the API server itself', () => {
    const lease = { key: '/registry/leases/kube-system/apiserver-x', deleted: false };
    assert.equal(checked({ ...lease, object: undefined }, deleted('a')).writes, 1);
  });
});

describe('the schedule of make chaos', () => {
  it('contains each kind once before it repeats one', () => {
    const all = Object.keys(kinds).sort();
    assert.deepEqual(planOf(3, all.length).sort(), all);
    assert.deepEqual(
      planOf(3, all.length * 2)
        .slice(all.length)
        .sort(),
      all,
    );
  });

  it('depends only on the seed', () => {
    assert.deepEqual(planOf(3, 50), planOf(3, 50));
    assert.notDeepEqual(planOf(3, 50), planOf(4, 50));
  });
});
