/** AWS: another ASN, or another way to detect dead peers, node by node (rule A3). */
import assert from 'node:assert/strict';
import { existingPeer, node, OWNER, scene, standing, type Scene } from './cluster.ts';
import { playBgp } from './played-bgp.ts';

const MINUTE = 60_000;

/** bgp gives the turns, and FRR speaks with the settings of its FRRConfiguration. */
function followFrr({ bench, made }: Scene): void {
  const bgp = playBgp(bench);
  bench.network.onCall = () => {
    for (const [index, { address }] of made.nodes.entries())
      bench.region.setSpeaker(address, bgp.settings.get(`worker-${index}`));
  };
}

/** Counts the nodes that have peers of the old kind and of the new one. */
function mixed(
  { bench }: Scene,
  isNew: (peer: { asn: number; liveness: string }) => boolean,
): number {
  const nodes = Map.groupBy(bench.region.livePeers(), ({ address }) => address);
  return [...nodes.values()].filter((peers) => new Set(peers.map(isNew)).size > 1).length;
}

for (const [what, edit, isNew] of [
  ['another ASN', { localASN: 65_111 }, ({ asn }: { asn: number }) => asn === 65_111],
  ['BFD', { livenessDetection: 'bfd' }, ({ liveness }: { liveness: string }) => liveness === 'bfd'],
] as const)
  describe(`changing to ${what}`, () => {
    it('replaces the peers of one endpoint at a time, for one node at a time', async () => {
      const s = scene({ size: { nodes: 6 } });
      followFrr(s);
      await s.bench.run(2 * MINUTE);
      s.edit(edit);
      let mostMixed = 0;
      let leastPeers = Infinity;
      await s.bench.until('all peers are new', 30 * MINUTE, () => {
        mostMixed = Math.max(mostMixed, mixed(s, isNew));
        const able = s.bench.region.livePeers().filter(({ state }) => state === 'available');
        const zones = new Map<string, number>();
        for (const { endpointId } of able) {
          const at = s.made.endpoints.find(({ id }) => id === endpointId)?.subnetId ?? '';
          zones.set(at, (zones.get(at) ?? 0) + 1);
        }
        for (const { id } of s.made.subnets) leastPeers = Math.min(leastPeers, zones.get(id) ?? 0);
        const peers = s.bench.region.livePeers();
        return peers.length === 12 && peers.every(isNew) && standing(s.bench) === 'True Reconciled';
      });
      assert.equal(mostMixed, 1);
      assert.ok(leastPeers >= 3, 'a zone lacks one peer at most');
      const groups = s.bench.last('NeighborsObserved')?.groups ?? [];
      assert.ok(groups.every((g) => isNew({ asn: g.localASN, liveness: g.livenessDetection })));
      assert.equal(s.bench.region.livePeers().length, 12);
      s.bench.aws.check();
    });

    it('is completed long after an earlier change', async () => {
      const s = scene();
      followFrr(s);
      await s.bench.run(2 * MINUTE);
      s.edit({ localASN: 65_222 });
      await s.bench.run(20 * MINUTE);
      s.edit(edit);
      await s.bench.run(20 * MINUTE);
      assert.ok(s.bench.region.livePeers().every(isNew));
      assert.deepEqual(s.bench.aws.violations(), []);
    });

    it('is completed despite restarts', async () => {
      const s = scene();
      followFrr(s);
      await s.bench.run(2 * MINUTE);
      s.edit(edit);
      for (let index = 0; index < 12; index++) {
        await s.bench.run(17_000);
        s.bench.restart();
      }
      await s.bench.until('all is new', 30 * MINUTE, () => {
        const all = s.bench.region.livePeers();
        return all.length === 6 && all.every((p) => isNew(p) && p.state === 'available');
      });
      s.bench.aws.check();
    });
  });

describe('changing the ASN', () => {
  it("deletes a node's second peer only when the first is available again", async () => {
    const s = scene({ size: { zones: 1, nodes: 1 } });
    followFrr(s);
    await s.bench.run(MINUTE);
    s.edit({ localASN: 65_111 });
    await s.bench.until('both are new', 5 * MINUTE, () => {
      const available = s.bench.region.livePeers().filter(({ state }) => state === 'available');
      assert.notDeepEqual(available, []);
      return available.filter(({ asn }) => asn === 65_111).length === 2;
    });
  });

  it('can be undone halfway', async () => {
    const s = scene();
    followFrr(s);
    await s.bench.run(2 * MINUTE);
    s.edit({ localASN: 65_111 });
    await s.bench.run(40_000);
    s.edit({ localASN: 65_001 });
    await s.bench.until('all is as before', 30 * MINUTE, () => {
      const all = s.bench.region.livePeers();
      return all.length === 6 && all.every((p) => p.asn === 65_001 && p.state === 'available');
    });
    const groups = s.bench.last('NeighborsObserved')?.groups ?? [];
    assert.ok(groups.every(({ localASN }) => localASN === 65_001));
  });

  it('creates the peers of new nodes with the new ASN', async () => {
    const s = scene();
    followFrr(s);
    await s.bench.run(2 * MINUTE);
    s.edit({ localASN: 65_111 });
    await s.bench.run(20_000);
    const machine = s.bench.region.instance({ subnet: s.made.subnets[2]?.id ?? '' });
    s.bench.observe(node('worker-9', machine));
    s.bench.region.setSpeaker(machine.address, { asn: 65_111, bfd: false });
    await s.bench.until('all is new', 40 * MINUTE, () => {
      const all = s.bench.region.livePeers();
      return all.length === 8 && all.every((p) => p.asn === 65_111 && p.state === 'available');
    });
  });

  it('is not blocked by a peer of another owner', async () => {
    const s = scene({ size: { zones: 1, nodes: 2 } });
    followFrr(s);
    const tags = { 'managed-by': 'somebody/else' };
    existingPeer(s, { tags });
    await s.bench.run(2 * MINUTE);
    s.edit({ localASN: 65_111 });
    const ours = () => s.bench.region.livePeers().filter((p) => p.tags['managed-by'] === OWNER);
    await s.bench.until('ours are new', 20 * MINUTE, () => ours().every((p) => p.asn === 65_111));
    s.bench.aws.check();
  });
});

describe('a router whose FRRConfiguration has lost the label of Sluice', () => {
  for (const localASN of [65_001, 65_222])
    it(`gets peers for the ASN that it speaks, if the config has ${localASN}`, async () => {
      const s = scene({ config: { localASN } });
      const spec = JSON.stringify({ bgp: { routers: [{ asn: 65_001 }] } });
      const observed = {
        ...({ object: 'FRRConfiguration', name: 'cudn-bgp-a', uid: 'a', generation: 1 } as const),
        ...{ labels: {}, annotations: {}, finalizers: [], deleting: false, conditions: [], spec },
      };
      if (localASN === 65_001) existingPeer(s, { asn: 65_111, tags: { 'managed-by': OWNER } });
      s.bench.observe({ kind: 'ObjectObserved', observed });
      await s.bench.run(20 * MINUTE);
      const asns = s.bench.region.livePeers().map(({ asn }) => asn);
      assert.deepEqual(asns, Array(6).fill(65_001));
    });
});
