/** The tables of the legacy probe and of writes, against what our probe and our patches do. */
import { isDeepStrictEqual } from 'node:util';
import { Silent } from '../../adapters/probes/connect.ts';
import { isSilence } from '../../adapters/probes/inquiry.ts';
import { EGRESSIP_MARK } from '../../core/annotations.ts';
import type { Item } from '../../core/events/fact.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { egressIPRequests } from '../../services/publisher/targets/egressip/requests.ts';
import { jsonPatch, mergePatch } from '../../simulation/patch.ts';
import type { Compared, Row } from './unit.ts';

/** Which answers prove that a node is alive. Ours asks more often, so the times do not apply. */
export function legacyDial(table: unknown): readonly Compared[] {
  return listOf(property(table, 'outcomes')).map((row) => {
    const result = textOf(property(row, 'result'));
    const error = result === 'timeout' ? new Silent() : coded(result);
    const got = result === 'connected' || !isSilence(error);
    // This one difference is listed in docs/reference/differences.md.
    const want = result === 'ENETUNREACH' ? false : property(row, 'reachable');
    return { want, got };
  });
}

const coded = (code: string): Error => Object.assign(new Error(code), { code });

/** What is on the object after the snapshot's patch, and after ours: the same, and nothing lost. */
export const patchBodies: Row = (row) => {
  const theirs = property(row, 'snapshotBody');
  const before = { metadata: { name: 'web', uid: '1' }, status: { items: [] } };
  const after = jsonPatch(before, [
    { op: 'add', path: '/metadata/annotations', value: {} },
    ...listOf(theirs),
  ]);
  const marked = property(property(after, 'metadata'), 'annotations');
  const mark = Number(property(marked, EGRESSIP_MARK) ?? 0);
  const status = listOf(theirs).find((one) => property(one, 'path') === '/status');
  const items = property(property(status, 'value'), 'items') as readonly Item[] | undefined;
  const kept = { ...before, metadata: { ...before.metadata, annotations: { owner: 'us' } } };
  const ours = egressIPRequests(
    'web',
    '1',
    items === undefined ? {} : { items },
    mark,
    false,
  ).reduce<unknown>(
    (object, { body }) =>
      Array.isArray(body) ? jsonPatch(object, body) : mergePatch(object, body),
    kept,
  );
  const annotations = { owner: 'us', ...(marked as object) };
  const want = { ...(after as object), metadata: { ...before.metadata, annotations } };
  return { want: true, got: isDeepStrictEqual(ours, want) };
};
