/** Lets the test files of one process use the same etcd and API server, one after the other. */
import { type ControlPlane, type ControlPlaneOptions, startControlPlane } from './controlplane.ts';
import { type Inventory, inventoryOf, removeAllBut } from './inventory.ts';
import { untilPoliciesApply } from './policies.ts';

type Kinds = Pick<ControlPlaneOptions, 'crd' | 'platform' | 'cloud'>;

interface Shared {
  readonly plane: ControlPlane;
  /** What it had at its start. */
  readonly inventory: Inventory;
}

/** A test that reads one of these properties may break the server, so it is not reused. */
const servers: readonly (string | symbol)[] = ['apiserver', 'etcd', 'etcdUrl', 'children'];

/** Unused control planes, by their CRDs; undefined while sharing is off. */
let idle: Map<string, Shared> | undefined;

/** From now on, `borrowControlPlane` keeps its servers. Returns how to stop them. */
export function shareControlPlanes(): () => Promise<void> {
  const kept = new Map<string, Shared>();
  const outer = idle;
  idle = kept;
  return async () => {
    idle = outer;
    await Promise.all([...kept.values()].map(({ plane }) => plane.stop()));
  };
}

/**
 * Like `startControlPlane`, with a folder and NATS of its own. etcd and the API server may have
 * served an earlier caller, whose objects are gone. They are not used again after a caller has
 * touched their processes or changed a CRD.
 */
export async function borrowControlPlane(
  options: Kinds & Pick<ControlPlaneOptions, 'natsServers' | 'nats' | 'mutatingPolicy'> = {},
): Promise<ControlPlane> {
  if (idle === undefined || options.mutatingPolicy === false) return startControlPlane(options);
  const { crd = 'plain', platform = [], cloud = false, ...log } = options;
  const kinds: Kinds = { crd, platform, cloud };
  const shared = await take(kinds);
  const own = await startControlPlane({ ...log, kubernetes: false }).catch(async (error) => {
    await shared.plane.stop();
    throw error;
  });
  let isTouched = false;
  let stopped: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    await own.stop();
    await (isTouched ? shared.plane.stop() : giveBack(kinds, shared));
  };
  return new Proxy(shared.plane, {
    get(plane, key) {
      if (key === 'stop') return () => (stopped ??= stop());
      if (key === 'folder' || key === 'natsUrl' || key === 'nats') return own[key];
      isTouched ||= servers.includes(key);
      return key === 'children' ? [...plane.children, ...own.children] : Reflect.get(plane, key);
    },
  });
}

async function take(kinds: Kinds): Promise<Shared> {
  const key = JSON.stringify(kinds);
  const kept = idle?.get(key);
  idle?.delete(key);
  if (kept !== undefined) return kept;
  const plane = await startControlPlane({ ...kinds, nats: false });
  return { plane, inventory: await inventoryOf(plane.api) };
}

async function giveBack(kinds: Kinds, shared: Shared): Promise<void> {
  const { plane, inventory } = shared;
  const key = JSON.stringify(kinds);
  plane.forgetExpectations();
  if (idle?.has(key) !== false || !(await removeAllBut(plane.api, inventory))) return plane.stop();
  await untilPoliciesApply(plane.api);
  idle.set(key, shared);
}
