/** Opens one TCP or TLS connection to a node. */
import { readFile } from 'node:fs/promises';
import { connect as connectTcp, isIPv6, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { trusting } from '../authorities.ts';

/** The end of a probe. A real AbortSignal fits, but is too costly to create for every probe. */
export interface End {
  readonly aborted: boolean;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/** How the health server of a node proves its identity (rule E20). */
export interface ProbeTls {
  /** Read again for each connection, so that a rotated CA needs no restart. */
  readonly caFile: string;
  /** The name that the server's certificate must carry, whatever the address is. */
  readonly serverName: string;
}

/**
 * Nothing answered before the attempt ended. Each sweep throws one for each dead node:
 * an Error, but without the cost of a stack.
 */
export class Silent implements Error {
  readonly name = 'Silent';
  readonly message = 'silent';
}

/** `ECONNREFUSED`, or the message of an error without a code. */
export function whatFailed(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code ?? message;
}

/** `10.128.0.2:9107`, `[fd00::2]:9107`. */
export function endpointOf(address: string, port: number): string {
  return isIPv6(address) ? `[${address}]:${port}` : `${address}:${port}`;
}

/** Gets what a server sends. The bytes are overwritten after it returns. */
export type Receiver = (bytes: Buffer) => void;

/** All connections read into this buffer. Otherwise Node allocates 64 kB for each small answer. */
const buffer = Buffer.allocUnsafeSlow(16_384);

/**
 * A connected socket; the caller closes it.
 * @throws Silent at the end; else the system's error with its `code`.
 */
export function openTcp(host: string, port: number, end: End, receive?: Receiver): Promise<Socket> {
  if (end.aborted) return Promise.reject(new Silent());
  const callback = (size: number): boolean => {
    receive?.(buffer.subarray(0, size));
    return true;
  };
  const onread = { buffer, callback };
  const socket = connectTcp({ host, port, noDelay: true, autoSelectFamily: false, onread });
  return opened(socket, 'connect', end);
}

/**
 * A TLS connection to a server with a valid certificate; no client certificate is sent.
 * @throws as `openTcp`, and when the CA file cannot be read or the certificate is invalid.
 */
export async function openTls(
  host: string,
  port: number,
  tls: ProbeTls,
  end: End,
  receive: Receiver,
): Promise<Socket> {
  const ca = await readFile(tls.caFile);
  if (end.aborted) throw new Silent();
  const socket = connectTls({
    host,
    port,
    ...trusting(ca),
    servername: tls.serverName,
    rejectUnauthorized: true,
    ALPNProtocols: ['h2'],
  });
  socket.on('data', receive);
  return opened(socket, 'secureConnect', end);
}

function opened(socket: Socket, ready: string, end: End): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const settle = (): void => end.removeEventListener('abort', silent);
    const silent = (): void => {
      settle();
      socket.destroy();
      reject(new Silent());
    };
    // It stays as long as the socket: an error without a listener would stop the process.
    socket.on('error', (error) => {
      settle();
      reject(error);
    });
    socket.once(ready, () => {
      settle();
      resolve(socket);
    });
    end.addEventListener('abort', silent);
  });
}
