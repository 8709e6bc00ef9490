/** A part of the demo: a network is advertised to a Route Server, and a node is replaced. */
import type { Machine } from '../emulators/aws/model.ts';
import type { Aws } from '../emulators/aws/open.ts';
import { topology } from '../emulators/aws/region.ts';
import type { Api } from '../controlplane/api.ts';
import type { FrrDouble } from '../emulators/frrk8s/daemon.ts';
import { routerAnnotations } from '../emulators/ovnk/objects.ts';
import { configOf, configs, hasPhase, remove, routeNetwork, routings } from './bgp-objects.ts';
import { note, type Step, until } from './screen.ts';

export const region = 'us-east-1';
const asn = 65_001;
const pods: string = '10.101.0.0/16';

/** Runs all steps. Throws if an expected change does not happen within 45 s. */
export async function replaceNode(
  api: Api,
  aws: Aws,
  frr: FrrDouble,
  step: Step,
  show: () => Promise<void>,
): Promise<void> {
  const state = aws.cloud.region(region);
  const { server, nodes } = topology(state, { nodes: 3 });
  await nameCluster(api, 'demo');
  for (const [index, machine] of nodes.entries()) await join(api, frr, nameOf(index), machine);
  await step(
    `a BGPCloudConfiguration names Route Server ${server.id}; all else is found there`,
    async () => {
      await api.apply(
        configOf({
          platform: 'AWS',
          bgp: { localASN: asn },
          aws: { region, routeServerIDs: [server.id] },
        }),
      );
      await arePeered(aws, nodes);
      await hasPhase(api, `${configs}/cluster`, 'Ready');
      await until('the source/dest check of each node is off', async () => areOpen(aws, nodes));
    },
  );
  await step(`a BGPRouting advertises ${pods} to the Route Server`, () =>
    routeNetwork(api, 'shop', pods),
  );
  const [first] = nodes as [Machine, ...Machine[]];
  await step(`instance ${first.id} of ${nameOf(0)} is replaced by another one`, async () => {
    const fresh = state.replace(first.id);
    const all = [...nodes.slice(1), fresh];
    await join(api, frr, nameOf(nodes.length), fresh);
    await arePeered(aws, all);
    await until('its source/dest check is off', async () => areOpen(aws, all));
    // As the cloud controller does some time after the instance was terminated.
    await frr.removePod(nameOf(0));
    await api.delete(`/api/v1/nodes/${nameOf(0)}`);
    await hasPhase(api, `${configs}/cluster`, 'Ready');
  });
  await show();
  note('The warning names the nodes of the two tenants, which are no instances of this AWS.');
  await step(
    'routing and config are deleted: first the routes, then the sessions, then the peers',
    async () => {
      await remove(api, `${routings}/shop`);
      await remove(api, `${configs}/cluster`);
      await arePeered(aws, []);
    },
  );
}

const nameOf = (index: number): string => `ip-10-0-${index + 1}`;

/** The infrastructure name of the cluster, which is in the tags of the peers. */
async function nameCluster(api: Api, infrastructureName: string): Promise<void> {
  const apiVersion = 'config.openshift.io/v1';
  await api.apply({ apiVersion, kind: 'Infrastructure', metadata: { name: 'cluster' } });
  const path = `/apis/${apiVersion}/infrastructures/cluster/status`;
  await api.patch(path, { status: { infrastructureName } });
}

/** Adds an instance to the cluster as a node with a ready FRR. */
async function join(
  api: Api,
  frr: FrrDouble,
  name: string,
  { address, zone, providerID }: Machine,
): Promise<void> {
  const labels = {
    bgp_router: 'true',
    'kubernetes.io/hostname': name,
    'topology.kubernetes.io/zone': zone,
  };
  const metadata = { name, labels, annotations: routerAnnotations(address) };
  await api.apply({ apiVersion: 'v1', kind: 'Node', metadata, spec: { providerID } });
  const conditions = [{ type: 'Ready', status: 'True' }];
  const addresses = [{ type: 'InternalIP', address }];
  await api.patch(`/api/v1/nodes/${name}/status`, { status: { conditions, addresses } });
  await frr.pod(name);
}

/** Waits until each instance has an available peer at both endpoints, and no others exist. */
async function arePeered(aws: Aws, machines: readonly Machine[]): Promise<void> {
  const both = machines.map(({ address }) => `${address} available`);
  const wanted = [...both, ...both].sort();
  const peers = (): string[] =>
    aws.cloud
      .region(region)
      .livePeers()
      .map(({ address, state }) => `${address} ${state}`)
      .sort();
  const detail = (): string => `, there is: ${peers().join(', ')}`;
  await until(
    `the peers are: ${wanted.join(', ') || 'none'}`,
    async () => peers().join() === wanted.join(),
    detail,
  );
}

const areOpen = (aws: Aws, machines: readonly Machine[]): boolean => {
  const { interfaces } = aws.cloud.region(region);
  return machines.every(({ eni }) =>
    interfaces.some(({ id, sourceDestCheck }) => id === eni && sourceDestCheck === false),
  );
};
