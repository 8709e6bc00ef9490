/** The adapter to the Kubernetes API. */
import { listOf, property, textOf } from '../../core/json.ts';
import type { Cluster, Collection, KubeAnswer, KubeObject, KubeRequest } from '../../core/ports.ts';
import { sleep } from '../clock.ts';
import { type Api, openApi } from './api.ts';
import { type ClusterOptions, type Timing, timingOf, watchTimingOf } from './options.ts';
import { listAll, reflect } from './reflector.ts';

/** The API refused the request, or did not answer. */
export class KubeFailure extends Error {
  override readonly name = 'KubeFailure';
  readonly answer: KubeAnswer;

  constructor(what: string, answer: KubeAnswer) {
    super(`${what}: ${answer.message}`);
    this.answer = answer;
  }
}

export interface OpenCluster extends Cluster {
  /** Reads one path; one attempt; never throws. */
  get(path: string, signal: AbortSignal): Promise<KubeAnswer>;
  /** The whole collection as it is now; one attempt. Throws KubeFailure. */
  list(collection: Collection, signal: AbortSignal): Promise<readonly KubeObject[]>;
  /** Ends every watch and request, and leaves no connection. */
  close(): Promise<void>;
}

/** Connects with the first request. */
export function openCluster(options: ClusterOptions): OpenCluster {
  const api = openApi(options);
  const timing = timingOf(options);
  const onTrouble = options.onTrouble ?? (() => {});
  const closing = new AbortController();
  const orClosed = (signal: AbortSignal): AbortSignal => AbortSignal.any([signal, closing.signal]);
  // All kinds that are not served are asked for together, which wakes the process once.
  let checkMs = 0;
  const absentWaitMs = (): number => {
    const nowMs = performance.now();
    if (checkMs - nowMs < timing.absentMs / 2) checkMs = nowMs + timing.absentMs;
    return checkMs - nowMs;
  };
  return {
    watch: (collection, signal) => {
      const timing = watchTimingOf(options, collection);
      return reflect(api, { collection, timing, onTrouble, absentWaitMs }, orClosed(signal));
    },
    request: (request: KubeRequest, signal) => api.call(request, signal),
    hasStatusSubresource: (collection, signal) =>
      statusSubresource(api, collection, timing, orClosed(signal)),
    get: (path, signal) => api.call({ method: 'GET', path }, signal),
    list: async (collection, signal) => {
      const listing = await listAll(api, collection, timing, signal);
      if (!listing.complete) throw new KubeFailure(`cannot list ${collection}`, listing.answer);
      return listing.objects;
    },
    close: async () => {
      closing.abort(new Error('the connection to the cluster was closed'));
      await api.close();
    },
  };
}

/**
 * Whether objects of the collection have a status subresource. Repeats the request until the kind
 * is served; throws the signal's reason when that aborts first.
 */
export async function statusSubresource(
  api: Api,
  collection: Collection,
  timing: Timing,
  signal: AbortSignal,
): Promise<boolean> {
  const { groupVersion, plural } = placeOf(collection);
  for (;;) {
    const answer = await api.call({ method: 'GET', path: groupVersion }, signal);
    signal.throwIfAborted();
    const served = listOf(property(answer.body, 'resources'));
    const names = served.map((resource) => textOf(property(resource, 'name')));
    if (names.includes(plural)) return names.includes(`${plural}/status`);
    await sleep(Math.max(answer.retryAfterMs, timing.absentMs), signal);
  }
}

/** `/apis/k8s.ovn.org/v1/egressips` is egressips of `/apis/k8s.ovn.org/v1`. */
function placeOf(collection: Collection): { groupVersion: string; plural: string } {
  const parts = collection.split('?')[0]?.split('/') ?? [];
  const depth = parts[1] === 'api' ? 3 : 4;
  return { groupVersion: parts.slice(0, depth).join('/'), plural: parts.at(-1) ?? '' };
}
