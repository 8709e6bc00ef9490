/** An event that is read twice changes nothing (rule 1 of ARCHITECTURE.md). */
import assert from 'node:assert/strict';
import { RETRY } from '../../../core/annotations.ts';
import { apply } from '../../../services/assigner/apply.ts';
import { egressIP } from '../../facts.ts';
import { Bench } from './bench.ts';

describe('a reminder that the assigner reads twice', () => {
  it('does not begin the waits of its EgressIP anew', () => {
    const bench = new Bench();
    const firstMs = bench.nowMs;
    bench.observe([egressIP('web', ['10.0.0.101'])]);
    bench.advance(3_000);
    const annotations = { [RETRY]: '2026-01-05T10:00:03.000Z' };
    bench.observe([egressIP('web', ['10.0.0.101'], { annotations })]);
    apply(bench.state, bench.past.findLast(({ stream }) => stream === 'watcher') ?? assert.fail());
    assert.equal(bench.state.egressIPs.get('web')?.observedMs, firstMs);
  });
});
