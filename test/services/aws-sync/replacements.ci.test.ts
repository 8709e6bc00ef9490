/** Nothing that works is destroyed to repair it, and nodes change one at a time (rule A3). */
import assert from 'node:assert/strict';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { refusal } from '../../../dev/emulators/azure/azure.ts';
import { AzureBench, ours } from './azure-bench.ts';
import { calls, message, scene } from './cluster.ts';
import { GcpBench } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';
import { azureAnswers, googleAnswers, Sessions, type Speaker } from './sessions.ts';
import type { SyncBench } from './sync-bench.ts';

const NEW = 65_111;

const speakers = (nodes: number): Speaker[] =>
  Array.from({ length: nodes }, (_, at) => ({
    name: `worker-${at + 1}`,
    address: `10.0.2.${at + 1}`,
  }));

interface Site {
  readonly bench: SyncBench;
  readonly sessions: Sessions;
  edit(given: Partial<BgpConfig>): void;
  /** Of each peer. */
  asns(): readonly unknown[];
}

function onAzure(nodes: number): Site & { readonly bench: AzureBench } {
  const bench = new AzureBench(nodes, true);
  for (const { address } of speakers(nodes))
    bench.azure.connect(`test-cluster-bgp-${address.replaceAll('.', '-')}`, address);
  const sessions = new Sessions(bench, speakers(nodes), azureAnswers(bench));
  const asns = (): number[] => bench.azure.working.map(({ peerAsn }) => peerAsn);
  return { bench, sessions, asns, edit: (given) => bench.edit(given) };
}

function onGoogle(nodes: number): Site {
  const bench = new GcpBench(nodes, true);
  const sessions = new Sessions(bench, speakers(nodes), googleAnswers(bench));
  const asns = (): unknown[] => bench.gcp.peers.map(({ peerAsn }) => peerAsn);
  return { bench, sessions, asns, edit: (given) => bench.edit(given) };
}

function onAws(nodes: number): Site {
  const s = scene({ size: { zones: 1, nodes } });
  const { bench, made } = s;
  const all = made.nodes.map(({ address, zone }, at) => ({ name: `worker-${at}`, address, zone }));
  const available = () => bench.region.livePeers().filter(({ state }) => state === 'available');
  const sessions = new Sessions(bench, all, ({ address }, neighbor, { localASN }) => {
    const id = made.endpoints.find((one) => one.address === neighbor)?.id;
    return available().some(
      (one) => one.address === address && one.endpointId === id && one.asn === localASN,
    );
  });
  return { bench, sessions, asns: () => available().map(({ asn }) => asn), edit: s.edit };
}

const isReady = ({ bench }: Site): boolean => bench.last('AwsDecided')?.phase === 'Ready';

async function settled<Some extends Site>(site: Some): Promise<Some> {
  assert.ok(await site.sessions.runUntil(15 * MINUTE, () => isReady(site)));
  await site.sessions.runUntil(MINUTE);
  return site;
}

const nodesWith = (site: Site, asn: number): readonly string[] =>
  site.bench.last('NeighborsObserved')?.groups.find((one) => one.localASN === asn)?.nodes ?? [];

const statesOf = ({ bench }: Site): readonly string[] =>
  bench.last('NeighborsObserved')?.replacements?.nodes.map(({ state }) => state) ?? [];

