/** Stops and starts a node with the commands of the profile. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { NODES } from '../../../core/kinds.ts';
import { changeNode } from './changes.ts';
import { type Cluster, isReady } from './cluster.ts';
import type { Egress } from './profile.ts';

/** The command may have a password, so no message has its text or its output. */
export async function switchPower(
  cluster: Cluster,
  power: Egress['power'],
  verb: 'stop' | 'start',
  name: string,
): Promise<void> {
  if (power === undefined) throw new Error(`${name} is stopped, and the profile cannot start it`);
  if (verb === 'stop') await changeNode(cluster, name, { isStopped: true });
  const env = { ...process.env, NODE: name };
  const timeout = cluster.limitsMs.long;
  const child = spawn('sh', ['-c', power[verb]], { env, timeout, stdio: ['ignore', 2, 2] });
  const [code, signal] = await once(child, 'exit');
  if (code !== 0) throw new Error(`Expected 0 from power.${verb}, but found ${code ?? signal}`);
}

/** Waits until the node is Ready, or is not. */
export const untilNode = (cluster: Cluster, name: string, isUp: boolean): Promise<void> =>
  cluster.until(
    `${name} ${isUp ? 'Ready' : 'NotReady'}`,
    async () => (isReady(await cluster.get(`${NODES}/${name}`)) === isUp ? '' : 'the opposite'),
    'long',
  );

export async function startNode(
  cluster: Cluster,
  power: Egress['power'],
  name: string,
): Promise<void> {
  await switchPower(cluster, power, 'start', name);
  await untilNode(cluster, name, true);
  await changeNode(cluster, name, { isStopped: false });
}
