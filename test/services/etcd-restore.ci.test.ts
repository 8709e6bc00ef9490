/** After a restore of etcd the log is newer than the cluster, and each kind is listed alone. */
import assert from 'node:assert/strict';
import { ADVERTISED, EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import {
  ADVERTISEMENTS,
  BGP_ROUTINGS,
  CLOUD_PRIVATE_IP_CONFIGS,
  CONFIGS,
  CUDNS,
  EGRESSIPS,
  FRR_CONFIGURATIONS,
  FRR_PODS,
  INFRASTRUCTURES,
  NAMESPACES,
  NODES,
  OPERATOR_NETWORKS,
  ROUTINGS,
} from '../../core/kinds.ts';
import type { Collection, KubeObject } from '../../core/ports.ts';
import { wayOf } from '../../core/ways.ts';
import {
  config,
  namespace,
  networkOperator,
  node,
  routing,
} from '../../dev/cluster/bgp-objects.ts';
import { bgp } from '../../services/bgp/service.ts';
import { routingKinds } from '../../services/watcher/objects/kinds.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { egressServices, simulated, usualSettings } from '../../simulation/services.ts';
import { labelled, World } from '../worlds/world.ts';

const MINUTE_MS: number = 60_000;
const NETWORK: string = 'cluster-udn-prod';

type Backup = ReadonlyMap<Collection, readonly KubeObject[]>;

let world: World;

const backupOf = (collections: readonly Collection[]): Backup =>
  new Map(collections.map((one) => [one, world.cluster.list(one)]));

/** The kinds `first` are listed 25 s before the others. Then ten minutes pass. */
async function restore(backup: Backup, first: readonly Collection[], restarts = false) {
  for (const [collection, objects] of backup) world.cluster.restore(collection, objects);
  for (const collection of first) world.cluster.release(collection, true);
  if (restarts) await world.restart(['bgp', 'publisher']);
  await world.advance(25_000);
  for (const collection of backup.keys()) world.cluster.release(collection, true);
  await world.advance(10 * MINUTE_MS);
}

async function remove(...paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    world.delete(path);
    await world.advance(10 * MINUTE_MS);
  }
}

const setFinalizers = (path: string, finalizers: readonly string[]): void =>
  world.patch(path, { metadata: { finalizers } });

