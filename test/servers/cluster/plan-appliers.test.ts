/** On a real API server, `plan -f` knows what kubectl, a server-side apply and Helm remove. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import { liveReader, type ReadLive } from '../../../cli/plan/live.ts';
import { plan } from '../../../cli/plan/plan.ts';
import { DUMP_ADVICE } from '../../../cli/shared/direct/advice.ts';
import { readLatest } from '../../../cli/shared/read.ts';
import { LAST_APPLIED } from '../../../core/annotations.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { type BgpSystem, openBgpSystem } from '../../../dev/cluster/bgp-system.ts';
import { egressIPs } from '../../../dev/cluster/objects.ts';
import { pathOf } from '../../../dev/controlplane/api.ts';
import { helms, run } from '../../../dev/controlplane/helm.ts';
import { findTools, toolAtHand } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { ask } from '../../cli/direct/ask.ts';
import { logOf, screenAt } from '../../cli/stage.ts';
import type { Manifest } from '../advice/site.ts';
import { alphaObjects, betaObjects, type Drop, egressObjects } from './dropped-fields.ts';
import { namespaceObject, tenantEgressIP } from './tenants.ts';

const { signal } = new AbortController();
const waiting = { withinMs: 60_000, everyMs: 100 };

let system: BgpSystem;
let log: NatsLog;
let kubectlPath: string;

function written(name: string, objects: readonly Manifest[]) {
  const path = join(system.plane.folder, name);
  writeFileSync(path, objects.map((one) => `---\n${JSON.stringify(one)}\n`).join(''));
  return path;
}

async function kubectl(...words: string[]) {
  const { kubeconfig, folder } = system.plane;
  const common = ['--kubeconfig', kubeconfig, '--cache-dir', join(folder, 'cache')];
  const { status, out, err } = await run(kubectlPath, [...common, ...words]);
  assert.equal(status, 0, err);
  return out;
}

type Apply = (objects: readonly Manifest[], release: string) => Promise<unknown>;

const withKubectl =
  (...flags: string[]): Apply =>
  (objects) =>
    kubectl('apply', '--validate=false', ...flags, '-f', written('applied.yaml', objects));

/** Helm 3 patches, and Helm 4 applies on the server. */
const withHelm =
  (name: string): Apply =>
  async (objects, release) => {
    const helm = (await helms()).find((one) => one.name === name) ?? assert.fail(name);
    const { folder, kubeconfig } = system.plane;
    mkdirSync(join(folder, 'chart/templates'), { recursive: true });
    written('chart/Chart.yaml', [{ apiVersion: 'v2', name: 'tenant', version: '1.0.0' }]);
    written('chart/templates/objects.yaml', objects);
    const words = ['upgrade', '--install', release, join(folder, 'chart')];
    const { status, err } = await helm.run(words, { KUBECONFIG: kubeconfig });
    assert.equal(status, 0, err);
  };

const tools: Record<string, Apply> = {
  kubectl: withKubectl(),
  'kubectl apply --server-side': withKubectl('--server-side'),
  'Helm 3': withHelm('Helm 3'),
  ...(toolAtHand('helm4') !== undefined && { 'Helm 4': withHelm('Helm 4') }),
};

async function planOn(events: readonly StoredEvent[], objects: Manifest[], readLive: ReadLive) {
  const screen = screenAt(events.at(-1)?.atMs ?? 0);
  const none = { lose: [], label: [], unlabel: [], delete: [], settings: { excluded: undefined } };
  const asked = { ...none, files: [written('planned.yaml', objects)], readLive };
  const code = await plan(logOf(events), { ...asked, output: 'json' }, { ...screen, err() {} });
  return { code, ...JSON.parse(screen.text()) };
}

const planWithCluster = (events: readonly StoredEvent[], objects: Manifest[]) =>
  planOn(events, objects, liveReader({ kubeconfig: system.plane.kubeconfig }, signal));

/** The plan for the objects exactly as the API server has them now: nothing is merged. */
async function planOfStored(events: readonly StoredEvent[], objects: Manifest[]) {
  const stored: Manifest[] = await Promise.all(objects.map((one) => system.api.get(pathOf(one))));
  const empty = stored.map(({ kind, metadata: { namespace, name, uid } }) => {
    const key = [kind, namespace, name].filter(Boolean).join('/');
    return [key, { metadata: { uid, annotations: { [LAST_APPLIED]: '{}' } } }] as const;
  });
  return planOn(events, stored, async () => new Map(empty));
}

