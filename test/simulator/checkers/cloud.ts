/** At any time: a status names a node only after the cloud (rule C3). */
import { CLOUD_PRIVATE_IP_CONFIGS, CONFIGS, EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { Change } from '../api-server.ts';
import type { Checker } from '../checker.ts';
import { windowMs } from '../plan.ts';
import { changedSince, configOf, isLive, routersOf, statusOf, zoneIn } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';
import { pastOf, readClaim, readEgressIP, readNode } from '../truth.ts';
import { added, isService, recently } from './egressips.ts';

export const cloudFirst = (): Checker => ({
  name: 'anytime-cloud-first',
  onChange: (state, change) => {
    if (!state.shape.cloud || !isService(change.by)) return;
    if (change.collection === EGRESSIPS && change.type !== 'DELETED') confirmed(state, change);
    if (change.collection === CLOUD_PRIVATE_IP_CONFIGS) unused(state, change);
  },
});

function confirmed(state: Simulation, change: Change): void {
  const own = change.object.metadata.name;
  for (const { egressIP, node } of added(change)) {
    const sinceMs = state.scheduler.nowMs - (windowMs(state.plan) === 60_000 ? 5_000 : 150_000);
    const past = pastOf(state.server.history, CLOUD_PRIVATE_IP_CONFIGS, egressIP, sinceMs);
    const was = past.some(({ object }) => {
      if (object === undefined) return false;
      const claim = readClaim(object);
      const there = claim.node === node && claim.statusNode === node && claim.assigned === 'True';
      return there && claim.owner === own && !claim.deleting;
    });
    if (!was)
      state.fail('anytime-cloud-first', `${egressIP} of ${own} on ${node} was not confirmed`);
  }
}

/** A CloudPrivateIPConfig is moved or deleted only when no status contains its address. */
function unused(state: Simulation, { before, object }: Change): void {
  if (before === undefined || recently(state, object.metadata.name)) return;
  const was = readClaim(before);
  const is = readClaim(object);
  const leaves = was.node !== is.node || (is.deleting && !was.deleting);
  if (!leaves) return;
  for (const one of state.server.list(EGRESSIPS)) {
    const { name: holder, items } = readEgressIP(one);
    if (recently(state, holder)) continue;
    if (items.some(({ egressIP }) => egressIP === was.name))
      state.fail(
        'anytime-cloud-first',
        `the claim of ${was.name} leaves ${was.node} while ${holder} has it`,
      );
  }
}

// At any time: no address is assigned to a node that has been full for some time.

export const withinCapacity = (): Checker => ({
  name: 'anytime-within-capacity',
  onChange: (state, change) => {
    if (!state.shape.cloud || change.collection !== EGRESSIPS || !isService(change.by)) return;
    const sinceMs = state.scheduler.nowMs - windowMs(state.plan);
    const items = state.server.list(EGRESSIPS).flatMap((one) => readEgressIP(one).items);
    for (const { node, egressIP } of added(change)) {
      const past = pastOf(state.server.history, NODES, node, sinceMs);
      const services = past.map(({ object }) =>
        object === undefined ? 0 : readNode(object, true).capacity,
      );
      const load = items.filter((item) => item.node === node).length;
      if (load > Math.max(...services))
        state.fail('anytime-within-capacity', `${egressIP} is one too many on ${node}`);
    }
  },
});

// At any time in AWS: one peer per endpoint and address, no change of resources of other owners,
// and no zone that loses its last session through us.

/** What the emulator finds, and what it means here. */
const meanings: Readonly<Record<string, string>> = {
  I1: 'anytime-one-live-peer',
  I2: 'anytime-whole-listing',
  I3: 'anytime-foreign-tag',
  I6: 'anytime-zone-served',
};

/** How long the configuration has been unchanged. */
const CALM_MS = 600_000;

export const cloudManners = (): Checker => {
  let known = 0;
  let listedMs = 0;
  /** Changes that a list has overtaken on the way to AWS: they cannot follow from that list. */
  const overtaken: string[] = [];
  return {
    name: 'anytime-cloud-manners',
    onAnswer: (state, _, { action }, sentMs) => {
      const { nowMs } = state.scheduler;
      if (action.startsWith('DescribeRouteServer')) listedMs = nowMs;
      else if (sentMs < listedMs) overtaken.push(`is incomplete (${action} at ${nowMs} ms)`);
      const all = state.external?.aws.violations() ?? [];
      for (const violation of all.slice(known)) {
        const checker = meanings[violation.slice(0, 2)];
        if (checker === undefined || isPardoned(state, violation)) continue;
        if (!overtaken.some((end) => violation.endsWith(end))) state.fail(checker, violation);
      }
      known = all.length;
    },
  };
};

/** A zone may lose its last session if users wanted that or its machines are gone. */
function isPardoned(state: Simulation, violation: string): boolean {
  if (!violation.startsWith('I6')) return false;
  const sinceMs = state.scheduler.nowMs - CALM_MS;
  const byPeople = changedSince(state, CONFIGS, sinceMs, ({ by }) => by === 'user');
  if (byPeople || !isLive(configOf(state))) return true;
  const nodes = changedSince(state, NODES, sinceMs, ({ object, before, type }) => {
    if (type !== 'MODIFIED' || before === undefined) return true;
    const of = (one: typeof object): string =>
      JSON.stringify([one.metadata, statusOf(one).addresses]).match(/bgp_router/)?.[0] ?? '';
    return of(object) !== of(before);
  });
  if (nodes || state.external === undefined) return true;
  const zone = /us-east-1[a-c]/.exec(violation)?.[0] ?? '';
  return !routersOf(state).some((node) => zoneIn(node) === zone);
}