for (const [cloud, open] of Object.entries({ AWS: onAws, Azure: onAzure, Google: onGoogle }))
  describe(`a new localASN on ${cloud}`, () => {
    for (const restarts of [false, true])
      it(`changes node by node, then is Ready${restarts ? ', with restarts' : ''}`, async () => {
        const site = await settled(open(3));
        const before = site.bench.last('NeighborsObserved')?.groups ?? [];
        const { length } = site.asns();
        site.edit({ localASN: NEW });
        let turn = 0;
        const isDone = (): boolean => {
          if (restarts && ++turn % 23 === 0) site.bench.restart();
          return isReady(site);
        };
        assert.ok(await site.sessions.runUntil(40 * MINUTE, isDone), message(site.bench));
        assert.deepEqual(site.asns(), Array(length).fill(NEW));
        assert.ok(site.sessions.fewest >= 2, `${site.sessions.fewest} nodes were left`);
        assert.deepEqual(
          site.bench.last('NeighborsObserved')?.groups,
          before.map((group) => ({ ...group, localASN: NEW })),
        );
      });

    it('replaces no peer for the config alone, and says that each node could begin', async () => {
      const site = await settled(open(2));
      const before = site.bench.last('NeighborsObserved');
      assert.equal(before?.replacements, undefined);
      site.sessions.bgp.maxTurns = 0;
      site.edit({ localASN: NEW });
      await site.sessions.runUntil(12 * MINUTE);
      assert.deepEqual([site.sessions.fewest, new Set(site.asns())], [2, new Set([65_001])]);
      const nodes = site.sessions.up.map((node) => ({ node, state: 'replaceable', because: '' }));
      const replacements = { generation: site.bench.state.config?.generation, nodes };
      assert.deepEqual(site.bench.last('NeighborsObserved'), { ...before, replacements });
    });

    it('reports a node as changing until it has all its peers, and follows an undo', async () => {
      const site = await settled(open(3));
      const { sessions } = site;
      const [first = ''] = sessions.up;
      const { length } = site.asns();
      sessions.bgp.maxTurns = 1;
      site.edit({ localASN: NEW });
      await sessions.runUntil(2_000);
      assert.deepEqual(statesOf(site), ['changing', 'replaceable', 'replaceable']);
      assert.ok(await sessions.runUntil(10 * MINUTE, () => !statesOf(site).includes('changing')));
      assert.equal(site.asns().filter((asn) => asn === NEW).length, length / 3);
      await sessions.runUntil(6 * MINUTE);
      assert.deepEqual([sessions.fewest, nodesWith(site, NEW)], [3, [first]]);
      sessions.bgp.maxTurns = 2;
      site.edit({ localASN: 65_001 });
      assert.ok(await sessions.runUntil(20 * MINUTE, () => isReady(site)));
      assert.deepEqual([sessions.fewest, new Set(site.asns())], [2, new Set([65_001])]);
      assert.deepEqual(statesOf(site), []);
    });

    it('replaces no peer for a drain, and those of a dead node in its turn', async () => {
      const site = await settled(open(2));
      const node = site.bench.state.nodes.get(site.sessions.up[0] ?? '') ?? assert.fail();
      site.bench.observe({ kind: 'NodeObserved', node: { ...node, drainReason: 'annotation' } });
      await site.sessions.runUntil(2 * MINUTE);
      assert.equal(site.sessions.fewest, 2);
      site.bench.observe({ kind: 'NodeObserved', node: { ...node, ready: false } });
      site.sessions.silent.add(node.name);
      site.edit({ localASN: NEW });
      assert.ok(await site.sessions.runUntil(30 * MINUTE, () => isReady(site)));
      assert.deepEqual(new Set(site.asns()), new Set([NEW]));
    });
  });

