/** Asks a host whether it is alive: a TCP connection to a port that need not be open (rule E21). */
import type { ProbeAnswer } from '../../core/ports.ts';
import { type End, endpointOf, openTcp, whatFailed } from './connect.ts';
import { isSilence } from './inquiry.ts';

/**
 * A refused connection proves that the kernel is alive, and an error of our own network says
 * nothing about the node.
 */
export function provesAlive(error: unknown): boolean {
  return whatFailed(error) === 'ENETUNREACH' || !isSilence(error);
}

/** Never rejects; undefined = nothing answered. */
export async function askHost(
  address: string,
  port: number,
  end: End,
): Promise<ProbeAnswer | undefined> {
  const endpoint = endpointOf(address, port);
  try {
    (await openTcp(address, port, end)).destroy();
    return { result: 'answered', because: `${endpoint} accepted a connection` };
  } catch (error) {
    if (!provesAlive(error)) return undefined;
    return { result: 'answered', because: `${endpoint} answered ${whatFailed(error)}` };
  }
}
