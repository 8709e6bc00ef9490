/** JetStream's API for streams and leases. Events are read and appended in `log-port.ts`. */
import type { Checkpoints } from '../../adapters/nats/checkpoint.ts';
import {
  type Connection,
  type Delivery,
  type Headers,
  Unanswered,
} from '../../adapters/nats/connection.ts';
import { historyPages } from '../../adapters/nats/history-pages.ts';
import { type NatsLog, others } from '../../adapters/nats/log.ts';
import { type ServiceName, serviceNames } from '../../core/events/event.ts';
import { endOf } from '../../simulation/streams.ts';
import type { Faults } from './faults.ts';
import type { LogServer } from './log-server.ts';
import type { Network } from './network.ts';
import type { Process } from './processes.ts';

export interface WireContext {
  readonly server: LogServer;
  readonly faults: Faults;
  readonly network: Network;
  /** Whether a second process of a service will start: then the duration of renewals matters. */
  readonly contested: boolean;
}

/** As `adapters/nats/connect.ts`. */
const TIMEOUT_MS = 2_000;
const place = { prefix: 'sluice', replicas: 1, makes: true } as const;
const LEASES = 'SLUICE_LEASE';
const leaseSubject = 'sluice-lease.';

/** The log without reading and appending events. */
export function markedLog(
  system: WireContext,
  process: Process,
  stored: Checkpoints,
): Omit<NatsLog, 'subscribe' | 'append'> {
  return {
    ...others(wireOf(system, process), place, stored),
    history: historyPages(wireOf(system, process), place.prefix, () => {}),
    connected: () => true,
    unreadable: () => 0,
    read: () => nothing(),
    replay: () => nothing(),
    close: () => Promise.resolve(),
  };
}

async function* nothing(): AsyncGenerator<never> {}

function wireOf(system: WireContext, process: Process): Connection {
  let made = 0;
  const never = (): never => {
    throw new Error('the simulated server has no consumers');
  };
  return {
    connected: () => true,
    maxPayload: () => 1_048_576,
    ready: () => Promise.resolve(),
    unique: () => `${process.name}.${++made}`,
    onChange: () => () => undefined,
    publish: never,
    subscribe: never,
    request: (subject, data, headers) => request(system, process, subject, data, headers ?? {}),
  };
}

/**
 * The request has its effect even if the answer is late. A process that was paused has timed out.
 */
async function request(
  { server, faults, network, contested }: WireContext,
  process: Process,
  subject: string,
  data: Uint8Array,
  headers: Headers,
): Promise<Delivery> {
  const { scheduler } = process;
  const sentMs = scheduler.nowMs;
  // Renewals are the most frequent requests: they take no time unless another process competes.
  const isQuick = !contested && subject.startsWith(leaseSubject);
  if (!isQuick) await network.go(process, subject);
  const away = server.awayMs(process) > 0;
  const answer = away ? undefined : serve(server, subject, textOf(data), headers);
  const lost = faults.happens('log acknowledgement lost');
  const isLate = answer === undefined || lost;
  if (!isQuick || isLate) await network.back(process, subject, isLate ? TIMEOUT_MS : 0);
  if (isLate || scheduler.nowMs - sentMs > TIMEOUT_MS) throw new Unanswered(`${subject}: timeout`);
  const bytes = new TextEncoder().encode(JSON.stringify(answer));
  return { subject, reply: '', data: bytes, status: 0, header: () => '' };
}

const textOf = (data: Uint8Array): string => new TextDecoder().decode(data);

const refused = (code: number, err_code: number, description: string): object => ({
  error: { code, err_code, description },
});
const noStream = refused(404, 10059, 'stream not found');
const noMessage = refused(404, 10037, 'no message found');

/** Undefined = no answer. */
function serve(
  server: LogServer,
  subject: string,
  body: string,
  headers: Headers,
): object | undefined {
  if (subject.startsWith(leaseSubject)) return put(server, subject, headers);
  const [, verb = '', name = ''] =
    /^\$JS\.API\.STREAM\.([A-Z.]+)\.(SLUICE_\S+)$/.exec(subject) ?? [];
  if (name === LEASES) return serveLeases(server, verb, body);
  const service = serviceNames.find((one) => `SLUICE_${one}`.toUpperCase() === name);
  if (service === undefined) throw new Error(`the simulated server does not know ${subject}`);
  return serveStream(server, service, verb, body);
}

function serveStream(server: LogServer, service: ServiceName, verb: string, body: string): object {
  const stream = server.stream(service);
  if (verb === 'INFO') {
    const { created, events } = stream;
    return { created, state: { messages: events.length, last_seq: endOf(stream) } };
  }
  if (verb === 'DELETE') {
    server.void(service);
    return { success: true };
  }
  const { seq } = JSON.parse(body) as { readonly seq: number };
  const storedEvent = server.at(service, seq);
  return storedEvent === undefined ? noMessage : stored(seq, { 'ce-id': server.idOf(storedEvent) });
}

function put({ leases }: LogServer, subject: string, headers: Headers): object | undefined {
  if (!leases.exists) return undefined;
  const guard = Number(headers['Nats-Expected-Last-Subject-Sequence']);
  const seq = leases.put(subject.slice(leaseSubject.length), headers, guard);
  return seq === undefined ? refused(400, 10071, 'wrong last sequence') : { seq };
}

function serveLeases({ leases }: LogServer, verb: string, body: string): object {
  if (verb === 'CREATE') leases.make();
  if (!leases.exists) return noStream;
  if (verb !== 'MSG.GET') return { created: '', state: { messages: 0, last_seq: 0 } };
  const { last_by_subj } = JSON.parse(body) as { readonly last_by_subj: string };
  const word = leases.get(last_by_subj.slice(leaseSubject.length));
  return word === undefined ? noMessage : stored(word.revision, word.headers);
}

function stored(seq: number, headers: Headers): object {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  const hdrs = Buffer.from(`NATS/1.0\r\n${lines.join('')}\r\n`).toString('base64');
  return { message: { seq, hdrs } };
}
