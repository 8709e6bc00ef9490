/** The chart's hooks around an uninstall or a change of settings: what Helm cannot do (ADR 53). */
import { parseArgs } from 'node:util';
import { sleep } from '../../adapters/clock.ts';
import { KubeFailure, type OpenCluster, openCluster } from '../../adapters/kubernetes/cluster.ts';
import { clusterOf } from '../shared/cluster.ts';
import { exit } from '../shared/failure.ts';
import { removeFinalizers } from './finalizers.ts';
import { refusalOf, type Uninstall } from './hand-back.ts';
import { removeHooks } from './hooks.ts';
import { restoreLabels } from './labels.ts';
import { restoreRouters } from './routers.ts';

const DEADLINE_MS = 60_000;
const ROUNDS = 10;
/** Also lets a last write of the publisher arrive, which the next round then finds. */
const PAUSE_MS = 500;
/** Until every API server knows that the publisher has lost its rights. */
const REVOKED_MS = 2_000;

interface Work {
  /** The pod that `helm test` leaves, as its path in the API. */
  readonly pod?: string;
  readonly finalizers?: boolean;
  readonly labels?: boolean;
  readonly hooks?: boolean;
  /** The namespace of frr-k8s. */
  readonly routers?: string;
}

/** Returns what was found or has failed; nothing when all is clean. */
async function round(
  cluster: OpenCluster,
  { pod, finalizers, labels, hooks, routers }: Work,
  signal: AbortSignal,
): Promise<readonly string[]> {
  try {
    const lines = [
      ...(labels ? await restoreLabels(cluster, signal) : []),
      ...(hooks ? await removeHooks(cluster, signal) : []),
      ...(finalizers ? await removeFinalizers(cluster, signal) : []),
      ...(routers ? await restoreRouters(cluster, routers, signal) : []),
    ];
    if (pod === undefined) return lines;
    const { status, message } = await cluster.request(
      { method: 'DELETE', path: pod, contentType: 'application/json', body: {} },
      signal,
    );
    return [200, 202, 404].includes(status)
      ? lines
      : [...lines, `cannot delete ${pod}: ${message}`];
  } catch (error) {
    if (error instanceof KubeFailure) return [error.message];
    throw error;
  }
}

async function cleanUp(cluster: OpenCluster, work: Work): Promise<number> {
  const signal = AbortSignal.timeout(DEADLINE_MS);
  if (work.labels || work.hooks || work.routers) await sleep(REVOKED_MS, signal);
  for (let left = ROUNDS; left > 0 && !signal.aborted; left--) {
    const lines = await round(cluster, work, signal);
    if (lines.length === 0) return exit.fine;
    process.stdout.write(`${lines.join('\n')}\n`);
    await sleep(PAUSE_MS, signal);
  }
  process.stderr.write('the cleanup is incomplete; see docs/install/uninstall.md\n');
  return exit.notFine;
}

async function guard(cluster: OpenCluster, uninstall: Uninstall): Promise<number> {
  const refusal = await refusalOf(cluster, uninstall, Date.now(), AbortSignal.timeout(DEADLINE_MS));
  process.stderr.write(refusal);
  return refusal === '' ? exit.fine : exit.notFine;
}

const text = { type: 'string', default: '' } as const;
const work: Work & Uninstall = parseArgs({
  options: {
    pod: { type: 'string' },
    finalizers: { type: 'boolean' },
    labels: { type: 'boolean' },
    hooks: { type: 'boolean' },
    routers: { type: 'string' },
    way: text,
    upgrade: { type: 'boolean' },
    namespace: text,
    publisher: text,
    release: text,
    revision: text,
  },
}).values;
const cluster: OpenCluster = openCluster(await clusterOf({}));
process.exitCode = await (work.way === '' ? cleanUp(cluster, work) : guard(cluster, work));
await cluster.close();
