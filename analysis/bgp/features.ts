/** The features of OVN-Kubernetes that BGP routing needs. */
import { listOf, property } from '../../core/json.ts';
import { kinds } from '../../core/kinds.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { isSwitchedOff } from '../../services/publisher/report/built-in-feature.ts';
import { managersIn } from '../../services/publisher/report/objections.ts';

export const routingPaths: readonly string[] = [kinds.CUDNBgpRouting, kinds.BGPRouting].map(
  ({ collection }) => `${collection}?limit=500`,
);

/** The first two are off in upstream's chart, which installs their CRDs all the same. */
export const routingFeatures = [
  {
    variable: 'OVN_NETWORK_SEGMENTATION_ENABLE',
    flag: 'enable-network-segmentation',
    name: 'network segmentation',
    value: 'enableNetworkSegmentation',
  },
  {
    variable: 'OVN_ROUTE_ADVERTISEMENTS_ENABLE',
    flag: 'enable-route-advertisements',
    name: 'route advertisements',
    value: 'enableRouteAdvertisements',
  },
  {
    variable: 'OVN_ENABLE_PERSISTENT_IPS',
    flag: 'enable-persistent-ips',
    name: 'persistent IPs',
    value: 'enablePersistentIPs',
  },
] as const;

interface Lack {
  readonly off: readonly (typeof routingFeatures)[number][];
  /** A routing exists that needs one of them. */
  readonly isUsed: boolean;
}

/** Undefined = there is no Deployment to read them from. */
export function missingFeatures(answers: ReadonlyMap<string, KubeAnswer>): Lack | undefined {
  const manager = managersIn(answers).find((one) => answers.get(one.deployment)?.status === 200);
  if (manager === undefined) return undefined;
  const pod = property(answers.get(manager.deployment)?.body, 'spec', 'template', 'spec');
  const configMaps = (name: string): unknown => {
    const answer = answers.get(`/api/v1/namespaces/${manager.namespace}/configmaps/${name}`);
    return answer?.status === 200 ? answer.body : undefined;
  };
  const off = routingFeatures.filter((feature) => isSwitchedOff(pod, configMaps, feature));
  // Only the networks that Sluice creates need persistent IPs.
  const isUsed = routingPaths
    .flatMap((path) => listOf(property(answers.get(path)?.body, 'items')))
    .some(
      (routing) =>
        property(routing, 'spec', 'networkRef') === undefined ||
        off.some(({ flag }) => flag !== 'enable-persistent-ips'),
    );
  return { off, isUsed };
}
