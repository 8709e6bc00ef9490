/** Asks a host whether it is alive: a TCP connection to a port that need not be open (rule E21). */
import type { ProbeAnswer } from '../../core/ports.ts';
import { type End, endpointOf, openTcp, whatFailed } from './connect.ts';
import { isSilence } from './inquiry.ts';

/** Never rejects; undefined = nothing answered. A refusal proves that the kernel is alive. */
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
    if (isSilence(error)) return undefined;
    return { result: 'answered', because: `${endpoint} answered ${whatFailed(error)}` };
  }
}
