/** Who has written which fields of an object, as `metadata.managedFields` says. */
import { isObject, type JsonObject, listOf, property, textOf } from '../../core/json.ts';
import { labelSelectorOf } from '../../core/kube-object.ts';
import { isDefaultSelector } from '../../core/selector.ts';

/** Tools and controllers write the keys that begin so, and no file needs to have them. */
const ADDED_BY_TOOLS: readonly string[] = [
  'app.kubernetes.io/managed-by',
  'meta.helm.sh/',
  'helm.toolkit.fluxcd.io/',
  'kustomize.toolkit.fluxcd.io/name',
  'argocd.argoproj.io/instance',
  'k8s.ovn.org/host-cidrs',
  'k8s.ovn.org/node-',
];

const isFromFile = (key: string): boolean => !ADDED_BY_TOOLS.some((start) => key.startsWith(start));

/** An entry of `metadata.managedFields`. */
export interface Writer {
  readonly manager: string;
  readonly isApply: boolean;
  readonly fields: unknown;
}

/** Empty = the object does not tell. Some exports keep the entries, but drop their content. */
export function writersOf(live: unknown): readonly Writer[] {
  const writers = listOf(property(live, 'metadata', 'managedFields'))
    .filter((entry) => property(entry, 'subresource') === undefined)
    .map((entry) => ({
      manager: textOf(property(entry, 'manager')),
      isApply: property(entry, 'operation') === 'Apply',
      fields: property(entry, 'fieldsV1'),
    }));
  const hasContent = ({ fields }: Writer): boolean =>
    isObject(fields) && Object.keys(fields).length > 0;
  return writers.every(hasContent) ? writers : [];
}

export const owns = ({ fields }: Writer, ...path: readonly string[]): boolean =>
  property(fields, ...path) !== undefined;

/** All labels and annotations that a file can have, and the spec. */
export function contentOf(live: unknown): JsonObject {
  const metadata = {
    labels: fromFiles(property(live, 'metadata', 'labels')),
    annotations: fromFiles(property(live, 'metadata', 'annotations')),
  };
  return { metadata, spec: property(live, 'spec') };
}

const fromFiles = (texts: unknown): JsonObject =>
  Object.fromEntries(
    Object.entries(isObject(texts) ? texts : {}).filter(([key]) => isFromFile(key)),
  );

/** The part of that content which any of the writers owns. */
export function ownedBy(writers: readonly Writer[], live: unknown): JsonObject {
  const partAt = (...path: readonly string[]): JsonObject => {
    const sets = writers.map(({ fields }) => property(fields, ...path.map((key) => `f:${key}`)));
    return partOf(property(live, ...path), sets);
  };
  const metadata = {
    labels: fromFiles(partAt('metadata', 'labels')),
    annotations: fromFiles(partAt('metadata', 'annotations')),
  };
  const isSelectorApplied = writers.some(
    (writer) => writer.isApply && owns(writer, 'f:spec', 'f:egressNodeSelector'),
  );
  const spec = partAt('spec');
  return { metadata, spec: isSelectorApplied ? spec : withoutDefaultSelector(spec) };
}

/** `sets` are in the format FieldsV1, in which an empty set stands for the whole value. */
function partOf(value: unknown, sets: readonly unknown[]): JsonObject {
  const entries = Object.entries(isObject(value) ? value : {}).flatMap(([key, inner]) => {
    const own = sets.map((set) => property(set, `f:${key}`)).filter(isObject);
    if (own.length === 0) return [];
    const isWhole = !isObject(inner) || own.some((set) => Object.keys(set).length === 0);
    return [[key, isWhole ? inner : partOf(inner, own)] as const];
  });
  return Object.fromEntries(entries);
}

/** Helm 3 also owns the default that the server has added, but its patches leave that in place. */
function withoutDefaultSelector(spec: JsonObject): JsonObject {
  const selector = spec['egressNodeSelector'];
  if (!isObject(selector)) return spec;
  const { matchExpressions, ...given } = selector;
  const hasDefault = isDefaultSelector(labelSelectorOf({ matchExpressions }));
  return hasDefault ? { ...spec, egressNodeSelector: given } : spec;
}
