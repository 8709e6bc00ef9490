/** Stops and starts a node with the commands of the profile. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { NODES } from '../../../core/kinds.ts';
import { changeNode } from './changes.ts';
import { type Cluster, FinalError, isReady } from './cluster.ts';
import type { Egress } from './profile.ts';

/** By default, Kubernetes reports a stopped node as Ready for up to 50 s. */
const MAX_STALE_MS: number = 60_000;
const RETRY_MS: number = 10_000;

type Power = NonNullable<Egress['power']>;

/** The nodes that may be off. The result must name them even if the API server is gone. */
export const stoppedNodes: Set<string> = new Set();

/** Returns how the command has failed, or ''. A command may have a password, so none is quoted. */
async function runCommand(
  cluster: Cluster,
  power: Power,
  verb: keyof Power,
  name: string,
): Promise<string> {
  const env = { ...process.env, NODE: name };
  const timeout = cluster.limitsMs.long;
  const child = spawn('sh', ['-c', power[verb]], { env, timeout, stdio: ['ignore', 2, 2] });
  const [code, signal] = await once(child, 'exit');
  return code === 0 ? '' : `${code ?? signal} from power.${verb}`;
}

const isNodeReady = async (cluster: Cluster, name: string): Promise<boolean> =>
  isReady(await cluster.get(`${NODES}/${name}`));

export async function stopNode(cluster: Cluster, power: Power, name: string): Promise<void> {
  await changeNode(cluster, name, { isStopped: true });
  stoppedNodes.add(name);
  const failure = await runCommand(cluster, power, 'stop', name);
  if (failure !== '') throw new Error(`Expected ${name} to stop, but found ${failure}`);
}

export function untilNotReady(cluster: Cluster, name: string): Promise<void> {
  const look = async (): Promise<string> => ((await isNodeReady(cluster, name)) ? 'it Ready' : '');
  return cluster.until(`${name} NotReady`, look, 'long');
}

/**
 * Starts the node until the command works or the node runs. The command fails for a machine that
 * is still stopping, but also for one that runs, so only the node's condition can end the wait.
 */
export async function ensureRunning(
  cluster: Cluster,
  power: Power | undefined,
  name: string,
): Promise<void> {
  stoppedNodes.add(name);
  let trustedFromMs = performance.now() + MAX_STALE_MS;
  let nextTryMs = 0;
  let failure = '';
  const look = async (): Promise<string> => {
    const isUp = await isNodeReady(cluster, name);
    if (isUp && performance.now() >= trustedFromMs) return '';
    if (!isUp && power === undefined)
      throw new FinalError(`${name} is NotReady, and the profile has no power.start`);
    if (!isUp) trustedFromMs = 0;
    if (power !== undefined && performance.now() >= nextTryMs) {
      failure = await runCommand(cluster, power, 'start', name);
      nextTryMs = failure === '' ? Infinity : performance.now() + RETRY_MS;
    }
    const state = isUp ? 'it Ready, but perhaps only from before its stop' : 'it NotReady';
    return failure === '' ? state : `${state}, and ${failure}`;
  };
  // A short TIMEOUT must not make a stale condition count, nor fail a node that runs.
  const limitMs = Math.max(cluster.limitsMs.long, MAX_STALE_MS + RETRY_MS);
  await cluster.until(`${name} running`, look, limitMs);
  stoppedNodes.delete(name);
  await changeNode(cluster, name, { isStopped: false });
}
