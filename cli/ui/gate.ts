/**
 * Who may read the page: the person who started the program. Other web sites, other users of the
 * machine and names that point to this address are refused.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

export interface Access {
  /** Undefined where something else decides who can connect. */
  readonly token: string | undefined;
  /** Each opens the page once: other users see the arguments of a browser that is started. */
  readonly tickets: Set<string>;
}

export interface Refusal {
  readonly status: 401 | 403 | 405;
  readonly why: string;
}

const local: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '[::1]']);

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/** Cookies do not know ports: each token has a cookie of its own name. */
const cookieName = (token: string): string =>
  `sluice-ui-${digest(`name of ${token}`).toString('hex').slice(0, 12)}`;

const hasToken = (given: string | null | undefined, { token }: Access): boolean =>
  token === undefined ||
  (typeof given === 'string' && timingSafeEqual(digest(given), digest(token)));

/** Undefined for a request that may be answered. `url` is its URL. */
export function refusalOf(
  { method, headers }: IncomingMessage,
  url: URL,
  access: Access,
): Refusal | undefined {
  // A name of somebody else's domain that points here (DNS rebinding).
  if (!local.has(url.hostname))
    return { status: 403, why: `this server is not called ${url.hostname}` };
  if (method !== 'GET' && method !== 'HEAD')
    return { status: 405, why: 'nothing can be changed here' };
  const site = headers['sec-fetch-site'] ?? 'none';
  const isLink =
    headers['sec-fetch-mode'] === 'navigate' && headers['sec-fetch-dest'] === 'document';
  // For a WebSocket, only the origin shows which site asks.
  const isForeign = headers.upgrade !== undefined && (headers.origin ?? url.origin) !== url.origin;
  if (isForeign || (site !== 'none' && site !== 'same-origin' && !isLink))
    return { status: 403, why: 'other sites may not read this' };
  const { token = '' } = access;
  const [, bearer] = /^Bearer (.+)$/.exec(headers.authorization ?? '') ?? [];
  const cookies = (headers.cookie ?? '').split('; ').map((text) => text.split('='));
  const cookie = cookies.find(([name]) => name === cookieName(token))?.[1];
  const given = [url.searchParams.get('token'), bearer, cookie];
  if (given.some((one) => hasToken(one, access))) return undefined;
  if (url.pathname === '/' && access.tickets.has(given[0] ?? '')) return undefined;
  return { status: 401, why: 'open the address that sluice ui has printed' };
}

/**
 * The cookie for an address with a token; undefined for any other address. The token does not stay
 * in the address, which people copy.
 */
export function cookieFor({ pathname, searchParams }: URL, access: Access): string | undefined {
  const given = searchParams.get('token');
  const { token, tickets } = access;
  if (pathname !== '/' || given === null || token === undefined) return undefined;
  tickets.delete(given);
  // `Lax`: a link from a chat opens the page, but other sites cannot read anything.
  return `${cookieName(token)}=${token}; HttpOnly; SameSite=Lax; Path=/`;
}

/** The page loads nothing from elsewhere, and no other page can contain it. */
export const securityHeaders: Readonly<Record<string, string>> = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
    "img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'Cache-Control': 'no-store',
};
