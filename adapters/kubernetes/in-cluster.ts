/** The Kubernetes API for a pod: from its environment and its service account. */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import type { Authorization, ClusterOptions } from './options.ts';

const mounted = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Undefined outside a pod. @throws when the files of the service account are missing. */
export function inCluster(
  env: Readonly<Record<string, string | undefined>> = process.env,
  files: string = mounted,
): ClusterOptions | undefined {
  const host = env['KUBERNETES_SERVICE_HOST'];
  const port = env['KUBERNETES_SERVICE_PORT'];
  if (!host || !port) return undefined;
  const readCa = (): string => readFileSync(join(files, 'ca.crt'), 'utf8');
  return {
    server: `https://${isIPv6(host) ? `[${host}]` : host}:${port}`,
    ca: readCa(),
    readCa,
    authorization: tokenFile(join(files, 'token')),
  };
}

/** The namespace of the pod. */
export const podNamespace = (files: string = mounted): string =>
  readFileSync(join(files, 'namespace'), 'utf8').trim();

/** As often as client-go; a projected token is replaced long before it ends. */
const maxAgeMs = 60_000;

/**
 * Read again after a minute, and when the server refused the last token. While the file cannot be
 * read, the last token is used; without one this throws.
 */
export function tokenFile(path: string, keptMs = maxAgeMs): Authorization {
  return remembered(async () => `Bearer ${(await readFile(path, 'utf8')).trim()}`, keptMs);
}

/** An authorization that takes time, such as one from a plugin, is kept for a minute. */
export function remembered(
  find: () => Promise<string | undefined>,
  keptMs = maxAgeMs,
): Authorization {
  let last: { readonly value: string | undefined; readonly atMs: number } | undefined;
  return async (fresh) => {
    if (last !== undefined && !fresh && performance.now() - last.atMs < keptMs) return last.value;
    try {
      last = { value: await find(), atMs: performance.now() };
    } catch (error) {
      if (last === undefined) throw error;
    }
    return last.value;
  };
}
