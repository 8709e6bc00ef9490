/** Nodes that one `sluice drain` annotates, one after the other. */
import assert from 'node:assert/strict';
import { NODES } from '../../core/kinds.ts';
import { egressServices, usualSettings } from '../../simulation/services.ts';
import { BuiltInScene } from '../simulation/built-in-scene.ts';
import { AssistScene } from './assist-scene.ts';

describe('a drain of two nodes', () => {
  let scene: BuiltInScene;
  afterEach(() => scene.end());

  /** `hosts` has the node of each address. */
  async function begin(way: string, hosts: string): Promise<void> {
    const services = egressServices(usualSettings);
    scene = way === 'assist' ? new AssistScene() : new BuiltInScene({ services });
    for (const node of 'abc') scene.node(node);
    for (const [at, node] of hosts.split('').entries()) {
      const egressIP = `10.0.1.${at + 1}`;
      scene.egressIP(`e${at}`, [egressIP], { status: { items: [{ node, egressIP }] } });
    }
    if (way === 'assist') scene.builtIn.start();
    scene.start();
    await scene.advance(10_500);
  }

  function annotate(node: string): Promise<void> {
    const annotations = {
      'sluice.dev/drain': 'true',
      'sluice.dev/drain-start': '{"nodes":["a","b"]}',
    };
    scene.patch(`${NODES}/${node}`, { metadata: { annotations } });
    return scene.advance(2_000);
  }

  function pathOf(name: string): string {
    const items = scene.log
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
    for (const node of 'ab') (scene as AssistScene).drain(node);
    await scene.advance(500);
    assert.deepEqual((scene as AssistScene).writes, ['nodes/b', 'nodes/a']);
  });

  it('begins after 5 s if the second is never annotated', async () => {
    await begin('assist', 'accc');
    await annotate('a');
    assert.equal(pathOf('e0'), 'a');
    await scene.advance(3_500);
    assert.equal(pathOf('e0'), 'a b');
  });
});
