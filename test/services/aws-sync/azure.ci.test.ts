/** aws-sync on Azure (`docs/guide/azure.md`). */
import assert from 'node:assert/strict';
import { ORPHAN_AWS } from '../../../core/annotations.ts';
import { forbidden, refusal } from '../../../dev/emulators/azure/azure.ts';
import { AzureBench, ours } from './azure-bench.ts';
import { gone, message, standing } from './cluster.ts';
import { MINUTE } from './json-bench.ts';

const DISCOVERED = 'AWSEndpointsDiscovered';

async function ready(nodes = 3): Promise<AzureBench> {
  const bench = new AzureBench(nodes, true);
  for (let n = 1; n <= nodes; n++)
    bench.azure.connect(`test-cluster-bgp-10-0-2-${n}`, `10.0.2.${n}`);
  await bench.run(MINUTE);
  assert.equal(bench.phase, 'Ready');
  return bench;
}

describe('aws-sync on Azure', () => {
  it('turns forwarding on, then makes one connection at a time, with two neighbors', async () => {
    const bench = new AzureBench();
    const before = structuredClone([...bench.azure.interfaces.values()]);
    await bench.run(4 * MINUTE);
    assert.match(message(bench), /^4 of 6 peers and interfaces ready, 2 pending/);
    await bench.until('Ready', 5 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual(bench.connections, ours(1, 2, 3));
    assert.deepEqual(
      bench.azure.writes.map((one) => one.replace(/\/\S+/, '')),
      [...Array(3).fill('PUT networkInterfaces 200'), ...Array(3).fill('PUT bgpConnections 201')],
    );
    assert.deepEqual(
      [...bench.azure.interfaces.values()].map(({ properties }) => properties),
      before.map(({ properties }) => ({ ...(properties as object), enableIPForwarding: true })),
    );
    const [group] = bench.last('NeighborsObserved')?.groups ?? [];
    assert.deepEqual(
      [group?.zone, group?.neighbors],
      [
        '',
        ['10.0.1.4', '10.0.1.5'].map((address) => ({
          address,
          remoteASN: 65_515,
          ebgpMultiHop: true,
        })),
      ],
    );
    const report = bench.events.findLast(({ event }) => event.kind === 'NeighborsObserved');
    assert.equal(report?.summary, '2 neighbors in 1 group');
  });

  it('does not recall at a restart a connection that it made and somebody deleted', async () => {
    const bench = await ready(1);
    bench.observe(bench.node(2, true));
    await bench.run(5 * MINUTE);
    assert.ok(bench.azure.connections.delete('test-cluster-bgp-10-0-2-2'));
    bench.observe(gone('worker-2'));
    await bench.run(10 * MINUTE);
    const { length } = bench.events;
    bench.restart();
    await bench.run(2 * MINUTE);
    assert.deepEqual(
      bench.events.slice(length).map(({ summary }) => summary),
      [],
    );
  });

  it('takes over the connections of bgp-cloud-connector, and writes nothing at rest', async () => {
    const bench = await ready(6);
    const { length } = bench.events;
    bench.restart();
    await bench.run(10 * MINUTE);
    assert.deepEqual([bench.azure.writes, bench.events.length], [[], length]);
  });

  it('writes a connection again that a race has left dead, and is not Ready before', async () => {
    const bench = new AzureBench(1, true);
    bench.onCall = (moment, method) => {
      if (moment !== 'before' || method !== 'PUT' || bench.peerWrites.length > 0) return;
      const atMs = bench.clock.nowMs() + 2 * MINUTE;
      Object.assign(bench.azure.connect('firewall', '10.0.9.9'), { state: 'Updating', atMs });
    };
    await bench.run(MINUTE);
    assert.match(message(bench), /10-0-2-1 is failed: AnotherOperationInProgress/);
    await bench.until('Ready', 10 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual(bench.connections, ['firewall Succeeded', ...ours(1)]);
  });

  it('names the error of a write that was accepted and failed later', async () => {
    const bench = new AzureBench(1, true);
    bench.azure.nextFailure = 'The ASN is reserved.';
    await bench.until('Degraded', 4 * MINUTE, () => bench.phase === 'Degraded');
    assert.match(message(bench), /is failed: The ASN is reserved/);
    await bench.until('Ready', 10 * MINUTE, () => bench.phase === 'Ready');
  });

  it('follows a write after a restart, and does not repeat it', async () => {
    const bench = new AzureBench(1, true);
    await bench.run(MINUTE);
    bench.restart();
    await bench.until('Ready', 3 * MINUTE, () => bench.phase === 'Ready');
    assert.equal(bench.peerWrites.length, 1);
  });

  it('waits for a Route Server that has no addresses yet', async () => {
    const bench = new AzureBench(1, true);
    bench.azure.readyMs = bench.clock.nowMs() + 11 * MINUTE;
    await bench.run(10 * MINUTE);
    assert.match(message(bench, DISCOVERED), /the Route Server is not ready yet/);
    assert.deepEqual(bench.peerWrites, []);
    await bench.until('Ready', 5 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual(bench.connections, ours(1));
    // Until then its ASN was 0, which no neighbor may get.
    const neighbors = bench.events.flatMap(({ event }) =>
      event.kind === 'NeighborsObserved' ? event.groups.flatMap((one) => one.neighbors) : [],
    );
    assert.deepEqual(new Set(neighbors.map(({ remoteASN }) => remoteASN)), new Set([65_515]));
  });

  const linked =
    "It may perform action 'a/write', but may not perform action(s) 'subnets/join/action'.";
  for (const [reply, remedy] of [
    [forbidden('Microsoft.Network/networkInterfaces/write'), /Interfaces\/write is not allowed/],
    [refusal(403, 'LinkedAuthorizationFailed', linked), /subnets\/join\/action is not allowed/],
    [refusal(403, 'DenyAssignmentAuthorizationFailed'), /deny assignment.*azure\.md#aro/],
  ] as const)
    it(`serves the others if one interface may not be written: ${remedy.source}`, async () => {
      const bench = new AzureBench();
      bench.azure.fault = ({ method, url }) =>
        method === 'PUT' && url.includes('worker-2-nic') ? reply : undefined;
      await bench.run(8 * MINUTE);
      assert.deepEqual(bench.connections, ours(1, 3));
      assert.match(message(bench), /IP forwarding of worker-2: /);
      assert.match(message(bench), remedy);
    });

  it('uses keepalives where BFD is asked for, and says so', async () => {
    const bench = await ready(1);
    bench.edit({ livenessDetection: 'bfd' });
    await bench.run(MINUTE);
    assert.match(message(bench, DISCOVERED), /Azure has no BFD/);
    assert.equal(bench.last('NeighborsObserved')?.groups[0]?.livenessDetection, 'bgp-keepalive');
    assert.deepEqual([bench.phase, bench.peerWrites], ['Ready', []]);
  });

  it('serves 16 of 17 nodes, the zones in turn, and names the limit', async () => {
    const bench = new AzureBench(0);
    bench.azure.writeMs = 1_000;
    for (let n = 1; n <= 17; n++) bench.observe(bench.node(n, true, n === 9 ? 'b' : 'a'));
    await bench.run(5 * MINUTE);
    assert.equal(bench.connections.length, 16);
    assert.match(bench.peerWrites[1] ?? '', /10-0-2-9 /);
    assert.match(message(bench), /peers of worker-8: its endpoints are full \(16 peers each\)/);
  });

  const observeRouter = (bench: AzureBench, number: number, ready: boolean): void => {
    const fact = bench.node(number);
    assert.equal(fact.kind, 'NodeObserved');
    bench.observe({ ...fact, node: { ...fact.node, ready } });
  };

  it('connects the routers that are ready first, and then the others', async () => {
    const bench = new AzureBench(0);
    bench.azure.writeMs = 1_000;
    for (let n = 1; n <= 8; n++) observeRouter(bench, n, n > 6);
    await bench.run(5 * MINUTE);
    // The first write has begun before the other routers were known.
    assert.deepEqual(
      bench.peerWrites
        .slice(1, 3)
        .join()
        .match(/-\d(?= )/g)
        ?.sort(),
      ['-7', '-8'],
    );
    assert.equal(bench.connections.length, 8);
  });

  it('keeps the peers of routers that are not ready, and names them at the limit', async () => {
    const bench = new AzureBench(0);
    bench.azure.writeMs = 1_000;
    for (let n = 1; n <= 16; n++) observeRouter(bench, n, true);
    await bench.run(5 * MINUTE);
    const { length } = bench.peerWrites;
    for (const n of [3, 4]) observeRouter(bench, n, false);
    observeRouter(bench, 17, true);
    await bench.run(5 * MINUTE);
    assert.equal(bench.peerWrites.length, length);
    assert.match(
      message(bench),
      /worker-17: its endpoints are full .*not ready: worker-3, worker-4/,
    );
  });

  it('names the remedy if Azure has a lower limit', async () => {
    const bench = new AzureBench(2, true);
    bench.azure.mostPeers = 1;
    await bench.run(5 * MINUTE);
    assert.match(message(bench), /has all its peers\. \(select fewer router nodes/);
  });

  it('gives a new node its connection before it deletes that of the old one', async () => {
    const bench = await ready();
    bench.observe(gone('worker-1'), bench.node(7));
    await bench.run(8 * MINUTE);
    assert.deepEqual(bench.connections, ours(2, 3, 7));
    assert.match(bench.peerWrites.join(), /^PUT \S+-7 201,DELETE \S+-1 202$/);
    const { length } = bench.events;
    bench.restart();
    await bench.run(MINUTE);
    assert.deepEqual(bench.events.slice(length), []);
  });

  it('starts the next deletion as soon as a list lacks the last connection', async () => {
    const bench = await ready();
    bench.azure.writeMs = 3_000;
    bench.edit({ deleting: true });
    await bench.run(20_000);
    assert.deepEqual([bench.connections, bench.peerWrites.length], [[], 3]);
  });

  it('gives the deleted BGPCloudConfiguration as the reason of each deletion', async () => {
    const bench = await ready();
    const before = bench.events.length;
    bench.edit({ deleting: true });
    await bench.run(15 * MINUTE);
    const reasons = bench.events
      .slice(before)
      .flatMap(({ event }) => (event.kind === 'PeerIntended' ? [event.because] : []));
    const reason = 'the BGPCloudConfiguration no longer needs Azure resources';
    assert.deepEqual(reasons, [reason, reason, reason]);
  });

  it('puts back a connection that was deleted by hand', async () => {
    const bench = await ready();
    bench.azure.connections.delete('test-cluster-bgp-10-0-2-2');
    await bench.run(6 * MINUTE);
    assert.deepEqual(bench.connections, ours(1, 2, 3));
  });

  it('deletes nothing for ten minutes if the selector matches nobody', async () => {
    const bench = await ready();
    bench.edit({ routerNodeSelector: { typo: 'true' } });
    await bench.run(9.5 * MINUTE);
    assert.deepEqual(bench.peerWrites, []);
    assert.equal(standing(bench, 'NodeInventoryComplete'), 'False NoRouterNode');
  });

  it('never writes a connection of others, at our address or named nearly like ours', async () => {
    const bench = new AzureBench(2, true);
    bench.azure.connect('by-hand', '10.0.2.1').state = 'Failed';
    bench.azure.connect('test-cluster-bgp-bgp-10-0-5-5', '10.0.5.5');
    await bench.run(5 * MINUTE);
    assert.match(message(bench), /the existing peer by-hand belongs to another owner/);
    bench.edit({ deleting: true });
    await bench.until('released', 5 * MINUTE, () => bench.last('AwsDecided')?.released === true);
    assert.deepEqual(bench.connections, [
      'by-hand Failed',
      'test-cluster-bgp-bgp-10-0-5-5 Succeeded',
    ]);
  });

  const broken: Record<string, (bench: AzureBench) => void> = {
    'a second page that fails': ({ azure }) => {
      azure.fault = ({ url }) => (url.includes('skiptoken') ? refusal(500, 'Oops') : undefined);
    },
    'a list without its items': (bench) => {
      bench.garble = (text, url) => (url.includes('bgpConnections') ? '{}' : text);
    },
    'the 404 page of a proxy': ({ azure }) => {
      azure.fault = () => ({ status: 404, headers: {}, body: 'not here' });
    },
    'half a reply': (bench) => {
      bench.garble = (text) => text.slice(0, 40);
    },
  };
  for (const [name, breakIt] of Object.entries(broken))
    it(`changes nothing after ${name}, and does not let the config go`, async () => {
      const bench = await ready(5);
      breakIt(bench);
      bench.edit({ deleting: true });
      await bench.run(15 * MINUTE);
      assert.deepEqual([bench.azure.writes, bench.last('AwsDecided')?.released], [[], false]);
      assert.match(
        message(bench, 'CleanupBlocked'),
        /remaining: test-cluster-bgp-10-0-2-1.*in Azure/,
      );
      bench.edit({ annotations: { [ORPHAN_AWS]: 'true' } });
      await bench.run(1_000);
      assert.equal(bench.last('AwsDecided')?.released, true);
    });

  it('reports a Route Server that does not exist, and then has nothing to delete', async () => {
    const bench = await ready(1);
    bench.azure.exists = false;
    await bench.run(2 * MINUTE);
    assert.match(message(bench, DISCOVERED), /^not found in resource group net of subscription/);
    assert.match(message(bench, DISCOVERED), /check the name, the resource group and the subscr/);
    assert.equal(message(bench, 'ZonesCovered'), 'no address of the Route Server is known');
    bench.edit({ deleting: true });
    await bench.until('released', 2 * MINUTE, () => bench.last('AwsDecided')?.released === true);
  });

  it('logs in again when its token is refused, and waits as long as Azure asks', async () => {
    const bench = await ready(1);
    bench.azure.tokens.clear();
    await bench.run(3 * MINUTE);
    assert.equal(bench.phase, 'Ready');
    let calls = 0;
    const throttled = { ...refusal(429, 'TooManyRequests'), headers: { 'retry-after': '100' } };
    bench.azure.fault = () => (++calls > 0 ? throttled : undefined);
    await bench.run(5 * MINUTE);
    assert.ok(calls <= 3, `${calls} calls`);
    assert.match(message(bench, DISCOVERED), /^Azure throttles/);
  });
});
