/** The prober, and health servers on the loopback that it probes. */
import { openProber } from '../../adapters/probes/prober.ts';
import type { ProbeAnswer, ProbePath, Prober } from '../../core/ports.ts';
import { type AgentOptions, HealthAgent } from '../../dev/emulators/health-agent.ts';

const never = new AbortController().signal;

/** A silent server costs a whole deadline: short where it is expected, long otherwise. */
export const SHORT_MS = 300;
export const LONG_MS = 5000;

interface Probe {
  readonly node?: string;
  readonly path?: ProbePath;
  readonly addresses?: readonly string[];
  readonly port: number;
  readonly mode?: 'tcp' | 'grpc';
  readonly deadlineMs?: number;
}

export let prober: Prober & { close(): void };
export const agents: HealthAgent[] = [];

export function startProber(options?: Parameters<typeof openProber>[0]): void {
  prober = openProber(options);
}

/** For `afterEach`. */
export async function stopProbes(): Promise<void> {
  prober.close();
  for (const agent of agents.splice(0)) await agent.stop();
}

export async function agentOf(options: AgentOptions = {}): Promise<HealthAgent> {
  const agent = new HealthAgent(options);
  agents.push(agent);
  return agent.start();
}

export function probe(given: Probe, signal = never): Promise<ProbeAnswer> {
  const addresses = ['127.0.0.1'];
  const defaults = { node: 'worker-1', path: 'agent', addresses, mode: 'grpc' } as const;
  return prober.probe({ ...defaults, deadlineMs: LONG_MS, ...given }, signal);
}

export async function answers(given: Probe): Promise<boolean> {
  return (await probe(given)).result === 'answered';
}
