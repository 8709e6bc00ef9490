/** For which names the certificate of a NATS server may be issued. */
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';

/** A forwarded port has one of these addresses, whatever the address of its server is. */
const LOCALHOST_ADDRESSES: readonly string[] = ['127.0.0.1', '::1'];

/**
 * Undefined = the certificate is good for the server at `host`. `configuredHosts` are the hosts of
 * all servers that the client was given.
 */
export function identityError(
  certificate: PeerCertificate,
  host: string,
  configuredHosts: readonly string[],
): Error | undefined {
  const isFor = (name: string): boolean => checkServerIdentity(name, certificate) === undefined;
  if (isIP(host) !== 0 && namesAt(host, configuredHosts).some(isFor)) return undefined;
  return checkServerIdentity(host, certificate);
}

/** A cluster announces its servers by address, although their certificates have only its name. */
function namesAt(address: string, configuredHosts: readonly string[]): readonly string[] {
  const names = configuredHosts.filter((host) => isIP(host) === 0 && host !== 'localhost');
  return LOCALHOST_ADDRESSES.includes(address) ? [...names, 'localhost'] : names;
}
