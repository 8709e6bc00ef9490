/** The proxy that kubectl would use: `proxy-url`, or else that of the environment. */
import { isExcepted, proxyVariables } from '../../proxy-variables.ts';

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
  const { HTTPS_PROXY, HTTP_PROXY, NO_PROXY } = proxyVariables(env);
  const isTls = protocol === 'https:';
  const host = hostname.replace(/^\[|\]$/g, '');
  const exceptions = `127.0.0.0/8,::1,${NO_PROXY}`;
  const isDirect = isExcepted(exceptions, host, port || (isTls ? '443' : '80'));
  if (host === 'localhost' || isDirect) return undefined;
  return isTls ? HTTPS_PROXY : HTTP_PROXY;
}
