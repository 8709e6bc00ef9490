/** How an object on the server differs from the desired one. */
import { isObject, property } from '../json.ts';

/** A field that differs: `spec.bgp.routers[0].asn`, `label advertise`; undefined = it is absent. */
export interface Difference {
  readonly path: string;
  readonly desired: unknown;
  readonly observed: unknown;
}

/** `mayAdd` says which fields the server or other clients may add to the desired ones. */
export function differencesOf(
  desired: unknown,
  observed: unknown,
  path: string,
  mayAdd: (path: string, value: unknown) => boolean,
): readonly Difference[] {
  const difference = { path, desired, observed };
  if (Array.isArray(desired)) {
    if (!Array.isArray(observed) || observed.length !== desired.length) return [difference];
    return desired.flatMap((one, index) =>
      differencesOf(one, observed[index], `${path}[${index}]`, mayAdd),
    );
  }
  if (!isObject(desired)) return desired === observed ? [] : [difference];
  if (!isObject(observed)) return [difference];
  const own = Object.keys(desired).flatMap((key) =>
    differencesOf(desired[key], property(observed, key), `${path}.${key}`, mayAdd),
  );
  // Each label of a selector narrows it, so none may be added.
  const isSelector = path.endsWith('.matchLabels');
  const added = Object.entries(observed)
    .filter(([key]) => !Object.hasOwn(desired, key))
    .map(([key, value]) => ({ path: `${path}.${key}`, desired: undefined, observed: value }))
    .filter((one) => isSelector || !mayAdd(one.path, one.observed));
  return [...own, ...added];
}

/** What the server lacks of the desired value. It may add fields, and leave out empty objects. */
export const lossesOf = (desired: unknown, observed: unknown): readonly Difference[] =>
  differencesOf(desired, observed, '', () => true).filter((one) => !isLeftOutAsEmpty(one));

const isLeftOutAsEmpty = ({ desired, observed }: Difference): boolean =>
  observed === undefined && isObject(desired) && Object.keys(desired).length === 0;
