/** The proxy that kubectl would use: `proxy-url`, or else that of the environment. */
import { isExcepted } from '../../no-proxy.ts';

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
  const exceptions = `127.0.0.0/8,::1,${variable('NO_PROXY')}`;
  const isDirect = isExcepted(exceptions, host, port || (isTls ? '443' : '80'));
  if (proxy === '' || host === 'localhost' || isDirect) return undefined;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}
