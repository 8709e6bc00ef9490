/** Changes of nodes that are recorded on the nodes themselves. */
import { DRAIN, EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../../core/annotations.ts';
import { parseJson } from '../../../core/json.ts';
import { NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { annotationsOf, type Cluster, labelsOf } from './cluster.ts';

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

/** A node that is still off keeps that part of its record, so that the next run starts it. */
export async function restoreNode(cluster: Cluster, name: string): Promise<void> {
  const node = await cluster.get(`${NODES}/${name}`);
  if (node === undefined) return;
  const { labels, annotations, isStopped } = recordOf(node) ?? {};
  // If Sluice does not return the label, the patch below does.
  if (REMOVED_LABEL in annotationsOf(node)) await undrain(cluster, name).catch(() => undefined);
  const record = isStopped ? JSON.stringify({ isStopped }) : null;
  const metadata = { labels, annotations: { ...annotations, [BEFORE]: record } };
  await cluster.patch(`${NODES}/${name}`, { metadata });
}
