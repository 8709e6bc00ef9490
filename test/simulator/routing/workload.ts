/** What users and machines do where pod networks are routed by BGP. */
import { isObject, type JsonObject, property } from '../../../core/json.ts';
import { FRR_PODS, NAMESPACES, NODES, ROUTINGS } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { ApiServer } from '../api-server.ts';
import type { Draw } from '../draw.ts';
import { nodeNames, nodeTraits } from '../objects.ts';
import { type Land, nodeIn } from '../workload.ts';
import {
  configSpec,
  configTraits,
  frrPod,
  namespaceObject,
  networkNames,
  podName,
  routingNames,
  routingSpec,
  subnetChoices,
} from './objects.ts';
import type { ExternalSystems } from './systems.ts';
import { configsOf, specOf, statusOf } from './truth.ts';

export const routingWorkload = [
  'config applied',
  'config edited',
  'config deleted',
  'routing applied',
  'routing applied ',
  'routing deleted',
  'routing replaced',
  'namespace comes or goes',
  'daemon replaced',
  'machine replaced',
] as const;

/** What only scenes play; were they drawn like the others, every seed would be another one. */
const sceneDeeds = [
  'routing taken down',
  'every routing deleted',
  'ASN changed',
  'routers NotReady',
  'routers Ready',
] as const;

export type RoutingStep = (typeof routingWorkload)[number] | (typeof sceneDeeds)[number];

type Ground = Land & { readonly external: ExternalSystems | undefined };

const applyRouting = ({ server }: Ground, draw: Draw): string => {
  const name = draw.one(routingNames);
  if (server.get(ROUTINGS, name) !== undefined) return '';
  const [network, subnet] = [draw.one(networkNames), draw.one(subnetChoices)];
  server.set(ROUTINGS, name, { spec: routingSpec(network, subnet) });
  return `${name}: ${network} ${subnet}`;
};

const acts: Readonly<Record<RoutingStep, (land: Ground, draw: Draw) => string>> = {
  'config applied': (land, draw) => applyConfig(land, draw),
  'config edited': (land, draw) => {
    const known = land.server.get(configsOf(land.shape), 'cluster');
    if (known === undefined || isDying(known)) return '';
    return applyConfig(land, draw);
  },
  'ASN changed': ({ server, shape }) => {
    const known = server.get(configsOf(shape), 'cluster');
    if (known === undefined) return '';
    const spec = { ...specOf(known), bgp: { ...specOf(known).bgp, localASN: 65_020 } };
    server.set(configsOf(shape), 'cluster', { ...known, spec });
    return '65020';
  },
  'routers NotReady': ({ server }, draw) =>
    setReady(
      server,
      server.list(NODES).filter(() => draw.chance(0.7)),
      'Unknown',
    ),
  'routers Ready': ({ server }) => setReady(server, server.list(NODES), 'True'),
  'config deleted': ({ server, shape }, draw) => {
    if (server.get(configsOf(shape), 'cluster') === undefined || draw.chance(0.5)) return '';
    return remove(server, configsOf(shape), 'cluster');
  },
  'routing applied': applyRouting,
  'routing applied ': applyRouting,
  'routing deleted': ({ server }, draw) => remove(server, ROUTINGS, oneOf(server, draw)),
  'routing replaced': (land, draw) => {
    const name = remove(land.server, ROUTINGS, oneOf(land.server, draw));
    return name === '' ? '' : `${name}; ${applyRouting(land, draw)}`;
  },
  'routing taken down': (land) =>
    [...removeAll(land, ROUTINGS), ...removeAll(land, configsOf(land.shape))].join(),
  'every routing deleted': (land) => removeAll(land, ROUTINGS).join(),
  'namespace comes or goes': ({ server }, draw) => {
    const network = draw.one(networkNames);
    const name = `in-${network}`;
    if (server.get(NAMESPACES, name) !== undefined) return remove(server, NAMESPACES, name);
    server.set(NAMESPACES, name, namespaceObject(name, network));
    return name;
  },
  'daemon replaced': ({ server }, draw) => {
    const node = draw.one(nodeNames);
    if (remove(server, FRR_PODS, podName(node)) === '') return '';
    server.set(FRR_PODS, podName(node), frrPod(node, true));
    return node;
  },
  'machine replaced': (land, draw) => {
    const { server, external } = land;
    const name = server.list(NODES).at(-1)?.metadata.name ?? '';
    const machine = external?.machines.get(name);
    if (external === undefined || machine === undefined) return '';
    remove(server, NODES, name);
    if (external.other !== undefined) {
      const address = external.replaceOtherMachine(name, draw.chance(0.3));
      server.set(NODES, name, nodeIn(land, name, nodeTraits(draw)));
      return `${name} is a new machine at ${address} now`;
    }
    const next = external.region.replace(machine.id, { sameAddress: draw.chance(0.3) });
    external.machines.set(name, next);
    server.set(NODES, name, nodeIn(land, name, nodeTraits(draw)));
    return `${name} is ${next.id} at ${next.address} now`;
  },
};

/** Only the kubelets: FRR goes on. */
function setReady(server: ApiServer, nodes: readonly KubeObject[], status: string): string {
  const conditions = [{ type: 'Ready', status }];
  for (const node of nodes)
    server.set(NODES, node.metadata.name, { ...node, status: { ...statusOf(node), conditions } });
  return nodes.map(({ metadata }) => metadata.name).join();
}

function removeAll({ server }: Ground, collection: string): readonly string[] {
  return server.list(collection).map(({ metadata: { name } }) => remove(server, collection, name));
}

export const isRoutingDeed = (kind: string): kind is RoutingStep => Object.hasOwn(acts, kind);

/** Returns a description; '' = nothing to do. */
export const actRouting = (deed: RoutingStep, land: Ground, draw: Draw): string =>
  acts[deed](land, draw);

/** The cluster at the start. */
export function settleRouting(land: Ground, draw: Draw): void {
  const { server, external } = land;
  if (external === undefined) return;
  for (const { metadata } of server.list(NODES))
    server.set(FRR_PODS, podName(metadata.name), frrPod(metadata.name, true));
  if (draw.chance(0.8)) applyConfig(land, draw);
  if (draw.chance(0.7)) applyRouting(land, draw);
}

export const isDying = ({ metadata }: KubeObject): boolean =>
  property(metadata, 'deletionTimestamp') !== undefined;

function oneOf(server: ApiServer, draw: Draw): string {
  const all = server.list(ROUTINGS);
  return all.length === 0 ? '' : draw.one(all).metadata.name;
}

export function applyConfig({ server, external, shape }: Ground, draw: Draw): string {
  if (external === undefined) return '';
  const known = server.get(configsOf(shape), 'cluster');
  const traits = configTraits(draw);
  const servers = shape.routing === 'aws' ? [external.made.server.id] : undefined;
  const { aws: _, ...usual } = configSpec(traits, []);
  const spec = external.other ? { ...usual, ...external.other.spec } : configSpec(traits, servers);
  const kept = isObject(known) ? (known as JsonObject) : {};
  server.set(configsOf(shape), 'cluster', { ...kept, spec });
  return JSON.stringify(traits);
}

export function remove(server: ApiServer, collection: string, name: string): string {
  if (name === '' || server.get(collection, name) === undefined) return '';
  const path = `${collection}/${name}`;
  server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
  return name;
}
