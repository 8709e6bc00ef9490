/** The assigner continues decisions that lack the fields of its own release. */
import assert from 'node:assert/strict';
import { REBALANCE } from '../../../core/annotations.ts';
import { must } from '../../../core/assert.ts';
import type { Decision } from '../../../core/events/decision.ts';
import { configObserved, egressIP, node, seen, where } from '../../facts.ts';
import { Bench, type Decided } from './bench.ts';
import { cloudNode } from './capacity.ts';

const ADDRESS = '10.0.0.100';
const last = (bench: Bench): Decided => must(bench.decided.get('x'), 'decision');
const reasonsOf = ({ kubeEvents }: Decided): string[] => kubeEvents.map(({ reason }) => reason);

/** Restarts the assigner on a log whose decisions have these fields instead. */
const restartWith = (bench: Bench, fields: Partial<Decided>): readonly Decision[] =>
  bench.replay((log) =>
    log.map((stored) =>
      stored.event.kind === 'EgressIPDecided'
        ? { ...stored, event: { ...stored.event, ...fields } }
        : stored,
    ),
  );

describe('a request that the cloud does not answer', () => {
  function unanswered(): Bench {
    const bench = new Bench('off', 'AWS');
    bench.observe([
      seen(cloudNode('a', {})),
      egressIP('x', [ADDRESS], { nodeSelector: where({}) }),
    ]);
    bench.observe([configObserved(ADDRESS, { node: 'a' })]);
    bench.advance(61_000);
    return bench;
  }

  it('is a failure without a cooldown, and is reported once, even after a restart', () => {
    const bench = unanswered();
    assert.deepEqual(reasonsOf(last(bench)), ['CloudAssignmentFailed']);
    assert.deepEqual(last(bench).cloudFailures, [{ address: ADDRESS, node: 'a' }]);
    assert.deepEqual(last(bench).cooldowns, []);
    assert.deepEqual([...bench.replay(), ...bench.advance(3_600_000)], []);
  });

  it('is not reported again if stored as a cooldown, and ends when the cloud confirms', () => {
    const bench = unanswered();
    const cooldowns = [{ address: ADDRESS, node: 'a', untilMs: bench.nowMs - 1_000 }];
    assert.deepEqual(restartWith(bench, { cloudFailures: [], cooldowns }), []);
    assert.deepEqual(bench.advance(3_600_000), []);
    bench.observe([configObserved(ADDRESS, { node: 'a', statusNode: 'a', assigned: 'True' })]);
    assert.equal(bench.sentences.at(-1), `${ADDRESS} is now assigned in the cloud on a`);
    assert.deepEqual(last(bench).cloudFailures, []);
  });
});

describe('the problems of an EgressIP', () => {
  const invalid = { annotations: { [REBALANCE]: 'fast' } };

  it('each have the reason of their Event', () => {
    const bench = new Bench();
    bench.observe([seen(node('a', 1)), egressIP('x', [ADDRESS])]);
    bench.observe([
      egressIP('x', [ADDRESS], invalid),
      egressIP('y', [ADDRESS]),
      seen(node('b', 2, { labels: {}, hosts: [`${ADDRESS}/24`] })),
    ]);
    const reasons = ['InvalidAnnotation', 'UnsupportedRequest', 'EgressIPConflict'];
    assert.deepEqual(last(bench).problemReasons, reasons);
    assert.deepEqual(reasonsOf(last(bench)), reasons);
  });

  for (const [problemReasons, summary] of [
    [['InvalidAnnotation'], /^all annotations are valid again$/],
    [[], /^no longer a problem: .*rebalance.*fast/],
  ] as const)
    it(`with ${problemReasons.length} stored reasons are not reported again, and end`, () => {
      const bench = new Bench();
      bench.observe([seen(node('a', 1)), egressIP('x', [ADDRESS], invalid)]);
      assert.deepEqual(restartWith(bench, { problemReasons }), []);
      bench.observe([egressIP('x', [ADDRESS])]);
      assert.match(bench.sentences.at(-1) ?? '', summary);
    });
});
