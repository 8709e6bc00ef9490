/** Zones that are added, removed, reordered, renamed, and objects of the original operator. */
import assert from 'node:assert/strict';
import { BGP_MANAGER, MANAGED_BY } from '../../../core/annotations.ts';
import { isClosed, withSessionsClosed } from '../../../core/routing/node-choice.ts';
import type { Zone } from '../../../core/events/bgp.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, neighbor, zone, zones3 } from './givens.ts';
import { advertised } from './ovnk.ts';
import type { FrrSpec } from '../../../dev/emulators/frrk8s/objects.ts';

interface Present {
  readonly removedLabels: readonly string[];
  readonly spec: string;
}

const ours = { [MANAGED_BY]: BGP_MANAGER };
const ZONE = 'topology.kubernetes.io/zone';

const edit = (cluster: BgpBench, zones: readonly Zone[], more: object = {}): void => {
  const config = cluster.configs.get('cluster');
  assert.ok(config);
  cluster.config({ ...config, zones, generation: config.generation + 1, ...more });
};

const decisions = (cluster: BgpBench, letter: string): unknown =>
  cluster.state.objectsDecided.get(`FRRConfiguration/cudn-bgp-us-east-1${letter}`);

/** A cluster whose network is advertised. */
async function running(
  letters = 'abc',
  zones = zones3.slice(0, letters.length),
): Promise<BgpBench> {
  const cluster = BgpBench.withNodes(letters);
  cluster.config(givenConfig({ zones }));
  cluster.namespace('app1', 'prod');
  await cluster.routing(givenRouting()).rest();
  assert.equal(cluster.configState().phase, 'Ready');
  assert.deepEqual(advertised(cluster), ['cluster-udn-prod']);
  await cluster.pass(60_000);
  return cluster;
}

describe('zones', () => {
  it('lose an old FRRConfiguration only after all new ones are created', async () => {
    const cluster = await running('ab', zones3.slice(0, 1));
    edit(cluster, zones3.slice(1, 2));
    cluster.decide();
    const wants = ['b', 'a'].map((one) => (decisions(cluster, one) as { desired: string }).desired);
    assert.deepEqual(wants, ['present', 'present']);
    await cluster.rest();
    assert.equal(cluster.names('FRRConfiguration').length, 2, 'the new routes need their time');
    await cluster.pass(60_000);
    assert.deepEqual(cluster.names('FRRConfiguration'), ['cudn-bgp-us-east-1b']);
  });

  it('lose their node before an edit, even if no copy of them was reported yet', async () => {
    const cluster = BgpBench.withNodes('a');
    cluster.ovnStopped = true;
    cluster.config(givenConfig({ zones: zones3.slice(0, 1) }));
    cluster.namespace('app1', 'prod');
    await cluster.routing(givenRouting()).rest();
    const before = cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a')?.spec ?? '';
    edit(cluster, zones3.slice(0, 1), { localASN: 65_099 });
    cluster.decide();
    assert.equal((decisions(cluster, 'a') as Present).spec, withSessionsClosed(before));
    await cluster.rest();
    assert.match(cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a')?.spec ?? '', /65099/);
  });

  it('with the same zone label keep their own names', async () => {
    const sub = (number: string, address: string): Zone => ({
      nodeSelector: { [ZONE]: 'us-east-1a', subnet: number },
      neighbors: [neighbor(address)],
    });
    const cluster = BgpBench.withNodes('a');
    await cluster.config(givenConfig({ zones: [sub('1', '10.0.1.47')] })).rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), ['cudn-bgp-us-east-1a']);
    edit(cluster, [sub('2', '10.0.4.1'), sub('1', '10.0.1.47')]);
    await cluster.rest();
    const names = cluster.names('FRRConfiguration');
    assert.equal(names.length, 2);
    assert.ok(names.includes('cudn-bgp-us-east-1a'));
    edit(cluster, [sub('2', '10.0.4.1')]);
    await cluster.rest();
    assert.deepEqual(
      cluster.names('FRRConfiguration'),
      names.filter((name) => name.length > 19),
    );
  });
});

