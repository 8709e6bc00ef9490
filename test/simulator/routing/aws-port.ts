/** AWS as one process reaches it: the real adapter over a simulated client. */
import { ApiCaller, Limiter } from '../../../adapters/aws/api-caller.ts';
import { applyChange } from '../../../adapters/aws/cloud.ts';
import { discover, listPeers } from '../../../adapters/aws/discover.ts';
import type { Ec2 } from '../../../adapters/aws/ec2.ts';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import { isObject, type JsonObject } from '../../../core/json.ts';
import { type Clock, StaleWriter } from '../../../core/ports.ts';
import { isRead } from '../../../dev/emulators/aws/access.ts';
import type { EmulatedCloud, Fault, Key } from '../../../dev/emulators/aws/model.ts';
import { type Answer, serve } from '../../../dev/emulators/aws/serve.ts';
import type { Faults } from '../faults.ts';
import { HARM_MS } from '../points.ts';
import type { Process } from '../processes.ts';
import type { Simulation } from '../simulation.ts';
import type { ExternalSystems } from './systems.ts';

export function cloudOf(wire: Wire, clock: Clock, random: () => number): CloudProvider {
  const limiters = new Map<string, Limiter>();
  const zones = new Map<string, { readonly zone: string; readonly cidr: string }>();
  const deskOf = (region: string, signal: AbortSignal): ApiCaller => {
    const limiter = limiters.get(region) ?? new Limiter(clock, random);
    limiters.set(region, limiter);
    return new ApiCaller(limiter, true, signal);
  };
  return {
    identify: (region, signal) => {
      const desk = deskOf(region, signal);
      const ask = (): Promise<unknown> => call(wire, 'sts', 'GetCallerIdentity', {}, region);
      return desk.answer(async () => {
        await desk.count('GetCallerIdentity', ask);
        return null;
      });
    },
    discover: (region, instances, signal, _owner, comparedServers) => {
      const desk = deskOf(region, signal);
      return desk.answer(() =>
        discover(desk, ec2Of(wire, region), zones, instances, comparedServers),
      );
    },
    list: (region, signal) => {
      const desk = deskOf(region, signal);
      return desk.answer(() => listPeers(desk, ec2Of(wire, region)));
    },
    apply: (region, change, signal) => {
      const desk = deskOf(region, signal);
      return desk.answer(() => applyChange(desk, ec2Of(wire, region), change));
    },
  };
}

// The SDK's EC2 client over the emulated AWS.

/** Names of the SDK's inputs that the Query protocol has otherwise. */
const singular: Readonly<Record<string, string>> = {
  Filters: 'Filter',
  Values: 'Value',
  RouteServerPeerIds: 'RouteServerPeerId',
  TagSpecifications: 'TagSpecification',
  Tags: 'Tag',
  Resources: 'ResourceId',
};

/** Nested input as the flat parameters of the Query protocol. */
export function flat(input: object, prefix = ''): readonly (readonly [string, string])[] {
  return Object.entries(input as JsonObject).flatMap(([key, value]) => {
    const name = `${prefix}${singular[key] ?? key}`;
    if (Array.isArray(value))
      return (value as readonly unknown[]).flatMap((one, index) => {
        const at = `${name}.${index + 1}`;
        return isObject(one) ? flat(one, `${at}.`) : [[at, String(one)] as const];
      });
    return isObject(value) ? flat(value, `${name}.`) : [[name, String(value)] as const];
  });
}

/** Names of elements that the SDK has otherwise; the rest begins with a capital. */
const renamed: Readonly<Record<string, string>> = {
  instanceState: 'State',
  instancesSet: 'Instances',
};

/** The body of an answer as the SDK hands it out. */
export function shaped(value: unknown): unknown {
  if (Array.isArray(value)) return (value as readonly unknown[]).map(shaped);
  if (!isObject(value)) return value;
  const entries = Object.entries(value).filter(([, one]) => one !== undefined);
  return Object.fromEntries(
    entries.map(([key, one]) => {
      const capital = key.charAt(0).toUpperCase() + key.slice(1);
      return [renamed[key] ?? capital.replace(/Set$/, 's'), shaped(one)];
    }),
  );
}

