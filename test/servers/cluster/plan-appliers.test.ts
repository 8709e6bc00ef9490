/** On a real API server, `plan -f` knows what each tool removes from its objects. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import { liveReader, type ReadLive } from '../../../cli/plan/live.ts';
import { plan } from '../../../cli/plan/plan.ts';
import { readLatest } from '../../../cli/shared/read.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { type BgpSystem, openBgpSystem } from '../../../dev/cluster/bgp-system.ts';
import { egressIPs } from '../../../dev/cluster/objects.ts';
import { pathOf } from '../../../dev/controlplane/api.ts';
import { toolAtHand } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { logOf, screenAt } from '../../cli/stage.ts';
import type { Manifest } from '../advice/site.ts';
import { combinations } from '../../seeds.ts';
import { type Apply, appliersOn } from './appliers.ts';
import { alphaObjects, betaObjects, type Drop, egressObjects } from './dropped-fields.ts';
import { installFlux } from './flux.ts';
import { namespaceObject, tenantEgressIP } from './tenants.ts';

const { signal } = new AbortController();
const waiting = { everyMs: 100 };

let system: BgpSystem;
let log: NatsLog;

const { written, withKubectl, withHelm, byHand, withFlux, plansWithoutLog } = appliersOn(
  () => system.plane,
);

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
  const managedFields = [{ manager: 'test', fieldsV1: { 'f:metadata': {} } }];
  const empty = stored.map(({ kind, metadata: { namespace, name, uid } }) => {
    const key = [kind, namespace, name].filter(Boolean).join('/');
    return [key, { metadata: { uid, managedFields } }] as const;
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
  before(async () => {
    const env = { SLUICE_TAKE_OVER: 'confirmed', SLUICE_CLAIMS: 'on' };
    system = await openBgpSystem({ env, frr: { connectMs: 50, pollMs: 100 } });
    log = await openLog({ servers: [system.plane.natsUrl], name: 'test' });
  });
  after(async () => {
    await log?.close();
    await system?.stop();
  });

  function itAgreesWith(tool: string, apply: Apply, index: number): void {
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

  for (const [index, [tool, apply]] of combinations([...Object.entries(tools).entries()]))
    itAgreesWith(tool, apply, index);

  const adopting: Apply = async (objects, release) => {
    const annotations = {
      'meta.helm.sh/release-name': release,
      'meta.helm.sh/release-namespace': 'default',
    };
    const metadata = { annotations, labels: { 'app.kubernetes.io/managed-by': 'Helm' } };
    await system.api.patch(pathOf(objects[0]), { metadata });
    await withHelm('Helm 3')(objects, release);
  };
  const moves: Record<string, readonly [first: Apply, next: Apply, drop?: Apply]> = {
    'from kubectl to the server side': [withKubectl(), withKubectl('--server-side')],
    'from the server side to kubectl': [withKubectl('--server-side'), withKubectl()],
    'from kubectl to Helm': [withKubectl(), adopting, withHelm('Helm 3')],
    'from a hand to Helm': [byHand, adopting, withHelm('Helm 3')],
    'from a hand to kubectl': [byHand, async () => {}, withKubectl()],
    'from a hand to Flux': [byHand, () => installFlux(system.plane), withFlux],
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

  /** Flux applies no status, so the nodes become Ready as by their kubelets. */
  const withFluxAndKubelets: Apply = async (objects, release) => {
    await withFlux(objects, release);
    for (const node of objects.filter(({ kind }) => kind === 'Node'))
      await system.api.patch(`${pathOf(node)}/status`, { status: node.status });
  };
  // This comes after the moves, because most of them need a cluster without Flux.
  itAgreesWith('Flux', withFluxAndKubelets, Object.keys(tools).length);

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
