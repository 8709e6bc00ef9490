/** The objects in a dump, a must-gather or a support bundle. */
import { parseYamlDocuments, placeText, YamlError } from '../../../adapters/yaml.ts';
import { isToken } from '../../../core/events/subject.ts';
import { isObject, type JsonObject, listOf, property, textOf } from '../../../core/json.ts';
import { kinds } from '../../../core/kinds.ts';
import { parseTimeMs, textsOf } from '../../../core/kube-object.ts';
import { cut } from '../../../core/limits.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { readSelector } from '../../../core/selector.ts';
import { count } from '../../../core/sentences.ts';
import { exit, Failure } from '../failure.ts';
import { type Entry, entriesOf } from '../files/entries.ts';
import { problemsOf } from '../files/validate.ts';
import { interrupted } from '../read.ts';
import type { Terminal } from '../terminal.ts';
import { FRR_NAMESPACES, resourceOf, resources, roleOf } from './layout.ts';
import type { Listing, Objects } from './objects.ts';

const MOST_NOTES = 10;
/** Of all files that are parsed. */
const MOST_MIB = 1_024;

let last: { readonly terminal: Terminal; readonly objects: Promise<Objects> } | undefined;

/**
 * A command reads its files once, because a pipe cannot be read again. `namespace` is the one that
 * the question is about. Throws Failure 64 if nothing can be used.
 */
export function dumpedObjects(
  path: string,
  terminal: Terminal,
  namespace: string,
): Promise<Objects> {
  if (last?.terminal !== terminal) last = { terminal, objects: read(path, terminal, namespace) };
  return last.objects;
}

async function read(
  path: string,
  { signal, nowMs, env }: Terminal,
  namespace: string,
): Promise<Objects> {
  const dumps = { gathered: new Dump(), loose: new Dump() };
  const podsIn = [namespace, env['SLUICE_FRR_NAMESPACE'] ?? '', ...FRR_NAMESPACES];
  const broken: string[] = [];
  // A must-gather has other files too, such as metrics and the state of etcd.
  let isMustGather = false;
  try {
    for await (const entry of entriesOf(path)) {
      if (signal.aborted) break;
      isMustGather ||= entry.name.includes('cluster-scoped-resources/');
      const role = roleOf(entry.name, podsIn);
      if (role === 'gathered' || (role === 'loose' && !isMustGather)) await dumps[role].add(entry);
    }
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    broken.push(error.message);
  }
  if (signal.aborted) throw interrupted();
  const used = isMustGather ? [dumps.gathered] : [dumps.loose, dumps.gathered];
  const notes = [...broken, ...used.flatMap((one) => one.notes)];
  if (used.every(({ found }) => found.size === 0))
    throw new Failure(exit.usage, notes[0] ?? `${path} has no nodes and no EgressIPs`);
  const more = notes.length - MOST_NOTES;
  const all = used.flatMap(({ found }) => [...found.values()].flatMap((one) => [...one.values()]));
  return {
    place: path === '-' ? 'the standard input' : path,
    atMs: Math.min(nowMs(), all.reduce((ms, one) => Math.max(ms, lastChangeMs(one)), 0) || nowMs()),
    isLive: false,
    notes: [
      ...notes.slice(0, MOST_NOTES),
      ...(more > 0 ? [`${count(more, 'more part')} unread`] : []),
    ],
    list: async (collection) => listing(used, dumps.loose, collection, namespace),
    get: async (at) => {
      const { resource, key } = placeOf(at);
      return used.map(({ found }) => found.get(resource)?.get(key)).find(Boolean);
    },
    close: async () => {},
  };
}

function listing(used: readonly Dump[], loose: Dump, collection: string, asked: string): Listing {
  const { resource, namespace, query } = placeOf(collection);
  if (used.some(({ absent }) => absent.has(resource))) return 'absent';
  const lists = used.flatMap(({ found }) => found.get(resource) ?? []);
  const byKey = new Map(lists.flatMap((one) => [...one]));
  const objects = [...byKey].flatMap(([key, one]) =>
    namespace === '' || key.startsWith(`${namespace}/`) ? one : [],
  );
  if (lists.length === 0 || (objects.length === 0 && byKey.size > 0))
    return { unknown: 'not in the files' };
  const isPartial =
    resource === 'core/namespaces' && !(used.includes(loose) && loose.found.has(resource));
  if (isPartial && !byKey.has(`/${asked}`)) return { unknown: 'only some are in the files' };
  const selector = readSelector(new URLSearchParams(query).get('labelSelector') ?? '');
  return objects.filter(
    (one) => selector?.matches(textsOf(property(one.metadata, 'labels'))) ?? true,
  );
}

