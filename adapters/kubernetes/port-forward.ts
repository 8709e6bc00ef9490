/**
 * A TCP connection to a port of a pod, through the API server and the kubelet: what `kubectl
 * port-forward` does, without a port on this machine.
 */
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { sleep } from '../clock.ts';
import { orAborted, within } from '../deadline.ts';
import { KubeFailure } from './cluster.ts';
import { openSocket } from './http.ts';
import { type ClusterOptions, timingOf } from './options.ts';
import { noAnswer, openApi, sentenceOf } from './api.ts';

export interface PodPort {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
  /** Sent first, to a server that does not greet. */
  readonly opening?: string;
}

/**
 * Each message starts with its channel: 0 for data, 1 for an error. Every version of the API server
 * knows this protocol; the kubelet and the container runtime speak it.
 */
const PROTOCOL = 'v4.channel.k8s.io';

/** The next pod is tried when the one before has not answered for this long. */
const NEXT_MS = 200;

/**
 * A connection to the first of these pods whose server greets, as NATS does. A pod of a dead node
 * looks Ready for a minute. @throws KubeFailure when all are refused or silent.
 */
export async function forwardPort(
  options: ClusterOptions,
  pods: readonly PodPort[],
  signal: AbortSignal,
): Promise<Duplex> {
  const found = new AbortController();
  const wanted = AbortSignal.any([signal, found.signal]);
  const attempts = pods.map(async (to, index) => {
    await sleep(index * NEXT_MS, wanted);
    wanted.throwIfAborted();
    return within(timingOf(options).deadlineMs, wanted, (bounded) => forward(options, to, bounded));
  });
  try {
    const first = await Promise.any(attempts);
    for (const other of attempts)
      void other.then((stream) => stream === first || stream.destroy()).catch(() => {});
    return first;
  } catch (error) {
    const errors: readonly unknown[] = (error as AggregateError).errors;
    const refused = errors.find((one) => one instanceof KubeFailure && one.answer.status !== 0);
    const reasons = errors.map((one, index) => `${pods[index]?.pod}: ${sentenceOf(one)}`);
    throw refused ?? new KubeFailure('cannot forward the port', noAnswer(reasons.join('; ')));
  } finally {
    found.abort();
  }
}

/** The status of the answer to a GET request. @throws without one. */
export async function statusOfPod(
  options: ClusterOptions,
  to: PodPort,
  path: string,
  signal: AbortSignal,
): Promise<number> {
  const opening = `GET ${path} HTTP/1.0\r\n\r\n`;
  const stream = await forwardPort(options, [{ ...to, opening }], signal);
  try {
    const head: unknown = stream.read() ?? (await once(stream, 'data', { signal }));
    const [, status] = /^HTTP\/1\.\d (\d{3})/.exec(String(head)) ?? [];
    if (status === undefined) throw new Error(`${to.pod} does not speak HTTP`);
    return Number(status);
  } finally {
    stream.destroy();
  }
}

async function forward(options: ClusterOptions, to: PodPort, signal: AbortSignal): Promise<Duplex> {
  const path = `/api/v1/namespaces/${to.namespace}/pods/${to.pod}/portforward?ports=${to.port}`;
  const authorization = await orAborted(Promise.resolve(options.authorization?.(false)), signal);
  const { socket, release } = openSocket(options, path, PROTOCOL, authorization);
  const stream = streamOver(socket, release);
  let opened = false;
  const greeted = new Promise<void>((resolve, reject) => {
    socket.addEventListener('open', () => {
      opened = true;
      if (to.opening !== undefined) stream.write(to.opening);
    });
    socket.addEventListener('message', () => stream.readableLength > 0 && resolve());
    socket.addEventListener('error', () => stream.destroy());
    stream.on('error', reject).on('close', () => reject(new Error('the connection was closed')));
  });
  try {
    await orAborted(greeted, signal);
    return stream;
  } catch (error) {
    stream.destroy();
    throw opened || signal.aborted ? error : await refusal(options, path, signal);
  }
}

/** The API server allows the forward, but no WebSocket reaches the pod. */
export class NotForwarded extends KubeFailure {}

const NOT_FORWARDED: string =
  'the API server cannot reach the kubelet, or a proxy on the way blocks WebSockets';

/**
 * A WebSocket does not tell why it was refused. The same request without an upgrade tells whether
 * it is allowed: if so, the API server only asks for the upgrade.
 */
async function refusal(
  options: ClusterOptions,
  path: string,
  signal: AbortSignal,
): Promise<KubeFailure> {
  const api = openApi(options);
  try {
    const answer = await api.call({ method: 'GET', path }, signal);
    if (answer.status === 400 && /upgrade/i.test(answer.message))
      return new NotForwarded('cannot forward the port', { ...answer, message: NOT_FORWARDED });
    return new KubeFailure('cannot forward the port', answer);
  } finally {
    await api.close();
  }
}

type Socket = ReturnType<typeof openSocket>['socket'];

function streamOver(socket: Socket, closed: () => void): Duplex {
  const stream = new Duplex({
    read: () => {},
    write: (chunk: Uint8Array, _, done) => {
      socket.send(Buffer.concat([Buffer.from([0]), chunk]));
      done();
    },
    destroy: (error, done) => {
      socket.close();
      closed();
      done(error);
    },
  });
  // The first message of each channel repeats the number of the port.
  const begun = new Set<number>();
  socket.addEventListener('message', ({ data }) => {
    const message = Buffer.from(data as ArrayBuffer);
    const [channel = 0] = message;
    if (!begun.has(channel)) return void begun.add(channel);
    if (channel === 0) stream.push(message.subarray(1));
    else {
      const error = new Error(message.toString('utf8', 1).trim());
      // While its user changes the listeners, an error would end the program.
      stream.destroy(stream.listenerCount('error') > 0 ? error : undefined);
    }
  });
  socket.addEventListener('close', () => stream.destroy());
  return stream;
}
