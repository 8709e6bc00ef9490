/** The objects that the BGP parts of the demo read and write. */
import { namespace } from '../cluster/bgp-objects.ts';
import type { Api, ApiObject } from '../controlplane/api.ts';
import { until } from './screen.ts';

const ours = '/apis/networking.openshift.io/v1beta1';
export const configs = `${ours}/bgpcloudconfigurations`;
export const routings = `${ours}/bgproutings`;

/** The only BGPCloudConfiguration, for nodes with the label `bgp_router: "true"`. */
export const configOf = (spec: object): ApiObject => ({
  apiVersion: 'networking.openshift.io/v1beta1',
  kind: 'BGPCloudConfiguration',
  metadata: { name: 'cluster', annotations: { 'sluice.dev/connect-time': '1s' } },
  spec: { routerNodeSelector: { bgp_router: 'true' }, ...spec },
});

/** Creates a namespace and a BGPRouting, and waits until the network is advertised. */
export async function routeNetwork(api: Api, name: string, subnet: string): Promise<void> {
  await api.apply(namespace(`app-${name}`, name));
  await api.apply({
    apiVersion: 'networking.openshift.io/v1beta1',
    kind: 'BGPRouting',
    metadata: { name },
    spec: { network: { name, subnets: [subnet] } },
  });
  await hasPhase(api, `${routings}/${name}`, 'Ready');
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

export interface Status {
  readonly phase?: string;
  readonly conditions?: readonly Condition[];
}

/** Empty if the object does not exist. */
export async function statusOf(api: Api, path: string): Promise<Status> {
  const { status, body } = await api.call('GET', path);
  return status === 200 ? (body.status ?? {}) : {};
}

/** Waits for a phase. The error contains the conditions. */
export async function hasPhase(api: Api, path: string, phase: string): Promise<void> {
  let last: Status = {};
  await until(
    `${path} is ${phase}`,
    async () => (last = await statusOf(api, path)).phase === phase,
    () => `: ${JSON.stringify(last)}`,
  );
}

/** Waits until a condition has this reason. */
export async function events(api: Api, type: string, reason: string): Promise<void> {
  let last: Status = {};
  await until(
    `${type} is ${reason}`,
    async () => {
      last = await statusOf(api, `${configs}/cluster`);
      return last.conditions?.some((one) => one.type === type && one.reason === reason) === true;
    },
    () => `: ${JSON.stringify(last)}`,
  );
}

/** Deletes an object and waits until its finalizer is removed. */
export async function remove(api: Api, path: string): Promise<void> {
  await api.delete(path);
  await until(`${path} is gone`, async () => (await api.call('GET', path)).status === 404);
}
