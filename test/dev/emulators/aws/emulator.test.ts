/** Rules of the emulated EC2 that other tests rely on, and the mistakes that it detects. */
import assert from 'node:assert/strict';
import { property, textOf } from '../../../../core/json.ts';
import { SimulatedClock } from '../../../../simulation/clock.ts';
import { newCloud } from '../../../../dev/emulators/aws/cloud.ts';
import { AwsEmulator } from '../../../../dev/emulators/aws/control.ts';
import type { CloudOptions } from '../../../../dev/emulators/aws/model.ts';
import {
  type RegionControl,
  topology,
  type Topology,
} from '../../../../dev/emulators/aws/region.ts';
import { type Answer, serve } from '../../../../dev/emulators/aws/serve.ts';
import type { Xml } from '../../../../dev/emulators/aws/xml.ts';

type Params = Readonly<Record<string, string | number>>;

/** An emulator that is called without HTTP. */
function open(options: Partial<CloudOptions> = {}, seed = 1) {
  const clock = new SimulatedClock();
  const cloud = new AwsEmulator(newCloud(seed, options), () => clock.nowMs());
  const { id: keyId, sessionToken } = cloud.key();
  const caller = { service: 'ec2', region: 'us-east-1', keyId, sessionToken } as const;
  const call = (action: string, params: Params = {}): Answer => {
    const given = Object.entries(params).map(([name, value]) => [name, String(value)] as const);
    const all = new Map([['Action', action], ['Version', '2016-11-15'], ...given]);
    return serve(cloud.state, { ...caller, params: all }, clock.nowMs());
  };
  const pass = (ms: number): void => clock.moveTo(clock.nowMs() + ms);
  const region = cloud.region('us-east-1');
  return { cloud, region, made: topology(region), call, pass };
}

