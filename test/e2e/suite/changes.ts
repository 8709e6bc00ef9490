/** Changes of nodes that are recorded on the nodes themselves, and the removal of all traces. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { DRAIN, EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../../core/annotations.ts';
import { parseJson } from '../../../core/json.ts';
import { kinds, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { annotationsOf, type Cluster, isOwn, isReady, labelsOf, nameOf } from './cluster.ts';
import type { Egress } from './profile.ts';

/** It is written together with each change, so that a later run can undo what a killed one did. */
const BEFORE: string = 'e2e.sluice.dev/before';

/** null = it is absent. */
type Values = Readonly<Record<string, string | null>>;

interface Change {
  readonly labels?: Values;
  readonly annotations?: Values;
  /** The suite runs the command that stops the node. */
  readonly isStopped?: boolean;
}

export const recordOf = (node: KubeObject): Change | undefined =>
  parseJson(annotationsOf(node)[BEFORE] ?? '') as Change | undefined;

/** The node with the labels and annotations that it had before the suite changed it. */
export function unchanged(node: KubeObject): KubeObject {
  const before = recordOf(node);
  const labels = { ...labelsOf(node), ...before?.labels };
  const annotations = { ...annotationsOf(node), ...before?.annotations };
  const present = (values: Values): Values =>
    Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null));
  const metadata = { ...node.metadata, labels: present(labels), annotations: present(annotations) };
  return { ...node, metadata };
}

export async function changeNode(cluster: Cluster, name: string, change: Change): Promise<void> {
  const node = await cluster.get(`${NODES}/${name}`);
  if (node === undefined) throw new Error(`Expected the node ${name}, but it is gone`);
  const known = recordOf(node);
  const current = (values: Values, keys: readonly string[]): Values =>
    Object.fromEntries(keys.map((key) => [key, values[key] ?? null]));
  // In assist, Sluice answers a drain or a failure with a change of the egress label.
  const labels = [...Object.keys(change.labels ?? {}), EGRESS_ASSIGNABLE];
  const before: Change = {
    labels: { ...current(labelsOf(node), labels), ...known?.labels },
    annotations: { ...current(annotationsOf(node), [DRAIN, REMOVED_LABEL]), ...known?.annotations },
    isStopped: change.isStopped ?? known?.isStopped ?? false,
  };
  const annotations = { ...change.annotations, [BEFORE]: JSON.stringify(before) };
  await cluster.patch(`${NODES}/${name}`, {
    metadata: { labels: change.labels ?? {}, annotations },
  });
}

/** Ends a drain, and waits until Sluice has returned a label that it has removed. */
export async function undrain(cluster: Cluster, name: string): Promise<void> {
  await changeNode(cluster, name, { annotations: { [DRAIN]: null } });
  await cluster.until(`${name} with its egress label`, async () => {
    const node = await cluster.get(`${NODES}/${name}`);
    return node && REMOVED_LABEL in annotationsOf(node) ? `its annotation ${REMOVED_LABEL}` : '';
  });
}

/** The command may have a password, so no message has its text or its output. */
export async function switchPower(
  cluster: Cluster,
  power: Egress['power'],
  verb: 'stop' | 'start',
  name: string,
): Promise<void> {
  if (power === undefined) throw new Error(`${name} is stopped, and the profile cannot start it`);
  if (verb === 'stop') await changeNode(cluster, name, { isStopped: true });
  const env = { ...process.env, NODE: name };
  const timeout = cluster.limitsMs.long;
  const child = spawn('sh', ['-c', power[verb]], { env, timeout, stdio: ['ignore', 2, 2] });
  const [code, signal] = await once(child, 'exit');
  if (code !== 0) throw new Error(`Expected 0 from power.${verb}, but found ${code ?? signal}`);
}

/** Waits until the node is Ready, or is not. */
export const untilNode = (cluster: Cluster, name: string, isUp: boolean): Promise<void> =>
  cluster.until(
    `${name} ${isUp ? 'Ready' : 'NotReady'}`,
    async () => (isReady(await cluster.get(`${NODES}/${name}`)) === isUp ? '' : 'the opposite'),
    'long',
  );

export async function startNode(
  cluster: Cluster,
  power: Egress['power'],
  name: string,
): Promise<void> {
  await switchPower(cluster, power, 'start', name);
  await untilNode(cluster, name, true);
  await changeNode(cluster, name, { isStopped: false });
}

/** All that the suite makes, in the order in which it can go. */
export const ownKinds = [
  ...(['EgressIP', 'Namespace', 'CUDNBgpRouting', 'BGPRouting'] as const),
  ...(['CUDNBgpConfig', 'BGPCloudConfiguration'] as const),
];

/** `EgressIP web`, for each object of the suite. */
export async function ownObjects(
  cluster: Cluster,
  of: readonly (typeof ownKinds)[number][] = ownKinds,
): Promise<ReadonlyMap<string, string>> {
  const titles = new Map<string, string>();
  for (const kind of of) {
    const { collection } = kinds[kind];
    for (const object of (await cluster.list(collection)).filter(isOwn))
      titles.set(`${collection}/${nameOf(object)}`, `${kind} ${nameOf(object)}`);
  }
  return titles;
}

export function deleteOwn(
  cluster: Cluster,
  of: readonly (typeof ownKinds)[number][] = ownKinds,
): Promise<void> {
  const deleted = new Set<string>();
  const look = async (): Promise<string> => {
    const left = await ownObjects(cluster, of);
    for (const path of new Set(left.keys()).difference(deleted)) {
      await cluster.delete(path);
      deleted.add(path);
    }
    return [...left.values()].join(', ');
  };
  return cluster.until('no object of the suite', look, 'long');
}

async function restoreNode(cluster: Cluster, node: KubeObject): Promise<void> {
  const name = nameOf(node);
  const { labels, annotations } = recordOf(node) ?? {};
  // If Sluice does not return the label, the patch below does.
  if (REMOVED_LABEL in annotationsOf(node)) await undrain(cluster, name).catch(() => undefined);
  const metadata = { labels, annotations: { ...annotations, [BEFORE]: null } };
  await cluster.patch(`${NODES}/${name}`, { metadata });
}

/** Removes what this run or an earlier one has left. Returns why steps have failed. */
export async function cleanUp(cluster: Cluster, power: Egress['power']): Promise<string[]> {
  const failures: string[] = [];
  const attempt = (step: Promise<unknown>): Promise<unknown> =>
    step.catch((error: Error) => failures.push(error.message));
  const restoreNodes = async (): Promise<void> => {
    let nodes: readonly KubeObject[] = [];
    await cluster.until('an API server that answers', async () => {
      nodes = await cluster.list(NODES);
      return '';
    });
    const restore = async (node: KubeObject): Promise<void> => {
      if (recordOf(node)?.isStopped) await startNode(cluster, power, nameOf(node));
      await restoreNode(cluster, node);
    };
    await Promise.all(nodes.filter(recordOf).map((node) => attempt(restore(node))));
  };
  // The pods of a namespace cannot end while their node is stopped, so neither step waits.
  await Promise.all([attempt(deleteOwn(cluster)), attempt(restoreNodes())]);
  return failures;
}
