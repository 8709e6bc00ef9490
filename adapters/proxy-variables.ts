/** The variables for a proxy, as kubectl and other programs in Go read them. */
import { contains, parseAddress, parseCidr } from '../core/address.ts';

/** '' = not set. A proxy is a URL, which may be invalid and may contain a password. */
export type ProxyEnv = Readonly<Record<'HTTPS_PROXY' | 'HTTP_PROXY' | 'NO_PROXY', string>>;

/** A name in capitals wins over one in small letters. `proxy:3128` means HTTP. */
export function proxyVariables(env: Readonly<Record<string, string | undefined>>): ProxyEnv {
  const variable = (name: string): string => (env[name] || env[name.toLowerCase()] || '').trim();
  const urlOf = (text: string): string =>
    text === '' || text.includes('://') ? text : `http://${text}`;
  return {
    HTTPS_PROXY: urlOf(variable('HTTPS_PROXY')),
    HTTP_PROXY: urlOf(variable('HTTP_PROXY')),
    NO_PROXY: variable('NO_PROXY'),
  };
}

/** `noProxy` has entries between commas. An IPv6 address as `host` has no brackets. */
export const isExcepted = (noProxy: string, host: string, port: string): boolean =>
  noProxy
    .toLowerCase()
    .split(',')
    .some((entry) => excepts(entry.trim(), host.toLowerCase(), port));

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
