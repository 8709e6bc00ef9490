/** What must hold in each way of working beside the built-in controller. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathOf } from '../../../dev/controlplane/api.ts';
import type { Values } from '../../../dev/controlplane/helm.ts';
import { tested } from '../../../dev/ovnkube/choice.ts';
import type { Site } from './beside-site.ts';

/**
 * On a busy machine, a late answer must not look like the death of a node. Nor like isolation:
 * all nodes share one agent.
 */
export const patientProbes: Values = {
  'config.SLUICE_PROBE_TIMEOUT': 3,
  'config.SLUICE_PROBE_ISOLATION_SHARE': 100,
};

/** No address moves during the step, or until both controllers are at rest after it. */
export async function assertNoMove(site: Site, step: () => Promise<unknown>): Promise<void> {
  const { length } = site.moves;
  await step();
  await site.untilAtRest();
  assert.deepEqual(site.moves.slice(length), []);
}

/** The same if the cluster manager starts and assigns. 1.2 moves addresses, each at most once. */
export async function assertCalmStart(site: Site, step: () => Promise<unknown>): Promise<void> {
  if (!tested.reassignsAtStart) return assertNoMove(site, step);
  const { length } = site.moves;
  await step();
  await site.untilPlaced();
  await site.untilAtRest();
  const moved = site.moves.slice(length).map(({ address }) => address);
  assert.deepEqual(moved, [...new Set(moved)]);
}

/** The nodes fall silent together. Their addresses move, no other does, and none lacks a node. */
export async function assertFailover(site: Site, ...dead: readonly string[]): Promise<void> {
  const { length } = site.moves;
  for (const node of dead) assert.notDeepEqual(site.addressesOn(node), [], node);
  const displaced = site.addressesOn(...dead);
  for (const node of dead) site.port(node).silence();
  await site.untilPlaced(...dead);
  await site.untilAtRest();
  const moves = site.moves.slice(length);
  assert.deepEqual(new Set(moves.map(({ address }) => address)), new Set(displaced));
  const wrong = moves.filter(({ from, to }) => !dead.includes(from) || to === '');
  assert.deepEqual(wrong, []);
}

export async function assertNoWrite(site: Site): Promise<void> {
  await site.untilAtRest();
  const { length } = site.writes;
  await site.operator.reconcile();
  await sleep(3_000);
  assert.deepEqual(site.writes.slice(length), []);
}

/** The operator applies a new release, which replaces the pods of the cluster manager. */
export async function upgradePlatform(site: Site): Promise<void> {
  await site.operator.upgrade();
  await site.manager.restart();
}

/** Nothing that the platform needs is gone, although its operator has stopped. */
export async function assertPlatformWhole(site: Site): Promise<void> {
  for (const object of site.operator.objects) await site.api.get(pathOf(object));
}
