/** Gives nodes back the label that Sluice has removed, and changes nothing else. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { FIELD_MANAGER, NODES } from '../../core/kinds.ts';
import type { KubeObject, KubeRequest } from '../../core/ports.ts';

/** Tries once, and returns a line for each node with a record. Throws KubeFailure. */
export async function restoreLabels(
  cluster: OpenCluster,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const node of await cluster.list(NODES, signal)) {
    const removed = property(node, 'metadata', 'annotations', REMOVED_LABEL);
    if (removed === undefined) continue;
    const { status, message } = await cluster.request(patchOf(node, removed), signal);
    const what = `the label ${EGRESS_ASSIGNABLE} of ${node.metadata.name}`;
    lines.push(status === 200 ? `restored ${what}` : `cannot restore ${what}: ${message}`);
  }
  return lines;
}

/** A label that somebody else has put back keeps its value. */
function patchOf(node: KubeObject, removed: unknown): KubeRequest {
  const { name, resourceVersion } = node.metadata;
  const value = property(node, 'metadata', 'labels', EGRESS_ASSIGNABLE) ?? removed;
  const labels = { [EGRESS_ASSIGNABLE]: value };
  return {
    method: 'PATCH',
    path: `${NODES}/${name}?${FIELD_MANAGER}`,
    contentType: 'application/merge-patch+json',
    body: { metadata: { resourceVersion, labels, annotations: { [REMOVED_LABEL]: null } } },
  };
}
