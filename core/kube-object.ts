/** Reads metadata, conditions and specs of Kubernetes objects; lists and keys are sorted. */
import type { Labels } from './annotations.ts';
import { fromApi } from './events/apis.ts';
import type { Api, ObservedCondition, ObservedStatus } from './events/bgp.ts';
import type { LabelSelector } from './events/label-selector.ts';
import type { Item } from './events/fact.ts';
import type { Machine } from './events/machine.ts';
import { canonicalJson, isObject, listOf, property, textOf } from './json.ts';
import type { KubeObject } from './ports.ts';

/** A map of texts with its keys in order. The API server stores a null as an empty text. */
export function textsOf(value: unknown): Labels {
  if (!isObject(value)) return {};
  const keys = Object.keys(value).toSorted();
  const text = (one: unknown): string => String(one);
  return Object.fromEntries(keys.map((key) => [key, text(value[key] ?? '')]));
}

/** The entries with these keys, in their order. */
export function pick(value: unknown, keys: readonly string[]): Labels {
  const all = textsOf(value);
  const present = keys.filter((key) => Object.hasOwn(all, key));
  return Object.fromEntries(present.map((key) => [key, all[key] ?? '']));
}

/** Milliseconds since 1970; 0 = not a time. */
export const parseTimeMs = (time: unknown): number => Date.parse(textOf(time)) || 0;

/** 0 = not an integer. */
export const integerOf = (value: unknown): number =>
  typeof value === 'number' && Number.isSafeInteger(value) ? value : 0;

/** Whether the object has a deletion timestamp. */
export const isDeleting = (metadata: unknown): boolean =>
  textOf(property(metadata, 'deletionTimestamp')) !== '';

/** Kubernetes allows 128 characters. */
const MAX_MANAGER = 64;

/**
 * The client that wrote this field last, as `metadata.managedFields` says, or ''. Of a field that
 * was removed Kubernetes does not know it.
 */
export function managerOf({ metadata }: KubeObject, path: readonly string[]): string {
  const fields = path.map((key) => `f:${key}`);
  const owner = listOf(property(metadata, 'managedFields')).find(
    (entry) => property(entry, 'fieldsV1', ...fields) !== undefined,
  );
  return textOf(property(owner, 'manager')).slice(0, MAX_MANAGER);
}

/** The conditions of a status, sorted by type. */
export function conditionsOf(status: unknown): readonly ObservedCondition[] {
  const found = listOf(property(status, 'conditions')).map(
    (one): ObservedCondition => ({
      type: textOf(property(one, 'type')),
      status: textOf(property(one, 'status')),
      reason: textOf(property(one, 'reason')),
      message: textOf(property(one, 'message')),
      observedGeneration: integerOf(property(one, 'observedGeneration')),
      sinceMs: parseTimeMs(property(one, 'lastTransitionTime')),
    }),
  );
  return found.toSorted((a, b) => (a.type < b.type ? -1 : a.type > b.type ? 1 : 0));
}

export const labelSelectorOf = (selector: unknown): LabelSelector => ({
  matchLabels: textsOf(property(selector, 'matchLabels')),
  matchExpressions: listOf(property(selector, 'matchExpressions')).map((term) => ({
    key: textOf(property(term, 'key')),
    operator: textOf(property(term, 'operator')),
    values: listOf(property(term, 'values')).map(textOf),
  })),
});

/** In the words of v1alpha1, which are those of the log. */
export const observedStatusOf = (status: unknown, api?: Api): ObservedStatus => ({
  phase: textOf(property(status, 'phase')),
  observedGeneration: integerOf(property(status, 'observedGeneration')),
  conditions: conditionsOf(status).map((one) => fromApi(api, one)),
  aws: api === undefined ? canonicalJson(property(status, 'aws')) : detailsOf(status),
});

/** What Sluice writes into a status of v1beta1 besides phase and conditions; '' = nothing. */
export function detailsOf(status: unknown): string {
  const entries = ['peerGroups', 'networkRef', 'routeAdvertisementsRef']
    .map((key) => [key, property(status, key)] as const)
    .filter(([, value]) => value !== undefined);
  return entries.length === 0 ? '' : canonicalJson(Object.fromEntries(entries));
}

/**
 * Whether bgp has begun to take away the sessions of a CUDNBgpConfig that is deleted: from then on
 * there is no way back, and routings that come only then hold up nothing (rule B13).
 */
export const endsSessions = (
  conditions: readonly { readonly type: string; readonly reason: string }[],
): boolean =>
  conditions.some(
    ({ type, reason }) => type === 'FRRConfigurationApplied' && reason === 'Deleting',
  );

export function machineOf({ metadata, spec, status }: KubeObject): Machine {
  const hooks = listOf(property(spec, 'lifecycleHooks', 'preTerminate')).slice(0, MOST_HOOKS);
  return {
    name: metadata.name,
    uid: metadata.uid,
    node: textOf(property(status, 'nodeRef', 'name')).slice(0, 253),
    deletingMs: Date.parse(textOf(property(metadata, 'deletionTimestamp'))) || 0,
    hooks: hooks.map((hook) => textOf(property(hook, 'name')).slice(0, 256)),
  };
}

const MOST_HOOKS = 100;

/**
 * A starting cluster manager gives a mark that may be taken to an EgressIP with fewer items than
 * addresses. So in pools, and for a claim, an EgressIP begins with items without a node. The
 * manager then marks it only when it knows all marks (ADR 52).
 */
export const placeholdersFor = (addresses: readonly string[]): readonly Item[] =>
  addresses.map((egressIP) => ({ egressIP, node: '' }));

const isPlaceholder = (item: unknown): boolean => property(item, 'node') === '';

/** `status.items` of an EgressIP, without placeholders. */
export const assignedItems = (egressIP: unknown): readonly unknown[] =>
  listOf(property(egressIP, 'status', 'items')).filter((item) => !isPlaceholder(item));

export const countPlaceholders = (egressIP: unknown): number =>
  listOf(property(egressIP, 'status', 'items')).filter(isPlaceholder).length;

const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 7 * 86_400_000,
  y: 365 * 86_400_000,
};

/** Only in lower case, because `1M` may mean a month. */
const part = /\s*(\d+(?:\.\d+)?)\s*((?:second|sec|minute|min|hour|day|week|year)s?|ms|[smhdwy])/gy;

/** `90s`, `1h30m`, `1d 12h` or `7 days` in milliseconds; undefined for anything else. */
export function parseDuration(text: string): number | undefined {
  if (text.trim() === '' || text.replaceAll(part, '').trim() !== '') return undefined;
  let sum = 0;
  for (const [, amount, unit = ''] of text.matchAll(part))
    sum += Number(amount) * (UNIT_MS[unit] ?? UNIT_MS[unit.charAt(0)] ?? 0);
  return sum;
}

export const namespaceNameOf = ({ metadata }: KubeObject): string =>
  textOf(property(metadata, 'namespace'));

/** When each client has last written the object. */
export const writeTimesOf = (metadata: unknown): readonly unknown[] =>
  listOf(property(metadata, 'managedFields')).map((write) => property(write, 'time'));

/** The seconds that a Network.operator gives the probes of OVN-Kubernetes; 0 = they are off. */
export function builtInTimeoutOf(network: unknown): unknown {
  const ovn = property(network, 'spec', 'defaultNetwork', 'ovnKubernetesConfig');
  return property(ovn, 'egressIPConfig', 'reachabilityTotalTimeoutSeconds');
}
