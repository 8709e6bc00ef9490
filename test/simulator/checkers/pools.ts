/** No address leaves its pool, and the cluster manager starts, whichever part of Sluice is down. */
import { listOf, property } from '../../../core/json.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Change } from '../api-server.ts';
import type { Exit } from '../built-in.ts';
import type { Checker } from '../checker.ts';
import { SELECTOR } from '../objects.ts';
import { windowMs } from '../plan.ts';
import type { Simulation } from '../simulation.ts';
import { pastOf, readEgressIP, readNode } from '../truth.ts';
import { added } from './egressips.ts';

export const poolCheckers = (): readonly Checker[] => [
  staysInPool(),
  placeholdersGo(),
  managerStarts(),
];

const isPerson = (by: string): boolean => by === 'user' || by === 'meddler';

const selectorIn = (object: KubeObject | undefined): unknown =>
  property(object, 'metadata', 'annotations', SELECTOR);

// At any time: no controller changes a selector, or puts an address on a node outside its pool.

function staysInPool(): Checker {
  const name = 'anytime-stays-in-pool';
  return {
    name,
    onChange: (state, change) => {
      const { collection, by, before, object } = change;
      if (collection !== EGRESSIPS || isPerson(by)) return;
      const own = object.metadata.name;
      if (selectorIn(before) !== selectorIn(object))
        state.fail(name, `${by} changes the selector of ${own}`);
      for (const { egressIP, node } of added(change)) {
        if (!wasInPool(state, own, node))
          state.fail(name, `${by} puts ${egressIP} of ${own} on ${node}, outside its pool`);
        if (state.server.pools?.state !== 'up')
          state.sometimes('an address got a node while the webhook was dead');
      }
    },
  };
}

function wasInPool(state: Simulation, egressIP: string, node: string): boolean {
  const sinceMs = state.scheduler.nowMs - windowMs(state.plan);
  const versions = (collection: string, name: string): readonly KubeObject[] =>
    pastOf(state.server.history, collection, name, sinceMs).flatMap(({ object }) => object ?? []);
  const labels = versions(NODES, node).map((one) => readNode(one, false).labels);
  return versions(EGRESSIPS, egressIP).some((one) => labels.some(readEgressIP(one).matches));
}

// Eventually: no placeholder stays beside a mark.

function placeholdersGo(): Checker {
  const left = (state: Simulation): readonly string[] =>
    state.server
      .list(EGRESSIPS)
      .map(readEgressIP)
      .filter(({ mark, placeholders }) => mark !== '' && placeholders > 0)
      .map(({ name }) => `${name} has a mark, and still a placeholder`);
  return { name: 'eventually-no-placeholder', eventually: left, finally: left };
}

// Eventually: the cluster manager runs, and has exited only for a known limit.

function managerStarts(): Checker {
  const problems = (state: Simulation): readonly string[] => {
    const exits = (state.builtIn?.exits ?? []).filter((exit) => !isKnownLimit(state, exit));
    return [
      ...exits.map(({ name, why }) => `${name} has exited: ${why}`),
      ...(state.builtIn?.isReady ? [] : ['the cluster manager has not started']),
    ];
  };
  return {
    name: 'eventually-manager-starts',
    onChange: (state, { collection, type, by }) => {
      if (collection !== EGRESSIPS || by !== 'user' || state.builtIn?.isDown !== true) return;
      const verb = { ADDED: 'created', MODIFIED: 'edited', DELETED: 'deleted' }[type];
      state.sometimes(`an EgressIP was ${verb} while the cluster manager was down`);
    },
    eventually: problems,
    finally: problems,
  };
}

/** The first pass over the marks takes this long if the API server is slow. */
const MAX_FIRST_PASS_MS = 15_000;

function isKnownLimit(state: Simulation, exit: Exit): boolean {
  const changes = changesUntil(state, exit.atMs);
  const names = [...new Set(changes.map(({ object }) => object.metadata.name))];
  const met = names
    .flatMap((name) => pastOf(changes, EGRESSIPS, name, exit.startedMs))
    .flatMap(({ object }) => (object === undefined ? [] : readEgressIP(object)));
  const unmarked = met.filter(({ mark }) => mark === '');
  if (exit.why.endsWith('given twice')) {
    // `noDuplicateMark` has judged a duplicate that is stored.
    const owners = met.filter(({ mark }) => exit.why.startsWith(`mark ${mark} `));
    const isStored = new Set(owners.map(({ uid }) => uid)).size > 1;
    return isStored || unmarked.some(({ uid }) => hasOutrunPublisher(state, uid, exit.startedMs));
  }
  // Without Sluice too, it cannot mark an EgressIP that is deleted just after its first list.
  const isDeletedAtStart = ({ type, atMs, object }: Change): boolean =>
    type === 'DELETED' &&
    exit.why === `cannot mark ${object.metadata.name}` &&
    atMs >= exit.startedMs &&
    atMs < exit.startedMs + MAX_FIRST_PASS_MS;
  if (changes.some(isDeletedAtStart)) return true;
  if (unmarked.length === 0 || !exit.hasMetDeadWebhook) return false;
  state.sometimes('a dead webhook and an unmarked EgressIP ended the cluster manager');
  return true;
}

const changesUntil = ({ server }: Simulation, untilMs: number): readonly Change[] =>
  server.history.filter(({ collection, atMs }) => collection === EGRESSIPS && atMs <= untilMs);

const hasItemForEach = (object: KubeObject | undefined): boolean =>
  listOf(property(object, 'status', 'items')).length ===
  listOf(property(object, 'spec', 'egressIPs')).length;

/**
 * A person's edit has left an unmarked EgressIP with another number of items than addresses, and
 * the publisher may not have seen that during the start. The chart's validating policies deny such
 * an edit of placeholders or their addresses, but the simulation runs without them.
 */
export function hasOutrunPublisher(state: Simulation, uid: string, startedMs: number): boolean {
  const editsMs = changesUntil(state, startedMs + MAX_FIRST_PASS_MS)
    .filter(({ object, atMs }) => object.metadata.uid === uid && atMs > startedMs)
    .map(({ atMs }) => atMs);
  return [startedMs, ...editsMs].some((atMs) => isFreshlyEdited(state, uid, atMs));
}

function isFreshlyEdited(state: Simulation, uid: string, atMs: number): boolean {
  const own = changesUntil(state, atMs).filter(({ object }) => object.metadata.uid === uid);
  const cause = own[own.findLastIndex(({ object }) => hasItemForEach(object)) + 1];
  if (cause?.type !== 'MODIFIED' || !isPerson(cause.by)) return false;
  if (atMs - cause.atMs > windowMs(state.plan)) return false;
  state.sometimes('the cluster manager started before the placeholders followed an edit');
  return true;
}
