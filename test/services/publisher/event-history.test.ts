/** Which Events of one object are summed up. */
import assert from 'node:assert/strict';
import { EventHistory } from '../../../services/publisher/state/event-history.ts';

describe('a flood of Events', () => {
  it('does not hide the first Warning of a reason, but sums up further ones', () => {
    let history = new EventHistory();
    const record = (type: 'Normal' | 'Warning', reason: string, note: string) => {
      const { entry, after } = history.plan({ type, reason, note }, note, 0);
      history = after;
      return entry.kind === 'New' ? entry.kubeEvent.note : 'counted';
    };
    for (let index = 0; index < 10; index++) record('Normal', 'Ready', `${index} sessions`);
    assert.equal(record('Warning', 'ConflictingWriter', 'a'), 'a');
    assert.match(record('Warning', 'ConflictingWriter', 'b'), /^more than 10 events/);
    assert.equal(record('Normal', 'Applied', 'c'), 'counted');
    assert.equal(record('Warning', 'ApplyFailed', 'd'), 'd');
  });
});
