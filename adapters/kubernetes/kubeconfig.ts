/** The Kubernetes API of a kubeconfig, with its contexts and plugins. */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { isObject, type JsonObject, listOf, property, textOf } from '../../core/json.ts';
import { parseYaml } from '../yaml.ts';
import { execPlugin, headerOfProvider } from './exec-plugin.ts';
import { remembered } from './in-cluster.ts';
import type { ClusterOptions } from './options.ts';

/** The cluster of a context, and its namespace, if it names one. */
export interface Kubeconfig extends ClusterOptions {
  readonly context: string;
  readonly namespace: string;
}

/** A section of a kubeconfig by name; paths are absolute. */
type Named = ReadonlyMap<string, JsonObject>;

interface Merged {
  readonly clusters: Named;
  readonly users: Named;
  readonly contexts: Named;
  readonly current: string;
}

/** The files that kubectl would read: `$KUBECONFIG`, several joined by `:`, or `~/.kube/config`. */
export function kubeconfigFiles(given = process.env['KUBECONFIG'] ?? ''): readonly string[] {
  const files = given.split(delimiter).filter((file) => file !== '');
  const all = files.length > 0 ? files : [join(homedir(), '.kube', 'config')];
  return all.filter((file) => existsSync(file));
}

/**
 * Reads `file`, or without one those of `kubeconfigFiles`. Throws when there is no such file or
 * context, it has no cluster, or it asks for a proxy.
 */
export async function kubeconfig(file?: string, context?: string): Promise<Kubeconfig> {
  const merged = mergedOf(file === undefined ? kubeconfigFiles() : file.split(delimiter));
  const name = context ?? merged.current;
  const chosen = merged.contexts.get(name);
  if (chosen === undefined && name !== '') throw new Error(noContext(name, merged.contexts));
  const cluster = merged.clusters.get(textOf(property(chosen, 'cluster')));
  if (cluster === undefined) throw new Error('the kubeconfig has no cluster');
  const proxy = textOf(cluster['proxy-url']);
  if (proxy !== '') throw new Error(`a proxy (${proxy}) is not supported`);
  const user = merged.users.get(textOf(property(chosen, 'user'))) ?? {};
  return {
    context: name,
    namespace: textOf(property(chosen, 'namespace')),
    server: textOf(cluster['server']),
    ca: pem(cluster, 'certificate-authority'),
    readCa: () => pem(cluster, 'certificate-authority'),
    serverName: textOf(cluster['tls-server-name']) || undefined,
    insecure: cluster['insecure-skip-tls-verify'] === true,
    ...(await identityOf(user, cluster)),
  };
}

const noContext = (name: string, contexts: Named): string =>
  `the kubeconfig has no context ${name}; it has ${[...contexts.keys()].join(', ') || 'none'}`;

/** As kubectl does it: of two sections with one name, the first counts. */
function mergedOf(files: readonly string[]): Merged {
  const sections = { clusters: new Map(), users: new Map(), contexts: new Map() };
  let current = '';
  for (const file of files) {
    const content = parseYaml(readFileSync(file, 'utf8'));
    current ||= textOf(property(content, 'current-context'));
    for (const [section, named] of Object.entries(sections))
      for (const entry of listOf(property(content, section))) {
        const name = textOf(property(entry, 'name'));
        const value = property(entry, section.slice(0, -1));
        if (!named.has(name) && isObject(value)) named.set(name, located(value, dirname(file)));
      }
  }
  return { ...sections, current };
}

const paths = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile'];

/** Paths are relative to the file that contains them. */
function located(section: JsonObject, folder: string): JsonObject {
  const found = paths.filter((key) => textOf(section[key]) !== '');
  const absolute = found.map((key) => [key, resolve(folder, textOf(section[key]))]);
  return { ...section, ...Object.fromEntries(absolute) };
}

/** The data itself, or the content of the file. */
function pem(section: JsonObject, key: string): string | undefined {
  const data = textOf(section[`${key}-data`]);
  if (data !== '') return Buffer.from(data, 'base64').toString('utf8');
  const file = textOf(section[key]);
  return file === '' ? undefined : readFileSync(file, 'utf8');
}

type Identity = Pick<ClusterOptions, 'cert' | 'key' | 'authorization'>;

async function identityOf(user: JsonObject, cluster: JsonObject): Promise<Identity> {
  const own = { cert: pem(user, 'client-certificate'), key: pem(user, 'client-key') };
  if (!isObject(user['exec']))
    return { ...own, authorization: remembered(async () => headerOf(user)) };
  const plugin = execPlugin(user['exec'], cluster);
  // It may return a certificate, which the connection needs from the start.
  const { cert = own.cert, key = own.key } = await plugin(false);
  const authorization = async (fresh: boolean): Promise<string | undefined> => {
    const { token } = await plugin(fresh);
    return token === undefined ? undefined : `Bearer ${token}`;
  };
  return { cert, key, authorization };
}

async function headerOf(user: JsonObject): Promise<string | undefined> {
  const file = textOf(user['tokenFile']);
  const token = file === '' ? textOf(user['token']) : readFileSync(file, 'utf8').trim();
  if (token !== '') return `Bearer ${token}`;
  if (isObject(user['auth-provider'])) return headerOfProvider(user['auth-provider']);
  const name = textOf(user['username']);
  if (name === '') return undefined;
  return `Basic ${Buffer.from(`${name}:${textOf(user['password'])}`).toString('base64')}`;
}
