/** Which servers `NO_PROXY` excepts from a proxy, as for kubectl and other programs in Go. */
import { contains, parseAddress, parseCidr } from '../core/address.ts';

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
