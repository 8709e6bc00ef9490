/** The effects of faults in BGP routing and AWS that happen at a certain time. */
import type { JsonObject } from '../../../core/json.ts';
import { ADVERTISEMENTS, CUDNS, FRR_CONFIGURATIONS, FRR_PODS, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Draw } from '../draw.ts';
import { MAX_MISTYPED_MS, type RoutingFault } from '../faults.ts';
import { nodeNames } from '../objects.ts';
import type { Simulation } from '../simulation.ts';
import { frrPod, neighborsOf, OWN_LABEL, podName, zoneLetters } from './objects.ts';
import { isOurPeer } from './other-clouds.ts';
import type { ExternalSystems } from './systems.ts';
import { remove } from './workload.ts';

type Strike = (state: Simulation, simulation: ExternalSystems, draw: Draw) => string;

/** Something is so for a while. */
function forAWhile(state: Simulation, draw: Draw, end: () => void, most = 90): string {
  const ms = draw.between(1, most) * 1_000;
  state.scheduler.after(ms, undefined, 'over', end);
  return `${ms} ms`;
}

/** Objects with our label. */
function ours({ server }: Simulation): readonly (readonly [string, KubeObject])[] {
  return [FRR_CONFIGURATIONS, CUDNS, ADVERTISEMENTS].flatMap((collection) =>
    server
      .list(collection)
      .filter(({ metadata }) => JSON.stringify(metadata).includes(OWN_LABEL))
      .map((object) => [collection, object] as const),
  );
}

/** Changes one of our objects as another writer. */
function meddle(state: Simulation, draw: Draw, change: (object: KubeObject) => JsonObject): string {
  const all = ours(state);
  if (all.length === 0) return '';
  const [collection, object] = draw.one(all);
  const { name } = object.metadata;
  state.meddled.set(name, state.scheduler.nowMs);
  state.server.set(collection, name, change(object), 'meddler');
  return name;
}

