/**
 * A law: whenever an applied edit takes the egress IP or the last BGP session from traffic that
 * works, `plan -f` had exited with 2. The edits are applied to the real services, and the traffic
 * is judged by the simulated cluster. More edits: SEEDS=2000.
 */
import assert from 'node:assert/strict';
import { editOf as configEditOf } from '../../../core/rollout.ts';
import type { Zone } from '../../../core/events/bgp.ts';
import { EGRESSIPS, NAMESPACES, NODES } from '../../../core/kinds.ts';
import { seeded } from '../../../dev/every.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { BgpBench } from '../../services/bgp/bench.ts';
import { givenRouting, neighbor, zones3 } from '../../services/bgp/givens.ts';
import { tenantsWorld } from '../../worlds/tenants.ts';
import type { World } from '../../worlds/world.ts';
import { configObject, egressIPObject, planned } from '../planned.ts';

const SEEDS = seeds(200, 40);

type Draw = ReturnType<typeof seeded>;
type Labels = Record<string, string>;

interface Selector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly { key: string; operator: string; values?: string[] }[];
}

interface Spec {
  readonly egressIPs: readonly string[];
  readonly namespaceSelector: Selector;
  readonly podSelector: Selector;
  readonly egressNodeSelector: Selector;
}

const is = (key: string, operator: string, ...values: string[]) => ({ key, operator, values });
const choices: { readonly [Key in keyof Spec]: readonly Spec[Key][] } = {
  egressIPs: [[], ['101'], ['102', '103'], ['200'], ['1'], ['101', '104', '105']]
    .map((lasts) => lasts.map((last) => `203.0.113.${last}`))
    .concat([['198.51.100.1'], ['203.0.113.300']]),
  namespaceSelector: [
    {},
    ...['shop', 'bank', 'outlet'].map((tenant) => ({ matchLabels: { tenant } })),
    { matchExpressions: [is('tenant', 'NotIn', 'bank')] },
    { matchExpressions: [is('tenant', 'In')] },
  ],
  podSelector: [
    {},
    { matchLabels: { app: 'cart' } },
    { matchExpressions: [is('app', 'In', 'cart', 'search')] },
    { matchExpressions: [is('app', 'In', 'cart'), is('app', 'In', 'search')] },
    { matchExpressions: [is('app', 'NotIn', 'cart')] },
    { matchExpressions: [is('app', 'Exists')] },
  ],
  egressNodeSelector: [{}, { matchLabels: { pool: 'a' } }, { matchLabels: { pool: 'b' } }],
};

const pods: readonly Labels[] = [{}, { app: 'cart' }, { app: 'search' }, { app: 'other' }];
const namespaces = ['shop', 'bank'];

function matches({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Labels): boolean {
  const isMet = ({ key, operator, values }: ReturnType<typeof is>): boolean =>
    operator === 'Exists'
      ? key in labels
      : values.includes(labels[key] ?? '') === (operator === 'In');
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every((one) => isMet({ values: [], ...one }))
  );
}

interface Held {
  readonly metadata: { readonly name: string; readonly labels?: Labels };
  readonly spec: Spec;
  readonly status?: { readonly items?: readonly { readonly egressIP: string }[] };
}

const heldIn = ({ cluster }: World, path: string, name: string) =>
  cluster.get(path, name) as unknown as Held | undefined;

const egressIPsOf = (world: World): readonly Held[] =>
  ['shop', 'bank', 'third'].flatMap((name) => heldIn(world, EGRESSIPS, name) ?? []);

/** The pods that leave with an egress IP. */
function servedIn(world: World): ReadonlySet<string> {
  const working = egressIPsOf(world).filter(({ status }) => (status?.items?.length ?? 0) > 0);
  return new Set(
    namespaces.flatMap((name) => {
      const labels = heldIn(world, NAMESPACES, name)?.metadata.labels ?? {};
      const selecting = working.filter(({ spec }) => matches(spec.namespaceSelector, labels));
      return pods
        .filter((pod) => selecting.some(({ spec }) => matches(spec.podSelector, pod)))
        .map((pod) => `${name} ${JSON.stringify(pod)}`);
    }),
  );
}

const addressesIn = (world: World, of: (one: Held) => readonly string[]): ReadonlySet<string> =>
  new Set(
    egressIPsOf(world).flatMap((one) => of(one).map((text) => `${one.metadata.name} ${text}`)),
  );

const placedIn = (world: World): ReadonlySet<string> =>
  addressesIn(world, ({ status }) => status?.items?.map(({ egressIP }) => egressIP) ?? []);

/** One object of a file, and how to apply it. */
function editOf(world: World, draw: Draw): { object: object; apply: () => void } {
  const kind = draw.one(['EgressIP', 'EgressIP', 'EgressIP', 'Namespace', 'Node']);
  if (kind === 'EgressIP') {
    const name = draw.one(['shop', 'shop', 'bank', 'third']);
    const field = draw.one(Object.keys(choices) as (keyof Spec)[]);
    const usual = {
      egressIPs: ['203.0.113.77'],
      namespaceSelector: draw.one(choices.namespaceSelector),
    };
    const known = heldIn(world, EGRESSIPS, name)?.spec ?? { ...usual, podSelector: {} };
    const object = egressIPObject(name, { ...known, [field]: draw.one<unknown>(choices[field]) });
    const { spec, metadata } = object;
    const whole = () => ({ metadata, ...world.cluster.get(EGRESSIPS, name), spec });
    return { object, apply: () => world.cluster.set(EGRESSIPS, name, whole()) };
  }
  const [path, name, labels] =
    kind === 'Node'
      ? [NODES, draw.one(['worker-1', 'worker-2']), { pool: draw.one(['a', 'b']) }]
      : [NAMESPACES, draw.one(namespaces), { tenant: draw.one(['shop', 'bank', 'outlet']) }];
  const known = world.cluster.get(path, name);
  const whole = { ...known, metadata: { ...known?.metadata, name, labels } };
  const object = { apiVersion: 'v1', kind, metadata: { name, labels } };
  return { object, apply: () => world.cluster.set(path, name, whole) };
}

