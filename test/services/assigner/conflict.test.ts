/** A host address cannot be an egress IP, even if other annotations of the node are invalid. */
import assert from 'node:assert/strict';
import { apply } from '../../../services/assigner/apply.ts';
import { egressIP, node, seen, where } from '../../facts.ts';
import { Bench } from './bench.ts';

const any = where({});

function broken(name: string, host: number, hostCidrs: string | undefined) {
  const plain = node(name, host);
  const { 'k8s.ovn.org/host-cidrs': _, ...annotations } = plain.annotations;
  const more = hostCidrs === undefined ? {} : { 'k8s.ovn.org/host-cidrs': hostCidrs };
  return seen({ ...plain, annotations: { ...annotations, ...more } });
}

describe('the primary address of a node', () => {
  for (const hostCidrs of [undefined, 'garbage', '[]', '["10.0.0.1"]'])
    it(`cannot be an egress IP even if host-cidrs is ${hostCidrs ?? 'absent'}`, () => {
      const bench = new Bench();
      bench.observe([broken('a', 1, hostCidrs), seen(node('b', 2))]);
      bench.observe([egressIP('x', ['10.0.0.1', '10.0.0.9'], { nodeSelector: any })]);
      assert.deepEqual(bench.refusals('x'), { '10.0.0.1': 'HostConflict' });
      assert.deepEqual(bench.placements('x'), { '10.0.0.9': 'b' });
    });

  it('still cannot be an egress IP after host-cidrs becomes invalid', () => {
    const bench = new Bench();
    bench.observe([
      seen(node('a', 1)),
      seen(node('b', 2)),
      egressIP('x', ['10.0.0.1'], { nodeSelector: any }),
    ]);
    assert.deepEqual(
      bench.observe([broken('a', 1, 'garbage')]),
      [bench.decisions.at(-1)],
      'only the node is checked',
    );
    assert.equal(bench.decisions.at(-1)?.kind, 'NodeDecided');
    assert.deepEqual(bench.refusals('x'), { '10.0.0.1': 'HostConflict' });
  });

  it('can be an egress IP a minute after the node is deleted', () => {
    const bench = new Bench();
    bench.observe([
      seen(node('a', 1)),
      seen(node('b', 2)),
      egressIP('x', ['10.0.0.1'], { nodeSelector: any }),
    ]);
    bench.observe([{ kind: 'NodeDeleted', name: 'a', uid: 'uid-a' }]);
    assert.deepEqual(bench.placements('x'), {});
    bench.advance(60_000);
    assert.deepEqual(bench.placements('x'), { '10.0.0.1': 'b' });
  });
});

describe('a node that lists a foreign address in host-cidrs', () => {
  const tenant = egressIP('tenant', ['10.0.0.100'], { nodeSelector: where({ pool: 'a' }) });
  const good = node('good', 1, { labels: { pool: 'a' } });
  const greedy = (...hosts: string[]) => seen(node('greedy', 2, { labels: {}, hosts }));
  const kubeEvents = (bench: Bench) =>
    bench.decisions.flatMap((one) =>
      'kubeEvents' in one ? one.kubeEvents.map(({ reason, note }) => `${reason} ${note}`) : [],
    );

  it('does not take the address from its node, and both get a Warning', () => {
    const bench = new Bench();
    bench.observe([seen(good), greedy(), tenant]);
    bench.decisions.length = 0;
    bench.observe([greedy('10.0.0.100/24')]);
    assert.deepEqual(bench.placements('tenant'), { '10.0.0.100': 'good' });
    const [onTenant = '', onNode = '', ...others] = kubeEvents(bench);
    assert.match(onTenant, /^EgressIPConflict node greedy also lists 10\.0\.0\.100/);
    assert.match(
      onNode,
      /^InvalidNodeAnnotation .*host-cidrs lists 10\.0\.0\.100.*EgressIP tenant/,
    );
    assert.deepEqual(others, []);
    assert.deepEqual(bench.replay(), [], 'a restart decides nothing');
  });

  it('does not prevent the address from returning to its node', () => {
    const bench = new Bench();
    bench.observe([seen(good), greedy('10.0.0.100/24'), seen(node('spare', 3, { labels: {} }))]);
    bench.observe([greedy(), tenant]);
    bench.advance(60_000);
    bench.observe([greedy('10.0.0.100/24'), seen({ ...good, ready: false })]);
    assert.deepEqual(bench.refusals('tenant'), { '10.0.0.100': 'NoAvailableNode' });
    bench.observe([seen(good)]);
    assert.deepEqual(bench.placements('tenant'), { '10.0.0.100': 'good' });
  });

  for (const network of ['0.0.0.0/0', '10.9.9.9/1', '::/0'])
    it(`hosts nothing if the network is ${network}, and gets a Warning`, () => {
      const bench = new Bench();
      bench.observe([greedy(network)]);
      const address = network === '::/0' ? '2001:db8::1' : '203.0.113.7';
      bench.observe([egressIP('far', [address], { nodeSelector: any })]);
      assert.deepEqual(bench.refusals('far'), { [address]: 'NoNetwork' });
      assert.ok(kubeEvents(bench).some((note) => note.includes(`has ${network}: too large`)));
    });
});

describe('an invalid host-cidrs annotation', () => {
  const shapes = {
    'nested 20,000 levels deep': `${'['.repeat(20_000)}${']'.repeat(20_000)}`,
    'with an object that is no text': '[{"toString":1},"10.0.0.1/24"]',
  };
  for (const [shape, hostCidrs] of Object.entries(shapes))
    it(`affects only its own node: ${shape}`, () => {
      const bench = new Bench();
      bench.observe([broken('a', 1, hostCidrs), seen(node('b', 2))]);
      bench.observe([egressIP('x', ['10.0.0.9'], { nodeSelector: any })]);
      assert.equal(Object.keys(bench.placements('x')).length, 1);
      assert.match(
        JSON.stringify(bench.decisions),
        /host-cidrs (is not JSON|contains an invalid CIDR)/,
      );
    });
});

describe('EgressIPs that request the same addresses', () => {
  const addresses = Array.from({ length: 50 }, (_, at) => `10.0.0.${100 + at}`);
  const same = (index: number) =>
    egressIP(`same-${index}`, addresses, { createdMs: index, nodeSelector: any });

  it('are not all checked because of one more', () => {
    const bench = new Bench();
    bench.observe([seen(node('a', 1)), seen(node('b', 2))]);
    for (let index = 1; index <= 20; index++) bench.observe([same(index)]);
    const checkedAfter = (index: number): readonly string[] => {
      apply(bench.state, bench.log.add('watcher', same(index)));
      const names = [...bench.state.cycle.toCheck].map(({ name }) => name);
      bench.decide();
      return names.toSorted();
    };
    assert.deepEqual(checkedAfter(21), ['same-1', 'same-21'], 'the owner gets a Warning');
    assert.equal(checkedAfter(0).length, 22, 'the oldest gets the addresses without a node');
  });
});
