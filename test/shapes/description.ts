/** A cloud's own description of its API, and how a call is compared with it. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ZodType } from 'zod';
import { toolCache } from '../../dev/controlplane/cache.ts';
import type { Reply, Request } from '../../dev/emulators/https.ts';

export interface Method {
  readonly id: string;
  readonly verb: string;
  readonly path: RegExp;
  readonly query: ZodType;
  readonly body: ZodType;
  /** Undefined = the method has no such status. */
  reply(status: number): ZodType | undefined;
}

export interface Exchange {
  readonly request: Request;
  readonly reply: Reply;
}

export const methodOf = (
  methods: readonly Method[],
  { method, url }: Request,
): Method | undefined =>
  methods.find(({ verb, path }) => verb === method && path.test(new URL(url).pathname));

/** Each difference once, as a sentence. */
export function differences(methods: readonly Method[], exchanges: readonly Exchange[]): string[] {
  const found = exchanges.flatMap(({ request, reply }) => {
    const { pathname, searchParams } = new URL(request.url);
    const method = methodOf(methods, request);
    if (method === undefined) return [`no method is ${request.method} ${pathname}`];
    const expected = method.reply(reply.status);
    if (expected === undefined) return [`${method.id} has no status ${reply.status}`];
    return [
      ...issues(`${method.id} query`, method.query, Object.fromEntries(searchParams)),
      ...issues(`${method.id} request`, method.body, request.body),
      ...issues(`${method.id} reply`, expected, reply.body),
    ];
  });
  return [...new Set(found)];
}

const issues = (what: string, schema: ZodType, value: unknown): string[] =>
  (schema.safeParse(value).error?.issues ?? []).map(
    ({ path, message }) => `${[what, ...path].join('.')}: ${message}`,
  );

type Run = (program: string, ...args: readonly string[]) => unknown;

/** The folder of a package in the cache. The first time, `fetch` runs commands that fill it. */
export function cached(name: string, fetch: (run: Run) => void): string {
  const folder = join(toolCache(), name);
  if (existsSync(folder)) return folder;
  mkdirSync(toolCache(), { recursive: true });
  const cwd = mkdtempSync(`${folder}.`);
  try {
    fetch((program, ...args) => execFileSync(program, args, { cwd, stdio: 'pipe' }));
    renameSync(cwd, folder);
    return folder;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
