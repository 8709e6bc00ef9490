/** For each kind that the publisher writes, a field that another client sets causes no write. */
import assert from 'node:assert/strict';
import { diff } from '../../cli/diff/diff.ts';
import { serviceNames } from '../../core/events/event.ts';
import type { JsonObject } from '../../core/json.ts';
import { CLAIMS, OPERATOR_NETWORKS } from '../../core/kinds.ts';
import { mergePatch } from '../../simulation/patch.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import type { Checker } from './checker.ts';
import { playGlobals } from './globals.ts';
import {
  FIRST_CLAIM_SEED,
  FIRST_DRAIN_SEED,
  FIRST_ROLLOUT_SEED,
  planOf,
  type Plan,
  type Shape,
} from './plan.ts';
import { RECORDS, Simulation } from './simulation.ts';
import { namespaceOf } from './tenants.ts';

const MINUTE = 60_000;

const ofAnyObject = (round: number): JsonObject => ({
  metadata: {
    labels: { 'example.com/owner': `team-${round}` },
    annotations: { 'example.com/note': `note ${round}` },
  },
});

/** Each of these is a field that Sluice reads, or one beside the two that it sets. */
const ofTheNetwork = (round: number): JsonObject => ({
  spec: {
    clusterNetwork: [{ cidr: `10.128.0.0/${14 - round}`, hostPrefix: 23 }],
    serviceNetwork: [`172.${30 + round}.0.0/16`],
    logLevel: round % 2 === 0 ? 'Debug' : 'Trace',
    defaultNetwork: {
      ovnKubernetesConfig: {
        mtu: 1300 + round,
        ipv4: { internalJoinSubnet: `100.${70 + round}.0.0/16` },
        gatewayConfig: { ipv4: { internalMasqueradeSubnet: `169.254.${round}.0/24` } },
      },
    },
  },
});

const calm = (seed: number, shape: Partial<Shape>): Plan => {
  const plan = planOf(seed);
  return { ...plan, shape: { ...plan.shape, probing: 'off', ...shape }, shares: [], steps: [] };
};

const clusters: Record<string, readonly [Plan, ...string[]]> = {
  'BGP routing': [
    calm(FIRST_ROLLOUT_SEED, { routing: 'named' }),
    ...['networks', 'frrconfigurations', 'clusteruserdefinednetworks', 'routeadvertisements'],
  ],
  'a cloud': [
    calm(2, { routing: 'none', cloud: true, nodes: 5, egressIPs: 5 }),
    'egressips',
    'cloudprivateipconfigs',
  ],
  claims: [calm(FIRST_CLAIM_SEED, {}), 'egressipclaims', 'egressipranges', 'egressips'],
  assist: [planOf(FIRST_DRAIN_SEED), 'nodes'],
};

describe('fields that Sluice does not set', () => {
  for (const [title, [plan, ...plurals]] of Object.entries(clusters))
    it(`cause no write, no event of the publisher and no difference: ${title}`, async () => {
      const written = new Set<string>();
      const collector: Checker = {
        name: 'written collections',
        onChange: (_, { by, collection }) => {
          if (by.startsWith('publisher') && !collection.endsWith('/events'))
            written.add(collection);
        },
      };
      playGlobals();
      const state = new Simulation(plan, [collector], () => {});
      state.begin();
      await state.run(plan.chaosMs);
      state.heal();
      await state.run(60 * MINUTE);
      written.delete(RECORDS);
      const kinds = [...written].map((collection) => collection.split('/').at(-1));
      for (const plural of plurals)
        assert.ok(kinds.includes(plural), `${plural} in ${kinds.join()}`);

      const { server, writes } = state;
      const from = writes.length;
      for (const round of [0, 1]) {
        for (const collection of written)
          for (const object of server.list(collection)) {
            const own = collection === OPERATOR_NETWORKS ? ofTheNetwork(round) : {};
            const edited = mergePatch(mergePatch(object, ofAnyObject(round)), own);
            const prefix = collection === CLAIMS ? `${namespaceOf(object)}/` : '';
            server.set(collection, prefix + object.metadata.name, edited as JsonObject);
          }
        await state.run(MINUTE);
      }

      const ofPublisher = writes.slice(from).filter(({ by }) => by.startsWith('publisher'));
      // The record says how far the log has come, and the edits have added facts.
      assert.deepEqual(
        ofPublisher.map(({ what }) => what).filter((what) => !what.includes(RECORDS)),
        [],
      );
      // Without what the server had stored, `diff` sees what a shadow sees.
      const streams = serviceNames.filter((name) => name !== 'publisher');
      const events = streams.flatMap((name) => state.log.latest(name));
      const screen = screenAt(state.scheduler.nowMs);
      await diff(logOf(events), { name: undefined, output: 'table' }, screen);
      assert.equal(screen.text(), 'No differences.\n');
    });
});