describe('BGP routing after a restore of etcd', () => {
  const OWN: readonly Collection[] = [CUDNS, ADVERTISEMENTS, FRR_CONFIGURATIONS];
  const ALL: readonly Collection[] = [OPERATOR_NETWORKS, CONFIGS, ROUTINGS, BGP_ROUTINGS, ...OWN];
  const uids = (): readonly string[] =>
    OWN.flatMap((one) => world.cluster.list(one)).map(({ metadata }) => metadata.uid);
  const network = (): KubeObject | undefined => world.cluster.get(CUDNS, NETWORK);
  const routerSpecs = (): string =>
    JSON.stringify(world.cluster.list(FRR_CONFIGURATIONS).map((one) => one['spec']));

  /** The simulated cluster takes a path with a selector for a collection of its own. */
  const selected = (path: string): Collection =>
    routingKinds.find(({ collection }) => collection.startsWith(`${path}?`))?.collection ?? path;

  beforeEach(async () => {
    const settings = { ...usualSettings, probing: 'off' } as const;
    world = new World({ services: [...egressServices(settings), simulated(bgp(), () => ({}))] });
    const [pods, namespaces] = [selected(FRR_PODS), selected(NAMESPACES)];
    for (const one of [...ALL, pods, namespaces]) world.cluster.setServed(one, true);
    world.cluster.set(OPERATOR_NETWORKS, 'cluster', { ...networkOperator });
    for (const zone of ['a', 'b']) {
      world.cluster.set(NODES, `${zone}1`, { ...node(zone) });
      world.cluster.set(pods, `frr-${zone}`, {
        metadata: { labels: { app: 'frr-k8s' } },
        spec: { nodeName: `${zone}1` },
        status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
      });
    }
    world.cluster.set(namespaces, 'machines', { ...namespace('machines', 'prod') });
    world.start();
    world.create(CONFIGS, config(['a', 'b']));
    world.create(ROUTINGS, routing('prod', 'prod', '10.100.0.0/16'));
    await world.advance(MINUTE_MS);
    assert.equal(uids().length, 4);
  });
  afterEach(() => world.end());

  const orders: Readonly<Record<string, readonly Collection[]>> = {
    'its objects': OWN,
    'the networks': [CUDNS],
    'the routings': [ROUTINGS],
    'the configs': [CONFIGS],
    'all but the routings': ALL.filter((one) => one !== ROUTINGS),
  };
  for (const [title, first] of Object.entries(orders))
    it(`keeps all objects of a deleted config, if ${title} are listed first`, async () => {
      const [backup, before] = [backupOf(ALL), uids()];
      await remove(`${ROUTINGS}/prod`, `${CONFIGS}/cluster`);
      assert.deepEqual(uids(), []);
      const writes = await world.writesOf(() => restore(backup, first));
      assert.deepEqual(uids(), before);
      const changes = writes.filter(
        ({ method, path }) => method !== 'POST' && path.includes(CUDNS),
      );
      assert.deepEqual(changes, []);
    });

  it('keeps the network if the components start again between the lists', async () => {
    const [backup, before] = [backupOf(ALL), network()?.metadata.uid];
    await remove(`${ROUTINGS}/prod`);
    await restore(backup, [CUDNS], true);
    assert.equal(network()?.metadata.uid, before);
  });

  it('keeps the network if its last routing had another name', async () => {
    const [backup, before] = [backupOf(ALL), network()?.metadata.uid];
    await remove(`${ROUTINGS}/prod`);
    world.create(ROUTINGS, routing('renamed', 'prod', '10.100.0.0/16'));
    await world.advance(MINUTE_MS);
    await remove(`${ROUTINGS}/renamed`);
    await restore(backup, [CUDNS]);
    assert.equal(network()?.metadata.uid, before);
  });

  it('gives a restored routing its own subnet, not that of a later network', async () => {
    await remove(`${ROUTINGS}/prod`);
    world.create(ROUTINGS, routing('prod', 'prod', '10.100.0.0/16'));
    const backup = backupOf(ALL);
    await remove(`${ROUTINGS}/prod`);
    world.create(ROUTINGS, routing('later', 'prod', '10.200.0.0/16'));
    await world.advance(MINUTE_MS);
    await restore(backup, [ROUTINGS]);
    assert.match(JSON.stringify(network()), /10\.100\.0\.0/);
  });

  it('deletes a restored network whose routing is really gone', async () => {
    const backup = backupOf([CUDNS]);
    await remove(`${ROUTINGS}/prod`);
    await restore(backup, [CUDNS]);
    assert.equal(network(), undefined);
  });

  for (const finalizers of [[], ['networking.openshift.io/cudnbgprouting']])
    it(`frees the name for a waiting routing with ${finalizers.length} finalizers`, async () => {
      world.create(BGP_ROUTINGS, {
        apiVersion: 'networking.openshift.io/v1beta1',
        kind: 'BGPRouting',
        metadata: { name: 'prod', finalizers },
        spec: { network: { name: 'prod', subnets: ['10.200.0.0/16'] } },
      });
      await world.advance(MINUTE_MS);
      await remove(`${ROUTINGS}/prod`);
      assert.deepEqual(world.cluster.list(ROUTINGS), []);
      assert.match(JSON.stringify(network()), /10\.200\.0\.0/);
    });

  for (const first of [CONFIGS, FRR_CONFIGURATIONS])
    it(`writes an edit that had not reached the routers, if ${first} is listed first`, async () => {
      const { spec } = JSON.parse(JSON.stringify(config(['a', 'b'])));
      spec.bgp.availabilityZones[0].neighbors.push({ address: '10.0.1.9', remoteASN: 64_512 });
      world.patch(`${CONFIGS}/cluster`, { spec });
      const backup = backupOf(ALL);
      await world.advance(10 * MINUTE_MS);
      await restore(backup, [first]);
      assert.match(routerSpecs(), /"10\.0\.1\.9"/);
    });

  it('can delete a routing again whose hanging deletion was undone', async () => {
    setFinalizers(`${CUDNS}/${NETWORK}`, ['k8s.ovn.org/user-defined-network-protection']);
    const backup = backupOf(ALL);
    await remove(`${ROUTINGS}/prod`);
    await restore(backup, [CUDNS]);
    assert.equal(property(network(), 'metadata', 'labels', ADVERTISED), 'true');
    setFinalizers(`${CUDNS}/${NETWORK}`, []);
    await remove(`${ROUTINGS}/prod`);
    assert.deepEqual([network(), world.cluster.list(ROUTINGS)], [undefined, []]);
  });

  it('completes a deletion that was under way in the backup', async () => {
    await remove(`${ROUTINGS}/prod`);
    world.delete(`${CONFIGS}/cluster`);
    const backup = backupOf(ALL);
    await world.advance(10 * MINUTE_MS);
    await restore(backup, OWN);
    assert.deepEqual([uids(), world.cluster.list(CONFIGS)], [[], []]);
  });
});

