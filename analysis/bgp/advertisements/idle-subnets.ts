/** A node that keeps tenants away, as the control plane does, may lack BGP on purpose. */
import { parseCidr } from '../../../core/address.ts';
import { NODE_SUBNETS } from '../../../core/annotations.ts';
import {
  isObject,
  type KubeObject,
  listOf,
  parseJson,
  property,
  textOf,
} from '../../../core/json.ts';
import { podNetworksOf } from '../../../core/pod-networks.ts';
import { isIn } from '../routed/networks.ts';

/** Kubernetes sets its own taints for a cordon or a failure, and the pods stay. */
const keepsPodsAway = (taint: unknown): boolean =>
  property(taint, 'effect') !== 'PreferNoSchedule' &&
  !textOf(property(taint, 'key')).startsWith('node.kubernetes.io/');

/** The node's subnets of user-defined networks in which no pod is known or expected. */
export function idleSubnetsOf(
  node: KubeObject | undefined,
  pods: readonly KubeObject[],
): readonly string[] {
  if (node === undefined || !listOf(property(node.spec, 'taints')).some(keepsPodsAway)) return [];
  const byNetwork = parseJson(textOf(property(node.metadata, 'annotations', NODE_SUBNETS)));
  const used = pods
    .filter(({ spec }) => property(spec, 'nodeName') === node.metadata.name)
    .flatMap((pod) => podNetworksOf(pod).primary?.addresses ?? []);
  return Object.entries(isObject(byNetwork) ? byNetwork : {})
    .flatMap(([network, subnets]) => (network === 'default' ? [] : listOf(subnets).map(textOf)))
    .filter((subnet) => !used.some((address) => isIn(parseCidr(subnet), address)));
}
