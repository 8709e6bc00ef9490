/** Sluice with real FRR on upstream OVN-Kubernetes: no Network.operator, and another namespace. */
import assert from 'node:assert/strict';
import { namespace, routing } from '../../../dev/cluster/bgp-objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { describeRealBgp } from './describe.ts';
import { offTheLink, takeover } from './clouds.ts';
import { configOf, neighborsOf, openSluiceOnFrr, type SluiceOnFrr } from './sluice-system.ts';
import { steps } from '../../hooks.ts';

const PODS = '10.100.0.0/16';

describeRealBgp('Sluice with real FRR in frr-k8s-system, without OpenShift', function (ground) {
  steps();
  let sluice: SluiceOnFrr;
  before(async () => {
    const upstream = { frrNamespace: 'frr-k8s-system', clusterCidrs: '10.244.0.0/16' };
    sluice = await openSluiceOnFrr(ground(), upstream);
  });
  after(() => sluice?.stop());

  it('opens sessions and advertises a network', async () => {
    const { system, rig } = sluice;
    for (const path of ['/apis/operator.openshift.io', '/api/v1/namespaces/openshift-frr-k8s'])
      assert.equal((await system.api.call('GET', path)).status, 404, path);
    await system.create(configOf({ 'zone-a': neighborsOf['zone-a'] }));
    await system.create(namespace('app-prod', 'prod'));
    await system.create(routing('prod', 'prod', PODS));
    const sessions = neighborsOf['zone-a'].map((address) => `worker-1 ${address} Established N/A`);
    await rig.sessions.are(sessions);
    await system.untilPhase('cudnbgpconfigs', 'cluster', 'Ready');
    await system.untilPhase('cudnbgproutings', 'prod', 'Ready');
    for (const upstream of rig.upstreams)
      await eventually(`${upstream.name} has the route`, async () =>
        (await upstream.routes()).includes(PODS),
      );
  });

  it('refuses networks that overlap the services or the pods of the cluster', async () => {
    const { system } = sluice;
    await system.api.apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'ServiceCIDR',
      metadata: { name: 'more' },
      spec: { cidrs: ['172.30.0.0/16'] },
    });
    const problems = [
      ['services', '172.30.8.0/24', 'overlaps 172.30.0.0/16 (services of the cluster)'],
      ['pods', '10.244.8.0/24', 'overlaps 10.244.0.0/16 (in SLUICE_CLUSTER_CIDRS)'],
    ] as const;
    for (const [name, subnet] of problems) {
      await system.create(namespace(`app-${name}`, name));
      await system.create(routing(name, name, subnet));
    }
    for (const [name, subnet, problem] of problems)
      await system.until(`${subnet} ${problem}`, () => {
        const { message } = system.condition('cudnbgproutings', name, 'CUDNCreated') ?? {};
        return message === `${subnet} ${problem}`;
      });
  });

  it('deletes its FRRConfigurations there with the config', async () => {
    const { system, rig } = sluice;
    for (const name of system.names('cudnbgproutings'))
      await system.delete('cudnbgproutings', name);
    await system.delete('cudnbgpconfigs', 'cluster');
    await system.until('the config is gone', () => system.names('cudnbgpconfigs').length === 0);
    await rig.sessions.are([]);
  });

  takeover(() => sluice);
  offTheLink(() => sluice);
});
