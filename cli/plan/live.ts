/** Reads the objects that a file changes: only the cluster knows what was applied before. */
import type { Snapshot } from '../../analysis/snapshot.ts';
import type { Options } from '../../adapters/command-line.ts';
import { isObject, type JsonObject, type KubeObject } from '../../core/json.ts';
import { FRR_NAMESPACE, kinds, withFrrIn } from '../../core/kinds.ts';
import { namespaceNameOf } from '../../core/kube-object.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { listAll } from '../check/list.ts';
import { Failure } from '../shared/failure.ts';
import { claimPath } from '../shared/object-name.ts';
import type { Read } from './existing.ts';
import type { Planned } from './file.ts';

export interface Wanted {
  readonly kind: keyof typeof kinds;
  readonly name: string;
  /** Only an FRRConfiguration has this. */
  readonly frrNamespace?: string;
}

/** Those of the objects that can be read, by `Kind/name`. */
export type ReadLive = (wanted: readonly Wanted[]) => Promise<ReadonlyMap<string, JsonObject>>;

export const keyOf = ({ kind, name }: Wanted): string => `${kind}/${name}`;

function listedKey(kind: Wanted['kind'], object: KubeObject): string {
  const namespace = kind === 'EgressIPClaim' ? `${namespaceNameOf(object)}/` : '';
  return keyOf({ kind, name: namespace + object.metadata.name });
}

/** By `Kind/name`: from the server, or else from a dump or the lists of `--direct`. */
export async function liveObjectsOf(
  snapshot: Snapshot,
  wanted: readonly Planned[],
  readLive: ReadLive | undefined,
): Promise<ReadonlyMap<string, Read>> {
  const found = new Map<string, Read>();
  for (const kind of new Set(wanted.map((one) => one.kind)))
    for (const object of snapshot.rawObjects(kinds[kind].plural) ?? [])
      found.set(listedKey(kind, object), { object, isListed: true });
  if (wanted.length === 0 || readLive === undefined) return found;
  for (const [key, object] of await readLive(wanted)) found.set(key, { object, isListed: false });
  return found;
}

/** For more objects of a kind, one list is faster. */
const MOST_SINGLE = 50;

export const liveReader =
  (options: Options, signal: AbortSignal): ReadLive =>
  async (wanted) => {
    const { clusterOf } = await import('../shared/cluster.ts');
    const { openCluster } = await import('../../adapters/kubernetes/cluster.ts');
    const found = new Map<string, JsonObject>();
    // The kubeconfig may be for another cluster than the files.
    if (options['from'] !== undefined) return found;
    const config = await clusterOf(options).catch((error: unknown) => {
      if (error instanceof Failure && !options['kubeconfig'] && !options['context']) return;
      throw error;
    });
    if (config === undefined) return found;
    const cluster = openCluster(config);
    const getPath = (path: string): Promise<KubeAnswer> => cluster.get(path, signal);
    const read = async ([kind, objects]: [Wanted['kind'], Wanted[]]): Promise<void> => {
      const { collection } = withFrrIn(objects[0]?.frrNamespace ?? FRR_NAMESPACE, kinds[kind]);
      const isClaim = kind === 'EgressIPClaim';
      if (objects.length > MOST_SINGLE) {
        // `cluster.list` drops the managedFields. An object on a page that fails stays unknown.
        const { items } = await listAll(getPath, collection, (object) => object);
        for (const one of items) found.set(listedKey(kind, one), one);
        return;
      }
      const get = async (one: Wanted): Promise<void> => {
        const path = isClaim ? claimPath(one.name) : `${collection}/${one.name}`;
        const { status, body } = await getPath(path);
        if (status === 200 && isObject(body)) found.set(keyOf(one), body);
      };
      await Promise.all(objects.map(get));
    };
    try {
      await Promise.all([...Map.groupBy(wanted, ({ kind }) => kind)].map(read));
      return found;
    } finally {
      await cluster.close();
    }
  };
