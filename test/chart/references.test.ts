/** With the chart's rights, the publisher reaches all its RouteAdvertisements, and no other. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  ADVERTISE,
  ADVERTISED,
  BGP_MANAGER,
  MANAGED_BY,
  NETWORK_REF,
} from '../../core/annotations.ts';
import { same } from '../../core/json.ts';
import { ADVERTISEMENTS } from '../../core/kinds.ts';
import { namespace as tenant, type Plural } from '../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../dev/cluster/bgp-system.ts';
import { type ApiObject, openApi, pathOf } from '../../dev/controlplane/api.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { objectsIn, type Values } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { untilPoliciesApply } from '../../dev/controlplane/policies.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';
import { frrConfigurations } from '../../dev/emulators/frrk8s/objects.ts';
import { GENERATED } from '../../dev/emulators/ovnk/objects.ts';
import { fixture } from '../fixture.ts';
import { layer3, theirs } from '../services/bgp/networks.ts';
import {
  advertisements,
  config,
  connectorFrr,
  network,
  reference,
  routing,
} from './connector-objects.ts';
import { namespace } from './installed.ts';
import { openSite, type Site } from './site.ts';

const adoptedReference = `bgp-cc-ref-${'5e'.repeat(16)}`;

/** Those of an administrator: also with a name of Sluice, or with a label that Sluice adopts. */
const foreign: readonly ApiObject[] = [
  advertisements('default', {}, { team: 'a' }),
  advertisements('cudn-bgp-ref-by-hand', {}, { team: 'b' }),
  advertisements('copied', theirs, { team: 'c' }),
];

