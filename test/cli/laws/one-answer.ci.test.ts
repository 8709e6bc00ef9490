/**
 * A property test: `status`, each form of `why` and the map agree on each address, from the log and
 * from a dump. More clusters: SEEDS=50.
 */
import assert from 'node:assert/strict';
import { type Answering, warned } from '../../../cli/shared/components.ts';
import { directLog } from '../../../cli/shared/direct/log.ts';
import { status } from '../../../cli/status/status.ts';
import { View } from '../../../cli/ui/view.ts';
import type { Pod } from '../../../cli/why/pod.ts';
import { why } from '../../../cli/why/why.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { EGRESSIPS, kinds, NAMESPACES, NODES } from '../../../core/kinds.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { playGlobals } from '../../simulator/globals.ts';
import { FIRST_BESIDE_SEED, planOf, type Shape } from '../../simulator/plan.ts';
import { Simulation } from '../../simulator/simulation.ts';
import { withDump } from '../direct/aws-dump.ts';
import { said } from '../direct/hand-written.ts';
import { logOf, screenAt } from '../stage.ts';

const SEEDS = seeds(10, 2);
const settings = { excluded: undefined };
const json = { output: 'json', settings, all: true } as const;

const clusters: Record<string, readonly [first: number, fits: (shape: Shape) => boolean]> = {
  'on bare metal': [0, ({ cloud }) => !cloud],
  'on a cloud': [0, ({ cloud }) => cloud],
  'beside the built-in controller': [FIRST_BESIDE_SEED, () => true],
};

interface Row {
  readonly egressIP?: string;
  readonly address: string;
  readonly node: string;
  readonly statusNode?: string;
  readonly decidedNode?: string;
  readonly summary?: string;
  readonly fine?: boolean;
}

/** After its faults, each EgressIP selects a namespace of the same name. */
async function settled(seed: number) {
  playGlobals();
  const state = new Simulation(planOf(seed), [], () => undefined);
  const { server, plan } = state;
  server.setServed(NAMESPACES, true);
  state.begin();
  await state.run(plan.chaosMs);
  state.heal();
  for (const object of server.list(EGRESSIPS)) {
    const { name } = object.metadata;
    const labels = { own: name };
    const spec = { ...(object.spec as object), namespaceSelector: { matchLabels: labels } };
    server.set(NAMESPACES, name, { metadata: { name, labels } });
    server.set(EGRESSIPS, name, { ...object, spec });
  }
  await state.run(state.processes.pausedMs() + 200_000);
  assert.equal(state.failure, undefined);
  return state;
}

const objectsIn = ({ server }: Simulation) =>
  Object.entries(kinds).flatMap(([kind, { apiVersion, collection }]) =>
    server.list(collection).map((one) => ({ ...one, apiVersion, kind })),
  );

const podIn = (namespace: string): Pod => ({
  namespace,
  name: 'web',
  labels: {},
  node: '',
  hasFurtherNetworks: false,
  diversions: [],
  network: { name: 'default', addresses: [], families: [4, 6], isUserDefined: false },
  skipped: '',
});

async function askWhy(log: Answering, nowMs: number, target: string, pod?: Pod) {
  const screen = screenAt(nowMs, { err: () => {} });
  const ask = { ...json, target, address: undefined, ...(pod && { pod }) };
  const code = await why(log, ask, await warned(log, screen));
  return { code, answer: JSON.parse(screen.text()) };
}

async function mapOf(log: Answering, nowMs: number) {
  const all = { streams: serviceNames, from: 'last-per-subject', follow: false } as const;
  const events = [];
  for await (const read of log.read(all, new AbortController().signal)) events.push(read);
  return new View(settings, events, nowMs).all(nowMs, false).egressIPs;
}

const placesOf = (rows: readonly Row[]) =>
  rows
    .map((row) => `${row.address} ${row.decidedNode ?? row.node} ${row.statusNode ?? row.node}`)
    .sort();
const sentencesOf = (rows: readonly Row[]) => rows.map(({ summary = '' }) => summary);

