/** Whatever an edit of the CUDNBgpConfig changes, it interrupts one router at most (rule B6). */
import assert from 'node:assert/strict';
import type { BgpConfig } from '../../../../core/events/bgp.ts';
import { editOf } from '../../../../core/rollout.ts';
import { everyAsync } from '../../../../dev/every.ts';
import { BgpBench } from '../bench.ts';
import { givenConfig, givenRouting, neighbor, zones3 } from '../givens.ts';
import { allSessions } from '../ovnk.ts';

const letters = ['a', 'b', 'c'];
const newPeers = letters.map((_, at) => `10.0.${at + 1}.250`);

interface Edit {
  readonly asn?: boolean;
  readonly neighbors?: boolean;
  readonly nodes?: boolean;
  /** The selectors name racks, so the objects get other names. */
  readonly names?: boolean;
}

const edited = ({ asn, neighbors, nodes, names }: Edit): BgpConfig =>
  givenConfig({
    generation: 2,
    localASN: asn ? 65_002 : 65_001,
    routerNodeSelector: nodes ? { spare: 'true' } : { bgp_router: 'true' },
    zones: zones3
      .map((zone, at) => ({
        nodeSelector: { ...zone.nodeSelector, ...(names && { rack: '1' }) },
        neighbors: neighbors ? [neighbor(newPeers[at] ?? '')] : zone.neighbors,
      }))
      .map((zone, at) =>
        names && !nodes ? { ...zone, nodeSelector: { rack: `${letters[at]}` } } : zone,
      ),
  });

async function running(unserved: readonly string[] = []): Promise<BgpBench> {
  const f = BgpBench.withNodes('abc', unserved);
  for (const letter of letters) {
    const spare = `spare-${letter}`;
    f.label(`worker-${letter}`, 'rack', letter).addNode(spare, letter);
    f.label(spare, 'bgp_router').label(spare, 'spare', 'true').label(spare, 'rack', '1');
  }
  await f.config(givenConfig()).namespace('app', 'prod').routing(givenRouting()).rest();
  await f.pass(300_000);
  for (const peer of newPeers) f.silentPeers.add(peer);
  return f;
}

/** The zones in which a node has a session that its neighbor answers. */
function upIn(f: BgpBench): string {
  const up = allSessions(f).filter(({ peer }) => !f.silentPeers.has(peer));
  return letters.filter((letter) => up.some(({ node }) => node.endsWith(`-${letter}`))).join('');
}

const peersIn = (f: BgpBench) =>
  allSessions(f)
    .map(({ peer }) => peer)
    .toSorted();

const edits = (check: (edit: Edit) => Promise<void>): Promise<unknown> =>
  everyAsync((choose) => {
    const flag = (): boolean => choose.one([false, true]);
    return check({ asn: flag(), nodes: flag(), names: flag(), neighbors: true });
  });

/** A node has one ASN, so its new sessions cannot run beside the old ones. */
const needsTurns = ({ asn, nodes }: Edit): boolean => Boolean(asn && !nodes);

describe('an edit with new neighbors', () => {
  for (const unserved of [[], ['bgpsessionstates']])
    it(`that are silent keeps old sessions, without ${unserved[0] ?? 'answers'}`, async () => {
      await edits(async (edit) => {
        const f = await running(unserved);
        await f.config(edited(edit)).rest();
        const [zones, reason] = needsTurns(edit) ? ['bc', 'Stopped'] : ['abc', 'Held'];
        assert.equal(upIn(f), zones, JSON.stringify(edit));
        await f.restart().rest();
        await f.pass(600_000);
        assert.equal(upIn(f), zones, JSON.stringify(edit));
        assert.equal(f.routingState().phase, 'Ready', 'the old sessions carry it');
        assert.equal(f.condition('FRRConfigurationApplied'), `False Rollout${reason}`);
        assert.deepEqual(f.denied, []);
      });
    });

  it('finishes as the neighbors answer, one after the other', async () => {
    await edits(async (edit) => {
      const f = await running();
      await f.config(edited(edit)).rest();
      for (const [at, peer] of newPeers.entries()) {
        const down = letters.filter((letter) => !upIn(f).includes(letter));
        // The last router has waited so long that it is back at its old neighbors.
        const isWaiting = needsTurns(edit) && peer !== newPeers.at(-1);
        assert.deepEqual(down, isWaiting ? [letters[at]] : [], JSON.stringify(edit));
        f.silentPeers.delete(peer);
        await f.rest();
        await f.pass(300_000);
      }
      if (needsTurns(edit)) {
        for (const peer of peersIn(f)) if (!newPeers.includes(peer)) f.silentPeers.add(peer);
        await f.rest();
        await f.pass(600_000);
      }
      assert.deepEqual(peersIn(f), newPeers);
      assert.equal(f.configState().phase, 'Ready');
    });
  });

  it('finishes with a consent where frr-k8s reports no sessions', async () => {
    const f = await running(['bgpsessionstates']);
    f.silentPeers.clear();
    const config = edited({ neighbors: true });
    const annotations = { 'sluice.dev/continue-rollout': `continue-${editOf(config)}` };
    await f.config({ ...config, annotations }).rest();
    await f.pass(300_000);
    assert.deepEqual(peersIn(f), newPeers);
  });

  it('is undone without a consent where frr-k8s reports no sessions', async () => {
    await edits(async (edit) => {
      const f = await running(['bgpsessionstates']);
      const before = peersIn(f);
      await f.config(edited(edit)).rest();
      await f.pass(600_000);
      await f.config(givenConfig({ generation: 3 })).rest();
      await f.pass(600_000);
      assert.deepEqual(peersIn(f), before, JSON.stringify(edit));
    });
  });

  it('is taken back at once in the zone that it has reached', async () => {
    await edits(async (edit) => {
      const f = await running();
      await f.config(edited(edit)).rest();
      await f.config(givenConfig({ generation: 3 })).rest();
      assert.equal(upIn(f), 'abc', JSON.stringify(edit));
    });
  });
});