function zonesFor(draw: Draw, zones: readonly Zone[]): readonly Zone[] {
  const at = draw.one(zones.map((_, index) => index));
  const edit = draw.one<(zone: Zone) => Zone | []>([
    (zone) => zone,
    (zone) => ({ ...zone, neighbors: zone.neighbors.slice(0, 1) }),
    (zone) => ({ ...zone, neighbors: [...zone.neighbors, neighbor('10.0.9.9')] }),
    (zone) => ({ ...zone, neighbors: [neighbor('10.0.9.8')] }),
    (zone) => ({
      ...zone,
      neighbors: zone.neighbors.map(({ address }) => neighbor(address, 64999)),
    }),
    (zone) => ({ ...zone, nodeSelector: { rack: 'none' } }),
    (zone) => (zones.length > 1 ? [] : zone),
  ]);
  return zones.flatMap((zone, index) => (index === at ? edit(zone) : zone));
}

/** The nodes with a session. The routers are those of `zones3`, and they expect the ASN 65001. */
function connectedIn(field: BgpBench): ReadonlySet<string> {
  const { localASN, zones = [] } = field.configs.get('cluster') ?? {};
  const real = new Set(zones3.flatMap(({ neighbors }) => neighbors.map(({ address }) => address)));
  const answering = zones
    .flatMap(({ neighbors }) => neighbors)
    .filter(({ address, remoteASN }) => real.has(address) && remoteASN === 64512);
  const up = [...field.state.sessions.values()].filter(
    ({ peer, bgpStatus }) =>
      bgpStatus === 'Established' && answering.some(({ address }) => address === peer),
  );
  return new Set(localASN === 65001 ? up.map(({ node }) => node) : []);
}

describe('a plan that exits with 0', () => {
  it('leaves each pod an egress IP, and each listed address a node', async () => {
    const seen = { cut: 0, safe: 0 };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const [draw, world] = [seeded(seed), await tenantsWorld()];
      for (let step = 0; step < 5; step++) {
        const { object, apply } = editOf(world, draw);
        const [served, placed] = [servedIn(world), placedIn(world)];
        const { code, safe } = await planned(world.events, world.nowMs, [object]);
        apply();
        await world.advance(60_000);
        const listed = addressesIn(world, ({ spec }) => spec.egressIPs);
        const unplaced = placed.intersection(listed).difference(placedIn(world));
        const lost = [...served.difference(servedIn(world)), ...unplaced];
        const about = `seed ${seed}, step ${step}: ${JSON.stringify(object)} cuts ${lost.join()}`;
        assert.equal(safe, code === 0, about);
        if (lost.length > 0) assert.equal(code, 2, about);
        seen.cut += Number(lost.length > 0);
        seen.safe += Number(safe);
      }
      await world.end();
    }
    assert.ok(seen.cut > SEEDS / 2 && seen.safe > SEEDS, JSON.stringify(seen));
  }).timeout(TIMEOUT_MS + 2_000 * SEEDS);

  it('leaves each zone a BGP session', async () => {
    const seen = { cut: 0, safe: 0 };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const draw = seeded(seed);
      const field = await BgpBench.ready(draw.one(['a', 'ab', 'abc']));
      await field.namespace('app-prod', 'prod').routing(givenRouting('prod')).rest();
      const config = field.configs.get('cluster') ?? assert.fail('no config');
      const zones = zonesFor(draw, config.zones);
      const localASN = draw.one([65001, 65001, 65001, 65001, 65002]);
      const routerNodeSelector = { bgp_router: draw.one(['true', 'true', 'true', 'true', 'yes']) };
      const object = configObject({ localASN, availabilityZones: zones }, routerNodeSelector);
      const connected = connectedIn(field);
      const { code, safe } = await planned(field.log, field.nowMs, [object]);
      const generation = config.generation + 1;
      const edited = { ...config, zones, localASN, routerNodeSelector, generation };
      // Without this consent, a harmful edit would be held before it shows its harm.
      const annotations = { 'sluice.dev/continue-rollout': `last-path-${configEditOf(edited)}` };
      await field.config({ ...edited, annotations }).rest();
      await field.pass(11 * 60_000);
      const lost = [...connected.difference(connectedIn(field))];
      // Here the converse holds too: each zone has one node.
      assert.equal(code, lost.length > 0 ? 2 : 0, `seed ${seed}: ${JSON.stringify(object)}`);
      assert.equal(safe, code === 0);
      seen[safe ? 'safe' : 'cut']++;
    }
    assert.ok(seen.cut > 0 && seen.safe > 0, JSON.stringify(seen));
  }).timeout(TIMEOUT_MS + 2_000 * SEEDS);
});