/** The parts of a path of the API server. `key` is `NAMESPACE/NAME`. */
function placeOf(path: string): Record<'resource' | 'namespace' | 'key' | 'query', string> {
  const [, group = 'core', rest = ''] = /^\/(?:api|apis\/([^/]+))\/[^/]+(.*)$/.exec(path) ?? [];
  const [, namespace = '', plural = '', name = '', query = ''] =
    /^(?:\/namespaces\/([^/]+)(?=\/))?\/([^/?]+)\/?([^?]*)\??(.*)$/.exec(rest) ?? [];
  return { resource: `${group}/${plural}`, namespace, key: `${namespace}/${name}`, query };
}

/** The latest of these times stands for the time of the dump. */
const lastChangeMs = ({ metadata, spec, status }: KubeObject): number =>
  listOf(property(status, 'conditions'))
    .flatMap((one) => [property(one, 'lastHeartbeatTime'), property(one, 'lastTransitionTime')])
    .concat(property(metadata, 'creationTimestamp'), property(spec, 'renewTime'))
    .reduce((ms: number, time) => Math.max(ms, parseTimeMs(time)), 0);

class Dump {
  /** By resource, and by `NAMESPACE/NAME`. A typed list without items gives an empty entry. */
  readonly found = new Map<string, Map<string, KubeObject>>();
  /** The resources that the cluster of a support bundle did not serve. */
  readonly absent = new Set<string>();
  readonly notes: string[] = [];
  #length = 0;

  async add({ file, read: text }: Entry): Promise<void> {
    try {
      const whole = await text();
      this.#length += whole.length;
      if (this.#length > MOST_MIB * 2 ** 20)
        throw new Failure(
          exit.usage,
          `${file} is left out: the files have more than ${MOST_MIB} MiB`,
        );
      for (const { value } of parseYamlDocuments(whole, { file, rules: 'kubectl' }))
        this.#addValue(value, file);
    } catch (error) {
      if (error instanceof YamlError)
        this.notes.push(`cannot read ${placeText(error.position)} (${error.message})`);
      else if (error instanceof Failure) this.notes.push(error.message);
      else throw error;
    }
  }

  /** The API server leaves kind and version out of the items of a NodeList. */
  #addValue(value: unknown, file: string, outer: JsonObject = {}): void {
    if (Array.isArray(value)) return value.forEach((one) => this.#addValue(one, file, outer));
    if (!isObject(value))
      return void this.notes.push(
        `${file} has something else than objects; use kubectl get -o yaml`,
      );
    if (typeof value['notServed'] === 'string')
      this.absent.add(placeOf(value['notServed']).resource);
    const [apiVersion = '', given = ''] = ['apiVersion', 'kind'].map((key) =>
      textOf(value[key] ?? outer[key]),
    );
    const kind = given.replace(/List$/, '');
    const resource = resourceOf(
      apiVersion,
      kind.toLowerCase().replace(/y$/, 'ie').replace(/s?$/, 's'),
    );
    if (resources.has(resource) && !this.found.has(resource)) this.found.set(resource, new Map());
    if (Object.hasOwn(value, 'items'))
      return this.#addValue(listOf(value['items']), file, { apiVersion, kind });
    const known = this.found.get(resource);
    if (known !== undefined) return this.#addObject(known, kind, value, file);
    if (kind === '' ? Object.hasOwn(value, 'metadata') : /^(node|egressip)s?$/i.test(kind))
      this.notes.push(`${file} has an object with a wrong kind or apiVersion, which is left out`);
  }

  #addObject(known: Map<string, KubeObject>, kind: string, object: JsonObject, file: string): void {
    const given = isObject(object['metadata']) ? object['metadata'] : {};
    const [name = '', uid = ''] = ['name', 'uid'].map((key) => textOf(given[key]));
    const isNamespaced = !/^(Node|Namespace|EgressIP)$/.test(kind);
    const key = `${isNamespaced ? textOf(given['namespace']) : ''}/${name}`;
    const problem =
      whyInvalid(kind, object, uid !== '') ?? (isToken(name) ? undefined : 'it needs a valid name');
    const title = `${kind} ${cut(name, 253)} in ${file}`;
    if (problem !== undefined) return void this.notes.push(`${title} is left out: ${problem}`);
    // The API server sets the label with the name.
    const labels = kind === 'Namespace' && {
      labels: { ...textsOf(given['labels']), 'kubernetes.io/metadata.name': name },
    };
    const resourceVersion = String(Number(given['resourceVersion']) || 0);
    const metadata = { ...given, ...labels, name, uid: uid || key, resourceVersion };
    const other = known.get(key)?.metadata;
    if (other !== undefined && other.uid !== metadata.uid)
      this.notes.push(`${title} has the name of another one; do the files mix two clusters?`);
    if (Number(resourceVersion) >= Number(other?.resourceVersion ?? 0))
      known.set(key, { ...object, metadata });
  }
}

/** What a server has stored was valid for its own CRD, so only the types of its values count. */
function whyInvalid(kind: string, object: JsonObject, isStored: boolean): string | undefined {
  const problems = Object.hasOwn(kinds, kind) ? problemsOf(kind, object) : [];
  return problems.find(({ isWrongType }) => isWrongType || !isStored)?.message;
}
