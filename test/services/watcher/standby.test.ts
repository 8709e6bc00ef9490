/** What the watcher keeps of its time as a standby. */
import assert from 'node:assert/strict';
import { Timeline } from './probes-timeline.ts';

const dead = { from: 5_000, to: Infinity };
const topics = ({ watched }: Timeline) => watched.written.map(([topic]) => topic);
const healthyLog = () => new Timeline(3).run(5_000).watched.log;

describe('a watcher that takes over', () => {
  it('reports a dead node before any list or probe, and nothing else after its lists', () => {
    const standby = new Timeline(3).fail(['worker-1'], dead).run(8_000);
    const list = standby.takeOver(healthyLog());
    assert.deepEqual(standby.lost, ['worker-1']);
    list();
    assert.deepEqual(topics(standby.run(30_000)), ['probe/worker-1']);
  });

  it('finishes the detection that it has begun, at any moment of it', () => {
    for (let atMs = 5_000; atMs < 7_500; atMs += 50) {
      const standby = new Timeline(3).fail(['worker-1'], dead).run(atMs);
      const list = standby.takeOver(healthyLog());
      if (atMs % 100 === 0) list();
      assert.deepEqual(standby.run(atMs + 2_200).lost, ['worker-1'], `at ${atMs} ms`);
    }
  });

  it('keeps a node unreachable that the leader has found dead sooner', () => {
    const leader = new Timeline(3).fail(['worker-1'], dead).run(8_000);
    const standby = new Timeline(3).fail(['worker-1'], dead).run(5_100);
    standby.takeOver(leader.watched.log)();
    assert.deepEqual(topics(standby.run(30_000)), []);
  });

  it('does not report what it found before it was frozen', () => {
    const standby = new Timeline(3).fail(['worker-1'], { from: 5_000, to: 20_000 }).run(8_000);
    assert.deepEqual(standby.lost, ['worker-1']);
    standby.frozenUntilMs = 60_000;
    standby.run(60_000).takeOver(healthyLog())();
    assert.deepEqual(topics(standby.run(70_000)), []);
  });

  it('reports nothing about a node that only the leader has seen', () => {
    const standby = new Timeline(2).run(8_000);
    standby.takeOver(healthyLog());
    assert.deepEqual(topics(standby.run(30_000)), []);
  });
});
