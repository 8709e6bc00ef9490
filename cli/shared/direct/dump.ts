/** The objects in a dump, a must-gather or a support bundle. */
import { listOf, property } from '../../../core/json.ts';
import { namespaceNameOf, parseTimeMs, textsOf, writeTimesOf } from '../../../core/kube-object.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { readSelector } from '../../../core/selector.ts';
import { count } from '../../../core/sentences.ts';
import { exit, Failure } from '../failure.ts';
import { interrupted } from '../read.ts';
import type { Terminal } from '../terminal.ts';
import { DUMP_ADVICE } from './advice.ts';
import { FRR_NAMESPACES, placeOf } from './layout.ts';
import { EGRESSIP_RESOURCE, type Merged, merge, NODE_RESOURCE } from './merge.ts';
import type { Listing, Objects } from './objects.ts';
import type { Source } from './source.ts';
import { SourceReader } from './sources.ts';

const MOST_NOTES = 10;

let last: { readonly terminal: Terminal; readonly objects: Promise<Objects> } | undefined;

/**
 * A command reads its files once, because a pipe cannot be read again. `namespace` is the one that
 * the question is about. Throws Failure 64 if nothing can be used.
 */
export function dumpedObjects(
  paths: readonly string[],
  terminal: Terminal,
  namespace: string,
): Promise<Objects> {
  if (last?.terminal !== terminal) last = { terminal, objects: read(paths, terminal, namespace) };
  return last.objects;
}

async function read(
  paths: readonly string[],
  { signal, nowMs, env }: Terminal,
  namespace: string,
): Promise<Objects> {
  const reader = new SourceReader([
    namespace,
    env['SLUICE_FRR_NAMESPACE'] ?? '',
    ...FRR_NAMESPACES,
  ]);
  let sources: readonly Source[] = [];
  for (const path of paths) sources = sources.concat(await reader.read(path, signal));
  if (signal.aborted) throw interrupted();
  const place = paths.map((path) => (path === '-' ? 'the standard input' : path)).join(', ');
  const parts = sources.flatMap((source) => source.parts);
  const { found, doubts } = merge(parts);
  const gaps = [...doubts, ...sources.flatMap((source) => [...source.gaps])];
  // A cluster whose nodes were all left out is not one without nodes.
  if (gaps.length > 0 && found.get(NODE_RESOURCE)?.size === 0) found.delete(NODE_RESOURCE);
  if (found.size === 0)
    throw new Failure(exit.usage, gaps[0] ?? `${place} has no nodes and no EgressIPs`, DUMP_ADVICE);
  const otherKinds = new Set(sources.flatMap((source) => [...source.otherKinds]));
  const notes: string[] = [];
  const gather = parts.find((part) => part.form === 'gathered' && part.found.has(NODE_RESOURCE));
  const isDamaged = sources.some(
    (source) => source.gaps.size > 0 && (!source.isForeign || source.parts[0] === gather),
  );
  // A tree without the operator's Network may come from `oc adm inspect nodes`.
  const isMustGather = gather?.found.has('operator.openshift.io/networks') === true;
  if (gather !== undefined && !found.has(EGRESSIP_RESOURCE) && !isDamaged) {
    found.set(EGRESSIP_RESOURCE, new Map());
    if (isMustGather) notes.push('this must-gather has no EgressIP');
    else gaps.push('this must-gather has no EgressIP, but may be partial; see: oc get egressips');
  }
  const objectsOf = (resource: string): readonly KubeObject[] =>
    [...(found.get(resource)?.values() ?? [])].map(({ object }) => object);
  const objects = {
    nodes: objectsOf(NODE_RESOURCE),
    egressIPs: objectsOf(EGRESSIP_RESOURCE),
    namespaces: objectsOf('core/namespaces'),
    pods: objectsOf('core/pods'),
  };
  // A list of kubectl does not show whether names or labels have narrowed it.
  const gathered = gather?.found.get(EGRESSIP_RESOURCE) ?? [];
  const hasAllEgressIPs = isMustGather && !isDamaged && gathered.length >= objects.egressIPs.length;
  const hasAllPods = !isDamaged && parts.some(spansNamespaces);
  const { copies, ...unread } = reader.databases.of(
    objects.nodes.map(({ metadata }) => metadata.name),
  );
  gaps.push(...unread.gaps);
  notes.push(...unread.notes);
  const more = gaps.length - MOST_NOTES;
  const all = [...found.values()].flatMap((known) => [...known.values()]);
  const lastMs = all.reduce((ms, { object }) => Math.max(ms, lastChangeMs(object)), 0);
  const atMs = Math.min(nowMs(), lastMs || nowMs());
  const period = { fromMs: Math.min(reader.startMs, atMs), atMs };
  return {
    place,
    atMs,
    ...(copies.length > 0 && {
      northbound: { copies, objects, period, hasAllEgressIPs, hasAllPods },
    }),
    pods: objects.pods,
    isLive: false,
    unusedKinds: [...otherKinds],
    hasGaps: gaps.length > 0,
    notes: [
      ...gaps.slice(0, MOST_NOTES),
      ...(more > 0 ? [`${count(more, 'more part')} unread`] : []),
      ...notes,
    ],
    list: async (collection) => listing(sources, found, collection, namespace),
    get: async (at) => {
      const { resource, key } = placeOf(at);
      return found.get(resource)?.get(key)?.object;
    },
    close: async () => {},
  };
}

