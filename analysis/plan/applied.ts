/** What was applied to an object before. An apply removes only those fields that its file omits. */
import { LAST_APPLIED } from '../../core/annotations.ts';
import { isObject, type JsonObject, listOf, parseJson, property, textOf } from '../../core/json.ts';
import { labelSelectorOf } from '../../core/kube-object.ts';
import { isDefaultSelector } from '../../core/selector.ts';

export interface Applied {
  /** The last file of a client-side apply, as kubectl and Argo CD store it. */
  readonly manifest: JsonObject;
  /** The labels, annotations and spec that Helm or a server-side apply owns. */
  readonly owned: JsonObject;
  /** The server merges the spec, and not the client. */
  readonly isServerSide: boolean;
}

/** The CRDs declare these fields of a spec atomic, so each has its owner as a whole. */
export const LABEL_SELECTORS: readonly string[] = [
  'namespaceSelector',
  'podSelector',
  'trafficSelector',
  'egressNodeSelector',
];

const HELM_RELEASE: string = 'meta.helm.sh/release-name';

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
interface Writer {
  readonly isApply: boolean;
  /** This includes programs that embed Helm, such as the helm-controller of Flux. */
  readonly isHelm: boolean;
  readonly fields: unknown;
}

/**
 * Undefined = the object does not tell. If several tools have applied it, the fields of all of them
 * count, because any of them may apply the next file.
 */
export function appliedTo(live: unknown): Applied | undefined {
  const writers = writersOf(live);
  const annotations = property(live, 'metadata', 'annotations');
  const stored = parseJson(textOf(property(annotations, LAST_APPLIED)));
  const isReleased = property(annotations, HELM_RELEASE) !== undefined;
  if (writers.length === 0 && (isReleased || !isObject(stored))) return undefined;
  if (isReleased && hidesHelmFields(writers)) return undefined;
  const appliers = writers.filter(({ isApply }) => isApply);
  // `kubectl apply --server-side` keeps the annotation, but goes by the owners.
  const isClientSide = isObject(stored) && !appliers.some(ownsManifest);
  const isServerSide = !isClientSide && appliers.some((writer) => owns(writer, 'f:spec'));
  const deployers = writers.filter(({ isApply, isHelm }) => isApply || isHelm);
  return {
    manifest: isClientSide ? stored : {},
    owned: ownedBy(deployers, live),
    isServerSide,
  };
}

function writersOf(live: unknown): readonly Writer[] {
  return listOf(property(live, 'metadata', 'managedFields'))
    .filter((entry) => property(entry, 'subresource') === undefined)
    .map((entry) => ({
      isApply: property(entry, 'operation') === 'Apply',
      isHelm: textOf(property(entry, 'manager')).includes('helm'),
      fields: property(entry, 'fieldsV1'),
    }));
}

const owns = ({ fields }: Writer, ...path: readonly string[]): boolean =>
  property(fields, ...path) !== undefined;

const ownsManifest = (writer: Writer): boolean =>
  owns(writer, 'f:metadata', 'f:annotations', `f:${LAST_APPLIED}`);

/**
 * Helm 3 owns only the values that it has changed, but removes all that its last chart had. So the
 * owners say too little if another client has created the object, or has edited a selector.
 */
function hidesHelmFields(writers: readonly Writer[]): boolean {
  if (writers.some(({ isHelm, isApply }) => isHelm && isApply)) return false;
  const hasCreated = (writer: Writer): boolean =>
    owns(writer, 'f:metadata', 'f:labels', '.') || owns(writer, 'f:spec', '.');
  const hasSelector = (writer: Writer): boolean =>
    LABEL_SELECTORS.some((key) => owns(writer, 'f:spec', `f:${key}`));
  return writers
    .filter((writer) => !writer.isHelm && !writer.isApply && !ownsManifest(writer))
    .some((writer) => hasCreated(writer) || hasSelector(writer));
}

function ownedBy(writers: readonly Writer[], live: unknown): JsonObject {
  const partAt = (...path: readonly string[]): JsonObject => {
    const sets = writers.map(({ fields }) => property(fields, ...path.map((key) => `f:${key}`)));
    return partOf(property(live, ...path), sets);
  };
  const fromFiles = (texts: JsonObject): JsonObject =>
    Object.fromEntries(Object.entries(texts).filter(([key]) => isFromFile(key)));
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
