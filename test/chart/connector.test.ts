/** Sluice is installed beside bgp-cloud-connector, and beside a tenant's copy of its Deployment. */
import assert from 'node:assert/strict';
import { ADVERTISE, HOST_CIDRS } from '../../core/annotations.ts';
import { namespace as tenant, node, zones } from '../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../dev/cluster/bgp-system.ts';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { auditedIn } from '../../dev/controlplane/audit.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { steps } from '../hooks.ts';
import { theirs } from '../services/bgp/networks.ts';
import { advertisements, config, connectorFrr, network, routing } from './connector-objects.ts';
import { clusterManager, createAll, infrastructure, installAsAdvised } from './platforms.ts';
import { uninstall } from './runbook.ts';
import { openSite, type Site } from './site.ts';

const HOME = 'bgp-cloud-connector';
const RBAC = 'rbac.authorization.k8s.io';
const name = 'manager';

function deployment(namespace: string, replicas: number = 1): ApiObject {
  const labels = { 'app.kubernetes.io/name': 'openshift-bgp-cloud-connector' };
  const spec = { serviceAccountName: name, containers: [{ name, image: name }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace, labels },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    status: { replicas, readyReplicas: replicas },
  };
}

const role: ApiObject = {
  apiVersion: `${RBAC}/v1`,
  kind: 'ClusterRole',
  metadata: { name },
  rules: [
    {
      apiGroups: ['networking.openshift.io'],
      resources: ['bgpcloudconfigurations/status'],
      verbs: ['update'],
    },
  ],
};

const binding = (kind: 'RoleBinding' | 'ClusterRoleBinding', namespace: string): ApiObject => ({
  apiVersion: `${RBAC}/v1`,
  kind,
  metadata: { name, ...(kind === 'RoleBinding' && { namespace }) },
  roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name },
  subjects: [{ kind: 'ServiceAccount', name, namespace }],
});

function withFinalizer(object: ApiObject): ApiObject {
  const finalizers = [`networking.openshift.io/${object.kind.toLowerCase()}`];
  const metadata = { ...object.metadata, finalizers };
  return { ...object, metadata };
}

const shared = { [ADVERTISE]: 'true' };
const subnets = ['10.100.0.0/16'];
const layer2 = { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets };
const served: readonly ApiObject[] = [
  connectorFrr,
  network('cluster-udn-prod', { ...theirs, ...shared }, { topology: 'Layer2', layer2 }),
  advertisements('bgp-cc-route-advertisements', theirs, shared),
  withFinalizer(config),
  withFinalizer(routing('prod', { network: { name: 'prod', subnets } })),
];

describe('beside bgp-cloud-connector in a namespace of its own, Sluice', function () {
  steps();
  let site: Site;
  let bgp: BgpSystem;
  let programs = '';
  let original: readonly unknown[];

  const read = (): Promise<unknown[]> =>
    Promise.all(served.map((object) => site.api.get(pathOf(object))));

  before(async () => {
    programs = temporaryFolder();
    site = await openSite(programs, { platform: 'all', cloud: true });
    bgp = new BgpSystem(site.installed.plane);
    await bgp.startDoubles(undefined, true, true);
    await createAll(site.api, [
      infrastructure('BareMetal'),
      clusterManager('openshift-ovn-kubernetes'),
      role,
      deployment('a-tenant'),
      binding('RoleBinding', 'a-tenant'),
    ]);
    // The built-in controller assigns nothing while a node lacks this annotation.
    for (const [index, zone] of zones.entries()) {
      const annotations = { [HOST_CIDRS]: `["127.65.0.${index + 2}/32"]` };
      await site.api.patch(pathOf(node(zone)), { metadata: { annotations } });
    }
    await site.startBuiltIn();
    for (const object of [tenant('app', 'prod'), ...served]) await bgp.create(object);
    await bgp.until(
      'OVN-Kubernetes accepts the advertisements',
      () =>
        bgp.get('routeadvertisements', 'bgp-cc-route-advertisements')?.status?.status ===
        'Accepted',
    );
    await bgp.until(
      'OVN-Kubernetes creates the network',
      () =>
        bgp.condition('clusteruserdefinednetworks', 'cluster-udn-prod', 'NetworkCreated')
          ?.status === 'True',
    );
    original = await read();
  });

  after(async () => {
    await site?.stopBuiltIn();
    await site?.installed.removePods();
    await bgp?.stop();
    removeFolder(programs);
  });

  async function assertUntouched(): Promise<void> {
    const paths = auditedIn(site.installed.plane).map(({ path }) => path);
    const ofRouting = /openshift\.io|frrk8s|routeadvertisements|userdefinednetworks/;
    assert.deepEqual(
      paths.filter((path) => ofRouting.test(path)),
      [],
    );
    assert.deepEqual(await read(), original);
  }

  it("does not take a tenant's copy for it", async () => {
    const { out } = await site.sluice('check');
    assert.match(out, /=IMAGE --set way=assist --set awsSync.enabled=false$/m);
    assert.doesNotMatch(out, /other BGP operator/);
  });

  it('serves egress IPs alone when installed as `sluice check` says', async () => {
    await createAll(site.api, [deployment(HOME), binding('ClusterRoleBinding', HOME)]);
    assert.equal(await installAsAdvised(site), '--set way=assist --set bgp.enabled=false');
    await site.assign();
    await site.assertHealthyAndQuiet();
    await assertUntouched();
  });

  it("changes none of its objects with the README's values, and names it", async () => {
    await site.upgrade({ way: 'assist' });
    await site.untilAnswer('diff', /bgp-cc-1/);
    await site.untilAnswer('check -o json', /once Deployment bgp-cloud-connector\/manager is/);
    await assertUntouched();
  });

  it('leaves its finalizers at an uninstall', async () => {
    await uninstall(site.installed, programs);
    await site.installed.removePods();
    await assertUntouched();
  });

  it("takes over once it is scaled to 0, although the tenant's copy runs", async () => {
    await site.upgrade({ way: 'assist' });
    await site.untilAnswer('diff', /bgp-cc-1/);
    await assertUntouched();
    await createAll(site.api, [deployment(HOME, 0)]);
    await bgp.untilPhase('bgproutings', 'prod', 'Ready');
  });
});
