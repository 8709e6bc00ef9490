/** Adds the term of a move to a selector, and leaves the object as it was afterwards. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { REBALANCING } from '../../core/annotations.ts';
import { exclusionOf, isExclusion, REBALANCER } from '../../core/exclusion.ts';
import { type JsonObject, listOf, parseJson, property, same, textOf } from '../../core/json.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import type { KubeObject } from '../../core/ports.ts';
import { requireSuccess } from '../shared/cluster.ts';
import { exit, Failure } from '../shared/failure.ts';

const OWNED: string = 'f:egressNodeSelector';
const MAX_ATTEMPTS: number = 20;

/** An interrupt cuts no request off, because a write could then arrive after the restore. */
const uninterrupted = (): AbortSignal => AbortSignal.timeout(30_000);

export async function read(cluster: OpenCluster, path: string): Promise<KubeObject> {
  const answer = await cluster.get(path, uninterrupted());
  requireSuccess(answer, `read ${path}`);
  return answer.body as KubeObject;
}

const fieldOf = ({ spec }: KubeObject): unknown =>
  property(spec, 'egressNodeSelector', 'matchExpressions');
export const hasExclusion = (object: KubeObject): boolean =>
  listOf(fieldOf(object)).some(isExclusion);
const noteOf = ({ metadata }: KubeObject): unknown =>
  parseJson(textOf(property(metadata, 'annotations', REBALANCING)));
const entriesOf = ({ metadata }: KubeObject): readonly unknown[] =>
  listOf(property(metadata, 'managedFields'));
const ownedBy = (entry: unknown): unknown => property(entry, 'fieldsV1', 'f:spec', OWNED);
const isOurs = (entry: unknown): boolean => property(entry, 'manager') === REBALANCER;
const isTaken = (object: KubeObject): boolean => entriesOf(object).filter(isOurs).some(ownedBy);

/** A write takes the selector from its owners, so an annotation keeps them for any later run. */
export function setExclusion(
  cluster: OpenCluster,
  object: KubeObject,
  hostnames?: readonly string[],
): Promise<void> {
  const [field, earlier] = [fieldOf(object), noteOf(object)];
  const owners = isTaken(object) ? property(earlier, 'owners') : entriesOf(object).filter(ownedBy);
  const hadList = hasExclusion(object) ? property(earlier, 'hadList') : field !== undefined;
  const terms = listOf(field).filter((term) => !isExclusion(term));
  if (hostnames !== undefined) terms.push(exclusionOf(hostnames));
  const egressNodeSelector = { matchExpressions: terms.length > 0 || hadList ? terms : null };
  const annotations = { [REBALANCING]: JSON.stringify({ owners, hadList }) };
  return patch(cluster, object, { annotations }, { spec: { egressNodeSelector } });
}

/** Without its ownership, the next server-side apply of another selector would fail. */
function giveBack(cluster: OpenCluster, object: KubeObject): Promise<void> {
  const keyOf = (entry: unknown): unknown =>
    ['manager', 'operation', 'subresource'].map((key) => textOf(property(entry, key)));
  const others = entriesOf(object).filter((entry) => !isOurs(entry));
  for (const owner of isTaken(object) ? listOf(property(noteOf(object), 'owners')) : []) {
    const entry = others.find((one) => same(keyOf(one), keyOf(owner)));
    const fields = property(entry, 'fieldsV1') as Record<string, object> | undefined;
    if (fields === undefined) others.push(owner);
    else fields['f:spec'] = { ...fields['f:spec'], [OWNED]: ownedBy(owner) };
  }
  const metadata = { annotations: { [REBALANCING]: null }, managedFields: others };
  return patch(cluster, object, metadata);
}

export async function restore(cluster: OpenCluster, name: string): Promise<void> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const object = await read(cluster, `${EGRESSIPS}/${name}`);
    const isNoted = property(object.metadata, 'annotations', REBALANCING) !== undefined;
    if (hasExclusion(object)) await setExclusion(cluster, object);
    else if (isNoted) await giveBack(cluster, object);
    else return;
  }
  throw new Failure(exit.notFine, `cannot restore EgressIP ${name}, because it keeps changing`);
}

/** It holds only for the version that was read. After a conflict, the caller reads again. */
async function patch(
  cluster: OpenCluster,
  { metadata: { name, resourceVersion } }: KubeObject,
  metadata: JsonObject,
  rest: JsonObject = {},
): Promise<void> {
  const path = `${EGRESSIPS}/${name}?fieldManager=${REBALANCER}`;
  const body = { metadata: { ...metadata, resourceVersion }, ...rest };
  const contentType = 'application/merge-patch+json';
  const request = { method: 'PATCH', path, contentType, body } as const;
  const answer = await cluster.request(request, uninterrupted());
  if (answer.status !== 409) requireSuccess(answer, `edit EgressIP ${name}`);
}
