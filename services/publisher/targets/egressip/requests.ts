/** The requests that write an EgressIP (rule E16), and what must be true before them. */
import { canonicalAddress } from '../../../../core/address.ts';
import { EGRESSIP_MARK } from '../../../../core/annotations.ts';
import { must } from '../../../../core/assert.ts';
import { isEgressIPCondition } from '../../../../core/conditions.ts';
import type { Item } from '../../../../core/events/fact.ts';
import { isObject, listOf, property, textOf } from '../../../../core/json.ts';
import { EGRESSIPS } from '../../../../core/kinds.ts';
import { placeholdersFor } from '../../../../core/kube-object.ts';
import type { KubeRequest } from '../../../../core/ports.ts';
import type { Precondition, WriteRequests } from '../../reconcile/actions.ts';
import { conditionBody } from '../../reconcile/conditions.ts';
import { mergePatch, objectPath, reminderRequest } from '../../reconcile/requests.ts';
import { hasForeignConditions } from './conditions.ts';
import { absentFrom, hasItem, itemsIn, sameItems } from './items.ts';
import type { EgressIPState } from './state.ts';
import type { EgressIPStep, EgressIPTarget } from './target.ts';

export function egressIPWrite(
  state: EgressIPState,
  egressIP: EgressIPTarget,
  { uid, items, placeholders, reminder, writesStatus, conditions, mark }: EgressIPStep,
): WriteRequests {
  const statusSubresource = state.statusSubresource === true;
  const written =
    placeholders > 0 ? placeholdersFor(egressIP.addresses.map(canonicalAddress)) : items;
  const status = {
    ...(writesStatus && { items: written }),
    ...(conditions !== undefined && { conditions: conditions.map(conditionBody) }),
  };
  const isIn = (stored: unknown): boolean => sameItems(itemsIn(stored), items);
  const plain = [
    ...(reminder === '' ? [] : [reminderRequest(egressIP.path, uid, reminder)]),
    ...egressIPRequests(egressIP.name, uid, status, mark, statusSubresource),
  ];
  const requests = egressIP.selector === 'stored' ? plain.map(keepingSelector) : plain;
  const isShared = conditions !== undefined && hasForeignConditions(egressIP);
  const wouldErase = (current: unknown): boolean =>
    conditions !== undefined && foreignConditionsOf(current).length > 0;
  return {
    requests,
    ...(isShared && { requestsFor: (current) => requests.map(besideOthers(current)) }),
    preconditions: preconditionsOf(state, egressIP, items),
    ...(writesStatus && { expected: { collection: EGRESSIPS, statusSubresource, isIn } }),
    isOutdated: (current) => hasLostAddress(current, written) || (!isShared && wouldErase(current)),
    overlaps,
  };
}

const foreignConditionsOf = (current: unknown): readonly unknown[] =>
  listOf(property(current, 'status', 'conditions')).filter(
    (one) => !isEgressIPCondition({ type: textOf(property(one, 'type')) }),
  );

/** A merge patch replaces the whole list, so it holds only for the version that was read. */
const besideOthers =
  (current: unknown) =>
  (request: KubeRequest): KubeRequest => {
    const body = request.body as { readonly metadata: object; readonly status: StatusPatch };
    const resourceVersion = property(current, 'metadata', 'resourceVersion');
    const conditions = [...foreignConditionsOf(current), ...(body.status.conditions ?? [])];
    const metadata = { ...body.metadata, resourceVersion };
    return { ...request, body: { ...body, metadata, status: { conditions } } };
  };

function hasLostAddress(current: unknown, items: readonly Item[]): boolean {
  const listed = listOf(property(current, 'spec', 'egressIPs'))
    .map(textOf)
    .map(canonicalAddress);
  return items.some(({ egressIP }) => !listed.includes(egressIP));
}

/**
 * No fact may show yet that the CRD has lost the field, and then the patch would erase its value.
 * Naming the field changes nothing, but makes the API server refuse the patch in that case.
 */
const keepingSelector = (request: KubeRequest): KubeRequest => ({
  ...request,
  path: `${request.path}&fieldValidation=Strict`,
  body: { ...(request.body as object), spec: { egressNodeSelector: {} } },
});

/** An address is in one status at a time, and never outruns the cloud (rule C3). */
function preconditionsOf(
  state: EgressIPState,
  target: EgressIPTarget,
  items: readonly Item[],
): readonly Precondition[] {
  const added = items.filter((item) => !hasItem(target.items, item));
  const absent = added.flatMap(({ egressIP }) => {
    const former = [...(state.formerHolders.get(egressIP) ?? [])];
    const others = former.filter((holder) => holder !== target && holder.uid !== '');
    return others.map(({ name }) => absentFrom(name, egressIP));
  });
  if (target.desired?.cloud !== true) return absent;
  const confirmed = added.map((item) =>
    must(state.cloudConfigs.known(item.egressIP), item.egressIP).confirms(target, item),
  );
  return [...absent, ...confirmed];
}

function overlaps(fields: unknown): boolean {
  const status = property(fields, 'f:status');
  const mark = property(fields, 'f:metadata', 'f:annotations', `f:${EGRESSIP_MARK}`);
  // An empty entry stands for the whole status; others may keep conditions beside the items.
  const isWhole = isObject(status) && Object.keys(status).length === 0;
  return isWhole || property(status, 'f:items') !== undefined || mark !== undefined;
}

/**
 * Annotations of others stay, and so does what they write into the status beside the items
 * (OKEP-6227). The uid is a precondition.
 */
const patch = (name: string, body: object, subresource = ''): KubeRequest =>
  mergePatch(`${objectPath(EGRESSIPS, name)}${subresource}`, body);

interface StatusPatch {
  readonly items?: readonly Item[];
  readonly conditions?: readonly object[];
}

/**
 * An empty `status` and `mark` 0 leave the status and the mark as they are. The mark is on the
 * object no later than the first item (rule E17): in the same patch, or before it where the status
 * is a subresource.
 */
export function egressIPRequests(
  name: string,
  uid: string,
  status: StatusPatch,
  mark: number,
  statusSubresource: boolean,
): readonly KubeRequest[] {
  const marked = { uid, annotations: { [EGRESSIP_MARK]: String(mark) } };
  if (Object.keys(status).length === 0) return [patch(name, { metadata: marked })];
  if (!statusSubresource) return [patch(name, { metadata: mark === 0 ? { uid } : marked, status })];
  const last = patch(name, { metadata: { uid }, status }, '/status');
  return mark === 0 ? [last] : [patch(name, { metadata: marked }), last];
}
