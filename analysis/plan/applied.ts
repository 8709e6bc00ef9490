/** What the next apply removes from an object: the fields that its tool owns and its file omits. */
import { LAST_APPLIED } from '../../core/annotations.ts';
import { isObject, type JsonObject, parseJson, property, textOf } from '../../core/json.ts';
import { isOfFlux, isSkippedByFlux, reachesOnlyFlux, takenByFlux } from './flux.ts';
import { contentOf, ownedBy, owns, type Writer, writersOf } from './writers.ts';

export interface Applied {
  /** The last file of a client-side apply, as kubectl and Argo CD store it. */
  readonly manifest: JsonObject;
  /** The further labels, annotations and spec that go if the file omits them. */
  readonly owned: JsonObject;
  /** A selector of the file replaces the old one, and is not merged with it. */
  readonly replacesSelectors: boolean;
}

export type NextApply =
  | {
      readonly kind: 'Known';
      readonly applied: Applied;
      /** Absent = Flux is not expected to adopt the object. */
      readonly ifAdopted?: Applied;
    }
  /** The file is for Flux, and tells it to leave an existing object as it is. */
  | { readonly kind: 'Skipped' }
  | { readonly kind: 'Unknown'; readonly why: 'NoManagedFields' | 'HiddenByHelm' };

/** The CRDs declare these fields of a spec atomic, so each has its owner as a whole. */
export const LABEL_SELECTORS: readonly string[] = [
  'namespaceSelector',
  'podSelector',
  'trafficSelector',
  'egressNodeSelector',
];

export const ARGO_SYNC_OPTIONS: string = 'argocd.argoproj.io/sync-options';
const ARGO_TRACKING: string = 'argocd.argoproj.io/tracking-id';
const HELM_RELEASE: string = 'meta.helm.sh/release-name';

/**
 * If several tools have applied the object, the fields of all of them count, because any of them
 * may apply the next file. `hasFlux` is about the cluster. The first case that fits decides:
 *
 * 1. Flux skips the file, and no other tool is expected to get it.
 * 2. The file replaces the whole object.
 * 3. The object does not tell who owns its fields.
 * 4. Flux applies the file.
 * 5. Another tool applies the file. Flux may then still adopt the object.
 */
export function nextApplyOf(live: unknown, file: unknown, hasFlux: boolean): NextApply {
  const writers = writersOf(live);
  const fluxSkips = isSkippedByFlux(file);
  if (fluxSkips && reachesOnlyFlux(live, file, writers, hasFlux)) return { kind: 'Skipped' };
  const isForFlux = !fluxSkips && isOfFlux(live, file, writers);
  if (!isForFlux && isReplaced(live, file, writers)) {
    const applied = { manifest: {}, owned: contentOf(live), replacesSelectors: true };
    return { kind: 'Known', applied };
  }
  const mayBeAdopted = hasFlux && !fluxSkips && !isReleased(live) && !isOfArgo(live, file, writers);
  const needsWriters = isForFlux || mayBeAdopted || isReleased(live) || !storedFileOf(live);
  if (needsWriters && writers.length === 0) return { kind: 'Unknown', why: 'NoManagedFields' };
  if (isReleased(live) && hidesHelmFields(writers)) return { kind: 'Unknown', why: 'HiddenByHelm' };
  if (isForFlux) return { kind: 'Known', applied: appliedByFlux(live, file, writers) };
  const applied = appliedSoFar(live, writers);
  if (!mayBeAdopted) return { kind: 'Known', applied };
  return { kind: 'Known', applied, ifAdopted: appliedByFlux(live, file, writers) };
}

function appliedSoFar(live: unknown, writers: readonly Writer[]): Applied {
  const appliers = writers.filter(({ isApply }) => isApply);
  // `kubectl apply --server-side` keeps the annotation, but goes by the owners.
  const manifest = appliers.some(ownsManifest) ? undefined : storedFileOf(live);
  return {
    manifest: manifest ?? {},
    owned: ownedBy(deployersOf(live, writers), live),
    replacesSelectors: manifest === undefined && appliers.some((one) => owns(one, 'f:spec')),
  };
}

function appliedByFlux(live: unknown, file: unknown, writers: readonly Writer[]): Applied {
  const owners = [...deployersOf(live, writers), ...takenByFlux(live, file, writers)];
  return { ...appliedSoFar(live, writers), owned: ownedBy(owners, live), replacesSelectors: true };
}

/** The writers that remove a field of their own if their next file omits it. */
function deployersOf(live: unknown, writers: readonly Writer[]): readonly Writer[] {
  // `helm install --create-namespace` sets this label, and never writes to the namespace again.
  const hasOnlyCreated = (writer: Writer): boolean =>
    !isReleased(live) && owns(writer, 'f:metadata', 'f:labels', 'f:name');
  return writers.filter((writer) => (isHelm(writer) ? !hasOnlyCreated(writer) : writer.isApply));
}

const annotationOf = (object: unknown, key: string): string =>
  textOf(property(object, 'metadata', 'annotations', key));

function storedFileOf(live: unknown): JsonObject | undefined {
  const stored = parseJson(annotationOf(live, LAST_APPLIED));
  return isObject(stored) ? stored : undefined;
}

const ownsManifest = (writer: Writer): boolean =>
  owns(writer, 'f:metadata', 'f:annotations', `f:${LAST_APPLIED}`);

const isReleased = (live: unknown): boolean => annotationOf(live, HELM_RELEASE) !== '';

/** This includes programs that embed Helm, such as the helm-controller of Flux. */
const isHelm = ({ manager }: Writer): boolean => manager.includes('helm');

const isArgo = ({ manager }: Writer): boolean => /^argocd-(application-)?controller$/.test(manager);

const isOfArgo = (live: unknown, file: unknown, writers: readonly Writer[]): boolean =>
  writers.some(isArgo) ||
  annotationOf(live, ARGO_TRACKING) !== '' ||
  annotationOf(file, ARGO_SYNC_OPTIONS) !== '';

/** Whether the file takes the place of the object, whoever has written its fields. */
function isReplaced(live: unknown, file: unknown, writers: readonly Writer[]): boolean {
  const options = [live, file].flatMap((one) => annotationOf(one, ARGO_SYNC_OPTIONS).split(','));
  if (options.some((option) => option.trim() === 'Replace=true')) return true;
  if (isReleased(live)) return false;
  const isStored = storedFileOf(live) !== undefined;
  return writers.some((writer) => {
    // With `--save-config`, kubectl replace stores its file too.
    if (writer.manager === 'kubectl-replace') return !isStored || ownsManifest(writer);
    // In its other modes, Argo CD stores its file or applies on the server.
    return isArgo(writer) && !writer.isApply && !isStored;
  });
}

/**
 * Helm 3 owns only the values that it has changed, but removes all that its last chart had. So the
 * owners say too little if another client has created the object, or has edited a selector.
 */
function hidesHelmFields(writers: readonly Writer[]): boolean {
  if (writers.some((writer) => isHelm(writer) && writer.isApply)) return false;
  const hasCreated = (writer: Writer): boolean =>
    owns(writer, 'f:metadata', 'f:labels', '.') || owns(writer, 'f:spec', '.');
  const hasSelector = (writer: Writer): boolean =>
    LABEL_SELECTORS.some((key) => owns(writer, 'f:spec', `f:${key}`));
  return writers
    .filter((writer) => !isHelm(writer) && !writer.isApply && !ownsManifest(writer))
    .some((writer) => hasCreated(writer) || hasSelector(writer));
}
