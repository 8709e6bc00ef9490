/** At any time: the services write only their own fields and objects. */
import { isDeepStrictEqual } from 'node:util';
import type { StoredEvent } from '../../../core/events/event.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, EVENTS, NODES } from '../../../core/kinds.ts';
import { routingCollections } from '../../../simulation/kinds.ts';
import { mergePatch } from '../../../simulation/patch.ts';
import { isRead } from '../../../dev/emulators/aws/access.ts';
import type { Checker } from '../checker.ts';
import { ASSIGNABLE, MARK, RECORD } from '../objects.ts';
import { RECORDS, type Simulation } from '../simulation.ts';
import { readClaim } from '../truth.ts';
import { isService } from './egressips.ts';

export const onlyOurs = (): Checker => ({
  name: 'anytime-only-ours',
  onChange: (state, { collection, type, by, before, object }) => {
    if (!isService(by) || [EVENTS, RECORDS, ...routingCollections].includes(collection)) return;
    const what = `${by} changes ${object.metadata.name}`;
    if (!by.startsWith('publisher')) state.fail('anytime-only-ours', what);
    if (collection === CLOUD_PRIVATE_IP_CONFIGS) {
      if (before !== undefined && readClaim(before).owner === '')
        state.fail('anytime-only-ours', what);
      return;
    }
    // `leavesBuiltIn` judges that.
    if (state.shape.beside === 'assist' && collection === EGRESSIPS && type === 'MODIFIED') return;
    const own = state.shape.beside === 'assist' ? NODES : EGRESSIPS;
    if (collection !== own || type !== 'MODIFIED' || before === undefined)
      return state.fail('anytime-only-ours', `${what}: ${type}`);
    const annotation = state.shape.beside === 'pools' ? 'sluice.dev/retry' : MARK;
    const rest = own === NODES ? withoutLabel : (one: object) => theirs(one, annotation);
    if (!isDeepStrictEqual(rest(before), rest(object))) state.fail('anytime-only-ours', what);
  },
});

function withoutLabel(node: object): unknown {
  const labels = { [ASSIGNABLE]: null };
  const annotations = { [RECORD]: null, 'sluice.dev/drain-failed': null };
  return mergePatch(node, { metadata: { resourceVersion: null, labels, annotations } });
}

/** The object without what is ours. */
function theirs(object: object, annotation: string): unknown {
  const { status: _, ...rest } = structuredClone(object) as Record<string, unknown>;
  const metadata = { ...(rest['metadata'] as Record<string, unknown>) };
  delete metadata['resourceVersion'];
  const annotations = { ...(metadata['annotations'] as Record<string, unknown> | undefined) };
  delete annotations[annotation];
  return { ...rest, metadata: { ...metadata, annotations } };
}

// At any time: a replaced process does not write. Requests are sent only while their process leads,
// but may arrive late (ADR 30). Events are appended only by a writer that has read the last one
// (ADR 5).

/** ADR 30: how long the holder of a lost lease may continue. */
const OVERLAP_MS = 2_500;

export const staleWriter = (): Checker => {
  const saidBy = new WeakMap<StoredEvent, string>();
  /** Process → the last event that it read from its own stream. */
  const heardLast = new Map<string, StoredEvent>();
  return {
    name: 'anytime-stale-writer',
    onServed: (state, by, { method, path }, { status }, sentMs) => {
      if (status < 300) sent(state, by.name, `${method} ${path.split('?')[0]}`, sentMs);
    },
    onAnswer: (state, by, { action, code }, sentMs) => {
      if (!isRead(action) && code === '') sent(state, by.name, action, sentMs);
    },
    onRead: (_, by, { stream, events }) => {
      const last = events.at(-1);
      if (last !== undefined && stream === nodesWithCloudChange(by.name))
        heardLast.set(by.name, last);
    },
    onAppend: (state, { stored, by, before }) => {
      saidBy.set(stored, by);
      if (!isService(by) || before === undefined) return;
      if (saidBy.get(before) === by || heardLast.get(by) === before) return;
      const what = `${by} says ${stored.stream} ${stored.sequence}`;
      state.fail(
        'anytime-stale-writer',
        `${what}, but has not read "${before.summary}" of ${saidBy.get(before)}`,
      );
    },
  };
};

const nodesWithCloudChange = (process: string): string => process.replace(/-\d+$/, '');

function sent(state: Simulation, by: string, what: string, sentMs: number): void {
  if (!isService(by)) return;
  const { leases } = state.log;
  const leader = leases.leaderAt(nodesWithCloudChange(by), sentMs);
  if (leader === by) {
    if (leases.leaderAt(nodesWithCloudChange(by), Infinity) !== by)
      state.sometimes('what a former leader had sent arrived late');
    return;
  }
  if (leases.lostMs.some((atMs) => atMs <= sentMs && sentMs <= atMs + OVERLAP_MS)) return;
  state.fail('anytime-stale-writer', `${by} sent ${what} while ${leader || 'nobody'} led`);
}