describe('a peer that has failed', () => {
  it('is written again in place on Azure, and keeps its session', async () => {
    const site = await settled(onAzure(3));
    const { bench, sessions } = site;
    for (const one of bench.azure.connections.values()) one.state = 'Failed';
    await sessions.runUntil(12 * MINUTE);
    assert.deepEqual(
      [sessions.fewest, bench.connections, bench.phase],
      [3, ours(1, 2, 3), 'Ready'],
    );
    assert.deepEqual(
      bench.peerWrites.map((one) => one.replace(/ \S+/, '')),
      Array(3).fill('PUT 200'),
    );
  });

  it('keeps the ASN of its node on Azure until the turn of that node', async () => {
    const site = await settled(onAzure(2));
    site.sessions.bgp.maxTurns = 0;
    for (const one of site.bench.azure.connections.values()) one.state = 'Failed';
    site.edit({ localASN: NEW });
    await site.sessions.runUntil(12 * MINUTE);
    assert.deepEqual([site.sessions.fewest, site.asns()], [2, [65_001, 65_001]]);
  });

  it('stays reported on Azure while writing it again fails too', async () => {
    const bench = new AzureBench(1, true);
    bench.onCall = () => void (bench.azure.nextFailure = 'The ASN is reserved.');
    await bench.until('Degraded', 4 * MINUTE, () => bench.phase === 'Degraded');
    const { length } = bench.events;
    await bench.run(20 * MINUTE);
    for (const { event, summary } of bench.events.slice(length))
      if (event.kind === 'AwsDecided') assert.match(summary, /^Degraded.*The ASN is reserved/);
    assert.ok(bench.peerWrites.length > 2 && bench.peerWrites.length < 8);
  });

  /** Each write of these nodes' connections is accepted, and fails in the end. */
  async function failing(nodes: number) {
    const site = await settled(onAzure(nodes));
    const { azure } = site.bench;
    const names = [...azure.connections.keys()];
    for (const one of azure.connections.values()) one.state = 'Failed';
    azure.fault = ({ method, url }) => {
      if (method === 'PUT' && names.some((name) => url.includes(name))) azure.nextFailure = 'No.';
      return undefined;
    };
    return site;
  }

  it('lets a new node and a deletion go first on Azure', async () => {
    const { bench, sessions } = await failing(4);
    await sessions.runUntil(2 * MINUTE);
    bench.azure.connect('test-cluster-bgp-10-0-2-9', '10.0.2.9');
    bench.observe(bench.node(5, true));
    await sessions.runUntil(10 * MINUTE);
    assert.deepEqual(bench.connections.slice(4), ours(5));
  });

  it('is written ever more seldom on Azure, and never deleted with a session', async () => {
    const { bench, sessions } = await failing(1);
    await sessions.runUntil(70 * MINUTE);
    assert.deepEqual(
      [sessions.fewest, bench.peerWrites.map((one) => one.split(' ')[0])],
      [1, Array(4).fill('PUT')],
    );
  });

  it('is made anew on Azure after three writes, if it has no session', async () => {
    const { bench, sessions } = await failing(1);
    sessions.silent.add('worker-1');
    await sessions.runUntil(45 * MINUTE, () => bench.peerWrites.length === 5);
    assert.deepEqual(
      bench.peerWrites.map((one) => one.split(' ')[0]),
      ['PUT', 'PUT', 'PUT', 'DELETE', 'PUT'],
    );
  });

  it('stays on AWS while FRR has a session with it', async () => {
    const s = scene({ size: { zones: 1, nodes: 1 } });
    await s.bench.run(MINUTE);
    const { id = '', endpointId } = s.bench.region.livePeers()[0] ?? {};
    const peer = s.made.endpoints.find((one) => one.id === endpointId)?.address ?? '';
    const report = (bgpStatus: string): void => {
      const of = { name: 'a', uid: 'a', node: 'worker-0', peer, vrf: '', bfdStatus: '' };
      s.bench.observe({ kind: 'SessionObserved', session: { ...of, bgpStatus } });
    };
    report('Established');
    s.bench.region.setPeer(id, { state: 'failed' });
    await s.bench.run(10 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    assert.match(message(s.bench), /is failed; it stays while its session is up/);
    report('Active');
    await s.bench.run(MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 1);
  });
});

describe('a new localASN', () => {
  it('goes on at once if a session comes up before the cloud has confirmed its peer', async () => {
    const site = await settled(onGoogle(3));
    const { gcp } = site.bench as GcpBench;
    const serve = gcp.serve.bind(gcp);
    const polls = new Map<string, number>();
    gcp.serve = (request) => {
      const reply = serve(request);
      if (!/\/operations\/./.test(request.url)) return reply;
      polls.set(request.url, (polls.get(request.url) ?? 0) + 1);
      if ((polls.get(request.url) ?? 0) > 12) return reply;
      return { ...reply, body: { ...(reply.body as object), status: 'RUNNING' } };
    };
    site.edit({ localASN: NEW });
    assert.ok(await site.sessions.runUntil(8 * MINUTE, () => isReady(site)));
  });

  it('does not reach FRR on a node whose peer cannot be replaced', async () => {
    const site = await settled(onAzure(2));
    site.bench.azure.fault = ({ url }) =>
      url.includes('networkInterfaces') ? refusal(403, 'AuthorizationFailed') : undefined;
    site.edit({ localASN: NEW });
    await site.sessions.runUntil(10 * MINUTE);
    assert.deepEqual([site.sessions.fewest, site.bench.peerWrites], [2, []]);
    assert.deepEqual(statesOf(site), ['irreplaceable', 'irreplaceable']);
  });

  it('deletes no second peer while the first cannot be made again', async () => {
    const site = await settled(onAzure(3));
    site.bench.azure.fault = ({ method }) =>
      method === 'PUT' ? refusal(400, 'ReservedAsn', 'The ASN is reserved.') : undefined;
    site.edit({ localASN: NEW });
    await site.sessions.runUntil(40 * MINUTE);
    assert.equal(site.sessions.fewest, 2);
    assert.match(message(site.bench), /The ASN is reserved/);
    assert.deepEqual(statesOf(site), ['irreplaceable', 'replaceable', 'replaceable']);
  });
});
