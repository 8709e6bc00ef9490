/** The platform of a cluster, as its Infrastructure names it or its nodes imply it. */
import { EGRESS_IPCONFIG } from '../../core/annotations.ts';
import { type JsonObject, property, textOf } from '../../core/json.ts';

/** By the scheme of a node's `providerID`. */
const providers = { aws: 'AWS', azure: 'Azure', gce: 'GCP', openstack: 'OpenStack' };

/** Without the annotation, nothing in the cluster asks a cloud for addresses. */
export function platformOf(
  infrastructures: readonly JsonObject[],
  nodes: readonly JsonObject[],
): string {
  const own = infrastructures.findLast((one) => property(one, 'metadata', 'name') === 'cluster');
  const status = property(own, 'status');
  const named = property(status, 'platformStatus', 'type') || property(status, 'platform');
  const implied = nodes
    .filter((node) => property(node, 'metadata', 'annotations', EGRESS_IPCONFIG) !== undefined)
    .map((node) => textOf(property(node, 'spec', 'providerID')).split(':')[0] ?? '')
    .map((scheme) => property(providers, scheme));
  return textOf(named || implied.find(Boolean));
}