/** What the short answer says, and the full one does not. That one also has the causes of moves. */
function extraClauses(short: readonly Row[], full: readonly Row[]) {
  return short.flatMap(({ address, summary = '' }) => {
    const whole = full.find((row) => row.address === address)?.summary?.toLowerCase() ?? '';
    const clauses = summary.toLowerCase().split(/[.:](?: |$)/);
    return clauses.filter((clause) => !whole.includes(clause));
  });
}

/** Returns what `status` says of each address. */
async function compareAnswers(log: Answering, nowMs: number, source: string) {
  const screen = screenAt(nowMs, { err: () => {} });
  await status(log, { ...json, headers: true, watch: false, place: source }, screen);
  const egressIPs: { name: string; addresses: Row[] }[] = JSON.parse(screen.text()).egressIPs;
  const map = await mapOf(log, nowMs);
  for (const { name, addresses } of egressIPs.filter((one) => one.addresses.length > 0)) {
    const same = (command: string, actual: unknown, expected: unknown) => {
      const about = `${source}: ${command}, for ${name}`;
      assert.deepEqual({ about, answer: actual }, { about, answer: expected });
    };
    const places = placesOf(addresses);
    same('the map', placesOf(map?.find((one) => one.name === name)?.addresses ?? []), places);
    const byName = await askWhy(log, nowMs, `egressip/${name}`);
    same('why NAME', placesOf(byName.answer), places);
    if (addresses.some(({ fine }) => !fine)) same('why NAME', byName.code, 1);
    for (const row of byName.answer.filter(({ node }: Row) => node !== '')) {
      const { answer } = await askWhy(log, nowMs, row.address);
      const own = answer.filter(({ egressIP }: Row) => egressIP === name);
      same('why ADDRESS', sentencesOf(own), sentencesOf([row]));
    }
    for (const pod of [undefined, podIn(name)]) {
      const target = pod ? `pod/${name}/web` : `namespace/${name}`;
      const { code, answer } = await askWhy(log, nowMs, target, pod);
      const rows = answer.egressIPs[0].addresses;
      same(target, placesOf(rows), places);
      same(target, extraClauses(rows, byName.answer), []);
      same(target, code, byName.code);
    }
  }
  return egressIPs.flatMap(({ addresses }) => addresses);
}

/** The objects that have a problem. Without some kinds there is no answer at all. */
async function blamedIn(objects: readonly object[]): Promise<string[]> {
  const { code, out } = await said(objects, 'status -o json');
  const problems: Record<string, string>[] = code === 69 ? [] : JSON.parse(out).problems;
  return problems.flatMap(({ severity, object = '' }) => (severity === 'problem' ? object : []));
}

describe('status, why and the map', () => {
  for (const [title, [first, fits]] of Object.entries(clusters))
    it(`agree, and blame nothing for a kind that they lack, ${title}`, async () => {
      const verdicts = new Set<boolean | undefined>();
      for (let seed = first, left = SEEDS; left > 0; seed++) {
        if (!fits(planOf(seed).shape)) continue;
        const state = await settled(seed);
        if ([EGRESSIPS, NODES].some((kind) => state.server.list(kind).length === 0)) continue;
        left--;
        const { nowMs } = state.scheduler;
        const objects = objectsIn(state);
        const log = logOf(serviceNames.flatMap((name) => state.log.latest(name)));
        const dump = await withDump(objects, (path) =>
          directLog({ from: [path] }, screenAt(nowMs), ''),
        );
        const logged = await compareAnswers(log, nowMs, `the log of seed ${seed}`);
        const dumped = await compareAnswers(dump.log, nowMs, `the dump of seed ${seed}`);
        const written = (rows: Row[]) =>
          rows.map((row) => `${row.address} ${row.statusNode}`).sort();
        assert.deepEqual(written(dumped), written(logged), `seed ${seed}`);
        for (const { fine } of logged) verdicts.add(fine);

        const blamed = await blamedIn(objects);
        for (const kind of new Set(objects.map((one) => one.kind))) {
          const without = await blamedIn(objects.filter((one) => one.kind !== kind));
          const added = without.filter((object) => !blamed.includes(object));
          assert.deepEqual(added, [], `seed ${seed} without ${kind}: ${added.join()}`);
        }
      }
      assert.equal(verdicts.size, 2, 'the clusters have sound and broken addresses');
    }).timeout(TIMEOUT_MS + 30_000 * SEEDS);
});
