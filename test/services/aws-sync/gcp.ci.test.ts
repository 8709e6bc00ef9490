/** aws-sync on Google Cloud (`docs/guide/google-cloud.md`). */
import assert from 'node:assert/strict';
import { gcpKey } from '../../../core/events/clouds.ts';
import { PLACE, refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { gone, message } from './cluster.ts';
import { foreignPeer, GcpBench, ours } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';
import { googleAnswers, Sessions } from './sessions.ts';

const DISCOVERED = 'AWSEndpointsDiscovered';

const untilReady = (bench: GcpBench, minutes: number): Promise<number> =>
  bench.until('Ready', minutes * MINUTE, () => bench.phase === 'Ready');

async function ready(nodes = 3): Promise<GcpBench> {
  const bench = new GcpBench(nodes, true).inherit(nodes);
  await bench.run(3 * MINUTE);
  assert.equal(bench.phase, 'Ready');
  bench.gcp.writes.length = 0;
  return bench;
}

describe('aws-sync on Google Cloud', () => {
  it('restarts no new instance, even for a config that 0.15.0 has logged', async () => {
    const bench = new GcpBench(3, false, { nestedVirtualization: true });
    const lasting = (): unknown[] =>
      [...bench.gcp.instances.values()].map((one) => ({ ...one, canIpForward: 0, fingerprint: 0 }));
    const before = lasting();
    const allowed: (string | null)[] = [];
    bench.gcp.fault = ({ method, url }) => {
      if (method === 'PUT')
        allowed.push(new URL(url).searchParams.get('mostDisruptiveAllowedAction'));
      return undefined;
    };
    await bench.run(30 * MINUTE);
    assert.deepEqual(allowed, ['REFRESH', 'REFRESH', 'REFRESH']);
    assert.deepEqual([lasting(), bench.peers], [before, ours(1, 2, 3)]);
  });

  it('no longer asks for the instance of a deleted node, although it restores checks', async () => {
    const bench = new GcpBench(2, false, { restoreSourceDestCheck: true });
    await untilReady(bench, 10);
    bench.observe(gone('worker-2'));
    await bench.run(15 * MINUTE);
    const asked = new Set<string>();
    bench.gcp.fault = ({ url }) => void asked.add(/\/instances\/([\w-]+)/.exec(url)?.[1] ?? '');
    await bench.run(5 * MINUTE);
    assert.deepEqual([asked.has('worker-1'), asked.has('worker-2')], [true, false]);
  });

  it('turns forwarding on, then makes a spoke and six peers, and rests', async () => {
    const bench = new GcpBench();
    await untilReady(bench, 10);
    assert.deepEqual(
      [bench.spokes.join(' ').split(' ').sort(), bench.peers],
      [['prod-0:', 'worker-1', 'worker-2', 'worker-3'], ours(1, 2, 3)],
    );
    assert.deepEqual(
      bench.gcp.writes.filter((one) => !one.endsWith(' 200')),
      [],
    );
    assert.deepEqual(bench.last('NeighborsObserved')?.groups[0]?.neighbors, [
      { address: '10.0.0.5', remoteASN: 64_512 },
      { address: '10.0.0.6', remoteASN: 64_512 },
    ]);
    await bench.run(2 * MINUTE);
    const before = [bench.gcp.writes.length, bench.events.length];
    bench.restart();
    await bench.run(10 * MINUTE);
    assert.deepEqual([bench.gcp.writes.length, bench.events.length], before);
  });

  it('takes over from bgp-cloud-connector by labelling its spoke, and nothing else', async () => {
    const bench = new GcpBench(8, true).inherit(8);
    const { peers } = bench.gcp;
    await untilReady(bench, 3);
    assert.deepEqual(bench.gcp.writes, ['PATCH spokes/prod-0 200']);
    assert.equal(bench.gcp.peers, peers);
  });

  it('keeps every field of the peers of others, and their spokes, until the end', async () => {
    const bench = new GcpBench(2, true);
    const others = [
      foreignPeer('vpn', '10.0.9.1'),
      foreignPeer('test-cluster-bgp-bgp-10-0-9-2-0', '10.0.9.2'),
    ];
    bench.gcp.peers = others;
    const member = (name: string) => [
      { virtualMachine: `projects/shop/zones/z/instances/${name}`, ipAddress: '10.0.9.3' },
    ];
    bench.gcp.spokes.add('prod-0', member('a'), { 'sluice-cluster': 'another' });
    bench.gcp.spokes.add('prod-1', member('b'));
    await untilReady(bench, 10);
    assert.equal(bench.spokes.at(-1), 'prod-2: worker-1 worker-2');
    bench.edit({ localASN: 65_111 });
    const speakers = [1, 2].map((at) => ({ name: `worker-${at}`, address: `10.0.2.${at}` }));
    await new Sessions(bench, speakers, googleAnswers(bench)).runUntil(10 * MINUTE);
    assert.equal(bench.gcp.peers.filter(({ peerAsn }) => peerAsn === 65_111).length, 4);
    bench.edit({ deleting: true });
    await bench.until('released', 10 * MINUTE, () => bench.isReleased);
    assert.deepEqual([bench.gcp.peers, bench.spokes], [others, ['prod-0: a', 'prod-1: b']]);
  });

  it('puts a peer back within a minute that another writer has undone', async () => {
    const bench = await ready(1);
    const stale = [...bench.gcp.peers, foreignPeer('other', '10.0.9.1')];
    bench.observe(bench.node(2, true));
    await bench.until('both peers', 3 * MINUTE, () => bench.peers.length === 4);
    await bench.run(8_000);
    bench.gcp.peers = stale;
    await bench.run(MINUTE / 2);
    assert.deepEqual(bench.peers, ['other', ...ours(1, 2)]);
  });

  it('reads the router within 5 s after a write, and again until 15 s have passed', async () => {
    const bench = await ready(2);
    const readsMs: number[] = [];
    bench.gcp.fault = ({ method, url }) => {
      if (method === 'GET' && url.endsWith('/routers/routes')) readsMs.push(bench.clock.nowMs());
      return undefined;
    };
    bench.gcp.peers = bench.gcp.peers.slice(1);
    await bench.until('repaired', 2 * MINUTE, () => bench.last('PeerChanged')?.change === 'create');
    const doneMs = bench.clock.nowMs();
    await bench.run(MINUTE / 2);
    const seconds = readsMs.map((ms) => (ms - doneMs) / 1_000).filter((one) => one > -1);
    for (const from of [-1, 5, 10, 15])
      assert.ok(
        seconds.some((one) => one >= from && one < from + 6),
        `after ${from} s: ${seconds.join(' ')}`,
      );
  });

  const OTHER = 'terraform@shop.example';
  const otherPatch = ({ gcp }: GcpBench): unknown =>
    gcp.patchAs(OTHER, [...gcp.peers, foreignPeer('vpn', '10.0.9.1')]);

  /** Calls `act` once, before Google serves such a request. */
  function before(bench: GcpBench, method: string, part: string, act = otherPatch): void {
    const { gcp } = bench;
    const { fault } = gcp;
    gcp.fault = (request) => {
      if (request.method !== method || !request.url.includes(part)) return fault(request);
      gcp.fault = fault;
      act(bench);
      return undefined;
    };
  }

  /** Two peers are deleted. Returns the warnings, and the users in the outcomes. */
  async function raced(arrange: (bench: GcpBench) => unknown) {
    const bench = await ready(2);
    bench.gcp.pageSize = 1;
    arrange(bench);
    bench.observe(gone('worker-2'));
    await bench.run(4 * MINUTE);
    const events = bench.events.map(({ event }) => event);
    const changes = events.filter((event) => event.kind === 'PeerChanged');
    const warnings = events
      .flatMap((event) => (event.kind === 'AwsDecided' ? event.kubeEvents : []))
      .filter(({ reason }) => reason === 'ConflictingWriter');
    assert.equal(bench.phase, 'Ready');
    assert.deepEqual(
      bench.peers.filter((name) => name !== 'vpn'),
      ours(1),
    );
    return { bench, changes, warnings, users: changes.flatMap((one) => one.otherWriters ?? []) };
  }

  const races: Record<string, (bench: GcpBench) => unknown> = {
    'began between its reading and its patch': (bench) => before(bench, 'PATCH', 'routers'),
    'was still running when it read': (bench) => {
      const { gcp, clock } = bench;
      gcp.fault = ({ url }) => {
        if (bench.last('PeerIntended')?.change !== 'delete') return undefined;
        if (!url.endsWith('/routers/routes')) return undefined;
        const startMs = clock.nowMs() - 1_000;
        gcp.fault = () => undefined;
        otherPatch(bench);
        Object.assign(gcp.operations.all().at(-1)!, { startMs });
        return undefined;
      };
    },
  };
  for (const [when, arrange] of Object.entries(races))
    it(`warns once, and names the user, if it has undone a write that ${when}`, async () => {
      const { bench, warnings, users } = await raced(arrange);
      assert.deepEqual([bench.peers, users, warnings.length], [ours(1), [OTHER], 1]);
      assert.equal(warnings[0]?.type, 'Warning');
      assert.match(warnings[0]?.note ?? '', /by terraform@shop\.example, .* Cloud Router routes/);
      assert.ok(bench.events.some(({ summary }) => /done; .*by terraform@/.test(summary)));
    });

  const harmless: Record<string, (bench: GcpBench) => unknown> = {
    'had ended before its reading': otherPatch,
    'began after its last patch': (bench) =>
      before(bench, 'PATCH', 'routers', () =>
        before(bench, 'PATCH', 'routers', () => before(bench, 'GET', '/operations?')),
      ),
    failed: (bench) =>
      before(bench, 'PATCH', 'routers', () => {
        bench.gcp.nextError = { code: 'INVALID_USAGE', message: 'No.' };
        return otherPatch(bench);
      }),
  };
  for (const [when, arrange] of Object.entries(harmless))
    it(`does not warn of a write that ${when}`, async () => {
      const { bench, warnings, users } = await raced(arrange);
      assert.ok(bench.gcp.operations.all().some(({ origin }) => origin?.user === OTHER));
      assert.deepEqual([users, warnings], [[], []]);
    });

  for (const reply of [refusal(403, 'forbidden'), refusal(503, 'backendError')])
    it(`writes as usual if the list of operations answers ${reply.status}`, async () => {
      const { bench, changes } = await raced(({ gcp }) => {
        gcp.fault = ({ url }) => (url.includes('/operations?') ? reply : undefined);
      });
      assert.deepEqual(
        changes.filter(({ id }) => id.includes('-bgp-')).map(({ result }) => result),
        ['done', 'done'],
      );
      const counted = bench.metrics.find(
        ({ labels }) => labels?.['action'] === 'compute.regionOperations.list',
      );
      assert.notEqual(counted?.labels?.['code'] ?? '', '');
    });

  it('says that a router has no interfaces, or does not exist', async () => {
    const bench = new GcpBench(1, true);
    bench.gcp.interfaces = [];
    await bench.run(MINUTE);
    assert.match(
      message(bench, DISCOVERED),
      /routes has no interfaces.*spec\.gcp\.cloudRouterName/,
    );
    const other = new GcpBench(1, true, {
      region: gcpKey({ ...PLACE, router: 'x' }),
      routeServerIDs: ['x'],
    });
    await other.run(MINUTE);
    assert.match(message(other, DISCOVERED), /^not found in europe-west1 of project shop: x/);
    assert.deepEqual([bench.gcp.writes, other.gcp.writes], [[], []]);
  });

  it('says that the interfaces of a router for tunnels are in no subnet', async () => {
    const bench = new GcpBench(1, true);
    bench.gcp.interfaces = [{ name: 'tunnel', ipRange: '169.254.7.1/30' }];
    await bench.run(MINUTE);
    assert.match(message(bench, DISCOVERED), /routes has no interface in a subnet, like .* VPN/);
    assert.deepEqual(bench.gcp.writes, []);
  });

  it('takes a node out of its spoke after its peers, and moves no other', async () => {
    const bench = await ready(9);
    bench.observe(gone('worker-2'));
    await bench.run(3 * MINUTE);
    assert.deepEqual(bench.gcp.writes, [
      ...Array(2).fill('PATCH routers/routes 200'),
      'PATCH spokes/prod-0 200',
    ]);
    assert.deepEqual(bench.peers, ours(1, 3, 4, 5, 6, 7, 8, 9));
    bench.observe(bench.node(20));
    await bench.run(3 * MINUTE);
    assert.match(
      bench.spokes.join(),
      /^prod-0: worker-1 worker-3 .* worker-8 worker-20,prod-1: worker-9$/,
    );
  });

  it('makes new peers for a new instance with an old address', async () => {
    const bench = await ready(3);
    bench.observe(gone('worker-1'), bench.node(1, false, 'fresh'));
    await bench.run(10 * MINUTE);
    assert.deepEqual([bench.phase, bench.spokes], ['Ready', ['prod-0: worker-2 worker-3 fresh']]);
    assert.equal(JSON.stringify(bench.gcp.peers).match(/instances\/fresh/g)?.length, 2);
  });

  for (const method of ['GET', 'PUT'])
    it(`serves the others while one instance answers ${method} with 503`, async () => {
      const bench = new GcpBench();
      bench.gcp.fault = (request) =>
        request.method === method && request.url.includes('worker-2')
          ? refusal(503, 'backendError')
          : undefined;
      await bench.run(10 * MINUTE);
      assert.deepEqual(bench.peers, ours(1, 3));
      assert.match(message(bench) + message(bench, 'NodeInventoryComplete'), /worker-2/);
    });

  it('says that spokes must be made anew for another siteToSiteDataTransfer', async () => {
    const bench = await ready(1);
    bench.edit({ aws: { ...bench.config.aws!, siteToSiteDataTransfer: true } });
    bench.observe(bench.node(2));
    await bench.run(3 * MINUTE);
    assert.match(message(bench, DISCOVERED), /siteToSiteDataTransfer.*made anew/);
    assert.deepEqual([bench.phase, bench.peers], ['Ready', ours(1, 2)]);
  });

  it('serves 64 nodes, and names the one that is left out', async () => {
    const bench = new GcpBench(65, true).inherit(64);
    await bench.run(MINUTE);
    assert.match(message(bench), /peers of worker-65: its endpoints are full \(64 peers each\)/);
    assert.equal(bench.peers.length, 128);
  });

  const denied = refusal(403, 'forbidden', "Required 'compute.networks.updatePolicy' permission");
  const troubles: Record<string, readonly [(bench: GcpBench) => unknown, RegExp]> = {
    'a missing permission': [
      ({ gcp }) =>
        (gcp.fault = ({ url, method }) =>
          method === 'PATCH' && url.includes('routers') ? denied : undefined),
      /compute\.networks\.updatePolicy is not allowed/,
    ],
    'a full quota': [({ gcp }) => (gcp.mostPeers = 1), /Too many peers\. \(raise the quota/],
    'an operation that is done with an error': [
      ({ gcp }) => (gcp.nextError = { code: 'INVALID_USAGE', message: 'The ASN conflicts.' }),
      /The ASN conflicts/,
    ],
    'a quota that the operation of a spoke reports by number': [
      ({ gcp }) =>
        Object.assign(gcp.spokes, { createMs: 20_000, nextError: { code: 8, message: 'Full.' } }),
      /: Full\. \(raise the quota/,
    ],
    'a peer by hand at its address': [
      ({ gcp }) => (gcp.peers = [foreignPeer('by-hand', '10.0.2.1')]),
      /the existing peer by-hand belongs to another owner/,
    ],
  };
  for (const [name, [cause, remedy]] of Object.entries(troubles))
    it(`names ${name}`, async () => {
      const bench = new GcpBench(1, true);
      bench.gcp.spokes.createMs = 20_000;
      cause(bench);
      await bench.until('Degraded', 2 * MINUTE, () => bench.phase === 'Degraded');
      assert.match(message(bench), remedy);
    });

  const broken: Record<string, (bench: GcpBench) => unknown> = {
    'a list of spokes that is incomplete': ({ gcp }) => (gcp.spokes.isUnreachable = true),
    'an empty object for the router': (bench) =>
      (bench.garble = (text, url) => (url.includes('routers') ? '{}' : text)),
    'the 404 page of a proxy': ({ gcp }) =>
      (gcp.fault = () => ({ status: 404, headers: {}, body: 'not here' })),
    throttling: ({ gcp }) => (gcp.fault = () => refusal(403, 'rateLimitExceeded')),
  };
  for (const [name, breakIt] of Object.entries(broken))
    it(`changes nothing after ${name}, and does not let the config go`, async () => {
      const bench = await ready(2);
      breakIt(bench);
      bench.edit({ deleting: true });
      await bench.run(15 * MINUTE);
      assert.deepEqual([bench.gcp.writes, bench.isReleased], [[], false]);
      assert.match(
        message(bench, 'CleanupBlocked'),
        /remaining: prod-0\/worker-1.*in Google Cloud/,
      );
    });
});
