/** Applies the objects of a YAML file to a draft, as `kubectl apply` would. */
import { parseYamlDocuments, YamlError } from '../../adapters/yaml.ts';
import { configOf, egressIPOf, nodeOf, routingOf } from '../../analysis/plan.ts';
import type { Node } from '../../core/events/fact.ts';
import { isObject, type JsonObject, listOf, property, textOf } from '../../core/json.ts';
import type { DrainReason } from '../../core/node-annotations.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import type { KubeObject } from '../../core/ports.ts';
import { list } from '../../core/sentences.ts';
import { problemOf } from '../../simulation/admission.ts';
import { exit, Failure } from '../shared/failure.ts';
import { readInput } from '../shared/input.ts';
import type { Draft } from './draft.ts';

/** New objects are created at `nowMs`. Throws Failure 64 with the file, line and column. */
export async function applyFile(draft: Draft, file: string, nowMs: number): Promise<void> {
  applyText(draft, await readInput(file), file, nowMs);
}

const bgpKinds: readonly string[] = ['CUDNBgpConfig', 'CUDNBgpRouting'];
const supported: readonly string[] = ['Node', 'EgressIP', ...bgpKinds];

export function applyText(draft: Draft, text: string, file: string, nowMs: number): void {
  for (const { value, place } of objectsOf(text, file)) {
    if (!isObject(value)) throw usage(`${place}: a Kubernetes object must be a mapping`);
    const kind = textOf(value['kind']);
    const name = textOf(property(value['metadata'], 'name'));
    if (name === '') throw usage(`${place}: the object needs a metadata.name`);
    if (kind === 'Node') applyNode(draft, name, value);
    else if (kind === 'EgressIP') applyEgressIP(draft, name, value, place, nowMs);
    else if (bgpKinds.includes(kind)) {
      const problem = applyBgp(draft, complete(value, name, undefined), nowMs);
      if (problem !== undefined) throw usage(`${place}: ${kind} ${name} is invalid: ${problem}`);
    } else throw usage(`${place}: unsupported kind "${kind}"; supported: ${list(supported, 4)}`);
  }
}

interface Found {
  readonly value: unknown;
  /** `file.yaml:14:7`. */
  readonly place: string;
}

/** All objects, also those in a List as `kubectl get -o yaml` prints it. */
function objectsOf(text: string, file: string): readonly Found[] {
  try {
    return parseYamlDocuments(text).flatMap((document) => {
      const { value } = document;
      const at = (path: readonly (string | number)[]): string => {
        const { line, column } = document.positionOf(path);
        return `${file}:${line}:${column}`;
      };
      if (property(value, 'kind') !== 'List') return [{ value, place: at([]) }];
      const items = listOf(property(value, 'items'));
      return items.map((item, index) => ({ value: item, place: at(['items', index]) }));
    });
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    const { line, column } = error.position;
    throw usage(`${file}:${line}:${column}: ${error.message}`);
  }
}

/** Labels, annotations and state that the file does not contain stay. A new node is Ready. */
function applyNode(draft: Draft, name: string, object: JsonObject): void {
  const known = draft.knownNode(name);
  const given = nodeOf(complete(object, name, known?.uid));
  const hasConditions = property(object['status'], 'conditions') !== undefined;
  draft.putNode({
    ...given,
    labels: { ...known?.labels, ...given.labels },
    annotations: { ...known?.annotations, ...given.annotations },
    ready: hasConditions ? given.ready : (known?.ready ?? true),
    drainReason: given.drainReason || observedDrain(known),
  });
}

/** Whether a cordon or a taint drains a node is a setting of the watcher, unknown here. */
function observedDrain(known: Node | undefined): DrainReason {
  const { drainReason = '' } = known ?? {};
  return drainReason === 'annotation' ? '' : drainReason;
}

function applyEgressIP(
  draft: Draft,
  name: string,
  object: JsonObject,
  place: string,
  nowMs: number,
): void {
  const { status: _, ...bare } = object;
  const problem = problemOf(EGRESSIPS, bare);
  if (problem !== undefined) throw usage(`${place}: EgressIP ${name} is invalid: ${problem}`);
  const known = draft.knownEgressIP(name);
  const planned = complete(bare, name, known?.uid);
  // Annotations that the file does not name stay, and one of them may be the selector.
  const own = textsOf(property(planned.metadata, 'annotations'));
  const metadata = { ...planned.metadata, annotations: { ...known?.annotations, ...own } };
  const given = egressIPOf({ ...planned, metadata });
  draft.putEgressIP({
    ...given,
    createdMs: known?.createdMs ?? nowMs,
    items: known?.items ?? [],
  });
}

/** Adds the fields that the API server sets. */
function complete(object: JsonObject, name: string, uid: string | undefined): KubeObject {
  const metadata = isObject(object['metadata']) ? object['metadata'] : {};
  const added = { name, uid: uid ?? `planned-${name}`, resourceVersion: '' };
  return { ...object, metadata: { ...metadata, ...added } };
}

const usage = (message: string): Failure => new Failure(exit.usage, message);

/** Fields of a BGP resource that a file does not contain. */
interface Known {
  readonly uid: string;
  readonly createdMs: number;
  readonly generation: number;
}

/** Returns why the object is invalid. The other checks of the CRD are left to the API server. */
function applyBgp(draft: Draft, object: KubeObject, nowMs: number): string | undefined {
  const { name } = object.metadata;
  const isConfig = object['kind'] === 'CUDNBgpConfig';
  const problem = isConfig ? configProblem(object['spec']) : routingProblem(object['spec']);
  if (problem !== undefined) return problem;
  if (isConfig) {
    const known = draft.knownConfig(name);
    const config = configOf(object);
    const annotations = { ...known?.annotations, ...config.annotations };
    draft.putConfig({ ...config, annotations, ...keptFields(known, name, nowMs) });
  } else {
    const known = draft.knownRouting(name);
    draft.putRouting({ ...routingOf(object), ...keptFields(known, name, nowMs) });
  }
  return undefined;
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

const configProblem = (spec: unknown): string | undefined =>
  typeof property(spec, 'bgp', 'localASN') === 'number'
    ? undefined
    : 'spec.bgp.localASN: Required value';

function routingProblem(spec: unknown): string | undefined {
  const network = property(spec, 'network');
  if (textOf(property(network, 'name')) === '') return 'spec.network.name: Required value';
  const isList = Array.isArray(property(network, 'subnets'));
  return isList ? undefined : 'spec.network.subnets: Required value';
}
