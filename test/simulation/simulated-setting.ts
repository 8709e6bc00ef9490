/** A simulated cluster, and requests to it. */
import assert from 'node:assert/strict';
import { property } from '../../core/json.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import type { KubeObject, KubeRequest } from '../../core/ports.ts';
import { Activity } from '../../simulation/activity.ts';
import { SimulatedClock } from '../../simulation/clock.ts';
import { SimulatedCluster } from '../../simulation/cluster.ts';

export const never = new AbortController().signal;

export function openCluster(statusSubresource = false) {
  const activity = new Activity();
  const cluster = new SimulatedCluster(activity, new SimulatedClock(), statusSubresource);
  const ask = (method: KubeRequest['method'], path: string, body?: unknown, type = 'merge-patch') =>
    cluster.request({ method, path, contentType: `application/${type}+json`, body }, never);
  return { cluster, ask };
}

export const spec = { egressIPs: ['10.0.0.1'], namespaceSelector: {} };
export const web = { metadata: { name: 'web', annotations: { owner: 'me' } }, spec };
export const path = `${EGRESSIPS}/web`;

export async function take<T>(source: AsyncIterator<T>): Promise<T> {
  const { value, done } = await source.next();
  assert.equal(done, false);
  return value as T;
}

/** The value of an object at a path, such as `status`, `items`. */
export function valueAt(object: KubeObject | undefined, ...path: readonly string[]): unknown {
  return path.reduce<unknown>((value, key) => property(value, key), object);
}
