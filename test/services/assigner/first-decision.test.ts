/** The first of many addresses that lose their node need not wait for the last. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import { assigner } from '../../../services/assigner/service.ts';
import { egressIP, node, seen } from '../../facts.ts';

const ADDRESSES = 250;

const service = assigner({ excluded: undefined });

describe('the assigner, when a node with many addresses fails', () => {
  it('emits the first decisions before it has checked all addresses', () => {
    const state = service.initialState();
    let sequence = 0;
    const read = (...facts: readonly Fact[]): void => {
      for (const event of facts) {
        const stored = { sequence: ++sequence, atMs: 1, causes: [], summary: '', event };
        service.apply(state, { stream: 'watcher', ...stored });
      }
    };
    /** Decides until the end, or until the first event. */
    const decide = (until: 'end' | 'event'): void => {
      for (let more = true; more;) {
        const { events, more: hasMore } = service.decide(state);
        more = hasMore && (until === 'end' || events.length === 0);
      }
    };
    const all = Array.from({ length: ADDRESSES }, (_, index) =>
      egressIP(`e${index}`, [`10.0.0.${index + 5}`], { createdMs: index }),
    );
    const synced: Fact = { kind: 'Synced', kinds: ['nodes', 'egressips'], probing: 'off' };
    read(seen(node('a', 1)), ...all, synced);
    decide('end');
    read(seen(node('b', 2)), seen(node('c', 3)));
    decide('end');

    read(seen(node('a', 1, { ready: false })));
    decide('event');
    const loads = (): number[] => ['a', 'b', 'c'].map((name) => state.node(name).load);
    const [waiting = 0] = loads();
    assert.ok(waiting > ADDRESSES / 2, `${waiting} addresses are not checked yet`);
    decide('end');
    assert.deepEqual(loads(), [0, ADDRESSES / 2, ADDRESSES / 2]);
  });
});
