/**
 * A law of the simulator: in assist, the answers from the cluster, from a dump and from the log of
 * an installed Sluice agree, except for what they call unknown. More clusters: SEEDS=200.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { stringifyYaml } from '../../../adapters/yaml.ts';
import { nodes } from '../../../cli/nodes/nodes.ts';
import { warned } from '../../../cli/shared/components.ts';
import { status } from '../../../cli/status/status.ts';
import { why } from '../../../cli/why/why.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { EGRESSIPS, kinds, NODES } from '../../../core/kinds.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { sluiceCrd } from '../../../dev/emulators/network-operator.ts';
import { evidence } from '../../../services/publisher/report/objections.ts';
import { labelPolicyPaths } from '../../../services/publisher/report/refusals.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { playGlobals } from '../../simulator/globals.ts';
import { FIRST_BESIDE_SEED, planOf } from '../../simulator/plan.ts';
import { Simulation } from '../../simulator/simulation.ts';
import { ask } from '../direct/ask.ts';
import { logOf, screenAt } from '../stage.ts';

const SEEDS = seeds(20, 3);
const settings = { excluded: undefined };
const listed = (['Node', 'EgressIP'] as const).map((kind) => ({
  ...kinds[kind],
  name: kind,
}));

/** They show that Sluice assists. */
const policies = ['Policy', 'PolicyBinding'].map((end) => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: `ValidatingAdmission${end}`,
  metadata: { name: 'sluice-publisher-node' },
  spec: { policyName: 'sluice-publisher-node', validationActions: ['Deny'] },
}));

/** The simulated cluster keeps selectors that its controller ignores, as only this CRD does. */
const crd = sluiceCrd();

async function settled(seed: number): Promise<Simulation> {
  playGlobals();
  const plan = planOf(seed);
  const state = new Simulation(plan, [], () => undefined);
  state.begin();
  await state.run(plan.chaosMs);
  state.heal();
  await state.run(state.processes.pausedMs() + 300_000);
  assert.equal(state.failure, undefined);
  return state;
}

/** It knows only these kinds, and no method but GET. */
async function serve({ server }: Simulation, folder: string) {
  const http = createServer(({ method, url = '' }, response) => {
    assert.equal(method, 'GET');
    const kind = listed.find(({ collection }) => url.split('?')[0] === collection);
    const object = url === evidence.crd ? crd : policies[labelPolicyPaths.indexOf(url)];
    response.statusCode = kind || object || url === '/version' ? 200 : 404;
    response.setHeader('content-type', 'application/json');
    const items = kind && server.list(kind.collection);
    response.end(JSON.stringify(object ?? { metadata: { resourceVersion: '1' }, items }));
  }).listen(0, '127.0.0.1');
  await once(http, 'listening');
  const address = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
  const kubeconfig = join(folder, 'kubeconfig');
  const config = {
    clusters: [{ name: 'a', cluster: { server: address, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'a', user: {} }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  };
  writeFileSync(kubeconfig, stringifyYaml(config));
  return { http, kubeconfig };
}

function dump({ server }: Simulation, folder: string): string {
  const items = listed.flatMap(({ apiVersion, name, collection }) =>
    server.list(collection).map((one) => ({ ...one, apiVersion, kind: name })),
  );
  writeFileSync(
    join(folder, 'dump.yaml'),
    stringifyYaml({ apiVersion: 'v1', kind: 'List', items: [...items, ...policies, crd] }),
  );
  return join(folder, 'dump.yaml');
}

/** Reachability, history, and the components. */
const unknown = new Set([
  ...['warnings', 'reachable', 'probe', 'isUnknown', 'next'],
  ...['since', 'previous', 'causes', 'label', 'summary'],
]);
const known = (text: string) =>
  JSON.parse(text, (key, value) => (unknown.has(key) ? undefined : value));

async function installed(state: Simulation, [command, target = '']: readonly string[]) {
  const log = logOf(serviceNames.flatMap((name) => state.log.latest(name)));
  const screen = screenAt(state.scheduler.nowMs, { err: () => {} });
  const how = { output: 'json', settings, headers: true, all: false } as const;
  const to = await warned(log, screen);
  const code = await (command === 'status'
    ? status(log, { ...how, watch: false, place: 'log' }, screen)
    : command === 'nodes'
      ? nodes(log, { ...how, names: [], rows: 'all' }, to)
      : why(log, { ...how, target, address: undefined }, to));
  return { code, out: screen.text(), err: '' };
}

describe('without an installation, in assist,', () => {
  it('the cluster and a dump give the answers of the log', async () => {
    const seen = new Set<string>();
    for (let seed = FIRST_BESIDE_SEED; seed < FIRST_BESIDE_SEED + 2 * SEEDS; seed += 2) {
      const state = await settled(seed);
      const names = state.server.list(EGRESSIPS).map(({ metadata }) => metadata.name);
      // Every reason may depend on a node that is silent, and that is unknown without probes.
      const isSilent = state.server
        .list(NODES)
        .some(({ metadata }) => !state.ports.answers(metadata.name));
      if (names.length === 0 || state.server.list(NODES).length === 0) continue;
      const folder = temporaryFolder();
      const { http, kubeconfig } = await serve(state, folder);
      const sources = [
        ['--direct', '--kubeconfig', kubeconfig],
        ['--from', dump(state, folder)],
      ];
      try {
        for (const words of [['status'], ['nodes'], ...names.map((name) => ['why', name])]) {
          const part = (out: string) => {
            const all = words[0] === 'status' ? known(out).egressIPs : known(out);
            return isSilent ? JSON.stringify(all, ['addresses', 'address', 'node']) : all;
          };
          if (isSilent && words[0] === 'nodes') continue;
          const expected = await installed(state, words);
          for (const source of sources) {
            const said = await ask([...words, '-o', 'json', ...source], state.scheduler.nowMs);
            const about = `seed ${seed}: sluice ${words.join(' ')} ${source[0]}\n${said.err}`;
            assert.notEqual(said.out, '', about);
            assert.deepEqual(
              { about, answer: part(said.out) },
              { about, answer: part(expected.out) },
            );
            const codes = isSilent ? [1, 3] : [expected.code || 3];
            assert.ok(codes.includes(said.code), about + said.out + expected.out);
          }
          if (words[0] === 'why' && !isSilent)
            for (const one of known(expected.out)) seen.add(one.state.split(' ')[0]);
        }
      } finally {
        http.close();
        removeFolder(folder);
      }
    }
    assert.ok(seen.has('Placed') && seen.size >= 3, [...seen].join());
  }).timeout(TIMEOUT_MS + 30_000 * SEEDS);
});