const changes = ({ addresses, namespaces = [], routing }: Manifest) =>
  [addresses, namespaces, routing?.objects ?? []].some(({ length }) => length > 0);

/** The log, once it has the objects and all that follows from them. */
function settled(objects: Manifest[]) {
  const streams = ['watcher', 'assigner', 'aws-sync', 'bgp', 'publisher'] as const;
  let pending = {};
  const detail = () => JSON.stringify(pending);
  return eventually('the log has the objects', { ...waiting, detail }, async () => {
    await system.untilIdle(200);
    const events = await readLatest(log, streams, signal);
    pending = await planOfStored(events, objects);
    return !changes(pending) && events;
  });
}

async function placements(): Promise<Map<string, string>> {
  const { items } = await system.api.get(egressIPs);
  const all = items.flatMap((one: Manifest) => one.status?.items ?? []);
  const placed = all.filter(({ node }: Manifest) => node);
  return new Map(placed.map(({ egressIP, node }: Manifest) => [egressIP, node]));
}

/** What the command says with `--direct`, and with the dump that it asks for. */
async function plansWithoutLog(objects: Manifest[]) {
  const dump = join(system.plane.folder, 'dump.yaml');
  writeFileSync(dump, await kubectl(...(DUMP_ADVICE.split('kubectl ')[1] ?? '').split(' ')));
  const words = ['plan', '-o', 'json', '-f', written('planned.yaml', objects)];
  const direct = ['--direct', '--kubeconfig', system.plane.kubeconfig];
  const answers = [await ask([...words, ...direct]), await ask([...words, '--from', dump])];
  return answers.map(({ code, out, err }) => ({ code, ...JSON.parse(out || assert.fail(err)) }));
}

const outcomeOf = ({ code, addresses, namespaces }: Manifest) => ({ code, addresses, namespaces });

/** Applies the objects again and again, each time with one more field dropped. */
async function assertAgrees(
  apply: (objects: Manifest[]) => Promise<unknown>,
  objectsWithout: (dropped: readonly Drop[]) => Manifest[],
  effects: Partial<Record<Drop, readonly string[]>>,
) {
  const dropped: Drop[] = [];
  for (const [drop, kinds] of Object.entries(effects)) {
    const events = await settled(objectsWithout(dropped));
    dropped.push(drop as Drop);
    const objects = objectsWithout(dropped);
    const said = [];
    for (const object of objects) said.push(await planWithCluster(events, [object]));
    const whole = await planWithCluster(events, objects);
    const expected = await placements();
    for (const { address, to } of whole.addresses)
      if (to === '') expected.delete(address);
      else expected.set(address, to);

    await apply(objects);

    const changed = new Set<string>();
    for (const [index, object] of objects.entries()) {
      const real = await planOfStored(events, [object]);
      assert.deepEqual(said[index], real, `${object.kind} ${object.metadata.name} without ${drop}`);
      if (changes(real)) changed.add(object.kind);
    }
    assert.deepEqual([...changed].sort(), kinds, `the kinds for which ${drop} matters`);
    const isThere = async () => isDeepStrictEqual(await placements(), expected);
    await eventually(`the addresses are where the plan said, without ${drop}`, waiting, isThere);
  }
}

async function remove(objects: Manifest[]) {
  for (const object of objects.toReversed()) {
    await system.api.call('DELETE', pathOf(object));
    const isGone = async () => (await system.api.call('GET', pathOf(object))).status === 404;
    await eventually(`${object.kind} is gone`, waiting, isGone);
  }
}

