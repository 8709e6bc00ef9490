/** Turns on nested virtualization, which restarts an instance: one router node at a time. */
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import type { State } from '../state.ts';
import type { Draft } from './draft.ts';
import { reportedFailure, retryAtMs } from './retries.ts';

const MINUTE_MS = 60_000;
/** A node that restarts may look Ready, and its sessions established, for this long. */
const STALE_MS = 3 * MINUTE_MS;
/** When the same node may be restarted again, by the result of the last attempt. */
const againMs = {
  done: 24 * 60 * MINUTE_MS,
  open: 10 * MINUTE_MS,
  unknown: 10 * MINUTE_MS,
  gone: MINUTE_MS,
  refused: MINUTE_MS,
} as const;

export function planRestarts(
  state: State,
  region: Region,
  routers: readonly RouterStatus[],
  draft: Draft,
): void {
  const lacking = routers.filter(({ state: is, instance }) => {
    const known = region.instances.get(instance);
    return (
      is === 'ready' && known?.nestedVirtualization === false && known.sourceDestCheck === 'off'
    );
  });
  let obstacle = lacking.length === 0 ? '' : lastRestart(state, routers, draft);
  for (const { node, instance } of lacking) {
    const what = `nested virtualization of ${node.name}`;
    const known = state.interfaceChanges.get(node.name);
    const last = known?.change.restarts && known.change.instance === instance ? known : undefined;
    const dueMs =
      last === undefined ? 0 : Math.max(last.atMs + againMs[last.result], retryAtMs(state, last));
    const isAlone =
      routers.length > 1 && !routers.some((one) => one.node !== node && isUp(state, one));
    const why = obstacle || (isAlone ? 'waiting for a session on another node' : '');
    if (reportedFailure(last) !== '') draft.fail(what, reportedFailure(last), dueMs);
    else if (last?.result === 'done' && region.snapshotMs > last.atMs)
      draft.fail(what, 'it was turned off again outside Sluice', dueMs);
    else draft.wait(what, why || 'it restarts next', dueMs);
    if (why !== '' || dueMs > state.nowMs || state.inFlight.has(node.name)) continue;
    const about = { node: node.name, uid: node.uid, region: region.name, instance };
    const change = {
      ...about,
      interface: instance,
      sourceDestCheck: 'off',
      reverts: 0,
      restarts: true,
    } as const;
    draft.steps.push({ kind: 'check', change, because: 'the spec asks for it' });
    obstacle = `it restarts after ${node.name}`;
  }
}

/** Why no further node may restart, or ''. */
function lastRestart(state: State, routers: readonly RouterStatus[], draft: Draft): string {
  for (const router of routers) {
    const last = state.interfaceChanges.get(router.node.name);
    if (last?.change.restarts !== true || last.result === 'refused' || last.result === 'gone')
      continue;
    draft.at(last.atMs + STALE_MS);
    if (state.nowMs < last.atMs + STALE_MS || !isUp(state, router))
      return `it restarts after ${router.node.name} has a session again`;
  }
  return '';
}

const isUp = ({ sessions }: State, { node, state }: RouterStatus): boolean =>
  node.ready &&
  state === 'ready' &&
  sessions.values().some((one) => one.node === node.name && one.bgpStatus === 'Established');
