/** What the CRD of EgressIP shows about the platform. */
import type { Reading } from './events/decision.ts';
import { listOf, property } from './json.ts';
import type { Collection } from './ports.ts';

export const CRDS: Collection = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

export const EGRESSIP_CRD_NAME: string = 'egressips.k8s.ovn.org';

/** With this field selector, a right on the one name is enough to list and to watch. */
const BY_NAME: string = `fieldSelector=metadata.name%3D${EGRESSIP_CRD_NAME}`;

export const EGRESSIP_CRDS: Collection = `${CRDS}?${BY_NAME}`;

/** Whether the API server stores this field of a custom resource. */
export function hasField(crd: unknown, part: 'spec' | 'status', field: string): boolean {
  const versions = listOf(property(crd, 'spec', 'versions'));
  const served = versions.find((version) => property(version, 'served') === true);
  const schema = property(served, 'schema', 'openAPIV3Schema', 'properties', part);
  const keepsAll = property(schema, 'x-kubernetes-preserve-unknown-fields') === true;
  return keepsAll || property(schema, 'properties', field) !== undefined;
}

/**
 * OVN-Kubernetes got the field and obeys it since 1.5, but OpenShift may leave it out of the CRD.
 * Sluice's own CRD, which alone has conditions, has the field beside any release, so it shows
 * nothing.
 */
export function readingShownBy(crd: unknown): Reading | undefined {
  if (crd === undefined || hasField(crd, 'status', 'conditions')) return undefined;
  return hasField(crd, 'spec', 'egressNodeSelector') ? 'obeyed' : 'ignored';
}
