/** A cloud drops the packets of pods without NAT, unless their node forwards (ADR 86). */
import assert from 'node:assert/strict';
import { namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { nodes } from '../../dev/cluster/objects.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { type Aws, openAws } from '../../dev/emulators/aws/open.ts';
import { topology } from '../../dev/emulators/aws/region.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { nameCluster, startSample } from '../../dev/sample.ts';
import { steps } from '../hooks.ts';
import { NoNatSite } from './no-nat-site.ts';

const REGION = 'us-east-1';

describe(`pods on AWS beside ${whichManager}`, () => {
  let aws: Aws;
  let site: NoNatSite;
  let made: ReturnType<typeof topology>;
  steps();
  before(async () => {
    aws = await openAws({ options: { pendingMs: 0, invariants: [] } });
    made = topology(aws.cloud.region(REGION), { nodes: 4 });
    site = await NoNatSite.open({ nodes: false, awsEnv: aws.env });
    const { api, frr } = site.system;
    await nameCluster(api);
    await startSample(api, { machines: made.nodes });
    for (const name of ['worker-1', 'worker-2', 'worker-3']) {
      await api.patch(`${nodes}/${name}`, { metadata: { labels: { bgp_router: 'true' } } });
      await frr.pod(name);
    }
  });
  after(async () => {
    await site?.stop();
    await aws?.close();
  });

  const configure = (more: object = {}) =>
    site.system.create({
      apiVersion: 'networking.openshift.io/v1alpha1',
      kind: 'CUDNBgpConfig',
      metadata: { name: 'cluster' },
      spec: {
        routerNodeSelector: { bgp_router: 'true' },
        bgp: { localASN: 65_001 },
        aws: { region: REGION, routeServerIDs: [made.server.id], ...more },
      },
    });

  /** The nodes whose interface drops packets with other addresses. */
  function checkingNodes() {
    const { interfaces } = aws.cloud.region(REGION);
    const checks = (id: string) =>
      interfaces.some((one) => one.instanceId === id && one.sourceDestCheck);
    return made.nodes.flatMap(({ id }, index) => (checks(id) ? `worker-${index + 1}` : []));
  }

  it('have NAT exactly on the nodes that do not forward, which the routing names', async () => {
    const { system } = site;
    await configure();
    await system.create(namespace('app', 'net'));
    await system.create(routing('net', 'net', '10.100.0.0/16'));
    await system.untilPhase('cudnbgproutings', 'net', 'Ready');
    await system.untilIdle();
    assert.deepEqual(checkingNodes(), ['worker-4']);
    if (!tested.servesEachNode) return;
    assert.deepEqual(site.nat('net'), checkingNodes());
    const { message } = system.condition('cudnbgproutings', 'net', 'PodAddressesKept');
    assert.match(message, /^pods on worker-4 have NAT/);
  });

  it('keep their address on all nodes once all of them forward', async () => {
    await configure({ sourceDestCheckScope: 'AllNodes' });
    await site.untilNat('net');
    await eventually('all nodes forward', () => checkingNodes().length === 0);
  });
});
