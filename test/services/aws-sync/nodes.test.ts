/** AWS: nodes with missing or unusual data only affect themselves. */
import assert from 'node:assert/strict';
import { must } from '../../../core/assert.ts';
import { instanceOf } from '../../../services/aws-sync/discovery/instances.ts';
import { calls, living, message, node, peerCalls, scene, standing } from './cluster.ts';

const MINUTE = 60_000;

describe('the providerID', () => {
  const zone = 'us-east-1a';
  for (const [text, expected] of [
    ['aws:///us-east-1a/i-0abc123', { cloud: 'aws', id: 'i-0abc123', zone }],
    ['aws:////i-0abc123', { cloud: 'aws', id: 'i-0abc123', zone: '' }],
    ['aws:///i-0abc123', { cloud: 'aws', id: 'i-0abc123', zone: '' }],
    ['aws://us-east-1a/i-0abc123', { cloud: 'aws', id: 'i-0abc123', zone }],
    ['i-0abc123', { cloud: 'aws', id: 'i-0abc123', zone: '' }],
    [
      'aws:///us-east-1-bos-1a/i-0abc123',
      { cloud: 'aws', id: 'i-0abc123', zone: 'us-east-1-bos-1a' },
    ],
    ['gce:///zone/instance', undefined],
    [
      'gce://shop/europe-west1-b/w-1',
      { cloud: 'gcp', id: 'shop/europe-west1-b/w-1', zone: 'europe-west1-b' },
    ],
    [
      'azure:///subscriptions/1/resourceGroups/G/providers/Microsoft.Compute/virtualMachines/W1',
      {
        cloud: 'azure',
        id: '/subscriptions/1/resourcegroups/g/providers/microsoft.compute/virtualmachines/w1',
        zone: '',
      },
    ],
    [
      'azure:///subscriptions/1/resourceGroups/G/providers/Microsoft.Compute/' +
        'virtualMachineScaleSets/s/virtualMachines/0',
      undefined,
    ],
    ['aws:///us-east-1a/', undefined],
    ['aws://something', undefined],
    ['eks:///region/cluster/hybrid-1', undefined],
    ['aws:///us-east-1a/fargate-10-0-0-1', undefined],
    ['azure:///subscriptions/i-0abc', undefined],
    ['', undefined],
  ] as const)
    it(`"${text}" names ${expected === undefined ? 'no instance' : expected.id}`, () => {
      assert.deepEqual(instanceOf(text), expected);
    });
});

