/** What users and nodes do to a cluster, each at a time of the plan. */
import { isObject, type JsonObject, property } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { KubeObject } from '../../core/ports.ts';
import { mergePatch } from '../../simulation/patch.ts';
import type { ApiServer } from './api-server.ts';
import type { Draw } from './draw.ts';
import {
  egressIPNames,
  egressIPSpec,
  nodeNames,
  nodeObject,
  nodeTraits,
  type NodeTraits,
  type Selecting,
  selectings,
  SELECTOR,
  selectorOf,
  selectorTexts,
  wantedAddresses,
} from './objects.ts';
import type { Shape } from './plan.ts';
import type { Ports } from './probe-port.ts';
import { routerLabels } from './routing/objects.ts';
import type { ExternalSystems } from './routing/systems.ts';

export interface Land {
  readonly server: ApiServer;
  readonly ports: Ports;
  readonly shape: Shape;
  /** Where it routes by BGP. */
  readonly external?: ExternalSystems | undefined;
}

export const workloadSteps = [
  'egress IP applied',
  'addresses changed',
  'selector changed',
  'egress IP deleted',
  'egress IP replaced',
  'node applied',
  'node label changed',
  'node readiness changed',
  'node stops answering',
  'node answers again',
  'node deleted',
  'node replaced',
  'node heartbeat',
] as const;

export type WorkloadStep = (typeof workloadSteps)[number];

const acts: Readonly<Record<WorkloadStep, (land: Land, draw: Draw) => string>> = {
  'egress IP applied': (land, draw) => {
    const name = draw.one(egressIPNames.slice(0, land.shape.egressIPs));
    return applyEgressIP(land, name, draw);
  },
  'addresses changed': (land, draw) =>
    changeSpec(land, draw, () => ({ egressIPs: wantedAddresses(draw) })),
  'selector changed': (land, draw) =>
    land.shape.beside === 'pools'
      ? annotate(land, oneOf(land.server.list(EGRESSIPS), draw), draw.one(selectings))
      : changeSpec(land, draw, () => ({ egressNodeSelector: selectorOf(draw.one(selectings)) })),
  'egress IP deleted': (land, draw) => remove(land, EGRESSIPS, draw),
  'egress IP replaced': (land, draw) => {
    const name = remove(land, EGRESSIPS, draw);
    return name === '' ? '' : applyEgressIP(land, name, draw);
  },
  'node applied': (land, draw) =>
    applyNode(land, draw.one(nodeNames.slice(0, land.shape.nodes)), draw),
  'node label changed': (land, draw) =>
    changeNode(land, draw, (traits) => ({ ...traits, ready: 'True', broken: false })),
  'node readiness changed': (land, draw) => {
    const node = oneOf(land.server.list(NODES), draw);
    if (node === undefined) return '';
    const status = draw.one(['True', 'False', 'Unknown']);
    const conditions = [{ type: 'Ready', status }];
    const changed = { ...node, status: { ...(node['status'] as object), conditions } };
    land.server.set(NODES, node.metadata.name, changed);
    return `${node.metadata.name} Ready=${status}`;
  },
  'node stops answering': ({ server, ports }, draw) => {
    const node = oneOf(server.list(NODES), draw)?.metadata.name ?? '';
    ports.setReachable(node, false);
    return node;
  },
  'node answers again': ({ ports }, draw) => {
    const silent = nodeNames.filter((name) => !ports.answers(name));
    for (const name of silent.slice(0, draw.between(0, 5))) ports.setReachable(name, true);
    return silent.join();
  },
  'node deleted': (land, draw) => remove(land, NODES, draw),
  'node replaced': (land, draw) => {
    const name = remove(land, NODES, draw);
    return name === '' ? '' : applyNode(land, name, draw);
  },
  'node heartbeat': ({ server }, draw) => {
    const node = oneOf(server.list(NODES), draw);
    if (node === undefined) return '';
    const annotations = property(node.metadata, 'annotations');
    const beat = {
      ...(isObject(annotations) ? annotations : {}),
      'example.com/heartbeat': `${draw.next()}`,
    };
    server.set(NODES, node.metadata.name, {
      ...node,
      metadata: { ...node.metadata, annotations: beat },
    });
    return node.metadata.name;
  },
};

