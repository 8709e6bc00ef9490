/** A world in assist: Sluice steers the label, and the built-in controller assigns. */
import { EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../core/annotations.ts';
import { EGRESSIP_CRD_NAME, EGRESSIP_CRDS } from '../../core/egressip-crd.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, EVENTS, NODES } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import type { ReleaseName } from '../../dev/emulators/built-in/releases.ts';
import { sluiceCrd } from '../../dev/emulators/network-operator.ts';
import { World, type WorldOptions } from './world.ts';

/** Another `way` is that of the publisher alone. */
export const assistWorld = (options: WorldOptions = {}): World =>
  new World({ way: wayOf('assist'), settings: { beside: 'assist' }, ...options });

/** Starts the built-in controller and Sluice, and waits until both are at work. */
export async function startBoth(world: World): Promise<void> {
  world.builtIn.start();
  world.start();
  await world.advance(10_500);
}

/** Replaces the running built-in controller with that of this release. */
export async function playRelease(world: World, release: ReleaseName): Promise<void> {
  world.builtIn.release = release;
  await world.builtIn.restart();
  await world.settle();
}

/** Sluice's own CRD does not show whether the built-in controller obeys selectors. */
export async function installOwnCrd(world: World): Promise<void> {
  world.cluster.set(EGRESSIP_CRDS, EGRESSIP_CRD_NAME, { ...sluiceCrd() });
  await world.settle();
}

/** Gives the EgressIP the selector `pool=POOL`. */
export function select(world: World, name: string, pool: string, requiresLabel: boolean): void {
  const matchExpressions = requiresLabel ? [{ key: EGRESS_ASSIGNABLE, operator: 'Exists' }] : [];
  const egressNodeSelector = { matchLabels: { pool }, matchExpressions };
  world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector } });
}

/** The nodes that have the label, and in brackets those that have Sluice's record: `a (b)`. */
export function labelsIn({ cluster }: World): string {
  const words = cluster.list(NODES).flatMap(({ metadata }) => {
    const label = property(metadata, 'labels', EGRESS_ASSIGNABLE);
    const record = property(metadata, 'annotations', REMOVED_LABEL);
    const { name } = metadata;
    return [label !== undefined && name, record !== undefined && `(${name})`].filter(Boolean);
  });
  return words.join(' ');
}

/** Of the Kubernetes Events on nodes. */
export function reasonsIn({ cluster }: World): readonly string[] {
  const own = cluster.list(EVENTS).filter((one) => property(one, 'regarding', 'kind') === 'Node');
  return own.map((one) => String(one['reason']));
}

/** Of the Kubernetes Events with this reason, a line each. */
export function notesIn({ cluster }: World, reason: string): string {
  const own = cluster.list(EVENTS).filter((one) => one['reason'] === reason);
  return own.map((one) => String(one['note'])).join('\n');
}
