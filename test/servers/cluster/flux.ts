/** Plays the kustomize-controller of Flux, as its release 1.9 behaves on a real API server. */
import assert from 'node:assert/strict';
import { LAST_APPLIED } from '../../../core/annotations.ts';
import { isObject, type JsonObject } from '../../../core/json.ts';
import { pathOf } from '../../../dev/controlplane/api.ts';
import type { ControlPlane } from '../../../dev/controlplane/controlplane.ts';
import type { Manifest } from '../advice/site.ts';
import { namespaceObject } from './tenants.ts';

const MANAGER: string = 'kustomize-controller';
export const FLUX_POLICY: string = 'kustomize.toolkit.fluxcd.io/ssa';
export const FLUX_RECONCILE: string = 'kustomize.toolkit.fluxcd.io/reconcile';

/** `flux install` leaves this namespace, before Flux has applied anything. */
export async function installFlux({ api }: ControlPlane): Promise<void> {
  await api.apply(namespaceObject('flux-system', { 'app.kubernetes.io/part-of': 'flux' }));
}

/** Flux repeats a sync, and the second one can remove more: it no longer finds an old policy. */
export async function syncWithFlux(
  plane: ControlPlane,
  objects: readonly Manifest[],
  kustomization: string,
): Promise<void> {
  for (const object of [...objects, ...objects]) await sync(plane, object, kustomization);
}

async function sync(plane: ControlPlane, file: Manifest, kustomization: string): Promise<void> {
  const { status, body: live } = await plane.api.call('GET', pathOf(file));
  if (hasPolicy(file, 'ignore') || file.metadata.annotations?.[FLUX_RECONCILE] === 'disabled')
    return;
  if (status === 200) {
    if (hasPolicy(file, 'ifnotpresent')) return;
    if (!hasPolicy(file, 'merge') && !hasPolicy(live, 'merge')) await takeOver(plane, live);
  }
  const labels = {
    ...file.metadata.labels,
    'kustomize.toolkit.fluxcd.io/name': kustomization,
    'kustomize.toolkit.fluxcd.io/namespace': 'flux-system',
  };
  const labelled = { ...file, metadata: { ...file.metadata, labels }, status: undefined };
  const path = `${pathOf(file)}?fieldManager=${MANAGER}&force=true`;
  const answer = await plane.api.call('PATCH', path, labelled, 'application/apply-patch+yaml');
  assert.ok(answer.status < 300, answer.body.message);
}

const hasPolicy = ({ metadata }: Manifest, policy: string): boolean =>
  [metadata.labels, metadata.annotations].some(
    (texts) => texts?.[FLUX_POLICY]?.toLowerCase() === policy,
  );

/** Makes the fields of kubectl those of Flux, and removes kubectl's annotation. */
async function takeOver({ api }: ControlPlane, live: Manifest): Promise<void> {
  const entries: readonly Manifest[] = live.metadata.managedFields ?? [];
  const taken = entries.filter(
    ({ manager, subresource }) =>
      subresource === undefined && /^(kubectl|before-first-apply|kustomize-)/.test(manager),
  );
  if (taken.length === 0) return;
  const fieldsV1 = taken.map((entry) => entry.fieldsV1).reduce(union);
  const own = { ...taken[0], manager: MANAGER, operation: 'Apply', fieldsV1 };
  const managedFields = [...entries.filter((entry) => !taken.includes(entry)), own];
  const metadata = { managedFields, annotations: { [LAST_APPLIED]: null } };
  await api.patch(`${pathOf(live)}?fieldManager=${MANAGER}`, { metadata });
}

function union(first: JsonObject, second: JsonObject): JsonObject {
  const shared = Object.entries(second).map(([key, inner]) => {
    const other = first[key];
    return [key, isObject(other) && isObject(inner) ? union(other, inner) : inner];
  });
  return { ...first, ...Object.fromEntries(shared) };
}