/** Returns a description. */
export const act = (deed: WorkloadStep, land: Land, draw: Draw): string => acts[deed](land, draw);

export const isDeed = (kind: string): kind is WorkloadStep => Object.hasOwn(acts, kind);

/** The cluster at the start. */
export function settle(land: Land, draw: Draw): void {
  for (const name of nodeNames.slice(0, land.shape.nodes)) applyNode(land, name, draw);
  for (const name of egressIPNames.slice(0, land.shape.egressIPs))
    if (draw.chance(0.7)) applyEgressIP(land, name, draw);
}

const oneOf = (objects: readonly KubeObject[], draw: Draw): KubeObject | undefined =>
  objects.length === 0 ? undefined : draw.one(objects);

function applyEgressIP(land: Land, name: string, draw: Draw): string {
  const { server, shape } = land;
  const wanted = wantedAddresses(draw);
  const selecting = draw.one(selectings);
  const known = server.get(EGRESSIPS, name);
  const isAnnotated = shape.beside === 'pools';
  const object = { ...known, spec: egressIPSpec(wanted, isAnnotated ? 'default' : selecting) };
  server.set(EGRESSIPS, name, isAnnotated ? annotated(object, selecting) : object);
  return `${name} ${wanted.join()} on ${selecting}`;
}

function annotate({ server }: Land, known: KubeObject | undefined, selecting: Selecting): string {
  if (known === undefined) return '';
  server.set(EGRESSIPS, known.metadata.name, annotated(known, selecting));
  return `${known.metadata.name} on ${selecting}`;
}

function annotated(object: JsonObject, selecting: Selecting): JsonObject {
  const annotations = { [SELECTOR]: selectorTexts[selecting] ?? null };
  return mergePatch(object, { metadata: { annotations } }) as JsonObject;
}

function changeSpec({ server }: Land, draw: Draw, change: () => JsonObject): string {
  const known = oneOf(server.list(EGRESSIPS), draw);
  if (known === undefined) return '';
  const { egressNodeSelector, ...rest } = known['spec'] as JsonObject;
  const spec = { ...rest, egressNodeSelector, ...change() };
  server.set(EGRESSIPS, known.metadata.name, {
    ...known,
    spec: JSON.parse(JSON.stringify(spec)) as JsonObject,
  });
  return `${known.metadata.name} ${JSON.stringify(spec.egressNodeSelector)}`;
}

function remove({ server }: Land, collection: string, draw: Draw): string {
  const name = oneOf(server.list(collection), draw)?.metadata.name;
  if (name === undefined) return '';
  const path = `${collection}/${name}`;
  server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
  return name;
}

function applyNode(land: Land, name: string, draw: Draw): string {
  const traits = nodeTraits(draw);
  land.server.set(NODES, name, nodeIn(land, name, traits));
  return `${name} ${traits.zone} ready=${traits.ready}`;
}

/** The object of a node in this land. */
export function nodeIn(
  { shape, external }: Pick<Land, 'shape' | 'external'>,
  name: string,
  traits: NodeTraits,
): JsonObject {
  const router = external && {
    labels: routerLabels(name, traits.beat),
    ...external.nodeParts(name),
  };
  return nodeObject(name, traits, shape.cloud, router);
}

function changeNode(
  land: Land,
  draw: Draw,
  change: (traits: ReturnType<typeof nodeTraits>) => ReturnType<typeof nodeTraits>,
): string {
  const name = oneOf(land.server.list(NODES), draw)?.metadata.name;
  if (name === undefined) return '';
  land.server.set(NODES, name, nodeIn(land, name, change(nodeTraits(draw))));
  return name;
}
