/** OVN-Kubernetes and frr-k8s in the pure simulation: their rules, applied to observed objects. */
import type { ManagedKind, ManagedObject, ObservedCondition } from '../../../core/events/bgp.ts';
import {
  frrConfiguration,
  type FrrConfiguration,
  type FrrSpec,
} from '../../../dev/emulators/frrk8s/objects.ts';
import { judge, type Session, sessionsOf } from '../../../dev/emulators/frrk8s/rules.ts';
import {
  ADVERTISED_BY,
  type Condition,
  GENERATED,
  type Namespace,
  type Network,
  type Node,
  PRIMARY_LABEL,
  type RouteAdvertisements,
  routerAnnotations,
} from '../../../dev/emulators/ovnk/objects.ts';
import {
  advertise,
  type Advertised,
  selectedBy,
  serve,
} from '../../../dev/emulators/ovnk/rules.ts';
import type { BgpSimulation } from './field.ts';

const DUAL_STACK = [4, 6] as const;

/** The specs of the generated FRRConfigurations: the watcher does not report them. */
const generatedSpecs = new WeakMap<ManagedObject, FrrSpec>();

const kubeObject = ({ name, uid, generation, labels, annotations, spec }: ManagedObject) => ({
  metadata: { name, uid, generation, labels, annotations, resourceVersion: '' },
  spec: JSON.parse(spec || '{}') as unknown,
});

const allOf = (simulation: BgpSimulation, kind: ManagedKind): readonly ManagedObject[] =>
  [...simulation.objects.values()].filter(({ object, spec }) => object === kind && spec !== '{}');

const networksIn = (simulation: BgpSimulation): readonly Network[] =>
  allOf(simulation, 'ClusterUserDefinedNetwork').map((one) => kubeObject(one) as Network);

const nodesIn = (simulation: BgpSimulation): readonly Node[] =>
  [...simulation.nodes.values()].map(({ name, uid, labels }) => {
    const all = { ...labels, 'kubernetes.io/hostname': name };
    const annotations = routerAnnotations('127.65.0.1');
    return { metadata: { name, uid, labels: all, annotations, resourceVersion: '' } };
  });

const namespacesIn = (simulation: BgpSimulation): readonly Namespace[] =>
  [...simulation.namespaces.values()].map(({ name, uid, network }) => {
    const labels = { [PRIMARY_LABEL]: '', 'cluster-udn': network };
    return { metadata: { name, uid, labels, resourceVersion: '' } };
  });

function configsIn(simulation: BgpSimulation): readonly FrrConfiguration[] {
  return allOf(simulation, 'FRRConfiguration').map((one) => {
    const { metadata, spec } = kubeObject(one);
    return frrConfiguration(one.name, generatedSpecs.get(one) ?? (spec as FrrSpec), metadata);
  });
}

function advertisementsIn(simulation: BgpSimulation): readonly [ManagedObject, Advertised][] {
  const nodes = nodesIn(simulation);
  const all = networksIn(simulation);
  const namespaces = namespacesIn(simulation);
  const networks = all.filter(
    (one) => serve(one, all, namespaces, DUAL_STACK).namespaces.length > 0,
  );
  const cluster = { networks, nodes, configs: configsIn(simulation) };
  return allOf(simulation, 'RouteAdvertisements').flatMap((one) => {
    const result = advertise(kubeObject(one) as RouteAdvertisements, cluster);
    return result === undefined ? [] : [[one, result]];
  });
}

/** The networks that an accepted RouteAdvertisements selects. */
export function advertised(simulation: BgpSimulation): string[] {
  const accepted = advertisementsIn(simulation).filter(([, { condition }]) => {
    return condition.status === 'True';
  });
  const networks = accepted.flatMap(([one]) =>
    selectedBy(kubeObject(one) as RouteAdvertisements, networksIn(simulation)),
  );
  return networks.map(({ metadata }) => metadata.name);
}

/** Reports conditions, and creates and deletes the copies for each node. */
export function updateOvnk(simulation: BgpSimulation): void {
  const networks = networksIn(simulation);
  const namespaces = namespacesIn(simulation);
  for (const network of allOf(simulation, 'ClusterUserDefinedNetwork'))
    report(
      simulation,
      network,
      serve(kubeObject(network) as Network, networks, namespaces, DUAL_STACK).condition,
    );
  const desired = new Map<string, FrrSpec>();
  for (const [one, { condition, generated }] of advertisementsIn(simulation)) {
    report(simulation, one, { ...condition, observedGeneration: one.generation });
    for (const [key, spec] of generated ?? []) desired.set(key, spec);
  }
  const nameOf = (key: string): string =>
    `${GENERATED}${key.replace('cudn-bgp-route-advertisements/', '').replaceAll('/', '-')}`;
  const names = new Set([...desired.keys()].map(nameOf));
  for (const { name } of allOf(simulation, 'FRRConfiguration'))
    if (name.startsWith(GENERATED) && !names.has(name)) simulation.remove('FRRConfiguration', name);
  for (const [key, spec] of desired) {
    const known = simulation.object('FRRConfiguration', nameOf(key));
    const annotations = { [ADVERTISED_BY]: key };
    const copy =
      known ?? simulation.put('FRRConfiguration', nameOf(key), { annotations, spec: '' });
    generatedSpecs.set(copy, spec);
  }
}

function report(simulation: BgpSimulation, seen: ManagedObject, condition: Condition): void {
  if (seen.conditions.some(({ reason }) => reason === 'Frozen')) return;
  const conditions: readonly ObservedCondition[] = [
    { observedGeneration: 0, ...condition, sinceMs: 1 },
  ];
  if (JSON.stringify(conditions) !== JSON.stringify(seen.conditions))
    simulation.put(seen.object, seen.name, { conditions });
}

/** Why the webhook of frr-k8s refuses this spec, or undefined. */
export function refusalOf(simulation: BgpSimulation, name: string, spec: string) {
  const nodes = nodesIn(simulation).map(({ metadata }) => [metadata.name, metadata.labels]);
  const candidate = frrConfiguration(name, JSON.parse(spec) as FrrSpec);
  return judge(candidate, configsIn(simulation), Object.fromEntries(nodes)).refusal;
}

/** The sessions of all nodes. */
export function allSessions(simulation: BgpSimulation): readonly Session[] {
  const configs = configsIn(simulation);
  return nodesIn(simulation).flatMap(
    ({ metadata }) => sessionsOf(metadata.name, metadata.labels ?? {}, configs) ?? [],
  );
}
