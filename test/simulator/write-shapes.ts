/** Collects one write of each shape from the life of a routed network, on each platform. */
import { isObject, type JsonObject, property } from '../../core/json.ts';
import { BGP_ROUTINGS, ROUTINGS } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { placeOf } from '../../simulation/api-server.ts';
import type { Change } from './api-server.ts';
import type { Checker } from './checker.ts';
import { playGlobals } from './globals.ts';
import { nodeNames } from './objects.ts';
import { FIRST_ROLLOUT_SEED, planOf, type Shape } from './plan.ts';
import { administratorOf } from './rollouts/truth.ts';
import { zoneOf } from './routing/objects.ts';
import { configsOf } from './routing/truth.ts';
import { remove } from './routing/workload.ts';
import { Simulation } from './simulation.ts';

export interface Write {
  readonly request: KubeRequest;
  readonly change: Change;
}

const MINUTE = 60_000;

/** Returns the paths of all fields. A patch that removes a field differs from one that sets it. */
function fieldsOf(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return [`${path}[]`, ...value.flatMap((one) => fieldsOf(one, path))];
  if (!isObject(value)) return [value === null ? `${path}=null` : path];
  return Object.entries(value).flatMap(([key, one]) => fieldsOf(one, `${path}.${key}`));
}

/** A policy sees the whole object, so its spec belongs to the shape of a small patch too. */
function shapeOf({ request, change }: Write): string {
  const { collection, object } = change;
  const fields = [...fieldsOf(request.body, 'body'), ...fieldsOf(property(object, 'spec'), 'spec')];
  const roles = object.metadata.name.match(/cudn-bgp-(drained|next)/g) ?? [];
  const subresource = placeOf(request.path)?.subresource;
  return [
    request.method,
    collection,
    subresource,
    ...roles,
    ...[...new Set(fields)].toSorted(),
  ].join();
}

async function live(routing: Shape['routing'], collector: Checker): Promise<void> {
  const plan = planOf(FIRST_ROLLOUT_SEED);
  const [first = ''] = nodeNames;
  const routers = nodeNames.filter((name) => zoneOf(name) === zoneOf(first));
  const hasIPv6 = routing === 'named';
  const shape: Shape = {
    ...plan.shape,
    routing,
    routers,
    probing: 'off',
    hasIPv6,
    hasLayer3: true,
  };
  const state = new Simulation({ ...plan, shape, steps: [] }, [collector], () => undefined);
  state.begin();
  const { fleet } = administratorOf(state);
  const configs = configsOf(shape);
  const annotated = (annotations: JsonObject): JsonObject => ({ metadata: { annotations } });
  await state.run(10 * MINUTE);
  fleet.patch(first, annotated({ 'sluice.dev/drain': 'true' }));
  await state.run(MINUTE);
  fleet.patch('cluster', { spec: { bgp: { localASN: 65_010 } } }, configs);
  await state.run(10 * MINUTE);
  fleet.patch(first, annotated({ 'sluice.dev/drain': null }));
  await state.run(15 * MINUTE);
  if (routing === 'named')
    fleet.patch('cluster', annotated({ 'sluice.dev/password-secret': 'bgp-password' }), configs);
  await state.run(5 * MINUTE);
  for (const collection of [ROUTINGS, BGP_ROUTINGS, configs])
    for (const { metadata } of state.server.list(collection))
      remove(state.server, collection, metadata.name);
  await state.run(5 * MINUTE);
  if (state.failure !== undefined) throw new Error(JSON.stringify(state.failure));
}

export async function distinctWrites(): Promise<readonly Write[]> {
  const writes = new Map<string, Write>();
  let change: Change | undefined;
  const collector: Checker = {
    name: 'write-shapes',
    onChange: (_, latest) => void (change = latest),
    onServed: (_, by, request) => {
      if (change?.by === by.name) writes.set(shapeOf({ request, change }), { request, change });
      change = undefined;
    },
  };
  playGlobals();
  for (const routing of ['named', 'aws', 'azure', 'gcp'] as const) await live(routing, collector);
  return [...writes.values()];
}
