/** Which files of a folder or archive hold objects that an answer needs. */
import { evidence } from '../../../analysis/check.ts';
import { EGRESSIP_CRD_NAME } from '../../../core/egressip-crd.ts';
import { diagnosticKinds, FRR_NAMESPACE, kinds } from '../../../core/kinds.ts';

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

/** The Events of both APIs are kept under this name. */
export const EVENT_RESOURCE: string = 'core/events';

const CRD_RESOURCE: string = 'apiextensions.k8s.io/customresourcedefinitions';

export const resources: ReadonlySet<string> = new Set([
  ...Object.values({ ...kinds, ...diagnosticKinds })
    .filter((kind) => kind !== kinds.Event && kind !== kinds.Machine)
    .map(({ apiVersion, plural }) => resourceOf(apiVersion, plural)),
  ...ofManager,
  CRD_RESOURCE,
  ...admissionKinds.map((plural) => `${ADMISSION}/${plural}`),
]);

/**
 * `oc adm inspect` writes a kind as `GROUP/PLURAL.yaml` or `GROUP/PLURAL/NAME.yaml`, below
 * `cluster-scoped-resources` or `namespaces/NAME`. A namespace itself is `NAME/NAME.yaml`, and a
 * pod is also `pods/POD/POD.yaml`.
 */
const GATHERED =
  /^(|.*?\/)(?:cluster-scoped-resources|namespaces\/([^/]+)(?=\/(?:\2\.\w+$|[^/]+\/)))\/(.+)$/;
/** Other folders in `namespaces/NAME` are somebody's own. */
const IN_NAMESPACE = /^([^/]+$|(core|pods|apps|batch|autoscaling|policy|[^/.]+\.[^/]+)\/)/;

const PLATFORM = /^(openshift|kube)-/;

interface Gathered {
  /** The folder that `oc adm inspect` wrote: '', or with a slash at its end. */
  readonly root: string;
  readonly isNeeded: boolean;
}

/**
 * Undefined for a file outside of such a tree. Of the platform's pods, only those of these
 * namespaces are needed.
 */
export function gatheredAs(name: string, podsIn: readonly string[]): Gathered | undefined {
  const [, root = '', namespace, file] = GATHERED.exec(name) ?? [];
  if (file === undefined) return undefined;
  if (namespace !== undefined && !IN_NAMESPACE.test(file)) return undefined;
  const rest = file.replace(/\.\w+(\.gz)?$/, '');
  const resource = rest.split('/', 2).join('/');
  if (resource === EVENT_RESOURCE)
    return { root, isNeeded: namespace === 'default' && hasObjectsName(name) };
  if (resource === CRD_RESOURCE)
    return { root, isNeeded: rest === `${resource}/${EGRESSIP_CRD_NAME}` && hasObjectsName(name) };
  const isNeeded =
    resource === 'core/pods' || /^pods\/([^/]+)\/\1$/.test(rest)
      ? podsIn.includes(namespace ?? '') ||
        (rest === 'core/pods' && !PLATFORM.test(namespace ?? ''))
      : ofManager.includes(resource)
        ? evidence.managers.some((one) => one.namespace === namespace)
        : rest === namespace || resources.has(resource);
  return { root, isNeeded: isNeeded && hasObjectsName(name) };
}

export const hasObjectsName = (name: string): boolean => /\.(ya?ml|json)(\.gz)?$/i.test(name);

/** Git and file managers leave these behind. */
export const isLitter = (name: string): boolean =>
  /(^|\/)(\._|\.git\/|(\.DS_Store|\.gitkeep|Thumbs\.db)$)/.test(name);

/** The file `timestamp` begins with a time such as `2026-01-05 11:00:00.1 +0100 CET`. */
export function startMsIn(name: string, head: Buffer): number {
  if (!/(^|\/)timestamp$/.test(name)) return Infinity;
  const [, day, time, offset] = /^(\S+) (\S+) ([+-]\d{4})/.exec(head.toString('latin1')) ?? [];
  return Date.parse(`${day}T${time}${offset}`) || Infinity;
}

export const folderOf = (name: string): string => name.slice(0, name.lastIndexOf('/') + 1);

/** The YAML and JSON in these folders of a must-gather are diagnostics, or older copies. */
const OF_GATHER =
  /^(\w+_logs|etcd_info|insights-data|machine_config_ondisk|monitoring|static-pods)\//;

/** The folders that a tool has filled. Their logs and other files are nobody's input. */
export class ToolFolders {
  readonly #gathers = new Set<string>();
  readonly #stamped = new Set<string>();
  readonly #bundles = new Set<string>();

  /** An archive has its files in any order, so the answers are final only after the last one. */
  notice(name: string): void {
    const gather = /^(|.*?\/)(cluster-scoped-resources|network_logs|host_service_logs)\//.exec(
      name,
    );
    if (gather) this.#gathers.add(gather[1] ?? '');
    if (/(^|\/)timestamp$/.test(name)) this.#stamped.add(folderOf(name));
    const bundle = /^(|.*\/)(objects\/version|(?<=sluice\/)versions)\.json$/.exec(name);
    if (bundle) this.#bundles.add(bundle[1] ?? '');
  }

  /** One run of `oc adm must-gather` has a folder for each image, beside its timestamp. */
  runOf(root: string): string {
    const parent = folderOf(root.slice(0, -1));
    return this.#stamped.has(parent) && /sha256|latest\/$/.test(root.slice(parent.length))
      ? parent
      : root;
  }

  /** People also put files of their own at the `top`, and YAML or JSON into a `subfolder`. */
  placeOf(name: string): 'outside' | 'top' | 'subfolder' | 'inside' | 'bundled' {
    const folder = folderOf(name);
    const isRoot = (path: string): boolean =>
      this.#gathers.has(path) || this.#bundles.has(path) || this.#stamped.has(path);
    if (isRoot(folder)) return 'top';
    if (this.#bundles.has(folder.replace(/objects\/$/, ''))) return 'bundled';
    for (let above = folder; above !== '';) {
      const isArchive = /\.(tar|tgz|gz)\/$/.test(above);
      above = folderOf(above.slice(0, -1));
      if (isArchive && isRoot(above)) return 'outside';
      if (this.#bundles.has(above)) return 'inside';
      if (!this.#gathers.has(above) && this.runOf(above) === above) continue;
      const mayHaveObjects = hasObjectsName(name) && !OF_GATHER.test(name.slice(above.length));
      return mayHaveObjects ? 'subfolder' : 'inside';
    }
    return 'outside';
  }
}

/** The parts of a path of the API server. `key` is `NAMESPACE/NAME`. */
export function placeOf(path: string): Record<'resource' | 'namespace' | 'key' | 'query', string> {
  const [, group = 'core', rest = ''] = /^\/(?:api|apis\/([^/]+))\/[^/]+(.*)$/.exec(path) ?? [];
  const [, namespace = '', plural = '', name = '', query = ''] =
    /^(?:\/namespaces\/([^/]+)(?=\/))?\/([^/?]+)\/?([^?]*)\??(.*)$/.exec(rest) ?? [];
  return { resource: `${group}/${plural}`, namespace, key: `${namespace}/${name}`, query };
}
