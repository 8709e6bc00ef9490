/** Removes the hook of Sluice from Machines, which could otherwise never be deleted. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { MACHINE_HOOK } from '../../core/events/machine.ts';
import { FIELD_MANAGER, kinds } from '../../core/kinds.ts';
import { machineOf } from '../../core/kube-object.ts';
import { listed } from './finalizers.ts';

/** Tries once, and returns a line for each Machine with the hook. Throws KubeFailure. */
export async function removeHooks(
  cluster: OpenCluster,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { collection } = kinds.Machine;
  const lines: string[] = [];
  for (const { name, hooks } of (await listed(cluster, collection, signal)).map(machineOf)) {
    const index = hooks.indexOf(MACHINE_HOOK.name);
    if (index < 0) continue;
    const at = `/spec/lifecycleHooks/preTerminate/${index}`;
    const body = [
      { op: 'test', path: `${at}/name`, value: MACHINE_HOOK.name },
      { op: 'remove', path: at },
    ];
    const path = `${collection}/${name}?${FIELD_MANAGER}`;
    const contentType = 'application/json-patch+json';
    const { status, message } = await cluster.request(
      { method: 'PATCH', path, contentType, body },
      signal,
    );
    const what = `the hook of the Machine ${name}`;
    lines.push(status === 200 ? `removed ${what}` : `cannot remove ${what}: ${message}`);
  }
  return lines;
}
