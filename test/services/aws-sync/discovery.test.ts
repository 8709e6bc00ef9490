/** AWS: Route Servers are discovered, completely or not at all (UT-AWS-05 to 08). */
import assert from 'node:assert/strict';
import { parseJson, property } from '../../../core/json.ts';
import { topology } from '../../../dev/emulators/aws/region.ts';
import { AwsBench } from './bench.ts';
import { config, living, message, node, scene, seen, standing, synced } from './cluster.ts';

const MINUTE = 60_000;
const groups = (bench: AwsBench) => bench.last('NeighborsObserved')?.groups ?? [];
const addresses = (bench: AwsBench): string[] =>
  groups(bench).flatMap(({ neighbors }) => neighbors.map(({ address }) => address));

describe('aws-sync', () => {
  it('reports what it waits for', async () => {
    const bench = new AwsBench();
    bench.observe(
      ...synced.filter(({ kind }) => kind !== 'PlatformObserved'),
      seen(config(['rs-1'])),
    );
    await bench.run(1_000);
    assert.equal(
      bench.events.at(-1)?.summary,
      'Pending: waiting for status.infrastructureName of Infrastructure/cluster',
    );
  });

  it('reports the endpoints of each zone as its neighbors', async () => {
    const { bench, made } = scene({ size: { asn: 64_512 } });
    await bench.run(30_000);
    assert.deepEqual(
      groups(bench).map(({ key, nodes, neighbors }) => [
        key,
        nodes,
        neighbors.map(({ remoteASN }) => remoteASN),
      ]),
      ['a', 'b', 'c'].map((zone) => [`us-east-1${zone}`, [], [64_512, 64_512]]),
    );
    assert.deepEqual(addresses(bench).sort(), made.endpoints.map((e) => e.address).sort());
    const status: unknown = parseJson(bench.last('AwsDecided')?.status ?? '');
    const [server] = property(status, 'routeServers') as { endpoints: object[] }[];
    assert.deepEqual([property(server, 'remoteASN'), server?.endpoints.length], [64_512, 6]);
    assert.equal(standing(bench, 'AWSEndpointsDiscovered'), 'True Discovered');
    assert.equal(bench.last('AwsDecided')?.phase, 'Ready');
    bench.aws.check();
  });

  it('reports the endpoints of two Route Servers with an ASN each', async () => {
    const bench = new AwsBench();
    const subnet = bench.region.subnet();
    const servers = [64_512, 64_513].map((asn) => bench.region.routeServer({ asn }));
    for (const { id } of servers) bench.region.endpoint(id, subnet.id);
    const foreign = bench.region.routeServer({ asn: 64_999 });
    bench.region.endpoint(foreign.id, subnet.id);
    const machine = bench.region.instance({ subnet: subnet.id });
    bench.observe(...synced, node('worker-0', machine), seen(config(servers.map(({ id }) => id))));
    await bench.run(30_000);
    const asns = groups(bench)[0]?.neighbors.map(({ remoteASN }) => remoteASN);
    assert.deepEqual(asns?.toSorted(), [64_512, 64_513]);
    assert.equal(bench.region.livePeers().length, 2);
  });

  it('keeps the known neighbors when a Route Server is not found', async () => {
    const { bench, made } = scene();
    await bench.run(30_000);
    const before = addresses(bench);
    bench.observe(seen({ ...config(['rs-0nonexistent']), generation: 2 }));
    await bench.run(20 * MINUTE);
    assert.match(message(bench, 'AWSEndpointsDiscovered'), /rs-0nonexistent/);
    assert.equal(bench.last('AwsDecided')?.phase, 'Degraded');
    assert.deepEqual(addresses(bench), before);
    assert.equal(bench.aws.calls('DeleteRouteServerPeer').length, 0);
    assert.equal(bench.region.livePeers().length, 2 * made.nodes.length);
  });

  it('uses one Route Server although another is unknown', async () => {
    const bench = new AwsBench();
    const { server, nodes } = topology(bench.region);
    bench.observe(...synced, ...nodes.map((machine, index) => node(`worker-${index}`, machine)));
    bench.observe(seen(config([server.id, 'rs-0gone'])));
    await bench.run(30_000);
    assert.equal(bench.region.livePeers().length, 6);
    assert.match(message(bench, 'AWSEndpointsDiscovered'), /: rs-0gone/);
    assert.equal(standing(bench, 'AWSResourcesReconciled'), 'True Reconciled');
  });

  it('reads all pages of a list, even after an empty one', async () => {
    const { bench } = scene({ awsOptions: { pageSize: 2, emptyPages: true } });
    await bench.run(30_000);
    assert.equal(addresses(bench).length, 6);
    assert.equal(bench.region.livePeers().length, 6);
    await bench.run(10 * MINUTE);
    assert.equal(bench.aws.calls('CreateRouteServerPeer').length, 6);
    bench.aws.check();
  });

  it('ignores a list whose second page fails', async () => {
    const { bench, made } = scene({ awsOptions: { pageSize: 2 } });
    for (const { id } of made.endpoints) bench.region.peer(id, '192.0.2.1');
    const when = { NextToken: '*' };
    bench.aws.fault({ action: 'DescribeRouteServerPeers', kind: 'unavailable', when });
    await bench.run(4_000);
    assert.equal(bench.aws.counts()['DescribeRouteServerPeers Unavailable'], 1);
    assert.deepEqual([bench.aws.mutations().length, addresses(bench)], [0, []]);
    await bench.run(30_000);
    assert.equal(bench.region.livePeers().length, 12);
    const decided = bench.last('AwsDecided');
    bench.aws.fault({ action: 'DescribeRouteServerPeers', kind: 'unavailable', when });
    await bench.run(2 * MINUTE);
    assert.deepEqual(bench.last('AwsDecided'), decided, 'one failed list is not reported');
    bench.aws.check();
  });

  for (const state of ['pending', 'deleting', 'deleted', 'failed'] as const)
    it(`does not use an endpoint that is ${state}`, async () => {
      const bench = new AwsBench();
      const { server, subnets, nodes } = topology(bench.region);
      const subnet = subnets[0]?.id ?? '';
      const bad = bench.region.endpoint(server.id, subnet, { state, failureReason: 'no address' });
      bench.observe(...synced, ...nodes.map((machine, index) => node(`worker-${index}`, machine)));
      bench.observe(seen(config([server.id])));
      await bench.run(4_000);
      assert.ok(!addresses(bench).includes(bad.address));
      assert.ok(addresses(bench).every((address) => address !== ''));
      const on = bench.region.livePeers().filter(({ endpointId }) => endpointId === bad.id);
      assert.deepEqual(on, []);
    });

  it('uses a pending endpoint as soon as it is available', async () => {
    const bench = new AwsBench({ awsOptions: { pendingMs: 40_000 } });
    const { server, subnets, nodes } = topology(bench.region);
    const late = bench.region.endpoint(server.id, subnets[0]?.id ?? '', { state: 'pending' });
    bench.observe(...synced, ...nodes.map((machine, index) => node(`worker-${index}`, machine)));
    bench.observe(seen(config([server.id])));
    await bench.until('it is a neighbour', 2 * MINUTE, () =>
      addresses(bench).includes(late.address),
    );
    await bench.run(10_000);
    assert.equal(bench.region.livePeers().length, 7);
  });

  it('ignores a deleted endpoint whose subnet is gone', async () => {
    const { bench, made } = scene();
    const lost = bench.region.subnet();
    bench.region.endpoint(made.server.id, lost.id, { state: 'deleted' });
    bench.region.forget(lost.id);
    await bench.run(30_000);
    assert.equal(addresses(bench).length, 6);
  });

  it('keeps the peers of a failing endpoint until it has failed', async () => {
    const s = scene();
    const { bench, made } = s;
    await bench.run(30_000);
    const failing = made.endpoints[0];
    bench.region.setEndpoint(failing?.id ?? '', { state: 'failing', failureReason: 'hardware' });
    await bench.run(2 * MINUTE);
    assert.ok(addresses(bench).includes(failing?.address ?? ''));
    assert.equal(living(s).length, 6);
    assert.match(message(bench, 'AWSEndpointsDiscovered'), /failing \(hardware\)/);
    bench.region.setEndpoint(failing?.id ?? '', { state: 'failed' });
    await bench.run(3 * MINUTE);
    assert.ok(!addresses(bench).includes(failing?.address ?? ''));
    assert.equal(living(s).length, 5);
  });

  it('keeps endpoints for five minutes when they are missing in the list', async () => {
    const { bench, made } = scene();
    await bench.run(30_000);
    for (const { id } of made.endpoints) bench.region.forget(id);
    await bench.run(4 * MINUTE);
    assert.equal(addresses(bench).length, 6);
    bench.restart();
    await bench.run(MINUTE / 2);
    assert.equal(addresses(bench).length, 6, 'also after a restart');
    await bench.run(7 * MINUTE);
    assert.equal(addresses(bench).length, 0);
  });

  it('reports a group of nodes for each subnet of a zone', async () => {
    const bench = new AwsBench();
    const server = bench.region.routeServer();
    const subnets = [0, 1, 2].map(() => bench.region.subnet({ zone: 'us-east-1a' }));
    for (const { id } of subnets.slice(0, 2)) bench.region.endpoint(server.id, id);
    const machines = subnets.map(({ id }) => bench.region.instance({ subnet: id }));
    bench.observe(...synced, ...machines.map((machine, index) => node(`worker-${index}`, machine)));
    bench.observe(seen(config([server.id])));
    await bench.run(30_000);
    assert.deepEqual(
      new Map(groups(bench).map(({ key, nodes }) => [key, nodes])),
      new Map([0, 1].map((at) => [`us-east-1a/${subnets[at]?.id}`, [`worker-${at}`]])),
    );
    assert.equal(bench.region.livePeers().length, 2, 'no peer for an address in another subnet');
    assert.match(message(bench, 'ZonesCovered'), /^worker-2 in us-east-1a/);
    assert.equal(standing(bench, 'ZonesCovered'), 'False ZonesUncovered');
    assert.equal(bench.last('AwsDecided')?.phase, 'Ready');
    const before = groups(bench);
    const typo = { generation: 2, routerNodeSelector: { 'bgp-router': 'true' } };
    bench.observe(seen(config([server.id], typo)));
    await bench.run(30_000);
    assert.deepEqual(groups(bench), before, 'bgp has to know whose sessions it keeps');
  });

  it('warns about a Route Server that keeps routes to dead nodes', async () => {
    const { bench, made } = scene();
    bench.region.setServer(made.server.id, { persistRoutes: 'enabled' });
    await bench.run(30_000);
    assert.match(message(bench, 'AWSEndpointsDiscovered'), /has persistRoutes on/);
  });

  it('makes no call without spec.aws', async () => {
    const bench = new AwsBench();
    bench.observe(...synced);
    await bench.run(10 * MINUTE);
    const { aws: _, ...explicit } = config([]);
    bench.observe(seen(explicit));
    await bench.run(10 * MINUTE);
    assert.equal(bench.aws.calls().length, 0);
    assert.deepEqual(bench.events, []);
  });
});
