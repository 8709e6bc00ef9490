/** Applies objects to a draft, as kubectl, Helm or a server-side apply would. */
import {
  appliedTo,
  betaRoutingOf,
  claimOf,
  cloudConfigurationOf,
  configOf,
  egressIPOf,
  namespaceLabelsOf,
  nodeOf,
  rangeOf,
  routingOf,
} from '../../analysis/plan.ts';
import { apiOfTopic, idOf, isRoutingTopic } from '../../core/events/apis.ts';
import type { Node } from '../../core/events/fact.ts';
import { isObject, type JsonObject, property } from '../../core/json.ts';
import { kinds } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import type { DrainReason } from '../../core/node-annotations.ts';
import type { KubeObject } from '../../core/ports.ts';
import { defaultSelector, isDefaultSelector } from '../../core/selector.ts';
import { claimNamed } from '../shared/object-name.ts';
import type { Draft } from './draft.ts';
import type { Planned } from './file.ts';
import { keyOf } from './live.ts';
import { applyTo, byKubectl, type Existing, objectOf } from './merge.ts';

export interface Applying {
  /** New objects are created at this time. */
  readonly nowMs: number;
  /** The objects as the cluster has them, by `Kind/name`. */
  readonly live?: ReadonlyMap<string, JsonObject>;
  /**
   * Where it is unknown what was applied, the less likely result: omitted labels and annotations
   * go, and the default selector stays beside new `matchLabels`.
   */
  readonly worst?: boolean;
}

/** What the log has about an object. */
export function knownOf(
  draft: Draft,
  { kind, name }: Planned,
): { readonly uid: string } | undefined {
  if (kind === 'Node') return draft.knownNode(name);
  if (kind === 'EgressIP') return draft.knownEgressIP(name);
  if (kind === 'Namespace') return draft.knownNamespace(name);
  if (kind === 'EgressIPRange') return draft.knownRange(name);
  if (kind === 'EgressIPClaim') return draft.knownClaim(name);
  const { topic } = kinds[kind];
  const id = idOf({ name, ...apiOfTopic(topic) });
  return isRoutingTopic(topic) ? draft.knownRouting(id) : draft.knownConfig(id);
}

/** Returns what had to be assumed, half a sentence each. */
export function applyObjects(
  draft: Draft,
  objects: readonly Planned[],
  { nowMs, live, worst = false }: Applying,
): readonly string[] {
  const results = new Map<string, Existing>();
  const assumed: string[] = [];
  for (const one of objects) {
    const known = knownOf(draft, one);
    const read = live?.get(keyOf(one));
    let before = results.get(keyOf(one));
    // The kubeconfig may name another cluster than that of the log.
    const isSame = read !== undefined && property(read, 'metadata', 'uid') === known?.uid;
    const applied = isSame && appliedTo(read);
    if (applied) before ??= { live: read, applied };
    if (before === undefined && known !== undefined) {
      before = guessed(known, one, worst);
      assumed.push(...assumptionsOf(known, one));
    }
    const after = applyTo(before, before === undefined ? asCreated(one.object) : one.object);
    results.set(keyOf(one), after);
    const uid = known?.uid ?? `planned-${one.name}`;
    const metadata = {
      ...objectOf(after.live['metadata']),
      name: one.name,
      uid,
      resourceVersion: '',
    };
    put(draft, one.kind, { ...after.live, metadata }, nowMs);
  }
  return assumed;
}

/** In a new object, a label without a value is empty. */
function asCreated(object: JsonObject): JsonObject {
  const metadata = objectOf(object['metadata']);
  const labels = Object.entries(objectOf(metadata['labels'])).map(([key, text]) => [
    key,
    text ?? '',
  ]);
  return { ...object, metadata: { ...metadata, labels: Object.fromEntries(labels) } };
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
  const object = `${one.kind.toLowerCase()}/${one.name}`;
  const kept = ['label', 'annotation'].flatMap((what) => {
    const given = objectOf(property(one.object, 'metadata', `${what}s`));
    return Object.keys(textsOf(setByPeople(known)[`${what}s`]))
      .filter((key) => !Object.hasOwn(given, key) && key !== 'kubernetes.io/metadata.name')
      .map((key) => `${object} keeps the ${what} ${key}`);
  });
  return extendsDefault(known, one) ? [`${object} loses the default selector`, ...kept] : kept;
}

function put(draft: Draft, kind: Planned['kind'], object: KubeObject, nowMs: number): void {
  const { name } = object.metadata;
  if (kind === 'Node') return draft.putNode(nodeAfter(draft.knownNode(name), object));
  if (kind === 'Namespace') return draft.putNamespace(namespaceLabelsOf(object));
  if (kind === 'EgressIPRange') return draft.putRange(rangeOf(object), nowMs);
  if (kind === 'EgressIPClaim')
    return draft.putClaim({ ...claimOf(object), ...claimNamed(name) }, nowMs);
  if (kind === 'EgressIP') {
    const { createdMs = nowMs, items = [] } = draft.knownEgressIP(name) ?? {};
    // Who wrote a field says nothing about it once the file has removed it.
    const metadata = { ...object.metadata, managedFields: [] };
    return draft.putEgressIP({ ...egressIPOf({ ...object, metadata }), createdMs, items });
  }
  if (kind === 'CUDNBgpConfig' || kind === 'BGPCloudConfiguration') {
    const config = (kind === 'CUDNBgpConfig' ? configOf : cloudConfigurationOf)(object);
    const id = idOf(config);
    return draft.putConfig({ ...config, ...keptFields(draft.knownConfig(id), id, nowMs) });
  }
  const routing = (kind === 'CUDNBgpRouting' ? routingOf : betaRoutingOf)(object);
  const id = idOf(routing);
  draft.putRouting({ ...routing, ...keptFields(draft.knownRouting(id), id, nowMs) });
}

/** A new node is Ready unless its status says otherwise. A file cannot change a known status. */
function nodeAfter(known: Node | undefined, object: KubeObject): Node {
  const status = known === undefined ? objectOf(object['status']) : {};
  const conditions = status['conditions'] ?? [{ type: 'Ready', status: 'True' }];
  const given = nodeOf({ ...object, status: { ...status, conditions } });
  if (known === undefined) return given;
  const { cordoned: _, unknownKeys: __, ...kept } = known;
  return {
    ...kept,
    labels: given.labels,
    annotations: given.annotations,
    providerID: given.providerID || known.providerID,
    // A taint can declare a node unreachable.
    ready: known.ready && given.ready,
    drainReason: given.drainReason || observedDrain(known),
    ...(given.cordoned && { cordoned: true }),
    ...(given.unknownKeys && { unknownKeys: given.unknownKeys }),
  };
}

/** Whether a cordon or a taint drains a node is a setting of the watcher, unknown here. */
const observedDrain = ({ drainReason = '' }: Node): DrainReason =>
  drainReason === 'annotation' ? '' : drainReason;

/** Fields of a BGP resource that a file does not contain. */
interface Known {
  readonly uid: string;
  readonly createdMs: number;
  readonly generation: number;
}

/** Everything but the spec stays as it is. */
function keptFields<T extends Known>(known: T | undefined, name: string, nowMs: number) {
  const initial = {
    uid: `planned-${name}`,
    createdMs: nowMs,
    generation: 0,
    finalizers: [],
    status: { phase: '', observedGeneration: 0, conditions: [], aws: '' },
  };
  const { uid, createdMs, generation, finalizers, status } = { ...initial, ...known };
  return { uid, createdMs, generation: generation + 1, finalizers, status, deleting: false };
}