const strikes: Readonly<Record<RoutingFault, Strike>> = {
  'webhook away': ({ scheduler }, simulation, draw) => {
    const ms = draw.between(5, 90) * 1_000;
    simulation.webhookDownUntilMs = scheduler.nowMs + ms;
    return `${ms} ms`;
  },
  'BGP neighbour down': (state, simulation, draw) => {
    const named = neighborsOf(draw.one(zoneLetters));
    const offered = simulation.made.endpoints.map(({ address }) => address);
    const peer = draw.one(
      simulation.other?.neighbors ?? (state.shape.routing === 'aws' ? offered : named),
    );
    simulation.silentPeers.add(peer);
    simulation.stir();
    const shown = forAWhile(
      state,
      draw,
      () => (simulation.silentPeers.delete(peer), simulation.stir()),
    );
    return `${peer} for ${shown}`;
  },
  'BGP received in one direction only': (state, simulation, draw) => {
    const node = draw.one(nodeNames);
    simulation.silentPeers.add(node);
    simulation.stir();
    const shown = forAWhile(
      state,
      draw,
      () => (simulation.silentPeers.delete(node), simulation.stir()),
    );
    return `${node} for ${shown}`;
  },
  'OVN-Kubernetes asleep': ({ scheduler }, simulation, draw) => {
    const ms = draw.between(5, 120) * 1_000;
    simulation.asleepUntilMs = scheduler.nowMs + ms;
    return `${ms} ms`;
  },
  'network held by pods': (state, simulation, draw) => {
    const { ovnk } = simulation;
    const networks = state.server.list(CUDNS);
    if (networks.length === 0) return '';
    const { name } = draw.one(networks).metadata;
    ovnk.inUse.add(name);
    const over = (): void => (ovnk.inUse.delete(name), simulation.stir());
    return `${name} for ${forAWhile(state, draw, over)}`;
  },
  'FRR not ready': (state, _field, draw) => {
    const node = draw.one(nodeNames);
    const { server } = state;
    if (server.get(FRR_PODS, podName(node)) === undefined) return '';
    const set = (ready: boolean): void => {
      const known = server.get(FRR_PODS, podName(node));
      if (known !== undefined) server.set(FRR_PODS, podName(node), { ...known, ...podPart(ready) });
    };
    set(false);
    const shown = forAWhile(state, draw, () => set(true));
    return `${node} for ${shown}`;
  },
  'raw line mistyped': (state, simulation, draw) => {
    const { mistyped } = simulation.frr;
    const all = state.server.list(NODES).map(({ metadata }) => metadata.name);
    if (all.length === 0) return '';
    const nodes = draw.chance(0.5) ? all : [draw.one(all)];
    for (const node of nodes) mistyped.add(node);
    simulation.stir();
    const repair = (): void => (mistyped.clear(), simulation.stir());
    return `${nodes.join()} for ${forAWhile(state, draw, repair, MAX_MISTYPED_MS / 1_000)}`;
  },
  'object changed by somebody': (state, _field, draw) =>
    meddle(state, draw, (object) => {
      const text = JSON.stringify(object);
      return JSON.parse(text.replaceAll('"10s"', '"7s"').replace('"all"', '"filtered"')) as never;
    }),
  'object deleted by somebody': (state, _field, draw) => {
    const all = ours(state);
    if (all.length === 0) return '';
    const [collection, { metadata }] = draw.one(all);
    state.meddled.set(metadata.name, state.scheduler.nowMs);
    return remove(state.server, collection, metadata.name);
  },
  'label taken away by somebody': (state, _field, draw) =>
    meddle(state, draw, (object) => {
      const { labels: _, ...metadata } = object.metadata as unknown as JsonObject;
      return { ...object, metadata };
    }),
  'AWS peer deleted by somebody': (state, { region, other }, draw) => {
    const names =
      other
        ?.peers()
        .filter((one) => isOurPeer(one) && one.neighbors.length > 0)
        .map(({ name }) => name) ?? [];
    if (names.length > 0) {
      const name = draw.one(names);
      other?.remove(name);
      return name;
    }
    const live = region.peers.filter(({ state }) => state === 'available');
    if (live.length === 0) return '';
    const { id, address } = draw.one(live);
    state.meddled.set(address, state.scheduler.nowMs);
    region.setPeer(id, { state: 'deleting' });
    return `${id} of ${address}`;
  },
  'AWS peer of somebody else': (_world, { region, made }, draw) => {
    const endpoint = draw.one(made.endpoints).id;
    const own = draw.chance(0.5) ? draw.one(made.nodes).address : '10.0.1.99';
    const live = region.peers.filter(({ state }) => state !== 'deleted');
    if (live.some((one) => one.endpointId === endpoint && one.address === own)) return '';
    const tags = draw.chance(0.7) ? { 'managed-by': 'terraform' } : {};
    return `${region.peer(endpoint, own, { tags, asn: 65_001 }).id} of ${own}`;
  },
  'AWS check turned on by somebody': (_world, simulation, draw) => {
    const machine = simulation.machines.get(draw.one(nodeNames));
    if (machine === undefined) return '';
    simulation.region.sourceDestCheck(machine.id, true);
    return machine.id;
  },
  'AWS endpoint fails': (state, { region, made }, draw) => {
    const { id } = draw.one(made.endpoints);
    region.setEndpoint(id, { state: 'failing', failureReason: 'ordered' });
    const over = (): void => void region.setEndpoint(id, { state: 'available' });
    return `${id} for ${forAWhile(state, draw, over)}`;
  },
  'AWS credentials expire': (state, { aws, other }, draw) => {
    other?.emulator.tokens.clear();
    const fault = { action: '*', kind: 'expired', times: Infinity } as const;
    aws.fault(fault);
    const over = (): void => aws.clearFaults();
    return forAWhile(state, draw, over);
  },
  'AWS permission missing': (state, { aws }, draw) => {
    const action = draw.one([
      ...['CreateRouteServerPeer', 'DeleteRouteServerPeer', 'CreateTags'],
      ...['DescribeInstances', 'ModifyNetworkInterfaceAttribute'],
    ]);
    const code = 'UnauthorizedOperation';
    aws.fault({ action, kind: 'error', code, status: 403, times: Infinity });
    const over = (): void => aws.clearFaults();
    return `${action} for ${forAWhile(state, draw, over)}`;
  },
  'AWS peer deleted late': (state, { region }, draw) => {
    const address = state.external?.machines.get(draw.one(nodeNames))?.address ?? '';
    region.failPeersAt(address, 'ordered');
    const over = (): void => region.failPeersAt(address, undefined);
    return `${address} for ${forAWhile(state, draw, over)}`;
  },
};

const podPart = (ready: boolean): JsonObject => ({ status: frrPod('', ready)['status'] });

const struck =
  (strike: Strike) =>
  (state: Simulation, draw: Draw): string =>
    state.external === undefined ? '' : strike(state, state.external, draw);

export const routingEffects = Object.fromEntries(
  Object.entries(strikes).map(([blow, strike]) => [blow, struck(strike)]),
) as unknown as Readonly<Record<RoutingFault, (state: Simulation, draw: Draw) => string>>;
