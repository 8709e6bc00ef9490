/** One cluster of the width benchmark: as files, as an event log on NATS, and in an API server. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import { writeEvents } from '../../cli/rehearse/write.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { FRR_NAMESPACE, kinds, NODES } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import { readSelector } from '../../core/selector.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { stateOf } from '../../dev/controlplane/nats-by-hand.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { bgp } from '../../services/bgp/service.ts';
import { routingKindsWith } from '../../services/watcher/objects/kinds.ts';
import { routingCollections } from '../../simulation/kinds.ts';
import { egressServices, simulated, usualSettings } from '../../simulation/services.ts';
import { Simulation } from '../../simulation/simulation.ts';
import { forever } from '../adapters/nats-words.ts';
import { allRun } from '../cli/process.ts';
import { each } from './measure.ts';
import { nodeName, objectsOf, type Size, writeList } from './width-cluster.ts';

type Objects = readonly (ReturnType<typeof objectsOf> extends Generator<infer One> ? One : never)[];

export type WidthSite = Awaited<ReturnType<typeof openWidthSite>>;

const ofKinds = (objects: Objects, pattern: RegExp) =>
  objects.filter(({ kind }) => pattern.test(kind));

const collectionOf = ({ kind }: Objects[number]) => kinds[kind as keyof typeof kinds].collection;

/** The simulated cluster gives its own uids, and takes a list with a selector for another kind. */
function seed({ cluster }: Simulation, objects: Objects): void {
  const selections = routingKindsWith(FRR_NAMESPACE).map(({ collection }) => collection.split('?'));
  const uids = new Map<unknown, unknown>();
  const withUids = (_: string, value: unknown) => uids.get(value) ?? value;
  for (const object of objects) {
    const { name, namespace = '', uid, labels } = object.metadata;
    const path = collectionOf(object);
    const selects = (query = '') =>
      readSelector(new URLSearchParams(query).get('labelSelector') ?? '')?.matches(textsOf(labels));
    const lists = selections.filter(([own, query]) => own === path && selects(query));
    const key = object.kind === 'EgressIPClaim' ? `${namespace}/${name}` : name;
    for (const collection of [path, ...lists.map((parts) => parts.join('?'))]) {
      cluster.setServed(collection, true);
      cluster.set(collection, key, JSON.parse(JSON.stringify(object), withUids));
      if (!uids.has(uid) || object.kind === 'Pod')
        uids.set(uid, cluster.get(collection, key)?.metadata.uid);
    }
  }
}

/** What the components write from their start until an egress node has failed. */
async function eventsOf(objects: Objects): Promise<readonly StoredEvent[]> {
  const services = [
    ...egressServices({ ...usualSettings, claims: true }),
    simulated(bgp(), () => ({})),
  ];
  const startMs = Date.now() - 60_000;
  const simulation = new Simulation({ services, claims: true, startMs, maxRounds: 10_000_000 });
  const { cluster, log, prober } = simulation;
  for (const collection of routingCollections) cluster.setServed(collection, true);
  seed(
    simulation,
    objects.filter(({ metadata }) => !metadata.name.startsWith('web-')),
  );
  const events: StoredEvent[] = [];
  log.onStored = (stored) => void events.push(stored);
  simulation.start();
  await simulation.advance(3_000);
  prober.setReachable(nodeName(0), false);
  await simulation.advance(3_000);
  await simulation.end();
  return events;
}

async function writeLog({ natsUrl }: ControlPlane, objects: Objects) {
  const events = await eventsOf(objects);
  const log = await openLog({ servers: [natsUrl], name: 'bench' });
  await writeEvents(log, events, forever);
  await eventually('the history has all events', { withinMs: 600_000, everyMs: 500 }, async () => {
    const { last } = await stateOf(natsUrl, 'SLUICE_HISTORY');
    return last === events.length;
  });
  await allRun(log, () => ({}), ['watcher', 'assigner', 'publisher', 'bgp']);
  return log;
}

/** `check` and `drain` read these from an API server. */
async function fill({ api }: ControlPlane, objects: Objects): Promise<void> {
  await each(ofKinds(objects, /^(Node|EgressIP)$/), async (object) => {
    const { name, labels, annotations } = object.metadata;
    const isNode = collectionOf(object) === NODES;
    const body = { ...object, metadata: { name, labels, ...(isNode && { annotations }) } };
    assert.equal((await api.call('POST', collectionOf(object), body)).status, 201);
  });
}

function writeFiles(folder: string, objects: Objects) {
  const write = (name: string, some: Objects) => {
    writeList(join(folder, name), some);
    return join(folder, name);
  };
  const asManifest = ({ metadata: { name, namespace }, ...object }: Objects[number]) => ({
    ...object,
    metadata: { name, namespace },
    status: undefined,
  });
  const own = ofKinds(objects, /^EgressIP$/).filter(({ metadata }) => !metadata['labels']);
  const manifests = JSON.parse(JSON.stringify(own.map(asManifest)));
  const story = (name: string, cluster: Objects, ...steps: readonly object[]) => {
    const items = { apiVersion: 'v1', kind: 'List', items: cluster };
    const documents = [items, ...steps.map((step) => ({ step: name, ...step }))].map((one) =>
      JSON.stringify(one),
    );
    writeFileSync(join(folder, `${name}.yaml`), documents.join('\n---\n'));
    return join(folder, `${name}.yaml`);
  };
  const nodes = ofKinds(objects, /^Node$/);
  const firstProbes = { advance: '3s' };
  const failure = { reachable: { [nodeName(0)]: false }, advance: '3s' };
  return {
    dump: write('dump.yaml', objects),
    manifests: write('manifests.yaml', manifests),
    routings: write('routings.yaml', ofKinds(objects, /^BGP(Routing|CloudConfiguration)$/)),
    failure: story('failure', [...nodes, ...own], firstProbes, failure),
    repository: story('repository', nodes, { apply: manifests }),
  };
}

export async function openWidthSite(size: Size) {
  const plane = await startControlPlane();
  const objects = [...objectsOf(size)];
  const files = writeFiles(plane.folder, objects);
  await fill(plane, objects);
  const log = await writeLog(plane, objects);
  const close = async () => {
    await log.close();
    await plane.stop();
  };
  return { plane, files, size, close };
}