describe('aws-sync', () => {
  it('peers with the IPv4 address of a node that lists IPv6 first', async () => {
    const s = scene();
    const machine = must(s.made.nodes[0], 'a node');
    s.bench.observe(node('worker-0', machine, { internalIPs: ['fd00::5', machine.address] }));
    await s.bench.run(30_000);
    assert.equal(living(s).filter((one) => one.includes(machine.address)).length, 2);
  });

  it('peers with the InternalIP of the primary interface', async () => {
    const s = scene();
    const machine = must(s.made.nodes[0], 'a node');
    s.bench.observe(node('worker-0', machine, { internalIPs: ['10.0.1.250', machine.address] }));
    await s.bench.run(30_000);
    s.bench.observe(node('worker-0', machine, { internalIPs: [machine.address, '10.0.1.250'] }));
    await s.bench.run(5 * MINUTE);
    assert.deepEqual(peerCalls(s), [6, 0]);
  });

  for (const [what, given, words] of [
    ['no providerID', { providerID: '' }, 'worker-0 has no providerID'],
    ['an id of another cloud', { providerID: 'eks:///a/b' }, 'worker-0 is not an EC2 instance'],
    ['no InternalIP', { internalIPs: [] }, 'worker-0 has no InternalIP'],
    ['IPv6 alone', { internalIPs: ['fd00::5'] }, 'worker-0 has no IPv4 address'],
    [
      'an unknown instance',
      { providerID: 'aws:///us-east-1a/i-0dead' },
      'i-0dead, which was not found in EC2',
    ],
  ] as const)
    it(`keeps the peers of a node with ${what}, and reports it`, async () => {
      const s = scene();
      await s.bench.run(30_000);
      s.bench.observe(node('worker-0', must(s.made.nodes[0], 'a node'), given));
      await s.bench.run(20 * MINUTE);
      assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
      assert.equal(standing(s.bench, 'NodeInventoryComplete'), 'False NodesIncomplete');
      assert.match(message(s.bench, 'NodeInventoryComplete'), new RegExp(words));
      assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
      const [peer] = s.bench.region.livePeers();
      s.bench.region.setPeer(peer?.id ?? '', { state: 'deleting' });
      await s.bench.run(2 * MINUTE);
      s.bench.aws.check();
    });

  it('keeps the peers of a stopped instance and deletes those of a terminated one', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const id = s.made.nodes[0]?.id ?? '';
    s.bench.region.setInstance(id, { state: 'stopped' });
    await s.bench.run(5 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    s.bench.region.setInstance(id, { state: 'terminated' });
    await s.bench.run(70_000);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 2, 'although the Node object lingers');
    await s.bench.run(MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
    assert.match(message(s.bench, 'NodeInventoryComplete'), /terminated/);
  });

  it('finds the zone of a node that has no zone label yet', async () => {
    const s = scene();
    const machine = must(s.made.nodes[0], 'a node');
    const labels = { bgp_router: 'true' };
    const providerID = `aws:////${machine.id}`;
    s.bench.observe(node('worker-0', machine, { labels, providerID }));
    await s.bench.run(30_000);
    assert.equal(living(s).length, 6);
    assert.ok(s.bench.last('NeighborsObserved')?.groups.every(({ zone }) => zone !== ''));
  });

  it('peers by zone while it may not read instances', async () => {
    const s = scene();
    s.bench.aws.deny('DescribeInstances');
    await s.bench.run(30_000);
    assert.equal(living(s).length, 6);
    assert.equal(standing(s.bench), 'False AWSReconcileFailed');
    assert.match(message(s.bench), /ec2:DescribeInstances is not allowed/);
    s.bench.aws.allow('DescribeInstances');
    await s.bench.run(2 * MINUTE);
    assert.equal(standing(s.bench), 'True Reconciled');
  });

  it('names router nodes in a zone without endpoints', async () => {
    const s = scene();
    const subnet = s.bench.region.subnet({ zone: 'us-east-1f' });
    s.bench.observe(node('worker-9', s.bench.region.instance({ subnet: subnet.id })));
    await s.bench.run(30_000);
    assert.match(message(s.bench, 'ZonesCovered'), /^worker-9 in us-east-1f/);
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
  });
});

describe('aws-sync, at the quota of 20 peers', () => {
  it('creates peers for the same 20 nodes at both endpoints', async () => {
    const s = scene({ size: { zones: 1, nodes: 25 } });
    await s.bench.run(3 * MINUTE);
    const at = (index: number): string[] =>
      living(s)
        .filter((one) => one.startsWith(`${index}: `))
        .map((one) => one.slice(3));
    assert.equal(at(0).length, 20);
    assert.deepEqual(at(0), at(1));
    assert.equal(standing(s.bench), 'False AWSReconcileFailed');
    assert.equal(
      s.bench.aws.counts()['CreateRouteServerPeer RouteServerPeerLimitExceeded'],
      undefined,
    );
    const before = living(s);
    s.bench.observe(node('aaa', s.bench.region.instance({ subnet: s.made.subnets[0]?.id ?? '' })));
    await s.bench.run(3 * MINUTE);
    assert.deepEqual(living(s), before, 'who has peers stays');
    s.bench.aws.check();
  });

  it('counts the peers of others, and those that are being deleted', async () => {
    const s = scene({ size: { zones: 1, nodes: 18 }, awsOptions: { deletingMs: 90_000 } });
    const [endpoint] = s.made.endpoints;
    for (let host = 200; host < 205; host++)
      s.bench.region.peer(endpoint?.id ?? '', `10.0.1.${host}`, {
        state: host < 202 ? 'available' : 'deleting',
      });
    await s.bench.run(60_000);
    assert.ok(s.bench.region.livePeers().filter((p) => p.endpointId === endpoint?.id).length <= 20);
    await s.bench.run(3 * MINUTE);
    assert.equal(living(s).length, 36 + 2);
    assert.deepEqual(
      Object.keys(s.bench.aws.counts()).filter((key) => key.includes('Limit')),
      [],
    );
  });
});
