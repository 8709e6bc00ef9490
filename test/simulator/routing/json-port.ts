/** Azure or Google Cloud as one process reaches it: the real adapter over a network with faults. */
import type { JsonRequest, Transport } from '../../../adapters/cloud/json-client.ts';
import { orAborted } from '../../../adapters/deadline.ts';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import type { Clock } from '../../../core/ports.ts';
import { HARM_MS } from '../points.ts';
import type { Process } from '../processes.ts';
import type { Simulation } from '../simulation.ts';
import type { OtherCloud } from './other-clouds.ts';

export function jsonCloudOf(
  state: Simulation,
  cloud: OtherCloud,
  process: Process,
  clock: Clock,
): CloudProvider {
  const { network, faults, scheduler } = state;
  const exchange = async (request: JsonRequest): ReturnType<Transport> => {
    const { action, method } = request;
    const isWrite = method !== 'GET';
    const harm = isWrite ? faults.points.at('call', process.name) : undefined;
    await network.go(process, action, harm === 'delay' ? HARM_MS : 0);
    const isThrottled = faults.happens('AWS call throttled');
    const isFailed = isThrottled || faults.happens('AWS call fails (500)');
    const { body, ...reply } = isFailed
      ? { status: isThrottled ? 429 : 503, headers: {}, body: {} }
      : cloud.emulator.serve(request);
    if (isWrite) {
      state.note(process.name, `${action} → ${reply.status}`);
      state.writes.push({ atMs: scheduler.nowMs, by: process.name, what: action });
    }
    if (harm === 'crash') process.crash();
    const lateMs = faults.happens('AWS call hangs')
      ? 40_000
      : faults.happens('AWS call slow')
        ? 8_000
        : 0;
    await network.back(process, action, lateMs);
    if (
      harm === 'lose the answer' ||
      (isWrite && faults.happens('AWS reply lost after the change'))
    )
      throw new Error('the connection was reset');
    return { ...reply, text: JSON.stringify(body) ?? '' };
  };
  const transport: Transport = (request, signal) => orAborted(exchange(request), signal);
  let token = '';
  const login = {
    forget: () => void cloud.emulator.tokens.add((token = `token ${scheduler.nowMs}`)),
    token: async () => token,
  };
  return cloud.open({ clock, login, transport, mayWrite: () => process.mayWrite() });
}
