/** Random clusters beside the assigner, and random changes to them. */
import type { Fact, Node } from '../../core/events/fact.ts';
import { seeded } from '../../dev/every.ts';
import { configObserved, egressIP, node, probe, seen, where } from '../facts.ts';
import { Bench } from '../services/assigner/bench.ts';
import { withCapacity } from '../services/assigner/capacity.ts';
import { Observed, selects } from '../services/assigner/ownership.ts';

const names = ['a', 'b', 'c', 'd', 'e', 'f'];
const objects = ['u', 'v', 'w', 'x', 'y', 'z'];
const pool = [100, 101, 102, 103, 104, 105, 106, 107].map((last) => `10.0.0.${last}`);
const zones = ['z1', 'z2', 'z3'];
export const ZONE = 'topology.kubernetes.io/zone';

/** A cluster that follows the decisions of the assigner. It shares no code with the plan. */
export class Cluster extends Observed {
  readonly bench: Bench;
  readonly cloud: boolean;
  readonly probing: 'off' | 'grpc';
  /** How many rounds it took until nothing changed. */
  rounds = 0;

  constructor(cloud: boolean, probing: 'off' | 'grpc') {
    super();
    this.cloud = cloud;
    this.probing = probing;
    this.bench = new Bench(probing, cloud ? 'AWS' : '');
  }

  /** Applies the facts; then probes answer and the cloud follows until nothing changes. */
  change(facts: readonly Fact[]): void {
    for (let next = facts; next.length > 0; next = [...this.#probeFacts(), ...this.#cloudFacts()]) {
      for (const fact of next) this.learn(fact);
      this.bench.observe(next);
      this.rounds++;
    }
  }

  #probeFacts(): readonly Fact[] {
    if (this.probing === 'off') return [];
    const egressIPs = [...this.egressIPs.values()];
    const candidates = [...this.nodes.values()].filter((one) =>
      egressIPs.some((egressIP) => selects(egressIP, one)),
    );
    const first = candidates.filter(({ name }) => !this.answers.has(name));
    const left = [...this.answers.keys()].filter(
      (name) => !candidates.some((one) => one.name === name),
    );
    return [
      ...first.map(({ name }) => probe(name, true, 'answers')),
      ...left.map((name): Fact => ({ kind: 'ReachabilityForgotten', name })),
    ];
  }

  #cloudFacts(): readonly Fact[] {
    if (!this.cloud) return [];
    const asked = new Map<string, { owner: string; node: string }>();
    for (const [owner, { placements }] of this.bench.decided)
      for (const { address, node: host } of placements) asked.set(address, { owner, node: host });
    const gone = [...this.claims.values()].filter(
      ({ name, owner }) => owner !== '' && !asked.has(name),
    );
    const made = [...asked].filter(([name, { owner, node: host }]) => {
      const claim = this.claims.get(name);
      // Not managed by Sluice.
      if (claim?.owner === '') return false;
      return claim?.owner !== owner || claim.statusNode !== host;
    });
    return [
      ...made.map(([name, { owner, node: host }]) => inCloud(name, host, owner)),
      ...gone.map(({ name, uid }): Fact => ({ kind: 'CloudPrivateIPConfigDeleted', name, uid })),
    ];
  }

  /** EgressIP and address → node. */
  get assigned(): ReadonlyMap<string, string> {
    const homes = new Map<string, string>();
    for (const [name, { placements }] of this.bench.decided)
      for (const { address, node: host } of placements) homes.set(`${name} ${address}`, host);
    return homes;
  }
}

type Draw = ReturnType<typeof seeded>;

export function randomNode(draw: Draw, name: string): Node {
  const last = 1 + names.indexOf(name);
  const labels = { tier: draw.one(['p', 'q']), [ZONE]: draw.one(zones) };
  const odd = draw.next() < 0.1 ? { hosts: [`${draw.one(pool)}/32`] } : {};
  const made = node(name, last, { labels, ready: draw.next() < 0.9, ...odd });
  return withCapacity(made, draw.one([{ ipv4: 0 }, { ipv4: 1 }, { ipv4: 2 }, { ip: 3 }, {}]));
}

export function randomEgressIP(draw: Draw, name: string): Fact {
  const chosen = Array.from({ length: draw.one([1, 1, 2, 3]) }, () => draw.one(pool));
  const nodeSelector = draw.one([where({}), where({ tier: 'p' }), where({ tier: 'q' })]);
  return egressIP(name, chosen, { nodeSelector, createdMs: objects.indexOf(name) });
}

/** A cluster at rest. The same seed gives the same one. */
export function randomCluster(seed: number): Cluster {
  const draw = seeded(seed);
  const cluster = new Cluster(draw.next() < 0.5, draw.one(['off', 'grpc']));
  const some = names.slice(0, draw.one([2, 3, 4, 5, 6]));
  cluster.change(some.map((name) => seen(randomNode(draw, name))));
  for (const name of objects.slice(0, draw.one([2, 4, 6])))
    cluster.change([randomEgressIP(draw, name)]);
  if (cluster.probing === 'grpc' && draw.next() < 0.4) cluster.change([silent(cluster, draw)]);
  return cluster;
}

const silent = ({ nodes }: Cluster, draw: Draw): Fact =>
  probe(draw.one([...nodes.keys()]), false, 'silent');

/** A change that a user may plan. */
export function randomChange(cluster: Cluster, draw: Draw): readonly Fact[] {
  const known = [...cluster.nodes.values()];
  const target = draw.one(known);
  switch (draw.one(['lose', 'zone', 'label', 'ready', 'apply', 'delete', 'several', 'foreign'])) {
    case 'foreign':
      return [foreign(cluster, draw, target)];
    case 'lose':
      return [gone(target)];
    case 'zone':
      return zoneOf(cluster, target.labels[ZONE] ?? '').map(gone);
    case 'label':
      return [seen({ ...target, labels: { ...target.labels, tier: draw.one(['p', 'q', 'r']) } })];
    case 'ready':
      return [seen({ ...target, ready: !target.ready })];
    case 'apply':
      return [randomEgressIP(draw, draw.one(objects))];
    case 'delete': {
      const { name, uid } = draw.one([...cluster.egressIPs.values()]);
      return [{ kind: 'EgressIPDeleted', name, uid }];
    }
    default:
      return [randomEgressIP(draw, draw.one(objects)), gone(target)];
  }
}

/** A foreign address uses or frees capacity on a cloud; elsewhere the node is lost. */
function foreign({ cloud, claims }: Cluster, draw: Draw, target: Node): Fact {
  const name = draw.one(['10.0.0.200', '10.0.0.201']);
  if (!cloud) return gone(target);
  if (claims.has(name)) return { kind: 'CloudPrivateIPConfigDeleted', name, uid: `uid-${name}` };
  return inCloud(name, target.name, '');
}

const inCloud = (address: string, host: string, owner: string): Fact =>
  configObserved(address, { owner, node: host, statusNode: host, assigned: 'True' });

export const gone = ({ name, uid }: Node): Fact => ({ kind: 'NodeDeleted', name, uid });

export const zoneOf = ({ nodes }: Cluster, zone: string): readonly Node[] =>
  [...nodes.values()].filter(({ labels }) => labels[ZONE] === zone);
