/** Addresses that are somebody else's or unusable (rule E9), and cordoned nodes (rule E13). */
import assert from 'node:assert/strict';
import { GATEWAY_CONFIG, PREFER, REBALANCE } from '../../../core/annotations.ts';
import type { Fact, Node } from '../../../core/events/fact.ts';
import { egressIP, node, seen } from '../../facts.ts';
import { Bench } from './bench.ts';

function withGateway(plain: Node, config: unknown): Fact {
  const annotations = { ...plain.annotations, [GATEWAY_CONFIG]: JSON.stringify(config) };
  return seen({ ...plain, annotations });
}

const hosts = ['10.1.0.9/25', '10.2.0.0/31', '10.3.0.255/32', '2001:db8::9/64'];
const routers = { default: { 'next-hops': ['10.0.0.1', '2001:DB8::1'], 'next-hop': '10.0.0.254' } };
const windows = { annotations: {}, internalIPs: ['10.0.0.70'], externalIPs: ['10.0.0.71'] };
const nodes = [withGateway(node('a', 11, { hosts }), routers), seen(node('w', 0, windows))];

describe('a taken address', () => {
  for (const [address, why] of [
    ['10.0.0.1', `is the gateway of a (${GATEWAY_CONFIG})`],
    ['10.0.0.254', `is the gateway of a (${GATEWAY_CONFIG})`],
    ['2001:db8::1', `is the gateway of a (${GATEWAY_CONFIG})`],
    ['10.0.0.0', 'is the network address of a subnet of a'],
    ['2001:db8::', 'is the network address of a subnet of a'],
    ['10.0.0.255', 'is the broadcast address of a subnet of a'],
    ['10.1.0.127', 'is the broadcast address of a subnet of a'],
    ['10.0.0.70', 'is a host address of w'],
    ['10.0.0.71', 'is a host address of w'],
  ] as const) {
    it(`${address} is refused: it ${why}`, () => {
      const bench = new Bench();
      bench.observe([...nodes, egressIP('x', [address])]);
      assert.deepEqual(bench.refusals('x'), { [address]: 'HostConflict' });
      assert.ok(bench.sentences.includes(`${address} has no node: it ${why}`));
      assert.equal(bench.decided.get('x')?.kubeEvents[0]?.reason, 'EgressIPConflict');
      assert.deepEqual(bench.replay(), []);
    });

    it(`${address} stays with a warning if it is assigned already`, () => {
      const bench = new Bench();
      const items = [{ egressIP: address, node: 'a' }];
      bench.observe([...nodes, egressIP('x', [address], { items })]);
      assert.deepEqual(bench.placements('x'), { [address]: 'a' });
      assert.deepEqual(bench.decided.get('x')?.problemReasons, ['EgressIPConflict']);
      assert.deepEqual(bench.replay(), []);
    });
  }

  for (const address of ['10.2.0.1', '10.0.0.127', '2001:db8::ffff:ffff:ffff:ffff'])
    it(`is not ${address}`, () => {
      const bench = new Bench();
      bench.observe([...nodes, egressIP('x', [address])]);
      assert.deepEqual(bench.placements('x'), { [address]: 'a' });
    });

  it('is free when it is no longer the gateway, and a broken annotation harms nothing', () => {
    for (const broken of [null, [1], { default: { 'next-hops': [{}, 'x'], 'next-hop': 1 } }]) {
      const bench = new Bench();
      bench.observe([...nodes, egressIP('x', ['10.0.0.1'])]);
      bench.observe([withGateway(node('a', 11), broken)]);
      assert.deepEqual(bench.placements('x'), { '10.0.0.1': 'a' });
    }
  });

  it('is not a former egress IP that a cloud still lists in the status of a node', () => {
    const plain = node('a', 11, { internalIPs: ['10.0.0.11', '10.0.0.100'] });
    const config = JSON.stringify([{ ifaddr: { ipv4: '10.0.0.0/24' }, capacity: {} }]);
    const annotations = {
      ...plain.annotations,
      'cloud.network.openshift.io/egress-ipconfig': config,
    };
    const bench = new Bench('off', 'AWS');
    bench.observe([seen({ ...plain, annotations }), egressIP('x', ['10.0.0.100'])]);
    assert.deepEqual(bench.placements('x'), { '10.0.0.100': 'a' });
  });
});

describe('a virtual IP that leaves its node', () => {
  const x = egressIP('x', ['10.0.0.5']);
  const vip = { hosts: ['10.0.0.5/32'] };

  function left(isRequested: boolean): Bench {
    const bench = new Bench();
    bench.observe([seen(node('a', 11, vip)), seen(node('b', 12))]);
    bench.observe(isRequested ? [x] : []);
    bench.observe([seen(node('a', 11))]);
    bench.observe([x]);
    return bench;
  }

  for (const isRequested of [true, false]) {
    const when = isRequested ? 'before' : 'meanwhile';
    it(`is not assigned on its way to another node, if requested ${when}`, () => {
      const bench = left(isRequested);
      bench.advance(5_000);
      bench.observe([seen(node('b', 12, vip))]);
      bench.advance(600_000);
      assert.deepEqual(bench.refusals('x'), { '10.0.0.5': 'HostConflict' });
    });

    it(`is free after a minute, also across a restart, if requested ${when}`, () => {
      const bench = left(isRequested);
      bench.advance(30_000);
      assert.deepEqual(bench.replay(), []);
      bench.advance(29_000);
      assert.deepEqual(bench.placements('x'), {});
      bench.advance(1_000);
      assert.deepEqual(bench.placements('x'), { '10.0.0.5': 'a' });
    });
  }

  it('is not assigned if it left while the assigner was stopped', () => {
    const bench = new Bench();
    bench.observe([seen(node('a', 11, vip)), x]);
    bench.log.add('watcher', seen(node('a', 11)));
    bench.replay(() => bench.log.latest('watcher', 'assigner'));
    assert.notEqual(bench.decided.get('x')?.refusals[0]?.heldUntilMs, undefined);
  });
});

describe('a cordoned node', () => {
  const cordoned = seen(node('a', 11, { cordoned: true }));
  const b = seen(node('b', 12, { labels: { ...node('b', 12).labels, slow: 'yes' } }));

  it('comes after a node with more addresses, even if it is preferred', () => {
    const bench = new Bench();
    const annotations = { [PREFER]: '!slow', [REBALANCE]: '9/min' };
    bench.observe([cordoned, b]);
    for (const last of [1, 2, 3])
      bench.observe([egressIP(`x${last}`, [`10.0.0.10${last}`], { annotations })]);
    assert.deepEqual([...bench.assigned.values()], ['b', 'b', 'b']);
  });

  it('is better than none', () => {
    const bench = new Bench();
    bench.observe([cordoned, b, egressIP('x', ['10.0.0.101', '10.0.0.102'])]);
    assert.deepEqual([...bench.assigned.values()].toSorted(), ['a', 'b']);
  });

  it('keeps its addresses', () => {
    const bench = new Bench();
    bench.observe([seen(node('a', 11)), b, egressIP('x', ['10.0.0.101'])]);
    assert.deepEqual(bench.observe([cordoned]), []);
    assert.deepEqual(bench.placements('x'), { '10.0.0.101': 'a' });
  });
});
