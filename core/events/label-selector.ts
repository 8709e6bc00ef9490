/** Label selectors as events have them, and whether any labels can match them. */
import type { Labels } from '../annotations.ts';

export interface Requirement {
  readonly key: string;
  /** In, NotIn, Exists or DoesNotExist; the CRD's schema admits any text. */
  readonly operator: string;
  readonly values: readonly string[];
}

/** A LabelSelector of Kubernetes; it may be invalid. */
export interface LabelSelector {
  readonly matchLabels: Labels;
  readonly matchExpressions: readonly Requirement[];
}

export const everything: LabelSelector = { matchLabels: {}, matchExpressions: [] };

/** All requirements of a selector, `matchLabels` included. */
export const requirementsOf = (selector: LabelSelector): readonly Requirement[] => [
  ...Object.entries(selector.matchLabels).map(
    ([key, value]): Requirement => ({ key, operator: 'In', values: [value] }),
  ),
  ...selector.matchExpressions,
];

/** Whether some labels satisfy all of these valid requirements. */
export const areSatisfiable = (requirements: readonly Requirement[]): boolean =>
  Map.groupBy(requirements, ({ key }) => key)
    .values()
    .every(hasValue);

/** The same for requirements on one key. */
function hasValue(requirements: readonly Requirement[]): boolean {
  const valuesOf = (wanted: string): readonly (readonly string[])[] =>
    requirements.filter(({ operator }) => operator === wanted).map(({ values }) => values);
  const [first, ...others] = valuesOf('In');
  if (valuesOf('DoesNotExist').length > 0)
    return first === undefined && valuesOf('Exists').length === 0;
  if (first === undefined) return true;
  const allowed = others.map((values) => new Set(values));
  const excluded = new Set(valuesOf('NotIn').flat());
  return first.some((value) => !excluded.has(value) && allowed.every((set) => set.has(value)));
}
