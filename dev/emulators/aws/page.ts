/** Lists in pages, with filters, opaque tokens and empty pages. */
import { newId } from './cloud.ts';
import type { Resource, Tags, VersionedStore } from './model.ts';
import {
  type FilterParam,
  filters,
  invalidValue,
  list,
  type Params,
  Refusal,
  type Request,
  text,
  unknownId,
} from './request.ts';

export interface Listing<T> {
  readonly store: VersionedStore<T & Resource>;
  /** The prefix of the ids: `rsp`. */
  readonly prefix: string;
  /** The parameter that names single ids: `RouteServerPeerId`. */
  readonly idParam: string;
  readonly facetsOf: (item: T) => Facets;
  readonly filterNames: readonly string[];
}

export interface Page<T> {
  readonly items: readonly T[];
  readonly nextToken: string | undefined;
}

/** How long a page token is good. */
const TOKEN_MS = 60 * 60_000;

/** One page as the caller's replica shows it. Throws Refusal for bad ids, filters and tokens. */
export function page<T extends Resource>(request: Request, listing: Listing<T>): Page<T> {
  const { params, asOfMs } = request;
  const size = sizeOf(request, listing.idParam);
  const token = text(params, 'NextToken');
  const seen = (id: string): T | undefined => listing.store.at(id, asOfMs);
  if (token !== '') {
    const { rest, empty } = pageOf(request, token);
    const here = empty ? 0 : size;
    const items = rest.slice(0, here).map(seen);
    const nextToken = tokenFor(request, rest.slice(here), here > 0);
    return { items: items.filter((item) => item !== undefined), nextToken };
  }
  const items = inOrder(request, selected(request, listing, seen));
  const first = request.cloud.options.emptyFirstPage ? 0 : size;
  const rest = items.slice(first).map(({ id }) => id);
  return { items: items.slice(0, first), nextToken: tokenFor(request, rest, first > 0) };
}

function selected<T extends Resource>(
  { params, asOfMs }: Request,
  listing: Listing<T>,
  seen: (id: string) => T | undefined,
): T[] {
  const ids = [...new Set(list(params, listing.idParam))];
  const absent = ids.filter((id) => seen(id) === undefined);
  // One unknown id fails the whole call.
  if (absent.length > 0) throw unknownId(listing.prefix, absent);
  const all = listing.store.allAt(asOfMs);
  const named = ids.length === 0 ? all : all.filter(({ id }) => ids.includes(id));
  return filtered(named, params, listing.facetsOf, listing.filterNames);
}

function sizeOf({ cloud, params }: Request, idParam: string): number {
  const asked = params.get('MaxResults');
  if (asked === undefined) return cloud.options.pageSize;
  const size = Number(asked);
  if (!Number.isInteger(size) || size < 5 || size > 1_000)
    throw invalidValue('maxResults', asked, 'Expecting a value between 5 and 1000.');
  if (list(params, idParam).length > 0)
    throw new Refusal(
      'InvalidParameterCombination',
      `The parameter ${idParam} cannot be used with the parameter maxResults`,
    );
  return Math.min(size, cloud.options.pageSize);
}

/** The API promises no order, so each list has a random one. */
function inOrder<T>({ cloud }: Request, items: T[]): T[] {
  const drawn = items.map((item) => ({ item, at: cloud.random.next() }));
  return drawn.sort((a, b) => a.at - b.at).map(({ item }) => item);
}

/** Must be the same in all requests of one list. */
function questionOf({ action, params }: Request): string {
  const rest = [...params].filter(([name]) => name !== 'NextToken' && name !== 'MaxResults');
  return `${action} ${JSON.stringify(rest)}`;
}

function tokenFor(request: Request, rest: readonly string[], filled: boolean): string | undefined {
  if (rest.length === 0) return undefined;
  const { cloud, region, nowMs } = request;
  forgetExpired(request);
  const token = Buffer.from(newId(cloud, 'page')).toString('base64');
  const empty = cloud.options.emptyPages && filled;
  const dueMs = nowMs + TOKEN_MS;
  region.tokens.set(token, { request: questionOf(request), rest, empty, dueMs });
  return token;
}

function forgetExpired({ region, nowMs }: Request): void {
  for (const [token, { dueMs }] of region.tokens) {
    if (dueMs > nowMs) return;
    region.tokens.delete(token);
  }
}

/** A token may be used again, as a retry does, until it expires. */
function pageOf(request: Request, token: string): { rest: readonly string[]; empty: boolean } {
  const known = request.region.tokens.get(token);
  if (known === undefined || known.dueMs <= request.nowMs || known.request !== questionOf(request))
    throw new Refusal('InvalidNextToken', 'The specified token is invalid or has expired.');
  return known;
}

// Filters of Describe calls: names that EC2 knows, values with `*` and `?`.

/** The values of a resource by name of filter. */
export type Facets = Readonly<Record<string, readonly string[]>>;

/** The limit for all filters of one call together. */
const MOST_VALUES = 200;

/**
 * The items that pass all filters. Unknown names are refused: EC2 does so with `route-server-id`
 * and `subnet-id` on endpoints and peers.
 */
export function filtered<T extends { readonly tags: Tags }>(
  items: readonly T[],
  params: Params,
  facetsOf: (item: T) => Facets,
  names: readonly string[],
): T[] {
  const asked = filters(params);
  checkCount(asked);
  const known = ({ name }: FilterParam): boolean =>
    name === 'tag-key' || name.startsWith('tag:') || names.includes(name);
  const bad = asked.find((filter) => !known(filter));
  if (bad !== undefined)
    throw new Refusal('InvalidParameterValue', `The filter '${bad.name}' is invalid`);
  const tests = asked.map((filter) => testOf(filter, facetsOf));
  return items.filter((item) => tests.every((test) => test(item)));
}

function checkCount(asked: readonly FilterParam[]): void {
  if (asked.reduce((sum, { values }) => sum + values.length, 0) <= MOST_VALUES) return;
  throw new Refusal(
    'FilterLimitExceeded',
    `The maximum number of filter values specified on a single call is ${MOST_VALUES}`,
  );
}

function testOf<T extends { readonly tags: Tags }>(
  { name, values }: FilterParam,
  facetsOf: (item: T) => Facets,
): (item: T) => boolean {
  const patterns = values.map(patternOf);
  const valuesOf = (item: T): readonly string[] => {
    if (name === 'tag-key') return Object.keys(item.tags);
    if (!name.startsWith('tag:')) return facetsOf(item)[name] ?? [];
    const value = item.tags[name.slice(4)];
    return value === undefined ? [] : [value];
  };
  return (item) => valuesOf(item).some((value) => patterns.some((fits) => fits.test(value)));
}

function patternOf(value: string): RegExp {
  const literal = value.replace(/[.+^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`^${literal.replaceAll('*', '.*').replaceAll('?', '.')}$`, 's');
}