describe('RouteAdvertisements with the rights of the chart', function () {
  let site: Site;
  let bgp: BgpSystem;
  let programs = '';
  let rights: Values = {};

  fixture(
    async () => {
      programs = temporaryFolder();
      site = await openSite(programs, { platform: 'all' });
      bgp = new BgpSystem(site.installed.plane);
      await bgp.startDoubles(undefined, true, true);
      for (const object of foreign) await bgp.create(object);
      await site.upgrade();
      rights = {};
    },
    async () => {
      await site?.installed.removePods();
      await bgp?.stop();
      removeFolder(programs);
    },
  );

  /** The pods keep running: no component loses a right that it uses at rest. */
  async function setRights(values: Values): Promise<void> {
    if (same(values, rights)) return;
    rights = values;
    const { status, err } = await site.installed.upgrade(values);
    assert.equal(status, 0, err);
    await untilPoliciesApply(site.api);
  }

  /** Creates a network whose administrator agrees to a reference, and returns its uid. */
  async function offer(name: string, subnet: string): Promise<string> {
    await bgp.create(tenant(name, name));
    const { uid } = (await bgp.create(network(name, {}, layer3(subnet)))).metadata;
    await bgp.create(network(name, { [NETWORK_REF]: uid }, layer3(subnet)));
    return uid;
  }

  /** Whether a configuration that OVN-Kubernetes generated for frr-k8s has a part of the subnet. */
  const isAdvertised = (start: string): boolean =>
    JSON.stringify([...(bgp.watched.get('frrconfigurations')?.objects.values() ?? [])]).includes(
      start,
    );

  async function remove(plural: Plural, name: string): Promise<void> {
    await bgp.delete(plural, name);
    await bgp.until(`${plural}/${name} is gone`, () => bgp.get(plural, name) === undefined);
  }

  const untilOnlyForeign = (): Promise<void> =>
    bgp.until(
      'only those of others are left',
      () => bgp.names('routeadvertisements').length === foreign.length,
    );

  async function assertForeignOutOfReach(): Promise<void> {
    const { plane } = site.installed;
    const token = await tokenOf(plane.api, namespace, 'sluice-publisher');
    const publisher = openApi({ server: plane.server, token, ca: () => plane.ca });
    plane.expectRefusal(/routeadvertisements\/(default|cudn-bgp-ref-by-hand|copied)\b/);
    const relabelled = { metadata: { labels: { [MANAGED_BY]: BGP_MANAGER } } };
    const changed = { spec: { frrConfigurationSelector: { matchLabels: { a: 'b' } } } };
    try {
      for (const path of foreign.map(pathOf)) {
        const refused = /denied request: The publisher may|is forbidden: User/;
        for (const patch of [relabelled, changed])
          await assert.rejects(publisher.patch(`${path}?fieldManager=sluice`, patch), refused);
        await assert.rejects(publisher.delete(path), refused);
      }
    } finally {
      publisher.close();
    }
  }

  it('are adopted from bgp-cloud-connector in place, and deleted with their routings', async () => {
    await setRights({});
    const shared = { [ADVERTISE]: 'true' };
    const subnets = ['10.100.0.0/16'];
    const layer2 = { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets };
    const uid = await offer('blue', '10.110.0.0/16');
    const left = [
      connectorFrr,
      network('cluster-udn-prod', { ...theirs, ...shared }, { topology: 'Layer2', layer2 }),
      advertisements('bgp-cc-route-advertisements', theirs, shared),
      advertisements(adoptedReference, theirs, { [NETWORK_REF]: uid }, { matchLabels: theirs }),
    ];
    const routings = [routing('prod', { network: { name: 'prod', subnets } }), reference('blue')];
    const uids = (): Promise<string[]> =>
      Promise.all(left.map(async (one) => (await site.api.get(pathOf(one))).metadata.uid));
    // As in the manual, they exist before Sluice has a log: it then lists all before it decides.
    await site.installed.removePods();
    for (const object of [tenant('app', 'prod'), ...left, config, ...routings])
      await bgp.create(object);
    const before = await uids();

    await site.start();
    for (const name of ['prod', 'blue']) await bgp.untilPhase('bgproutings', name, 'Ready');
    await bgp.until('both select the configurations of Sluice', () =>
      ['bgp-cc-route-advertisements', adoptedReference].every((name) =>
        JSON.stringify(bgp.get('routeadvertisements', name).spec).includes(ADVERTISED),
      ),
    );
    await bgp.until(
      'both are advertised',
      () => isAdvertised('10.100.') && isAdvertised('10.110.'),
    );
    assert.deepEqual(await uids(), before);
    assert.deepEqual(
      bgp
        .names('routeadvertisements')
        .filter((name) => !foreign.some((one) => one.metadata.name === name)),
      ['bgp-cc-route-advertisements', adoptedReference, 'cudn-bgp-no-nat-own'].sort(),
    );

    await Promise.all(['prod', 'blue'].map((name) => remove('bgproutings', name)));
    await remove('bgpcloudconfigurations', 'cluster');
    await untilOnlyForeign();
    // They must be gone by now, but their watch may not show it yet.
    const { items } = await site.api.get(frrConfigurations);
    const names: string[] = items.map(({ metadata }: ApiObject) => metadata.name);
    assert.deepEqual(
      names.filter((name) => !name.startsWith(GENERATED)),
      [],
    );
  });

  it('advertise a networkRef, and withdraw it with the agreement or the routing', async () => {
    await setRights({});
    await bgp.create(config);
    const uid = await offer('green', '10.111.0.0/16');
    await bgp.create(reference('green'));
    await bgp.untilPhase('bgproutings', 'green', 'Ready');
    await bgp.until('it is advertised', () => isAdvertised('10.111.'));

    await bgp.create(network('green', {}, layer3('10.111.0.0/16')));
    await bgp.until('it is withdrawn', () => !isAdvertised('10.111.'));
    await bgp.create(network('green', { [NETWORK_REF]: uid }, layer3('10.111.0.0/16')));
    await bgp.until('it is advertised again', () => isAdvertised('10.111.'));

    await remove('bgproutings', 'green');
    await bgp.until('it is withdrawn again', () => !isAdvertised('10.111.'));
    await remove('bgpcloudconfigurations', 'cluster');
    await untilOnlyForeign();
  });

  it('of others cannot be changed, labelled or deleted, also without publisherPolicy', async () => {
    await setRights({});
    await assertForeignOutOfReach();
    await setRights({ 'publisherPolicy.enabled': false });
    await assertForeignOutOfReach();
  });

  it('are not made for a networkRef without a policy, until that for OLM is applied', async () => {
    const { plane } = site.installed;
    const { api } = plane;
    await setRights({ 'publisherPolicy.enabled': false, 'advertisementsPolicy.enabled': false });
    await assertForeignOutOfReach();
    await bgp.create(config);
    const name = `cudn-bgp-ref-${await offer('red', '10.112.0.0/16')}`;
    plane.expectRefusal(new RegExp(`get ${ADVERTISEMENTS}/${name}`));
    await bgp.create(reference('red'));
    // The routing is also Degraded until Sluice has seen the label of the network.
    await bgp.until(
      'its network is resolved',
      () => bgp.condition('bgproutings', 'red', 'NetworkResolved')?.status === 'True',
    );
    await bgp.untilPhase('bgproutings', 'red', 'Degraded');
    assert.match(bgp.condition('bgproutings', 'red', 'Degraded').message, /is forbidden/);
    assert.equal((await api.call('GET', `${ADVERTISEMENTS}/${name}`)).status, 404);

    const added = objectsIn(readFileSync(join(repository, 'olm/publisher-policies.yaml'), 'utf8'));
    for (const object of added) await api.apply(object);
    await untilPoliciesApply(api);
    await bgp.until('it is advertised', () => isAdvertised('10.112.'));
    await assertForeignOutOfReach();
    await remove('bgproutings', 'red');
    await remove('bgpcloudconfigurations', 'cluster');
    await untilOnlyForeign();
    for (const object of added) await api.delete(pathOf(object));
  });
});