describe('plan -f and the tool that applies the file', function () {
  this.timeout(180_000);
  before(async () => {
    kubectlPath = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const env = { SLUICE_TAKE_OVER: 'confirmed', SLUICE_CLAIMS: 'on' };
    system = await openBgpSystem({ env, frr: { connectMs: 50, pollMs: 100 } });
    log = await openLog({ servers: [system.plane.natsUrl], name: 'test' });
  });
  after(async () => {
    await log?.close();
    await system?.stop();
  });

  for (const [index, [tool, apply]] of Object.entries(tools).entries()) {
    it(`agree about nodes, namespaces, EgressIPs, ranges and claims: ${tool}`, async () => {
      const objectsWithout = (dropped: readonly Drop[]) => egressObjects(index + 1, dropped);
      const release = (objects: Manifest[]) => apply(objects, `egress-${index}`);
      await release(objectsWithout([]));
      const labelled = { metadata: { labels: { hand: `t${index + 1}` } } };
      await system.api.patch(`/api/v1/namespaces/t${index + 1}-shop`, labelled);

      const events = await settled(objectsWithout([]));
      const dumped = objectsWithout(['label', 'key', 'annotation']).filter(
        ({ kind }) => !/Range|Claim/.test(kind),
      );
      const installed = outcomeOf(await planWithCluster(events, dumped));
      const others = await plansWithoutLog(dumped);

      await assertAgrees(release, objectsWithout, {
        label: ['Namespace', 'Node'],
        key: ['EgressIP', 'EgressIPClaim', 'EgressIPRange'],
        annotation: ['EgressIP', 'Node'],
      });
      assert.equal(installed.code, 2);
      assert.deepEqual(others.map(outcomeOf), [installed, installed]);
    });

    for (const [kind, objectsWithout] of [
      ['BGPCloudConfiguration', betaObjects],
      ['CUDNBgpConfig', alphaObjects],
    ] as const)
      it(`agree about a ${kind} and its routing: ${tool}`, async () => {
        const release = (objects: Manifest[]) => apply(objects, `${kind.toLowerCase()}-${index}`);
        try {
          await release(objectsWithout([]));
          await assertAgrees(release, objectsWithout, { key: [kind], annotation: [kind] });
        } finally {
          await remove(objectsWithout([]));
        }
      });
  }

  const byHand: Apply = (objects) => kubectl('create', '-f', written('created.yaml', objects));
  const adopting: Apply = async (objects, release) => {
    const annotations = {
      'meta.helm.sh/release-name': release,
      'meta.helm.sh/release-namespace': 'default',
    };
    const metadata = { annotations, labels: { 'app.kubernetes.io/managed-by': 'Helm' } };
    await system.api.patch(pathOf(objects[0]), { metadata });
    await withHelm('Helm 3')(objects, release);
  };
  const asFlux = withKubectl('--server-side', '--field-manager=kustomize-controller');
  const moves: Record<string, readonly [first: Apply, next: Apply, drop?: Apply]> = {
    'from kubectl to the server side': [withKubectl(), withKubectl('--server-side')],
    'from the server side to kubectl': [withKubectl('--server-side'), withKubectl()],
    'from kubectl to Helm': [withKubectl(), adopting, withHelm('Helm 3')],
    'from a hand to Helm': [byHand, adopting, withHelm('Helm 3')],
    'from a hand to kubectl': [byHand, async () => {}, withKubectl()],
    'from a hand to Flux': [byHand, async () => {}, asFlux],
  };
  for (const [index, [move, [first, next, drop = next]]] of Object.entries(moves).entries())
    it(`agree about a namespace that has moved ${move}`, async () => {
      const name = `moved-${index}`;
      const [before, after] = [{ tenant: name, cost: 'a' }, { cost: 'a' }].map((labels) => [
        namespaceObject(name, labels),
      ]) as [Manifest[], Manifest[]];
      const egressIP = tenantEgressIP(name, `10.0.20.${index + 1}`, name);
      await system.api.apply(egressIP);
      await first(before, name);
      await next(before, name);
      const { code } = await planWithCluster(await settled([...before, egressIP]), after);
      await drop(after, name);
      const { labels } = (await system.api.get(pathOf(after[0]))).metadata;
      assert.equal(code, labels.tenant === name ? 0 : 2);
    });

  it('agree about objects on the second page of a long list', async () => {
    const names = Array.from({ length: 520 }, (_, at) => `z-${String(at).padStart(3, '0')}`);
    const create = (name: string) => system.api.apply(namespaceObject(name, { tenant: name }));
    await Promise.all(names.map(create));
    const egressIP = tenantEgressIP('last', '10.0.21.1', 'z-519');
    await system.api.apply(egressIP);
    const file = names.slice(-60).map((name) => namespaceObject(name, {}));
    const said = await planWithCluster(await settled([...file, egressIP]), file);
    const { metadata } = await system.api.apply(namespaceObject('z-519', {}));
    assert.equal(metadata.labels.tenant, undefined);
    assert.deepEqual([said.code, said.deselected, said.notes], [2, ['z-519'], undefined]);
  });
});
