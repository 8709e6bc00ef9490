/** The program `sluice` as a process of its own, as a person runs it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { NatsLog } from '../../adapters/nats/log.ts';
import type { CopyStatus } from '../../adapters/nats/services.ts';
import type { ServiceName } from '../../core/events/event.ts';
import { NO_HOME } from '../../dev/controlplane/environment.ts';
import { sluiceProgram } from '../../dev/controlplane/services.ts';
import { copy } from './stage.ts';

export interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export function start(args: readonly string[], env: NodeJS.ProcessEnv): ChildProcess {
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const all = { PATH, NODE_COMPILE_CACHE, HOME: NO_HOME, ...env };
  return spawn(process.execPath, [sluiceProgram, ...args], { env: all });
}

export async function finish(child: ChildProcess): Promise<Ran> {
  const [out, err] = [textOf(child.stdout), textOf(child.stderr)];
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, out: await out, err: await err };
}

export async function textOf(stream: ChildProcess['stdout']): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of stream ?? []) parts.push(part as Buffer);
  return Buffer.concat(parts).toString();
}

/**
 * Answers for the components that every cluster has, as if they ran. Each holds its lease:
 * a command waits only for those that do.
 */
export async function allRun(
  log: NatsLog,
  more: (service: ServiceName) => Partial<CopyStatus> = () => ({}),
  services: readonly ServiceName[] = ['watcher', 'assigner', 'publisher'],
): Promise<void> {
  for (const service of services) {
    const holder = `${service}-0`;
    log.answerFor(service, () => copy(holder, more(service)));
    const lease = log.leaseOf(service);
    await lease.put({ holder, instance: '', term: '' }, (await lease.read()).revision);
  }
}
