/** Which files of a folder or archive hold objects that an answer needs. */
import { evidence } from '../../../analysis/check.ts';
import { FRR_NAMESPACE, kinds } from '../../../core/kinds.ts';

/** Where frr-k8s usually runs: on OpenShift, alone, and with MetalLB. */
export const FRR_NAMESPACES: readonly string[] = [
  FRR_NAMESPACE,
  'frr-k8s-system',
  'metallb-system',
];

const ofManager: readonly string[] = [
  'apps/deployments',
  'coordination.k8s.io/leases',
  'core/configmaps',
];
export const ADMISSION: string = 'admissionregistration.k8s.io';
export const admissionKinds: readonly string[] = ['validating', 'mutating'].flatMap((kind) => [
  `${kind}admissionpolicies`,
  `${kind}admissionpolicybindings`,
]);

/** `core/nodes`, `k8s.ovn.org/egressips`: as `oc adm inspect` names their folders. */
export const resourceOf = (apiVersion: string, plural: string): string =>
  `${apiVersion.includes('/') ? apiVersion.split('/')[0] : 'core'}/${plural}`;

export const resources: ReadonlySet<string> = new Set([
  ...Object.values(kinds)
    .filter((kind) => kind !== kinds.Event && kind !== kinds.Machine)
    .map(({ apiVersion, plural }) => resourceOf(apiVersion, plural)),
  ...ofManager,
  ...admissionKinds.map((plural) => `${ADMISSION}/${plural}`),
]);

/** `gathered` = `oc adm inspect` wrote it, and `loose` = it is outside of such a tree. */
export type Role = 'gathered' | 'loose' | 'skipped';

/**
 * `oc adm inspect` writes a kind as `GROUP/PLURAL.yaml` or `GROUP/PLURAL/NAME.yaml`, below
 * `cluster-scoped-resources` or `namespaces/NAME`. A namespace itself is `NAME/NAME.yaml`, and a
 * pod is also `pods/POD/POD.yaml`. Of pods, only those of these namespaces are needed.
 */
export function roleOf(name: string, podsIn: readonly string[]): Role {
  if (name === '') return 'loose';
  if (!/\.(ya?ml|json)$/i.test(name) || /(^|\/)\._/.test(name)) return 'skipped';
  const [, namespace, rest] =
    /(?:^|\/)(?:cluster-scoped-resources|namespaces\/([^/]+))\/(.+)\.\w+$/.exec(name) ?? [];
  if (rest === undefined) return 'loose';
  const resource = rest.split('/', 2).join('/');
  const isNeeded =
    resource === 'core/pods' || /^pods\/([^/]+)\/\1$/.test(rest)
      ? podsIn.includes(namespace ?? '')
      : ofManager.includes(resource)
        ? evidence.managers.some((one) => one.namespace === namespace)
        : rest === namespace || resources.has(resource);
  return isNeeded ? 'gathered' : 'skipped';
}
