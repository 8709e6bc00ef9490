/** Nodes that one `sluice drain` annotates, one after the other. */
import assert from 'node:assert/strict';
import { NODES } from '../../core/kinds.ts';
import { assistWorld } from '../worlds/assist.ts';
import { World } from '../worlds/world.ts';

describe('a drain of two nodes', () => {
  let world: World;
  afterEach(() => world.end());

  /** `hosts` has the node of each address. */
  async function begin(way: string, hosts: string): Promise<void> {
    world = way === 'assist' ? assistWorld() : new World();
    for (const node of 'abc') world.node(node);
    for (const [at, node] of hosts.split('').entries()) world.placed(`e${at}`, at + 1, node);
    if (way === 'assist') world.builtIn.start();
    world.start();
    await world.advance(10_500);
  }

  function annotate(node: string): Promise<void> {
    const annotations = {
      'sluice.dev/drain': 'true',
      'sluice.dev/drain-start': '{"nodes":["a","b"]}',
    };
    world.patch(`${NODES}/${node}`, { metadata: { annotations } });
    return world.advance(2_000);
  }

  function pathOf(name: string): string {
    const items = world.log
      .events('watcher')
      .flatMap(({ event }) =>
        event.kind === 'EgressIPObserved' && event.egressIP.name === name
          ? event.egressIP.items
          : [],
      );
    return [...new Set(items.map(({ node }) => node))].join(' ');
  }

  for (const way of ['assist', 'a takeover'])
    for (const hosts of ['accc', 'abccc'])
      it(`moves an address once in ${way}, from ${hosts}`, async () => {
        await begin(way, hosts);
        await annotate('a');
        await annotate('b');
        assert.equal(pathOf('e0'), 'a c');
      });

  it('takes the label of the empty one first', async () => {
    await begin('assist', 'accc');
    for (const node of 'ab') world.drain(node);
    await world.advance(500);
    assert.deepEqual(world.writes, ['nodes/b', 'nodes/a']);
  });

  it('begins after 5 s if the second is never annotated', async () => {
    await begin('assist', 'accc');
    await annotate('a');
    assert.equal(pathOf('e0'), 'a');
    await world.advance(3_500);
    assert.equal(pathOf('e0'), 'a b');
  });
});
