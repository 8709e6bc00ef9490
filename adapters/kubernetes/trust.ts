/** Which certificates of the API server are accepted: those that kubectl accepts. */
import { isIP } from 'node:net';
import { type ConnectionOptions, checkServerIdentity, getCACertificates } from 'node:tls';
import { type Trust, trusting } from '../authorities.ts';
import type { ClusterOptions } from './options.ts';

export function authoritiesOf({ ca, server, insecure }: ClusterOptions): Trust {
  if (insecure === true || server.startsWith('http:')) return {};
  return trusting(
    ca ?? [...new Set([...getCACertificates('default'), ...getCACertificates('system')])],
  );
}

/** TLS cannot send an address as the server's name, so an address is only checked. */
export function serverNameOf({
  server,
  serverName,
  proxy,
}: ClusterOptions): Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'> {
  const host = new URL(server).hostname.replace(/^\[|\]$/g, '');
  const name = serverName ?? host;
  if (isIP(name) === 0) return serverName === undefined ? {} : { servername: serverName };
  return {
    // Without a name, undici's SOCKS client would send the address.
    ...(proxy?.startsWith('socks') && { servername: 'unnamed.invalid' }),
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
  };
}
