/**
 * When the certificates of the NATS servers end. A connection outlasts the renewal of its
 * certificate, so only a new handshake can tell. It sends no login.
 */
import { on, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect, type DetailedPeerCertificate } from 'node:tls';
import { trusting } from '../authorities.ts';
import { identityError } from './certificate.ts';
import type { Tls } from './options.ts';

const HANDSHAKE_MS: number = 5_000;

interface Server {
  readonly hostname: string;
  readonly port: number;
}

export type Dial = (server: Server) => Promise<Duplex> | Duplex;

/** The earliest end among the servers that answer, with their authorities. Rejects if none does. */
export async function certificateEndMs(
  servers: readonly Server[],
  dial: Dial,
  tls: Tls,
): Promise<number> {
  const hosts = servers.map(({ hostname }) => hostname);
  const attempts = servers.map(async (server) => endAt(await dial(server), server, hosts, tls));
  const results = await Promise.allSettled(attempts);
  const ends = results.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
  return Math.min(...(ends.length > 0 ? ends : await Promise.all(attempts)));
}

async function endAt(
  socket: Duplex,
  { hostname }: Server,
  hosts: readonly string[],
  { ca, caFile, certFile, keyFile }: Tls,
): Promise<number> {
  const signal = AbortSignal.timeout(HANDSHAKE_MS);
  // The server may reset the connection after the answer is known.
  socket.on('error', () => {});
  try {
    await greeting(socket, signal);
    const secure = connect({
      socket,
      ...trusting(caFile ? readFileSync(caFile) : ca),
      ...(certFile && keyFile && { cert: readFileSync(certFile), key: readFileSync(keyFile) }),
      ...(isIP(hostname) === 0 && { servername: hostname }),
      checkServerIdentity: (_, certificate) => identityError(certificate, hostname, hosts),
    }).on('error', () => {});
    await once(secure, 'secureConnect', { signal });
    const endMs = endOfChain(secure.getPeerCertificate(true));
    // Otherwise the server would log a failed handshake.
    await once(secure.end(), 'finish', { signal });
    return endMs;
  } finally {
    socket.destroy();
  }
}

/** NATS sends one line in plain text before the handshake. */
async function greeting(socket: Duplex, signal: AbortSignal): Promise<void> {
  for await (const [data] of on(socket, 'data', { signal, close: ['close'] }))
    if (String(data).endsWith('\n')) return;
  throw new Error('the server has closed the connection');
}

function endOfChain(leaf: DetailedPeerCertificate): number {
  // A root is its own issuer, and a trusted intermediate authority has none here.
  const chain = new Set([leaf]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  return Math.min(...chain.values().map((one) => Date.parse(one.valid_to)));
}
