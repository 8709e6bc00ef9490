/** The Kubernetes API as the suite uses it. Each write of the suite is one of these three. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenCluster } from '../../../adapters/kubernetes/cluster.ts';
import { parseAddress } from '../../../core/address.ts';
import type { Labels } from '../../../core/annotations.ts';
import { must } from '../../../core/assert.ts';
import { cloudName } from '../../../core/cloud-private-ip.ts';
import { listOf, property } from '../../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, kinds } from '../../../core/kinds.ts';
import { conditionsOf, textsOf } from '../../../core/kube-object.ts';
import type { KubeAnswer, KubeObject, KubeRequest } from '../../../core/ports.ts';
import { printable } from '../../../core/sentences.ts';

/** Each object that the suite makes has this label, and it deletes no others at its end. */
export const OWN: string = 'e2e.sluice.dev/own';

const POLL_MS: number = 500;
/** A longer wait says what it waits for, once in each such time. */
const QUIET_MS: number = 60_000;
/** Ctrl-C cuts off no write, so the clean-up finds all that was made. */
const never: AbortSignal = new AbortController().signal;

export interface Manifest {
  readonly kind: keyof typeof kinds;
  readonly metadata: { readonly name: string; readonly labels?: Labels | undefined };
  readonly [field: string]: unknown;
}

/** Returns what it has found instead of the expected state, or ''. */
export type Look = () => Promise<string>;

/** One of the cluster's two limits, or milliseconds. */
type Limit = 'short' | 'long' | number;

/** A look throws this error when more waiting cannot help. It ends the wait at once. */
export class FinalError extends Error {}

export class Cluster {
  readonly api: OpenCluster;
  /** It ends each wait. */
  readonly signal: AbortSignal;
  /** For what takes seconds, and for what needs a cloud, a new pod or a machine's start. */
  readonly limitsMs: { readonly short: number; readonly long: number };

  constructor(api: OpenCluster, signal: AbortSignal, limitsMs: Cluster['limitsMs']) {
    this.api = api;
    this.signal = signal;
    this.limitsMs = limitsMs;
  }

  /** Undefined = it does not exist. */
  async get(path: string): Promise<KubeObject | undefined> {
    const answer = await this.api.get(path, never);
    return answer.status === 404 ? undefined : (checked(`GET ${path}`, answer) as KubeObject);
  }

  /** A kind that is not served has no objects. */
  async list(path: string): Promise<readonly KubeObject[]> {
    return listOf(property(await this.get(path), 'items')) as readonly KubeObject[];
  }

  async create(manifest: Manifest): Promise<void> {
    checked(`create ${manifest.kind} ${manifest.metadata.name}`, await this.post(manifest));
  }

  post(manifest: Manifest, query: string = ''): Promise<KubeAnswer> {
    const { apiVersion, collection } = kinds[manifest.kind];
    const labels = { ...manifest.metadata.labels, [OWN]: 'true' };
    const body = { apiVersion, ...manifest, metadata: { ...manifest.metadata, labels } };
    return this.#send('POST', `${collection}?fieldValidation=Strict${query}`, body);
  }

  async patch(path: string, body: object): Promise<void> {
    checked(`PATCH ${path}`, await this.#send('PATCH', path, body));
  }

  async delete(path: string): Promise<void> {
    const answer = await this.#send('DELETE', path, {});
    if (answer.status !== 404) checked(`DELETE ${path}`, answer);
  }

  #send(method: KubeRequest['method'], path: string, body: object): Promise<KubeAnswer> {
    this.signal.throwIfAborted();
    const contentType = `application/${method === 'PATCH' ? 'merge-patch+json' : 'json'}`;
    return this.api.request({ method, path, contentType, body }, never);
  }

  /** Waits for a state. The API server may be away meanwhile, as when OpenShift restarts it. */
  async until(expected: string, look: Look, limit: Limit = 'short'): Promise<void> {
    const limitMs = typeof limit === 'number' ? limit : this.limitsMs[limit];
    let saidMs = performance.now();
    for (const endMs = performance.now() + limitMs; ; await this.pause(POLL_MS)) {
      const found = await look().catch((error: Error) => {
        if (error instanceof FinalError) throw error;
        return `an error: ${error.message}`;
      });
      if (found === '') return;
      if (performance.now() >= endMs)
        throw new Error(`Expected ${expected} within ${limitMs / 1_000} s, but found ${found}`);
      if (performance.now() < saidMs + QUIET_MS) continue;
      saidMs = performance.now();
      process.stdout.write(`${printable(`Waiting for ${expected}; found ${found}`)}\n`);
    }
  }

  /** Fails if the state does not last. */
  async stays(expected: string, look: Look, ms: number): Promise<void> {
    for (const endMs = performance.now() + ms; performance.now() < endMs;) {
      const found = await look();
      if (found !== '') throw new Error(`Expected ${expected}, but found ${found}`);
      await this.pause(POLL_MS);
    }
  }

  pause(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.signal });
  }
}

function checked(what: string, { status, body, message }: KubeAnswer): unknown {
  if (status < 200 || status > 299) throw new Error(`${what}: ${message}`);
  return body;
}

export const nameOf = ({ metadata }: KubeObject): string => metadata.name;

export const labelsOf = ({ metadata }: KubeObject): Labels => textsOf(property(metadata, 'labels'));

export const annotationsOf = ({ metadata }: KubeObject): Labels =>
  textsOf(property(metadata, 'annotations'));

export const hasLabels = (object: KubeObject, labels: Labels = {}): boolean =>
  Object.entries(labels).every(([key, value]) => labelsOf(object)[key] === value);

export const isOwn = (object: KubeObject): boolean => OWN in labelsOf(object);

/** The path of the CloudPrivateIPConfig of a valid address. */
export const cloudPathOf = (address: string): string =>
  `${CLOUD_PRIVATE_IP_CONFIGS}/${cloudName(must(parseAddress(address), 'an address'))}`;

/** Of a node or a pod. */
export const isReady = (object: KubeObject | undefined): boolean =>
  conditionsOf(property(object, 'status')).some(
    ({ type, status }) => type === 'Ready' && status === 'True',
  );
