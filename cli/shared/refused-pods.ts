/** Reads the Warnings `UndefinedRequest` for an answer from the log. */
import type { Options } from '../../adapters/command-line.ts';
import { orAborted } from '../../adapters/deadline.ts';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property } from '../../core/json.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import {
  MAX_UNDEFINED_REQUESTS,
  type RefusedPods,
  UNDEFINED_REQUESTS,
  type UndefinedRequest,
  undefinedRequestsIn,
} from '../../core/undefined-request.ts';
import { type Readable, readLatest } from './read.ts';
import type { Terminal } from './terminal.ts';

/** The log must answer even while the API server does not. */
const MAX_WAIT_MS: number = 2_000;

export const FIRST_REQUESTS: string = `${UNDEFINED_REQUESTS}&limit=${MAX_UNDEFINED_REQUESTS}`;

export const requestsIn = ({ body }: KubeAnswer): readonly UndefinedRequest[] =>
  undefinedRequestsIn(listOf(property(body, 'items')));

/** `cluster` is the one in which the log was found. */
export async function readRefusedPods(
  log: Readable,
  cluster: OpenCluster | undefined,
  options: Options,
  { env, signal }: Terminal,
): Promise<RefusedPods> {
  const within = AbortSignal.any([signal, AbortSignal.timeout(MAX_WAIT_MS)]);
  const asking = cluster?.get(FIRST_REQUESTS, within) ?? askNamedCluster(options, env, within);
  const answer = await orAborted(asking, within).catch(() => undefined);
  const requests = answer?.status === 200 ? requestsIn(answer) : undefined;
  const facts = requests?.length ? await readLatest(log, ['watcher'], signal, 'egressip.*') : [];
  const names = facts.flatMap(({ event }) =>
    event.kind === 'EgressIPObserved' ? event.egressIP.name : [],
  );
  return { requests, existing: new Set(names) };
}

/** Beside the address of a NATS server, the default kubeconfig may be that of another cluster. */
async function askNamedCluster(
  options: Options,
  env: Terminal['env'],
  signal: AbortSignal,
): Promise<KubeAnswer | undefined> {
  if (!(options['kubeconfig'] || options['context'] || env['KUBECONFIG'])) return undefined;
  const { clusterOf } = await import('./cluster.ts');
  const { openCluster } = await import('../../adapters/kubernetes/cluster.ts');
  const cluster = openCluster(await clusterOf(options));
  try {
    return await cluster.get(FIRST_REQUESTS, signal);
  } finally {
    await cluster.close();
  }
}
