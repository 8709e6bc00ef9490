/** The rules by which the kustomize-controller of Flux applies an object. */
import { property, textOf } from '../../core/json.ts';
import type { Snapshot } from '../snapshot.ts';
import { owns, type Writer } from './writers.ts';

const MANAGER: string = 'kustomize-controller';
/** Flux adds this label to all that it applies, and so does `flux build`. */
const KUSTOMIZATION: string = 'kustomize.toolkit.fluxcd.io/name';
const POLICY: string = 'kustomize.toolkit.fluxcd.io/ssa';
const RECONCILE: string = 'kustomize.toolkit.fluxcd.io/reconcile';

/** Flux reads its settings from both places. */
const PLACES: readonly string[] = ['labels', 'annotations'];

/** Flux ignores the case of a value. */
const settingsOf = (object: unknown, key: string): readonly string[] =>
  PLACES.map((place) => textOf(property(object, 'metadata', place, key)).toLowerCase());

const hasSetting = (object: unknown, key: string): boolean =>
  settingsOf(object, key).some((value) => value !== '');

/** The namespace of Flux shows it before Flux has applied anything. */
export function usesFlux(snapshot: Snapshot): boolean {
  for (const { event } of snapshot) {
    if (event.kind === 'NodeObserved' && KUSTOMIZATION in event.node.labels) return true;
    if (event.kind !== 'NamespaceLabelsObserved') continue;
    const { name, labels } = event.namespace;
    if (name === 'flux-system' || labels['app.kubernetes.io/part-of'] === 'flux') return true;
    if (KUSTOMIZATION in labels) return true;
  }
  return false;
}

const isAppliedByFlux = (live: unknown, writers: readonly Writer[]): boolean =>
  writers.some(({ manager }) => manager === MANAGER) || hasSetting(live, KUSTOMIZATION);

/** Whether Flux has applied the object, or the file is meant for Flux. */
export const isOfFlux = (live: unknown, file: unknown, writers: readonly Writer[]): boolean =>
  isAppliedByFlux(live, writers) || hasSetting(file, KUSTOMIZATION) || hasSetting(file, POLICY);

const isDisabled = (object: unknown): boolean => settingsOf(object, RECONCILE).includes('disabled');

/** The same settings in the cluster only postpone the apply, until someone removes them. */
export const isSkippedByFlux = (file: unknown): boolean =>
  settingsOf(file, POLICY).some((value) => value === 'ignore' || value === 'ifnotpresent') ||
  isDisabled(file);

/**
 * Whether a file that Flux would skip is expected to reach only Flux. It is not in these cases:
 *
 * - The cluster shows no sign of Flux, or the object is not meant for it.
 * - The file is an export from `kubectl get`.
 * - Both the file and the object disable Flux. Flux never applies that setting, so the file is a
 *   copy for a repair by hand.
 */
export function reachesOnlyFlux(
  live: unknown,
  file: unknown,
  writers: readonly Writer[],
  hasFlux: boolean,
): boolean {
  if (!hasFlux && !isAppliedByFlux(live, writers)) return false;
  if (!isOfFlux(live, file, writers)) return false;
  if (property(file, 'metadata', 'uid') !== undefined) return false;
  return !(isDisabled(file) && isDisabled(live));
}

/** Before it applies, Flux makes the fields of these writers its own, so it removes them too. */
export function takenByFlux(
  live: unknown,
  file: unknown,
  writers: readonly Writer[],
): readonly Writer[] {
  if (staysMerged(live, file, writers)) return [];
  return writers.filter(
    ({ manager }) =>
      manager.startsWith('kubectl') || manager === 'before-first-apply' || manager === MANAGER,
  );
}

/** If only an earlier file had `Merge`, one sync removes that policy, and the next one the rest. */
function staysMerged(live: unknown, file: unknown, writers: readonly Writer[]): boolean {
  if (hasSetting(file, POLICY)) return settingsOf(file, POLICY).includes('merge');
  const ownsPolicy = (writer: Writer): boolean =>
    PLACES.some((place) => owns(writer, 'f:metadata', `f:${place}`, `f:${POLICY}`));
  const isSetByOthers = writers.some((writer) => writer.manager !== MANAGER && ownsPolicy(writer));
  return isSetByOthers && settingsOf(live, POLICY).includes('merge');
}
