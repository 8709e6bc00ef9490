/** What a file makes of an object that exists, and what the plan has to assume for that. */
import { type egressIPOf, nextApplyOf } from '../../analysis/plan.ts';
import { LAST_APPLIED } from '../../core/annotations.ts';
import { isObject, type JsonObject, property, same } from '../../core/json.ts';
import { textsOf } from '../../core/kube-object.ts';
import { defaultSelector, isDefaultSelector } from '../../core/selector.ts';
import type { Assumption } from './doubt.ts';
import { type Planned, titleOf } from './file.ts';
import { applyTo, byKubectl, type Existing, objectOf } from './merge.ts';

/** An object as the cluster has it. */
export interface Read {
  readonly object: JsonObject;
  /** It is from a dump or a list, which may lack the managed fields that the server has. */
  readonly isListed: boolean;
}

export interface Results {
  readonly expected: Existing;
  /** With the opposite of what is `assumed`. */
  readonly worst: Existing;
  readonly assumed: readonly Assumption[];
  /** Flux skips the file, so the results are the object as it is. */
  readonly isSkipped?: true;
}

export const certain = (result: Existing): Results => ({
  expected: result,
  worst: result,
  assumed: [],
});

/** `known` is what the log has about the object. */
export function resultsOf(
  one: Planned,
  known: { readonly uid: string },
  read: Read | undefined,
  hasFlux: boolean,
): Results {
  // The kubeconfig may name another cluster than that of the log.
  if (read === undefined || property(read.object, 'metadata', 'uid') !== known.uid)
    return guessedResults(one, known, 'NotRead');
  const live = read.object;
  const next = nextApplyOf(live, one.object, hasFlux);
  if (next.kind === 'Skipped')
    return { ...certain({ live, applied: byKubectl({}) }), isSkipped: true };
  if (next.kind === 'Unknown') {
    const isLeftOut = next.why === 'NoManagedFields' && read.isListed;
    return guessedResults(one, known, isLeftOut ? 'NotRead' : next.why);
  }
  const expected = applyTo({ live, applied: next.applied }, one.object);
  if (next.ifAdopted === undefined) return certain(expected);
  const worst = applyTo({ live, applied: next.ifAdopted }, one.object);
  const texts = keptOnlyIn(expected.live, worst.live, one);
  return { expected, worst, assumed: texts.map((text) => ({ text, reason: 'FluxMayAdopt' })) };
}

const guessedResults = (one: Planned, known: object, reason: Assumption['reason']): Results => ({
  expected: applyTo(guessed(known, one, false), one.object),
  worst: applyTo(guessed(known, one, true), one.object),
  assumed: assumptionsOf(known, one).map((text) => ({ text, reason })),
});

/** The API server restores the first key, and the second one affects no result. */
const isIrrelevant = (key: string): boolean =>
  key === 'kubernetes.io/metadata.name' || key === LAST_APPLIED;

function keptOnlyIn(expected: JsonObject, worst: JsonObject, one: Planned): readonly string[] {
  const differingAt = (...path: readonly string[]): readonly string[] =>
    Object.entries(objectOf(property(expected, ...path)))
      .filter(([key, value]) => !isIrrelevant(key) && !same(value, property(worst, ...path, key)))
      .map(([key]) => key);
  return [
    ...differingAt('metadata', 'labels').map((key) => `the label ${key}`),
    ...differingAt('metadata', 'annotations').map((key) => `the annotation ${key}`),
    ...differingAt('spec').map((key) => `what the file omits of spec.${key}`),
  ].map((what) => `${titleOf(one)} keeps ${what}`);
}

/** The log has labels and annotations; the spec of the file is taken as the whole. */
function guessed(known: object, one: Planned, worst: boolean): Existing {
  const metadata = {
    labels: property(known, 'labels'),
    annotations: property(known, 'annotations'),
  };
  const keepsDefault = worst && extendsDefault(known, one);
  const spec = {
    ...(keepsDefault && { egressNodeSelector: defaultSelector }),
    ...(property(known, 'cordoned') === true && { unschedulable: true }),
  };
  const live = { metadata, spec };
  return { live, applied: byKubectl(worst ? { metadata: setByPeople(known) } : {}) };
}

/** The other annotations come from controllers. */
function setByPeople(known: object): JsonObject {
  const all = Object.entries(textsOf(property(known, 'annotations')));
  const annotations = Object.fromEntries(all.filter(([key]) => key.startsWith('sluice.dev/')));
  return { labels: property(known, 'labels'), annotations };
}

/** The server wrote the default selector, so kubectl does not remove it. */
function extendsDefault(known: object, { kind, object }: Planned): boolean {
  const selector = property(object, 'spec', 'egressNodeSelector');
  if (kind !== 'EgressIP' || !isObject(selector) || 'matchExpressions' in selector) return false;
  const { nodeSelector, selectorSource } = known as ReturnType<typeof egressIPOf>;
  return selectorSource === 'annotation' || isDefaultSelector(nodeSelector);
}

function assumptionsOf(known: object, one: Planned): readonly string[] {
  const object = titleOf(one);
  const kept = ['label', 'annotation'].flatMap((what) => {
    const given = objectOf(property(one.object, 'metadata', `${what}s`));
    return Object.keys(textsOf(setByPeople(known)[`${what}s`]))
      .filter((key) => !Object.hasOwn(given, key) && !isIrrelevant(key))
      .map((key) => `${object} keeps the ${what} ${key}`);
  });
  return extendsDefault(known, one) ? [`${object} loses the default selector`, ...kept] : kept;
}
