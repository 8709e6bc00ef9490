/** Reads changes of the cloud's behavior. */
import type { z } from 'zod';
import type { CloudBehavior, SimulatedCloud } from '../../simulation/cloud.ts';
import { count, duration, flag, recordOf, text } from './forms.ts';
import type { Place } from './place.ts';

export interface CloudChange {
  readonly summary: string;
  change(cloud: SimulatedCloud): void;
}

type Reader = (place: Place) => CloudChange['change'];

const behavior =
  <Key extends keyof CloudBehavior>(key: Key, form: z.ZodType<CloudBehavior[Key]>): Reader =>
  (place) => {
    const value = place.read(form);
    return (cloud) => void (cloud.behavior = { ...cloud.behavior, [key]: value });
  };

/** `{worker-1: VALUE, worker-2: null}`; null removes the entry. */
const byNode =
  <T>(form: z.ZodType<T>, mapOf: (cloud: SimulatedCloud) => Map<string, T>): Reader =>
  (place) => {
    const given = Object.entries(place.read(recordOf(form.nullable())));
    return (cloud) => {
      for (const [node, value] of given)
        if (value === null) mapOf(cloud).delete(node);
        else mapOf(cloud).set(node, value);
    };
  };

const readers: Readonly<Record<string, Reader>> = {
  moves: behavior('canMove', flag),
  delay: behavior('delayMs', duration),
  retry: behavior('retryMs', duration),
  tries: behavior('maxAttempts', count),
  fails: byNode(text, (cloud) => cloud.assignFailures),
  releaseFails: byNode(text, (cloud) => cloud.releaseFailures),
  limits: byNode(count, (cloud) => cloud.limits),
  outages: (place) => {
    const outages = place.read(count);
    return (cloud) => void (cloud.outages = outages);
  },
};

/** `cloud: {delay: 2s, fails: {worker-1: quota}}`; the rest stays as it is. */
export function readCloud(place: Place): readonly CloudChange[] {
  const described = Object.entries(readers).map(([key, read]) => {
    const changeAt = (inside: Place): readonly CloudChange[] => [
      { summary: `${key} ${JSON.stringify(inside.value)}`, change: read(inside) },
    ];
    return [key, changeAt] as const;
  });
  return place.readEach(Object.fromEntries(described));
}