describe('an egress IP on a cloud after a restore of etcd', () => {
  const ALL: readonly Collection[] = [EGRESSIPS, CLOUD_PRIVATE_IP_CONFIGS];
  const ADDRESS: string = '10.0.1.5';
  const uid = (): string | undefined =>
    world.cluster.get(CLOUD_PRIVATE_IP_CONFIGS, ADDRESS)?.metadata.uid;
  let cloud: SimulatedCloud;

  beforeEach(async () => {
    cloud = new SimulatedCloud();
    world = new World({ cloud, settings: { probing: 'off' } });
    world.cluster.set(INFRASTRUCTURES, 'cluster', { status: { platformStatus: { type: 'AWS' } } });
    const egress = [{ interface: 'eni', ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ipv4: 9 } }];
    const annotations = { 'cloud.network.openshift.io/egress-ipconfig': JSON.stringify(egress) };
    world.node('a', { labels: labelled, annotations });
    world.egressIP('web', [ADDRESS]);
    world.start();
    await world.advance(MINUTE_MS);
    assert.equal(world.nodesOf('web'), 'a');
  });
  afterEach(() => world.end());

  for (const first of ALL)
    it(`keeps its node after an undone release, if ${first} is listed first`, async () => {
      const [backup, before] = [backupOf(ALL), uid()];
      cloud.releaseFailures.set('a', 'the cloud is busy');
      await remove(`${EGRESSIPS}/web`);
      await restore(backup, [first]);
      assert.deepEqual([world.nodesOf('web'), uid()], ['a', before]);
    });

  it('can be released again after a restore has undone the deletion', async () => {
    const backup = backupOf(ALL);
    cloud.releaseFailures.set('a', 'the cloud is busy');
    await remove(`${EGRESSIPS}/web`);
    await restore(backup, ALL);
    cloud.releaseFailures.clear();
    await remove(`${EGRESSIPS}/web`);
    assert.deepEqual([uid(), cloud.addresses.size], [undefined, 0]);
  });
});

describe('a label in assist after a restore of etcd', () => {
  afterEach(() => world.end());

  it('leaves a drained node that was deleted since the backup', async () => {
    world = new World({ way: wayOf('assist'), settings: { probing: 'off' } });
    for (const name of ['a', 'b']) world.node(name);
    world.egressIP('web', ['10.0.1.5']);
    world.builtIn.start();
    world.start();
    await world.advance(MINUTE_MS);
    world.drain('a');
    const backup = backupOf([NODES, EGRESSIPS]);
    await world.advance(MINUTE_MS);
    await remove(`${NODES}/a`);
    await restore(backup, [NODES]);
    const labels = property(world.cluster.get(NODES, 'a'), 'metadata', 'labels');
    assert.deepEqual([property(labels, EGRESS_ASSIGNABLE), world.nodesOf('web')], [undefined, 'b']);
  });
});
