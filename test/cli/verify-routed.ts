/** Events of a watcher, in a cluster with BGP routing that obeys late, forgets and is edited. */
import type { Fact } from '../../core/events/fact.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, givenRouting, zones3 } from '../services/bgp/givens.ts';
import type { seeded } from '../../dev/every.ts';

type Draw = ReturnType<typeof seeded>;

const networks = { prod: '10.1.0.0/16', second: '10.2.0.0/16' } as const;
const names = ['prod', 'second'] as const;
const edited = ['FRRConfiguration', 'ClusterUserDefinedNetwork', 'RouteAdvertisements'] as const;

/** The facts of each step, and the time of the cluster after it. */
export async function* routedFacts(
  draw: Draw,
  steps: number,
): AsyncGenerator<{ readonly facts: readonly Fact[]; readonly nowMs: number }> {
  const simulation = BgpBench.withNodes('abc');
  for (const name of names) simulation.namespace(`app-${name}`, name);
  for (let step = 0, seen = 0; step < steps; step++) {
    await act(simulation, draw, step);
    for (let round = draw.one([0, 1, 2, 3]); round > 0; round--) {
      simulation.decide();
      if (draw.next() < 0.8) await simulation.react();
    }
    const facts = simulation.log.slice(seen).filter(({ stream }) => stream === 'watcher');
    seen = simulation.log.length;
    yield { facts: facts.map(({ event }) => event as Fact), nowMs: simulation.nowMs };
  }
}

async function act(simulation: BgpBench, { one, next }: Draw, step: number): Promise<void> {
  const name = one(names);
  const zone = one(zones3);
  const address = zone.neighbors[0]?.address ?? '';
  await one<() => unknown>([
    () => simulation.config(givenConfig({ uid: 'config', generation: step, zones: zones3 })),
    () => putRouting(simulation, name, step),
    () => simulation.routings.get(name)?.deleting === false && simulation.deleteRouting(name),
    () => simulation.pod(`worker-${one(['a', 'b', 'c'])}`, next() < 0.7),
    () => {
      if (!simulation.silentPeers.delete(address)) simulation.silentPeers.add(address);
    },
    () => edit(simulation, one(edited), next() < 0.5),
    () => simulation.pass(one([1_000, 30_000, 400_000])),
    () => (simulation.ovnStopped = !simulation.ovnStopped),
  ])();
}

function putRouting(simulation: BgpBench, name: (typeof names)[number], step: number): void {
  if (simulation.routings.has(name)) return;
  const subnets = [networks[name]];
  simulation.routing(givenRouting(name, { uid: `routing-${step}`, network: name, subnets }));
}

function edit(simulation: BgpBench, kind: (typeof edited)[number], isRemoved: boolean): void {
  const [name] = simulation.names(kind);
  if (name === undefined) return;
  if (isRemoved) simulation.remove(kind, name);
  else simulation.put(kind, name, { labels: {} });
}
