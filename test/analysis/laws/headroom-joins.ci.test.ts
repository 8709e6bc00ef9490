/** A property test: while nodes join and leave, the kept headroom equals one computed anew. */
import assert from 'node:assert/strict';
import { HOST_CIDRS, ZONE } from '../../../core/annotations.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { seeded } from '../../../dev/every.ts';
import { Headroom } from '../../../services/assigner/headroom/headroom.ts';
import { Site, type WayName } from '../../cli/incident-world.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';

const SEEDS = seeds(20, 5);
const STEPS = 25;

function lossesOf(headroom: Headroom) {
  while (headroom.step());
  assert.equal(headroom.pending, 0);
  const lost = [...headroom.losses].flatMap(([target, all]) =>
    all.map(({ address }) => `${target} ${address}`),
  );
  return lost.toSorted();
}

function stepsIn(site: Site, seed: number): Record<string, () => void> {
  const { world } = site;
  const { one } = seeded(seed);
  const anyNode = () => one(world.cluster.list(NODES)).metadata.name;
  const annotate = (node: string, cidrs: unknown) =>
    world.patch(`${NODES}/${node}`, { metadata: { annotations: { [HOST_CIDRS]: cidrs } } });
  const joining: string[] = [];
  let serial = 0;
  const finish = () => {
    const node = joining.shift();
    if (node && world.cluster.get(NODES, node)) annotate(node, `["10.0.9.${++serial}/16"]`);
  };
  return {
    'a worker begins to join': () => {
      joining.push(`new-${++serial}`);
      world.joining(`new-${serial}`);
    },
    'a node has joined': finish,
    'another node has joined': finish,
    'an egress node is added': () => site.addNode(`spare-${++serial}`),
    'a node is deleted': () => {
      if (world.cluster.list(NODES).length > 2) world.delete(`${NODES}/${anyNode()}`);
    },
    'a node gets a zone': () =>
      world.patch(`${NODES}/${anyNode()}`, { metadata: { labels: { [ZONE]: one(['a', 'b']) } } }),
    'a label changes': () => world.label(anyNode(), one([true, false])),
    'a drain changes': () => world.drain(anyNode(), one([true, false])),
    'a node changes its readiness': () => site.setReady(anyNode(), one([true, true, false])),
    'an address is added or removed': () => {
      const egressIPs = ['10.0.1.1', ...one([[], ['10.0.2.1'], ['typo']])];
      world.patch(`${EGRESSIPS}/web-1`, { spec: { egressIPs } });
    },
  };
}

describe('the kept headroom while nodes join', () => {
  for (const way of ['assist', 'assist on a cloud', 'a takeover'] as WayName[])
    it(`equals one that is computed from nothing, in ${way}`, async function () {
      this.timeout(TIMEOUT_MS + SEEDS * 10_000);
      let changes = 0;
      for (let seed = 1; seed <= SEEDS; seed++) {
        const site = await new Site(way, 4).start('worker-1', 'worker-2');
        const steps = Object.entries(stepsIn(site, seed));
        const { one } = seeded(seed + 1_000);
        const state = site.world.assigner.state ?? assert.fail('no assigner runs');
        const kept = (state.headroom = new Headroom(state));
        let before = '';
        try {
          for (let count = 0; count < STEPS; count++) {
            const [what, step] = one(steps);
            step();
            await site.world.advance(one([1_000, 20_000]));
            const anew = lossesOf(new Headroom(state));
            assert.deepEqual(lossesOf(kept), anew, `seed ${seed}, step ${count}: ${what}`);
            if (anew.join() !== before) changes++;
            before = anew.join();
          }
        } finally {
          await site.world.end();
        }
      }
      assert.ok(changes >= SEEDS, `the headroom has changed only ${changes} times`);
    });
});
