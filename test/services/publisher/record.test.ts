/** Kubernetes Events: repetitions are counted, a flood is summed up, none is created twice. */
import assert from 'node:assert/strict';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { EventHistory } from '../../../services/publisher/state/event-history.ts';
import { item, openBench } from './egress-bench.ts';

const warning = (note: string): KubeEvent => ({ reason: 'NoAvailableNode', type: 'Warning', note });

describe('a Kubernetes Event', () => {
  it('is counted as a series when it is repeated', async () => {
    const bench = await openBench(['web']);
    for (const node of ['n1', 'n2', 'n1']) {
      await bench.assign('web', [item('10.0.0.1', node)], [warning('no node is ready')]);
      await bench.sleep(60_000);
    }
    const [first, ...more] = bench.model.events;
    assert.equal(first?.method, 'POST');
    const { name } = (first.body as { metadata: { name: string } }).metadata;
    const counts = more.map(({ method, path, body }) => {
      assert.ok(path.includes(`/${name}?`));
      return `${method} ${(body as { series: { count: number } }).series.count}`;
    });
    assert.deepEqual(counts, ['PATCH 2', 'PATCH 3']);
  });

  it('is created again when the last one is older than six minutes', () => {
    const first = new EventHistory().plan(warning('a'), 'one', 0);
    assert.equal(first.after.plan(warning('a'), 'two', 5 * 60_000).entry.kind, 'Again');
    assert.equal(first.after.plan(warning('a'), 'two', 6 * 60_000).entry.kind, 'New');
  });

  it('is shown in a flood if it is the first Warning of its reason', () => {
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

  it('is summed up with others after the first ten within a minute', () => {
    let history = new EventHistory();
    const entries = Array.from({ length: 25 }, (_, index) => {
      const planned = history.plan(warning(`number ${index}`), `event-${index}`, index * 1_000);
      history = planned.after;
      return planned.entry;
    });
    assert.equal(entries.filter(({ kind }) => kind === 'New').length, 11);
    const summary = { kind: 'Again', event: 'event-10', count: 15, lastMs: 24_000 };
    assert.deepEqual(entries.at(-1), summary);
    assert.equal(history.plan(warning('later'), 'event-25', 61_000).entry.kind, 'New');
  });

  it('is created again when the one to be counted was deleted', async () => {
    const bench = await openBench(['web']);
    await bench.assign('web', [item('10.0.0.1', 'n1')], [warning('a')]);
    const gone = ({ method, path }: { method: string; path: string }): number =>
      method === 'PATCH' && path.includes('/events/') ? 404 : 0;
    await bench.assign('web', [item('10.0.0.1', 'n2')], [warning('a')], gone);
    await bench.pass(1_000);
    assert.equal(bench.recorded().length, 2);
  });

  it('is not created again after a restart', async () => {
    const bench = await openBench(['web']);
    await bench.assign('web', [item('10.0.0.1', 'n1')], [warning('a')]);
    await bench.restart();
    assert.equal(bench.model.events.length, 1);
  });

  it('has no control or direction characters', async () => {
    const bench = await openBench(['web']);
    const note = 'label \u001b[2Jx\u202egnp.exe\nREADY is invalid';
    await bench.assign('web', [], [{ reason: 'InvalidSelector', type: 'Warning', note }]);
    const [recorded] = bench.recorded();
    assert.equal(recorded?.note, 'label \\u001b[2Jx\\u202egnp.exe\\u000aREADY is invalid');
  });
});
