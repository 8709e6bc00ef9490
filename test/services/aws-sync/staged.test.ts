/** AWS: another ASN, or another way to detect dead peers, node by node (rule A3). */
import assert from 'node:assert/strict';
import { existingPeer, node, OWNER, scene, standing, type Scene } from './cluster.ts';

const MINUTE = 60_000;

/** FRR follows the decisions for its node after `lateMs`. */
function followFrr({ bench, made }: Scene, lateMs = 0): void {
  let latest = bench.last('NeighborsObserved');
  let latestMs = 0;
  const follow = (): void => {
    const now = bench.last('NeighborsObserved');
    if (now !== latest) latestMs = bench.clock.nowMs();
    latest = now;
    if (bench.clock.nowMs() < latestMs + lateMs) return;
    const groups = latest?.groups ?? [];
    for (const [index, machine] of made.nodes.entries()) {
      const group = groups.find(({ zone, nodes }) =>
        nodes.length > 0 ? nodes.includes(`worker-${index}`) : zone === machine.zone,
      );
      if (group === undefined) continue;
      const { localASN: asn, livenessDetection } = group;
      bench.region.setSpeaker(machine.address, { asn, bfd: livenessDetection === 'bfd' });
    }
  };
  bench.network.onCall = (moment) => {
    if (moment === 'before') follow();
  };
}

/** The zones in which some peers are of the old kind and some of the new one. */
function mixed(
  { bench, made }: Scene,
  isNew: (peer: { asn: number; liveness: string }) => boolean,
) {
  const zones = new Map<string, Set<boolean>>();
  for (const peer of bench.region.livePeers()) {
    const { subnetId } = made.endpoints.find(({ id }) => id === peer.endpointId) ?? {};
    const set = zones.get(subnetId ?? '') ?? new Set();
    zones.set(subnetId ?? '', set.add(isNew(peer)));
  }
  return [...zones.values()].filter((set) => set.size > 1).length;
}

for (const [what, edit, isNew] of [
  ['another ASN', { localASN: 65_111 }, ({ asn }: { asn: number }) => asn === 65_111],
  ['BFD', { livenessDetection: 'bfd' }, ({ liveness }: { liveness: string }) => liveness === 'bfd'],
] as const)
  describe(`changing to ${what}`, () => {
    it('replaces the peers of one endpoint at a time, in one zone at a time', async () => {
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
      assert.ok(leastPeers >= 2, 'one endpoint of each zone always has its peers');
      const groups = s.bench.last('NeighborsObserved')?.groups ?? [];
      assert.ok(groups.every((g) => isNew({ asn: g.localASN, liveness: g.livenessDetection })));
      assert.equal(s.bench.region.livePeers().length, 12);
      s.bench.aws.check();
    });

    it('waits for sessions even long after an earlier change', async () => {
      const s = scene();
      followFrr(s, 5_000);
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
  it('waits five minutes at most for the new sessions', async () => {
    const s = scene({ size: { zones: 1, nodes: 1 } });
    await s.bench.run(MINUTE);
    s.edit({ localASN: 65_111 });
    await s.bench.run(4 * MINUTE);
    assert.deepEqual(
      s.bench.region
        .livePeers()
        .map(({ asn }) => asn)
        .toSorted((a, b) => a - b),
      [65_001, 65_111],
    );
    await s.bench.run(4 * MINUTE);
    assert.deepEqual(
      s.bench.region.livePeers().map(({ asn }) => asn),
      [65_111, 65_111],
    );
  });

  it('continues as soon as FRR reports the new session', async () => {
    const s = scene({ size: { zones: 1, nodes: 1 } });
    await s.bench.run(MINUTE);
    s.edit({ localASN: 65_111 });
    await s.bench.run(MINUTE);
    const done = s.bench.region.livePeers().find(({ asn }) => asn === 65_111);
    const peer = s.made.endpoints.find(({ id }) => id === done?.endpointId)?.address ?? '';
    const session = {
      name: 'a',
      uid: 'u',
      node: 'worker-0',
      peer,
      vrf: '',
      bgpStatus: 'Established',
      bfdStatus: 'N/A',
    };
    s.bench.observe({ kind: 'SessionObserved', session });
    await s.bench.run(MINUTE);
    assert.ok(s.bench.region.livePeers().every(({ asn }) => asn === 65_111));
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
