/** Reads the objects of BGP routing for the checks, without code of the services. */
import {
  ADVERTISEMENTS,
  CLOUD_CONFIGURATIONS,
  CONFIGS,
  CUDNS,
  FRR_CONFIGURATIONS,
  kinds,
  NODES,
  ROUTINGS,
} from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Change } from '../api-server.ts';
import type { Simulation } from '../simulation.ts';
import { OWN_LABEL, OWN_VALUE } from './objects.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- objects of any kind are read here
type Any = any;

export const metaOf = (object: KubeObject | undefined): Any => object?.metadata ?? {};
export const specOf = (object: KubeObject | undefined): Any => object?.['spec'] ?? {};
export const statusOf = (object: KubeObject | undefined): Any => object?.['status'] ?? {};

export const isLive = (object: KubeObject | undefined): object is KubeObject =>
  object !== undefined && metaOf(object).deletionTimestamp === undefined;

export const isOurs = (object: KubeObject | undefined): boolean =>
  [OWN_VALUE, 'cudn-bgp-no-nat'].includes(metaOf(object).labels?.[OWN_LABEL]);

export const networkOf = (routing: KubeObject): string => String(specOf(routing).network?.name);

/** Only v1beta1 has Azure and Google Cloud. */
export const configsOf = ({ routing }: Simulation['shape']): string =>
  routing === 'azure' || routing === 'gcp' ? CLOUD_CONFIGURATIONS : CONFIGS;

export const configOf = ({ server, shape }: Simulation): KubeObject | undefined =>
  server.get(configsOf(shape), 'cluster');

/** Our existing objects of a kind. */
export const assignedNodesOf = (
  { server }: Simulation,
  collection: string,
): readonly KubeObject[] => server.list(collection).filter(isOurs);

export const cudnOf = ({ server }: Simulation, network: string): KubeObject | undefined =>
  server.get(CUDNS, `cluster-udn-${network}`);

/** Of these the services write objects of their own, and no others. */
export const ownKinds = [FRR_CONFIGURATIONS, kinds.NoNatCopy.collection, CUDNS, ADVERTISEMENTS];

export const routersOf = ({ server }: Simulation): readonly KubeObject[] =>
  server.list(NODES).filter((node) => metaOf(node).labels?.bgp_router === 'true');

export const isDrained = (node: KubeObject): boolean =>
  metaOf(node).annotations?.['sluice.dev/drain'] === 'true';

export const zoneIn = (node: KubeObject): string =>
  String(metaOf(node).labels?.['topology.kubernetes.io/zone']);

/**
 * The CUDNBgpRoutings that requested a network since then, the oldest first. Kubernetes records
 * only whole seconds, and within one the name decides.
 */
export function claimsSince(
  { server }: Simulation,
  network: string,
  sinceMs: number,
): readonly { readonly uid: string; readonly throughout: boolean }[] {
  const known = new Map<string, { rank: string; fromMs: number; toMs: number }>();
  for (const { collection, object, type, atMs } of server.history) {
    if (collection !== ROUTINGS || networkOf(object) !== network) continue;
    const { uid, name, creationTimestamp } = metaOf(object);
    const rank = `${creationTimestamp} ${name}`;
    const was = known.get(uid) ?? { rank, fromMs: atMs, toMs: Infinity };
    if (type === 'DELETED' || !isLive(object)) was.toMs = Math.min(was.toMs, atMs);
    known.set(uid, was);
  }
  return [...known]
    .filter(([, { toMs }]) => toMs >= sinceMs)
    .toSorted(([, a], [, b]) => a.rank.localeCompare(b.rank))
    .map(([uid, { fromMs, toMs }]) => ({
      uid,
      throughout: fromMs <= sinceMs && toMs === Infinity,
    }));
}

/** Whether an object changed since then. */
export const changedSince = (
  { server }: Simulation,
  collection: string,
  sinceMs: number,
  matters: (change: Change) => boolean = () => true,
): boolean =>
  server.history.some(
    (change) => change.atMs >= sinceMs && change.collection === collection && matters(change),
  );
