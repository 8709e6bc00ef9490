/**
 * What admission does to an EgressIP in pools. The webhook runs these rules, and the chart's
 * policies/keeps-status.yaml and policies/leaves-room.yaml state them for the API server.
 */
import { parseAddress } from './address.ts';
import { EGRESSIP_MARK, LAST_VALID } from './annotations.ts';
import { isObject, type JsonObject, listOf, property, textOf } from './json.ts';
import { placeholdersFor } from './kube-object.ts';
import { cut } from './limits.ts';

/** The webhook adds this annotation to a probe: the ISO time at which its certificate ends. */
export const WEBHOOK_EXPIRES: string = 'sluice.dev/webhook-expires';

/** Kubernetes allows 256 KiB for all keys and values, and the mark must still fit. */
export const MAX_ANNOTATION_BYTES: number = 256 * 1_024 - `${EGRESSIP_MARK}${LAST_VALID}`.length;

/** This is a third of what etcd stores, so the mark and a status with nodes still fit. */
export const MAX_NEW_BYTES: number = 512 * 1_024;

const MAX_QUOTED: number = 60;

const bytesOf = (text: string): number => new TextEncoder().encode(text).length;

function objectAt(value: unknown, ...path: readonly string[]): JsonObject {
  const found = property(value, ...path);
  return isObject(found) ? found : {};
}

const annotationsOf = (egressIP: JsonObject): JsonObject =>
  objectAt(egressIP, 'metadata', 'annotations');

const addressesOf = (egressIP: JsonObject): readonly string[] =>
  listOf(property(egressIP, 'spec', 'egressIPs')).map(textOf);

const withoutUndefined = (object: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined));

/**
 * What is stored of an update by the built-in controller: it can only add annotations. With new
 * `managedFields`, each discarded write would store a time, and so cause the next write.
 */
export function keptUpdate(sent: JsonObject, old: JsonObject): JsonObject {
  const annotations = { ...annotationsOf(sent), ...annotationsOf(old) };
  const metadata = withoutUndefined({
    ...objectAt(sent, 'metadata'),
    annotations: Object.keys(annotations).length === 0 ? undefined : annotations,
    managedFields: property(old, 'metadata', 'managedFields'),
  });
  return withoutUndefined({ ...sent, metadata, status: old['status'] });
}

/** What is stored of a new EgressIP. An item with a node stays for the status policy to deny. */
export function withPlaceholders(sent: JsonObject): JsonObject {
  const addresses = addressesOf(sent);
  const items = listOf(property(sent, 'status', 'items'));
  const bringsNode = items.some((item) => textOf(property(item, 'node')) !== '');
  const isMarked = Object.hasOwn(annotationsOf(sent), EGRESSIP_MARK);
  if (isMarked || bringsNode || addresses.length === 0) return sent;
  return { ...sent, status: { ...objectAt(sent, 'status'), items: placeholdersFor(addresses) } };
}

/**
 * Why the webhook denies a new EgressIP, or undefined. A running cluster manager would never mark
 * it, and a starting one exits if it cannot do so because the webhook is down.
 */
export function creationDenial(sent: JsonObject): string | undefined {
  const mark = annotationsOf(sent)[EGRESSIP_MARK];
  if (mark === '') return `The annotation ${EGRESSIP_MARK} is empty. Leave it out.`;
  if (mark !== undefined) return undefined;
  return sizeDenial(sent) ?? addressDenial(addressesOf(sent));
}

function sizeDenial(sent: JsonObject): string | undefined {
  const annotations = Object.entries(annotationsOf(sent)).flat().map(textOf);
  const limit = `At most ${MAX_ANNOTATION_BYTES} bytes are allowed.`;
  if (bytesOf(annotations.join('')) > MAX_ANNOTATION_BYTES)
    return `The annotations leave no room for the mark. ${limit}`;
  const bytes = bytesOf(JSON.stringify(withPlaceholders(sent)));
  if (bytes <= MAX_NEW_BYTES) return undefined;
  return `The EgressIP has ${bytes} bytes with its status. At most ${MAX_NEW_BYTES} are allowed.`;
}

function addressDenial(addresses: readonly string[]): string | undefined {
  const harm = 'OVN-Kubernetes would give this EgressIP no mark, which can block its next start.';
  if (addresses.length === 0) return `spec.egressIPs needs at least one address. ${harm}`;
  const invalid = addresses.find((text) => parseAddress(text) === undefined);
  if (invalid === undefined) return undefined;
  const quoted = JSON.stringify(cut(invalid, MAX_QUOTED));
  return `${quoted} in spec.egressIPs is not an IP address. ${harm}`;
}
