/** The way to any cloud: proxies and authorities from the environment. */
import { readFileSync } from 'node:fs';
import { getCACertificates } from 'node:tls';

/** A variable of the environment cannot be used. */
export class InvalidEnvironment extends Error {
  override readonly name = 'InvalidEnvironment';
}

/** For an agent of Node. @throws InvalidEnvironment */
export const proxyEnvOf = (): Record<'HTTPS_PROXY' | 'HTTP_PROXY' | 'NO_PROXY', string> => ({
  HTTPS_PROXY: proxyOf('HTTPS_PROXY'),
  HTTP_PROXY: proxyOf('HTTP_PROXY'),
  NO_PROXY: variable('NO_PROXY'),
});

const variable = (name: string): string =>
  process.env[name.toLowerCase()] || process.env[name] || '';

/** As for curl and Go, `proxy:3128` means HTTP. The value may contain a password. */
function proxyOf(name: string): string {
  const value = variable(name).trim();
  if (value === '') return '';
  const url = URL.parse(value.includes('://') ? value : `http://${value}`);
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url.href;
  throw new InvalidEnvironment(`${name} is not the URL of an HTTP or HTTPS proxy`);
}

export function authorities(file: string): { readonly ca?: readonly string[] } {
  if (file === '') return {};
  try {
    const bundle = readFileSync(file, 'utf8');
    if (!bundle.includes('CERTIFICATE-----')) throw new Error(`${file} has no PEM certificate`);
    return { ca: [...getCACertificates(), bundle] };
  } catch (error) {
    throw new InvalidEnvironment(`AWS_CA_BUNDLE cannot be used: ${(error as Error).message}`);
  }
}