/** Only `-A` gives a list with the pods of several namespaces. */
function spansNamespaces({ form, found }: Source['parts'][number]): boolean {
  const pods = found.get('core/pods') ?? [];
  return form === 'list' && new Set(pods.map(({ object }) => namespaceNameOf(object))).size > 1;
}

/** Beside a must-gather, a file may add single namespaces. A list of all has kube-system. */
function hasAllNamespaces(sources: readonly Source[]): boolean {
  const parts = sources.flatMap((source) => source.parts);
  const isGathered = parts.some(
    ({ form, found }) => form === 'gathered' && found.has(NODE_RESOURCE),
  );
  return parts.some(({ form, found }) => {
    const namespaces = found.get('core/namespaces');
    if (form === 'gathered' || namespaces === undefined) return false;
    return !isGathered || namespaces.some(({ key }) => key === '/kube-system');
  });
}

function listing(
  sources: readonly Source[],
  found: Merged['found'],
  collection: string,
  asked: string,
): Listing {
  const { resource, namespace, query } = placeOf(collection);
  const byKey = found.get(resource);
  if (byKey === undefined)
    return sources.some(({ absent }) => absent.has(resource))
      ? 'absent'
      : { unknown: 'not in the files' };
  const objects = [...byKey.values()].flatMap(({ key, object }) =>
    namespace === '' || key.startsWith(`${namespace}/`) ? object : [],
  );
  if (objects.length === 0 && byKey.size > 0) return { unknown: 'not in the files' };
  const isPartial = resource === 'core/namespaces' && !hasAllNamespaces(sources);
  if (isPartial && !byKey.has(`/${asked}`)) return { unknown: 'only some are in the files' };
  const selector = readSelector(new URLSearchParams(query).get('labelSelector') ?? '');
  return objects.filter(
    (one) => selector?.matches(textsOf(property(one.metadata, 'labels'))) ?? true,
  );
}

/** The latest of these times stands for the time of the dump. */
const lastChangeMs = ({ metadata, spec, status }: KubeObject): number =>
  listOf(property(status, 'conditions'))
    .flatMap((one) => [property(one, 'lastHeartbeatTime'), property(one, 'lastTransitionTime')])
    .concat(property(metadata, 'creationTimestamp'), property(spec, 'renewTime'))
    // A tenant can set any time in the objects of a namespace.
    .concat(property(metadata, 'namespace') ? [] : writeTimesOf(metadata))
    .reduce((ms: number, time) => Math.max(ms, parseTimeMs(time)), 0);