describe('the emulated EC2', () => {
  let aws: ReturnType<typeof open>;
  let region: RegionControl;
  let made: Topology;
  const reopen = (options: Partial<CloudOptions> = {}): void => {
    aws = open(options);
    ({ region, made } = aws);
  };
  beforeEach(() => reopen());

  const endpoint = (index: number): string => made.endpoints[index]?.id ?? '';
  const create = (index: number, address: string, owner = 'ours') =>
    aws.call('CreateRouteServerPeer', {
      RouteServerEndpointId: endpoint(index),
      PeerAddress: address,
      'BgpOptions.PeerAsn': 65_001,
      'TagSpecification.1.ResourceType': 'route-server-peer',
      'TagSpecification.1.Tag.1.Key': 'managed-by',
      'TagSpecification.1.Tag.1.Value': owner,
    });
  const remove = (id = '') => aws.call('DeleteRouteServerPeer', { RouteServerPeerId: id });
  const list = (token?: Xml) =>
    aws.call('DescribeRouteServerPeers', {
      MaxResults: 5,
      ...(token === undefined ? {} : { NextToken: textOf(token) }),
    });
  const listed = ({ body }: Answer): number => (body['routeServerPeerSet'] as []).length;
  const found = (): string => aws.cloud.violations().join('\n');

  it('makes a peer available after a while, and lists it long after it is deleted', () => {
    create(0, '10.0.1.10');
    const { id } = region.peers[0] ?? {};
    assert.equal(remove(id).code, 'IncorrectState', 'a pending peer cannot be deleted');
    aws.pass(5_000);
    assert.equal(region.peers[0]?.state, 'available');
    assert.equal(remove(id).code, '');
    aws.pass(10_000);
    assert.equal(region.peers[0]?.state, 'deleted');
    assert.equal(listed(list()), 1);
    aws.pass(240 * 60_000);
    assert.equal(listed(list()), 0);
  });

  it('counts deleting peers and those of others against the quota of an endpoint', () => {
    for (let host = 0; host < 20; host++)
      region.peer(endpoint(0), `10.0.1.${100 + host}`, { state: 'deleting' });
    assert.equal(create(0, '10.0.1.10').code, 'RouteServerPeerLimitExceeded');
    aws.pass(10_000);
    assert.equal(create(0, '10.0.1.10').code, '');
  });

  it('sends empty pages with a token before the end of a list', () => {
    reopen({ emptyPages: true });
    for (let host = 10; host < 22; host++) region.peer(endpoint(0), `10.0.1.${host}`);
    const sizes: number[] = [];
    for (let page = list(); ; page = list(page.body['nextToken'])) {
      sizes.push(listed(page));
      if (page.body['nextToken'] === undefined) break;
    }
    assert.deepEqual(sizes, [5, 0, 5, 0, 2]);
  });

  it('answers reads from replicas that lag behind', () => {
    reopen({ lagsMs: [3_000] });
    create(0, '10.0.1.10');
    assert.equal(listed(list()), 0);
    aws.pass(3_000);
    assert.equal(listed(list()), 1);
  });

  it('changes nothing when a call is throttled, and lets 5 creates a second through', () => {
    const calls = Array.from({ length: 60 }, (_, n) => create(n % 6, `10.0.1.${n + 10}`).code);
    assert.equal(calls.filter((code) => code === 'RequestLimitExceeded').length, 10);
    assert.equal(region.peers.length, 50);
    aws.pass(200);
    assert.equal(create(0, '10.0.1.99').code, '');
  });

  it('makes the peer although the reply is lost', () => {
    aws.cloud.fault({ action: 'CreateRouteServerPeer', kind: 'lost-reply' });
    assert.equal(create(0, '10.0.1.10').delivery, 'cut');
    assert.equal(region.peers.length, 1);
  });

  it('reports a session as up when both sides agree and the node lives', () => {
    const [node] = made.nodes;
    assert.ok(node);
    const sessions = (): string =>
      region
        .livePeers()
        .map(({ session }) => session)
        .join();
    create(0, node.address);
    region.setSpeaker(node.address, { asn: 65_001 });
    assert.equal(sessions(), 'down', 'the peer is pending');
    aws.pass(5_000);
    assert.equal(sessions(), 'up');
    region.setSpeaker(node.address, { asn: 65_002 });
    assert.equal(sessions(), 'down');
  });

  it('gives the same answers to the same calls with the same seed', () => {
    const answers = (): string => {
      const { made: own, call, pass } = open({ lagsMs: [0, 1_000, 5_000] }, 7);
      const all = own.endpoints.map(({ id }) => {
        pass(700);
        const peer = { RouteServerEndpointId: id, PeerAddress: '10.0.1.10' };
        call('CreateRouteServerPeer', { ...peer, 'BgpOptions.PeerAsn': 65_001 });
        return call('DescribeRouteServerPeers');
      });
      return JSON.stringify(all);
    };
    assert.equal(answers(), answers());
  });

  describe('catches a client that', () => {
    it('creates a second peer for an address on an endpoint (I1)', () => {
      create(0, '10.0.1.10');
      create(1, '10.0.1.10');
      aws.pass(5_000);
      region.setPeer(region.peers[0]?.id ?? '', { state: 'deleted' });
      create(0, '10.0.1.10');
      assert.equal(found(), '');
      create(0, '10.0.1.10');
      assert.match(found(), /^I1: 2 peers for 10\.0\.1\.10 on rse-/);
      assert.throws(() => aws.cloud.check(), /1 violations:\nI1/);
    });

    it('changes peers after a list that failed or was not read to its end (I2)', () => {
      for (let host = 20; host < 32; host++) region.peer(endpoint(0), `10.0.1.${host}`);
      aws.cloud.fault({ action: 'DescribeRouteServerPeers', kind: 'unavailable' });
      list();
      create(1, '10.0.1.10');
      assert.match(found(), /^I2: a mutation although .*DescribeRouteServerPeers is incomplete/);
      reopen();
      for (let host = 20; host < 32; host++) region.peer(endpoint(0), `10.0.1.${host}`);
      const first = list();
      create(1, '10.0.1.10');
      assert.match(found(), /^I2/);
      const second = list(property(first.body, 'nextToken') as Xml);
      list(second.body['nextToken']);
      assert.equal(found(), '', 'the list was slow, and is complete now');
    });

    it('touches what somebody else manages (I3)', () => {
      const theirs = region.peer(endpoint(0), '10.0.1.10', { tags: { 'managed-by': 'theirs' } });
      create(0, '10.0.1.11');
      aws.pass(5_000);
      for (const { id } of region.peers) if (id !== theirs.id) remove(id);
      assert.equal(found(), '');
      remove(theirs.id);
      assert.match(found(), /^I3: rsp-\w+ of theirs was touched/);
    });

    it('changes something at rest, or reads too often (I5)', () => {
      aws.cloud.rest(3);
      for (let n = 0; n < 6; n++) {
        list();
        aws.pass(1_200_001);
      }
      assert.equal(found(), '');
      for (let n = 0; n < 2; n++) list();
      assert.match(found(), /^I5: more than 3 calls in an hour at rest/);
      create(0, '10.0.1.10');
      assert.match(found(), /I5: a mutation in a world at rest/);
    });

    it('deletes the last session of a zone that was up (I6)', () => {
      const [node] = made.nodes;
      assert.ok(node);
      region.setSpeaker(node.address, { asn: 65_001 });
      create(0, node.address);
      create(1, node.address);
      aws.pass(5_000);
      const [first, second] = region.peers;
      remove(first?.id);
      assert.equal(found(), '');
      remove(second?.id);
      assert.match(found(), /^I6: rs-\w+ in us-east-1a lost its last session that was up/);
    });
  });
});
