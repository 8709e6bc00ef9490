/** Applies objects to a draft, as kubectl, Helm or a server-side apply would. */
import {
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
import type { JsonObject } from '../../core/json.ts';
import { kinds } from '../../core/kinds.ts';
import type { DrainReason } from '../../core/node-annotations.ts';
import type { KubeObject } from '../../core/ports.ts';
import { claimNamed } from '../shared/object-name.ts';
import type { Assumption } from './doubt.ts';
import type { Draft } from './draft.ts';
import { certain, type Read, resultsOf } from './existing.ts';
import { type Planned, titleOf } from './file.ts';
import { keyOf } from './live.ts';
import { applyTo, type Existing, objectOf } from './merge.ts';

export interface Applying {
  /** New objects are created at this time. */
  readonly nowMs: number;
  /** The objects as the cluster has them, by `Kind/name`. */
  readonly live?: ReadonlyMap<string, Read>;
  /** The cluster has Flux, which may adopt an object. */
  readonly hasFlux?: boolean;
  /**
   * Where it is unknown what the apply removes, the less likely result: omitted fields go, and the
   * default selector stays beside new `matchLabels`.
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

interface Caveats {
  readonly assumed: readonly Assumption[];
  /** The objects that were not applied, because Flux skips their files: `egressip/web`. */
  readonly skipped: readonly string[];
}

export function applyObjects(
  draft: Draft,
  objects: readonly Planned[],
  { nowMs, live, hasFlux = false, worst = false }: Applying,
): Caveats {
  const applied = new Map<string, Existing>();
  const assumed: Assumption[] = [];
  const skipped: string[] = [];
  for (const one of objects) {
    const known = knownOf(draft, one);
    const earlier = applied.get(keyOf(one));
    const results =
      earlier === undefined && known !== undefined
        ? resultsOf(one, known, live?.get(keyOf(one)), hasFlux)
        : certain(applyTo(earlier, earlier === undefined ? asCreated(one.object) : one.object));
    assumed.push(...results.assumed);
    if (results.isSkipped) skipped.push(titleOf(one));
    const after = worst ? results.worst : results.expected;
    applied.set(keyOf(one), after);
    const uid = known?.uid ?? `planned-${one.name}`;
    const metadata = {
      ...objectOf(after.live['metadata']),
      name: one.name,
      uid,
      resourceVersion: '',
    };
    put(draft, one.kind, { ...after.live, metadata }, nowMs);
  }
  return { assumed, skipped };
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
