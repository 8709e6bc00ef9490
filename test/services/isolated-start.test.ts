/** Sluice starts with an empty log beside assigned addresses, and most nodes do not answer. */
import assert from 'node:assert/strict';
import { NODES } from '../../core/kinds.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { assertVerified } from '../worlds/verify.ts';
import { World } from '../worlds/world.ts';

describe('an isolated start with an empty log', () => {
  let world: World;
  afterEach(() => world.end());

  async function begin(silent: string, ...hosts: readonly string[]): Promise<void> {
    world = new World();
    for (const node of 'abcde') world.node(node);
    for (const node of silent) world.prober.setReachable(node, false);
    world.placed('web', 1, ...hosts);
    world.start();
    await world.advance(30_000);
    assert.equal(world.nodesOf('web'), hosts.join(' '));
  }

  async function loseNode(name: string): Promise<void> {
    world.patch(`${NODES}/${name}/status`, { status: readiness(false) });
    await world.advance(1_000);
  }

  it('moves only the address of a NotReady node', async () => {
    await begin('abcde', 'a', 'b');
    await loseNode('a');
    assert.equal(world.nodesOf('web'), 'b c');
    await assertVerified(world);
  });

  it('moves it to a node that answers', async () => {
    await begin('abcd', 'a');
    await loseNode('a');
    assert.equal(world.nodesOf('web'), 'e');
  });

  it('leaves it unassigned if the free nodes seem dead', async () => {
    await begin('abcd', 'a', 'e');
    await loseNode('a');
    assert.equal(world.nodesOf('web'), 'e');
  });

  it('finds a dead node when the others answer again', async () => {
    await begin('abcde', 'a');
    for (const node of 'bcde') world.prober.setReachable(node, true);
    await world.advance(15_000);
    assert.equal(world.nodesOf('web'), 'b');
  });
});
