/** The proxy that kubectl would use: `proxy-url`, or else that of the environment. */
import { contains, parseAddress, parseCidr } from '../../../core/address.ts';

type Env = Readonly<Record<string, string | undefined>>;

/** Undefined = a direct connection. Throws for a proxy that kubectl refuses. */
export function proxyOf(
  server: string,
  proxyUrl: string | undefined,
  env: Env,
): string | undefined {
  const text = proxyUrl || fromEnvironment(new URL(server), env);
  if (!text) return undefined;
  const url = URL.parse(text.replace(/^socks5h:/, 'socks5:'));
  if (url !== null && /^(https?|socks5):$/.test(url.protocol)) return url.href;
  // Its text may have a password.
  throw new Error('the URL of the proxy must begin with http://, https:// or socks5://');
}

function fromEnvironment({ protocol, hostname, port }: URL, env: Env): string | undefined {
  const variable = (name: string): string => env[name] || env[name.toLowerCase()] || '';
  const isTls = protocol === 'https:';
  const proxy = variable(isTls ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const host = hostname.replace(/^\[|\]$/g, '');
  const exceptions = ['127.0.0.0/8', '::1', ...variable('NO_PROXY').toLowerCase().split(',')];
  const isExcepted = exceptions.some((one) =>
    excepts(one.trim(), host, port || (isTls ? '443' : '80')),
  );
  if (proxy === '' || host === 'localhost' || isExcepted) return undefined;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

/** `*`, a network, or an address or domain with an optional port. `.a.b` is only its subdomains. */
function excepts(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const [address, network] = [parseAddress(host), parseCidr(entry)];
  if (network !== undefined) return address !== undefined && contains(network, address);
  const [, bracketed, plain, only = port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(entry) ?? [];
  const name = (bracketed ?? plain ?? entry).replace(/^\*\./, '.');
  if (name === '' || only !== port) return false;
  if (address !== undefined) return parseAddress(name)?.text === address.text;
  return name.startsWith('.') ? host.endsWith(name) : `.${host}`.endsWith(`.${name}`);
}