const errorOf = ({ code, message, status }: Answer): Error =>
  Object.assign(new Error(message), { name: code, $metadata: { httpStatusCode: status } });

const socketError = (code: string): Error =>
  Object.assign(new Error(`the connection failed: ${code}`), { code });

export interface Wire {
  readonly state: EmulatedCloud;
  readonly key: () => Key;
  readonly client: string;
  readonly nowMs: () => number;
  /** On the way there, and back; when it was sent. */
  go(what: string): Promise<number>;
  back(what: string, extraMs?: number): Promise<void>;
  onAnswer(answer: Answer, sentMs: number): void;
}

const VERSIONS = { ec2: '2016-11-15', sts: '2011-06-15' } as const;

/** One call over the wire. Rejects as the SDK does. */
export async function call(
  wire: Wire,
  service: 'ec2' | 'sts',
  action: string,
  input: object,
  region: string,
): Promise<unknown> {
  const sentMs = await wire.go(action);
  const { id: keyId, sessionToken } = wire.key();
  const given = [['Action', action], ['Version', VERSIONS[service]], ...flat(input)] as const;
  const params = new Map<string, string>(given);
  const rest = { keyId, sessionToken, client: wire.client };
  const answer = serve(wire.state, { service, region, params, ...rest }, wire.nowMs());
  wire.onAnswer(answer, sentMs);
  const hangMs = answer.delivery === 'hang' ? 20_000 : answer.afterMs;
  await wire.back(`${action} → ${answer.code || 'ok'}`, hangMs);
  if (answer.delivery === 'hang') throw Object.assign(new Error(''), { name: 'TimeoutError' });
  if (answer.delivery === 'cut') throw socketError('ECONNRESET');
  if (answer.code !== '') throw errorOf(answer);
  return shaped(answer.body);
}

export const ec2Of = (wire: Wire, region: string): Ec2 => ({
  call: async (action, input, signal) => {
    signal.throwIfAborted();
    return await call(wire, 'ec2', action, input, region);
  },
  credentials: undefined,
  close: () => undefined,
});

// The network between a process and AWS, with its faults.

export function wireOf(state: Simulation, simulation: ExternalSystems, process: Process): Wire {
  const { network, faults, scheduler } = state;
  // Between its arrival and its answer no other call is served.
  let isLast = false;
  return {
    state: simulation.aws.state,
    key: () => simulation.key,
    client: process.name,
    nowMs: () => scheduler.nowMs,
    go: async (what) => {
      // As in `adapters/aws/ec2.ts`: checked right before the request is sent.
      if (!isRead(what) && !process.mayWrite())
        throw new StaleWriter('the lease ran out before AWS was asked to change something');
      const sentMs = scheduler.nowMs;
      const harm = isRead(what) ? undefined : faults.points.at('call', process.name);
      await network.go(process, what, harm === 'delay' ? HARM_MS : 0);
      if (process.cutMs('cloud') > 0) {
        await network.back(process, what, 20_000);
        throw socketError('ETIMEDOUT');
      }
      isLast = harm === 'crash';
      const fault = harm === 'lose the answer' ? lostReply() : specProblemOf(faults, what);
      if (fault !== undefined) simulation.aws.state.faults.unshift(fault);
      return sentMs;
    },
    back: (what, extraMs = 0) => network.back(process, what, extraMs),
    onAnswer: (answer, sentMs) => {
      state.answered(process, answer, sentMs);
      if (isLast) process.crash();
    },
  };
}

const lostReply = (): Fault => ({ action: '*', kind: 'lost-reply' });

function specProblemOf(faults: Faults, action: string): Fault | undefined {
  if (faults.happens('AWS call throttled')) return { action: '*', kind: 'throttle' };
  if (faults.happens('AWS call fails (500)')) return { action: '*', kind: 'unavailable' };
  if (faults.happens('AWS call hangs')) return { action: '*', kind: 'hang' };
  if (faults.happens('AWS call slow')) return { action: '*', kind: 'slow', ms: 8_000 };
  if (!isRead(action) && faults.happens('AWS reply lost after the change')) return lostReply();
  return undefined;
}
