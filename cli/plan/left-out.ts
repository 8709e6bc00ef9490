/** The parts of the files that could change the result, but that a plan does not judge. */
import { dirname, resolve, sep } from 'node:path';
import {
  changesHandWritten,
  handWrittenKinds,
  placeOfHandWritten,
  skipsHandWritten,
} from '../../analysis/plan.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { list } from '../../core/sentences.ts';
import { shellWord } from '../../core/shell.ts';
import { valuesNameEgressIP } from './chart-values.ts';
import { type Files, planned, titleOf } from './file.ts';
import { keyOf, type ReadLive } from './live.ts';
import { managedNamespaceOf } from './managed-namespace.ts';

type Other = Files['others'][number];

const watched: readonly string[] = [...planned, ...handWrittenKinds];
const inText = new RegExp(`\\bkind"?: *["']?(${watched.join('|')})\\b`);

/** These fields of a kustomization leave our kinds as they are. */
const harmless: ReadonlySet<string> = new Set([
  'apiVersion',
  'kind',
  'metadata',
  'resources',
  'images',
  'replicas',
  'configMapGenerator',
  'secretGenerator',
  'generatorOptions',
  'sortOptions',
]);

interface LeftOut {
  /** A sentence each. */
  readonly gaps: readonly string[];
  /** The hand-written BGP objects whose changed files Flux skips: `frrconfiguration/uplink`. */
  readonly skipped: readonly string[];
}

/** `read` are the names of the files. */
export async function leftOut(
  snapshot: Snapshot,
  { others }: Files,
  read: readonly string[],
  readLive?: ReadLive,
): Promise<LeftOut> {
  const paths = read.map((file) => resolve(file));
  const places = others.map(({ kind, object }) => placeOfHandWritten(snapshot, kind, object));
  const wanted = places.filter((place) => place !== undefined);
  const found = wanted.length === 0 ? undefined : await readLive?.(wanted);
  const skipped: string[] = [];
  const gaps = others.flatMap((other, index) => {
    const title = `${other.kind} in ${other.file} is left out`;
    const place = places[index];
    const live = place && found?.get(keyOf(place));
    const isUnread = place && !live && snapshot.knows('components');
    const hint = isUnread ? '; if it is unchanged, use a kubeconfig that may read it' : '';
    if (changesHandWritten(snapshot, other.kind, other.object, live)) {
      if (!place || !skipsHandWritten(snapshot, place.kind, other.object, live))
        return `${title}: a plan cannot judge hand-written BGP${hint}`;
      skipped.push(titleOf(place));
    }
    const problem = managedNamespaceOf(other)?.problem;
    if (problem !== undefined) return `${title}: its namespace is invalid: ${problem}`;
    const command = renderingOf(other, paths);
    return command === undefined ? [] : `${title}; ${command}`;
  });
  return { gaps, skipped };
}

const MAX_NAMED_SKIPS: number = 20;

export const skippedText = (objects: readonly string[]): string =>
  `not judged: ${list(objects, MAX_NAMED_SKIPS)}. ` +
  'Flux skips such a file, but kubectl applies it. ' +
  "Before you use kubectl, plan a copy without Flux's setting ssa or reconcile";

/** How to get the objects that this one stands for; undefined = none of them is ours. */
function renderingOf(other: Other, paths: readonly string[]): string | undefined {
  const { kind, apiVersion, object, file } = other;
  const render = (command: string): string => `render it: ${command} | sluice plan -f -`;
  if (apiVersion.startsWith('kustomize.config.k8s.io/'))
    return isPlain(other, paths)
      ? undefined
      : render(`kubectl kustomize ${shellWord(dirname(file))}`);
  if (apiVersion.startsWith('kustomize.toolkit.fluxcd.io/')) {
    const alters = ['patches', 'postBuild', 'components'].some((key) =>
      property(object, 'spec', key),
    );
    return alters ? render('flux build kustomization NAME --path FOLDER') : undefined;
  }
  if (valuesNameEgressIP(kind, object)) return render('helm template CHART --values VALUES');
  const { metadata: _, ...content } = object;
  if (!wrapsOurs(Object.values(content))) return undefined;
  if (kind === 'Template') return render(`oc process --local -f ${shellWord(file)}`);
  if (apiVersion.startsWith('policy.open-cluster-management.io/'))
    return 'render it with policytools template-resolver, and plan each objectDefinition';
  return 'render the objects that it contains, and plan those';
}

/** Whether a kustomization only lists files that were read. */
function isPlain({ object, file }: Other, paths: readonly string[]): boolean {
  const isRead = (resource: unknown): boolean => {
    const wanted = resolve(dirname(file), textOf(resource));
    return paths.some((path) => path === wanted || path.startsWith(wanted + sep));
  };
  return (
    Object.keys(object).every((key) => harmless.has(key)) &&
    listOf(object['resources']).every(isRead)
  );
}

/** A reference has a kind too, but no content. Aliases of YAML may repeat a value many times. */
function wrapsOurs(values: readonly unknown[]): boolean {
  const seen = new Set(values);
  for (const value of seen) {
    if (typeof value === 'string' && inText.test(value) && value.includes('metadata')) return true;
    if (typeof value !== 'object' || value === null) continue;
    const hasContent = ['metadata', 'spec', 'data'].some((key) => key in value);
    if (hasContent && watched.includes(textOf(property(value, 'kind')))) return true;
    for (const inner of Object.values(value)) seen.add(inner);
  }
  return false;
}