describe('a changed session parameter', () => {
  it('is applied router by router, and the webhook denies nothing (rule B6)', async () => {
    const cluster = await running();
    const seen: number[] = [];
    edit(cluster, zones3, { localASN: 65002 });
    for (let round = 0; round < 80; round++) {
      cluster.decide();
      await cluster.react();
      // A zone can have two closed objects: one with its old settings, and one with the new ones.
      seen.push(new Set(closed(cluster).map((name) => name.split('.').at(-1))).size);
      cluster.nowMs += 10_000;
    }
    assert.ok(Math.max(...seen) === 1, `one at a time: ${seen.join(' ')}`);
    assert.deepEqual(cluster.denied, []);
    for (const name of cluster.names('FRRConfiguration'))
      assert.equal(
        (cluster.spec('FRRConfiguration', name) as FrrSpec).bgp?.routers?.[0]?.asn,
        65002,
      );
    assert.deepEqual(closed(cluster), []);
    assert.equal(cluster.configState().phase, 'Ready');
  });

  const closed = (cluster: BgpBench): string[] =>
    cluster
      .names('FRRConfiguration')
      .filter((name) => isClosed(cluster.object('FRRConfiguration', name)?.spec ?? ''));

  it('is taken back when the other zone goes down before the first step is observed', async () => {
    const cluster = await running('ab');
    const hasLeft = () => isClosed((decisions(cluster, 'a') as Present).spec);
    await cluster.pass(180_000);
    cluster.publisherStopped = true;
    edit(cluster, zones3.slice(0, 2), { localASN: 65002 });
    await cluster.rest();
    assert.equal(hasLeft(), true);
    for (const { address } of zones3[1]!.neighbors) cluster.silentPeers.add(address);
    await cluster.rest();
    assert.equal(hasLeft(), false);
  });

  it('is applied completely despite restarts', async () => {
    const cluster = await running();
    edit(cluster, zones3, { livenessDetection: 'bfd' });
    for (let round = 0; round < 80; round++) {
      cluster.decide();
      await cluster.react();
      cluster.nowMs += 10_000;
      cluster.restart();
    }
    assert.deepEqual(cluster.denied, []);
    assert.equal(cluster.configState().phase, 'Ready');
    assert.deepEqual(closed(cluster), []);
  });

  it('that adds a neighbor is applied at once and withdraws nothing', async () => {
    const cluster = await running('a');
    edit(cluster, [zone('a', '10.0.1.47', '10.0.1.183', '10.0.1.9')]);
    cluster.decide();
    const decided = cluster.state.objectsDecided.get('FRRConfiguration/cudn-bgp-us-east-1a');
    assert.deepEqual(decided?.removedLabels, []);
    assert.match(decided?.spec ?? '', /10\.0\.1\.9/);
    await cluster.rest();
    assert.deepEqual(cluster.denied, []);
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('together with another selector replaces the FRRConfiguration', async () => {
    const cluster = await running('a', [{ nodeSelector: {}, neighbors: zones3[0]!.neighbors }]);
    const [old = ''] = cluster.names('FRRConfiguration');
    edit(cluster, [{ nodeSelector: { [ZONE]: 'us-east-1a' }, neighbors: zones3[0]!.neighbors }], {
      localASN: 65009,
    });
    await cluster.rest();
    await cluster.pass(60_000);
    assert.deepEqual(cluster.denied, []);
    assert.deepEqual(cluster.names('FRRConfiguration'), ['cudn-bgp-us-east-1a']);
    assert.notEqual(old, 'cudn-bgp-us-east-1a');
    assert.equal(cluster.configState().phase, 'Ready');
  });
});

describe('objects of the original operator', () => {
  /** As the original left them: numbered names, its own BFD profile, no connect time. */
  async function taken(): Promise<BgpBench> {
    const cluster = BgpBench.withNodes('abc');
    for (const [index, { nodeSelector, neighbors }] of zones3.entries()) {
      const all = neighbors.map(({ address, remoteASN }) => ({
        address,
        asn: remoteASN,
        disableMP: true,
        bfdProfile: 'default',
        toReceive: { allowed: { mode: 'all' } },
      }));
      const times = { receiveInterval: 300, transmitInterval: 300, detectMultiplier: 3 };
      const spec = {
        nodeSelector: { matchLabels: { bgp_router: 'true', ...nodeSelector } },
        bgp: {
          routers: [{ asn: 65001, neighbors: all }],
          bfdProfiles: [{ name: 'default', ...times }],
        },
      };
      cluster.put('FRRConfiguration', `cudn-bgp-az-${index + 1}`, {
        labels: ours,
        spec: JSON.stringify(spec),
      });
    }
    cluster.put('ClusterUserDefinedNetwork', 'cluster-udn-prod', {
      labels: { ...ours, advertise: 'true' },
      spec: JSON.stringify({
        namespaceSelector: { matchLabels: { 'cluster-udn': 'prod' } },
        network: {
          topology: 'Layer2',
          layer2: {
            role: 'Primary',
            ipam: { lifecycle: 'Persistent' },
            subnets: ['10.100.0.0/16'],
          },
        },
      }),
    });
    const networkSelector = { matchLabels: { advertise: 'true' } };
    cluster.put('RouteAdvertisements', 'cudn-bgp-route-advertisements', {
      labels: ours,
      spec: JSON.stringify({
        nodeSelector: {},
        frrConfigurationSelector: {},
        networkSelectors: [
          {
            networkSelectionType: 'ClusterUserDefinedNetworks',
            clusterUserDefinedNetworkSelector: { networkSelector },
          },
        ],
        advertisements: ['PodNetwork'],
      }),
    });
    await cluster.react();
    cluster.namespace('app1', 'prod');
    return cluster;
  }

  it('are adopted in place, and nothing is ever withdrawn', async () => {
    const cluster = await taken();
    const uids = [...cluster.objects.values()].map(({ name, uid }) => `${name} ${uid}`);
    cluster.config(givenConfig({ livenessDetection: 'bfd' }));
    cluster.routing(givenRouting());
    for (let round = 0; round < 20; round++) {
      cluster.decide();
      await cluster.react();
      assert.deepEqual(advertised(cluster), ['cluster-udn-prod'], 'advertised all the time');
    }
    assert.deepEqual(cluster.denied, []);
    assert.deepEqual(
      [...cluster.objects.values()]
        .map(({ name, uid }) => `${name} ${uid}`)
        .filter((one) => uids.includes(one)),
      uids,
    );
    assert.deepEqual(cluster.names('FRRConfiguration'), [
      'cudn-bgp-az-1',
      'cudn-bgp-az-2',
      'cudn-bgp-az-3',
    ]);
    const spec = cluster.spec('FRRConfiguration', 'cudn-bgp-az-2') as FrrSpec;
    assert.deepEqual(
      spec.bgp?.routers?.[0]?.neighbors?.map((one) => one.connectTime),
      [undefined, undefined],
    );
    assert.equal(spec.bgp?.bfdProfiles?.[0]?.name, 'default');
    assert.equal(cluster.routingState().phase, 'Ready');
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('keep their names as long as their zones exist', async () => {
    const cluster = await taken();
    await cluster.config(givenConfig({ livenessDetection: 'bfd' })).rest();
    cluster.addNode('worker-d', 'd');
    edit(cluster, [zone('d', '10.0.4.1'), zones3[2]!, zones3[0]!]);
    await cluster.rest();
    await cluster.pass(60_000);
    assert.deepEqual(cluster.names('FRRConfiguration'), [
      'cudn-bgp-az-1',
      'cudn-bgp-az-3',
      'cudn-bgp-us-east-1d',
    ]);
    await cluster.remove('FRRConfiguration', 'cudn-bgp-az-1').rest();
    assert.ok(
      !cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a'),
      'restored under its name',
    );
    assert.deepEqual(cluster.denied, []);
  });
});
