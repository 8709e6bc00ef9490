/** What is wrong in a simulated cluster, read from its objects and never from the log. */
import { listOf, property, textOf } from '../../../core/json.ts';
import {
  EGRESSIPS,
  FRR_CONFIGURATIONS,
  kinds,
  NAMESPACES,
  NODES,
  ROUTINGS,
  SESSIONS,
} from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import {
  configOf,
  cudnOf,
  isDrained,
  isLive,
  networkOf,
  routersOf,
  specOf,
  statusOf,
  zoneIn,
} from '../../simulator/routing/truth.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { readClaim, readEgressIP, readNode } from '../../simulator/truth.ts';

export interface Harm {
  readonly kind:
    | 'no node'
    | 'dead node'
    | 'not in the cloud'
    | 'missing route'
    | 'unwanted route'
    | 'no session';
  /** What `sluice why` is asked about; '' = nothing that still exists. */
  readonly object: string;
  /** The node that does not do its work, or ''. */
  readonly node: string;
  /** An address or a prefix. */
  readonly about: string;
}

export const harmsIn = (state: Simulation): readonly Harm[] => [
  ...addressHarms(state),
  ...(state.external === undefined ? [] : routeHarms(state)),
];

function addressHarms({ server, ports, shape }: Simulation): readonly Harm[] {
  const isAlive = (name: string): boolean => {
    const node = server.get(NODES, name);
    const answers = shape.probing === 'off' || ports.answers(name);
    return node !== undefined && readNode(node, shape.cloud).ready && answers;
  };
  const isInCloud = (address: string, node: string): boolean => {
    const claim = server.get(kinds.CloudPrivateIPConfig.collection, address);
    return claim !== undefined && readClaim(claim).statusNode === node;
  };
  return server
    .list(EGRESSIPS)
    .map(readEgressIP)
    .flatMap(({ name: object, wanted, items }) =>
      wanted.flatMap((about): readonly Harm[] => {
        const node = items.find(({ egressIP }) => egressIP === about)?.node;
        if (node === undefined) return [{ kind: 'no node', object, node: '', about }];
        if (!isAlive(node)) return [{ kind: 'dead node', object, node, about }];
        if (!shape.cloud || isInCloud(about, node)) return [];
        return [{ kind: 'not in the cloud', object, node: '', about }];
      }),
    );
}

export const copiesIn = ({ server }: Simulation): readonly KubeObject[] =>
  server
    .list(FRR_CONFIGURATIONS)
    .filter(({ metadata }) => metadata.name.startsWith('ovnk-generated-'));

interface Route {
  readonly node: string;
  readonly prefix: string;
}

function routesIn(state: Simulation): readonly Route[] {
  return copiesIn(state).flatMap(({ spec }) => {
    const node = textOf(property(spec, 'nodeSelector', 'matchLabels', 'kubernetes.io/hostname'));
    return listOf(property(spec, 'bgp', 'routers'))
      .flatMap((router) => listOf(property(router, 'prefixes')))
      .map((prefix) => ({ node, prefix: textOf(prefix) }));
  });
}

const subnetOf = (routing: KubeObject): string => String(specOf(routing).network.subnets[0]);

function routeHarms(state: Simulation): readonly Harm[] {
  const routes = routesIn(state);
  const routings = state.server.list(ROUTINGS).filter(isLive);
  const wanted = new Set(routings.map(subnetOf));
  const exists = (node: string): boolean => state.server.get(NODES, node) !== undefined;
  return [
    ...routings
      .filter((routing) => state.server.get(NAMESPACES, `in-${networkOf(routing)}`) !== undefined)
      .flatMap((routing) => harmsOfRouting(state, routing, routes)),
    ...routes
      .filter(({ node, prefix }) => !wanted.has(prefix) && exists(node))
      .map(({ node, prefix: about }): Harm => {
        // A network that was taken over by a routing with another subnet is no fault of the node.
        const isKept = routings.some((routing) => runsWith(state, routing, about));
        return { kind: 'unwanted route', object: '', node: isKept ? '' : node, about };
      }),
  ];
}

const runsWith = (state: Simulation, routing: KubeObject, subnet: string): boolean =>
  specOf(cudnOf(state, networkOf(routing))).network?.layer2.subnets[0] === subnet;

function harmsOfRouting(
  state: Simulation,
  routing: KubeObject,
  routes: readonly Route[],
): readonly Harm[] {
  const [object, about] = [`cudnbgprouting/${routing.metadata.name}`, subnetOf(routing)];
  const from = routes.filter(({ prefix }) => prefix === about).map(({ node }) => node);
  if (from.length === 0) return [{ kind: 'missing route', object, node: '', about }];
  const isHeard = state.server
    .list(SESSIONS)
    .map(statusOf)
    .some(({ node, bgpStatus }) => bgpStatus === 'Established' && from.includes(node));
  if (!isHeard) return [{ kind: 'no session', object, node: '', about }];
  const zones = JSON.stringify(specOf(configOf(state)).bgp?.availabilityZones ?? []);
  return routersOf(state)
    .filter((node) => !isDrained(node))
    .filter((node) => state.shape.routing !== 'named' || zones.includes(zoneIn(node)))
    .map(({ metadata }) => metadata.name)
    .filter((node) => !from.includes(node))
    .map((node) => ({ kind: 'missing route', object, node, about }));
}
