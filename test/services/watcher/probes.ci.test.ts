/** When nodes count as dead, and when the prober is isolated. */
import assert from 'node:assert/strict';
import { Timeline } from './probes-timeline.ts';
import { gone, NODES, usualProbes } from './bench.ts';

/** Each start within one interval, in steps. */
function* phases(stepMs: number): Generator<number> {
  for (let phaseMs = 0; phaseMs < 1000; phaseMs += stepMs) yield 10_000 + phaseMs;
}

describe('a node that dies', () => {
  it('is not asked again when the probe of its host ends before that of its agent', () => {
    for (const from of phases(100)) {
      const [usual = 0, late = 0] = [0, 25].map((agentLateMs) => {
        const timeline = Object.assign(new Timeline(3), { agentLateMs });
        timeline.fail(['worker-1'], { from, to: Infinity });
        return timeline.until(() => timeline.lost.length > 0) - from;
      });
      assert.ok(late <= usual + 25 && late <= 2_050, `${late} ms instead of ${usual}`);
    }
  });

  it('is unreachable after 1 to 2 s, whenever it dies', () => {
    const took = [...phases(25)].map((from) => {
      const timeline = new Timeline(3).fail(['worker-1'], { from, to: Infinity });
      return timeline.until(() => timeline.lost.length > 0) - from;
    });
    const mean = took.reduce((sum, ms) => sum + ms, 0) / took.length;
    assert.ok(Math.min(...took) >= 1000 && Math.max(...took) <= 2050, took.join());
    assert.ok(Math.abs(mean - 1500) < 100, `${mean} ms`);
  });

  it('is detected in a cluster of two', () => {
    const timeline = new Timeline(2).fail(['worker-1'], { from: 10_000, to: Infinity });
    assert.deepEqual(timeline.run(12_050).lost, ['worker-1']);
  });

  it('is detected before the grace time after an isolation, also with a long timeout', () => {
    for (const from of phases(250)) {
      const to = from + 4_500;
      const timeline = new Timeline(6, { ...usualProbes, deadlineMs: 3_000 });
      timeline.cutOff({ from, to }).fail(['worker-1'], { from, to: Infinity });
      // The probe that runs at the end of the isolation, and two more.
      assert.deepEqual(timeline.run(to + 9_000).lost, ['worker-1']);
    }
  });

  it('is detected while the watcher restarts', () => {
    const timeline = new Timeline(3).fail(['worker-1'], { from: 10_000, to: Infinity });
    assert.deepEqual(timeline.run(10_300).restart().run(12_500).lost, ['worker-1']);
  });

  it('is detected while its agent restarts', () => {
    const timeline = new Timeline(3).fail(
      ['worker-1'],
      { from: 10_000, to: 13_000, path: 'agent', refused: true },
      { from: 13_000, to: Infinity },
    );
    assert.deepEqual(timeline.run(15_050).lost, ['worker-1']);
  });

  it('is reachable again within 2 s after it is back', () => {
    const timeline = new Timeline(3).fail(['worker-1'], { from: 10_000, to: 30_000 });
    assert.deepEqual(timeline.run(29_900).lost, ['worker-1']);
    assert.ok(timeline.until(() => timeline.lost.length === 0) <= 32_000);
  });

  it('is not taken for firewalled when it returns, so its next death is found as fast', () => {
    for (const to of phases(25)) {
      const timeline = Object.assign(new Timeline(3), { agentLateMs: 25 });
      timeline.fail(['worker-1'], { from: 4_500, to }, { from: 20_000, to: Infinity });
      timeline.until(() => timeline.hostsSilent.length > 0, 20_000);
      assert.deepEqual(timeline.hostsSilent, [], `back at ${to}`);
      assert.deepEqual(timeline.run(22_100).lost, ['worker-1']);
    }
  });

  it('takes an hour off no other node', () => {
    const timeline = new Timeline(10).fail(['worker-1'], { from: 10_000, to: Infinity });
    assert.deepEqual(timeline.run(120_000).lost, ['worker-1']);
    assert.deepEqual([timeline.suspects, timeline.isolated], [[], false]);
  });
});

describe('two nodes that die together', () => {
  it('are never chosen for the addresses of each other', () => {
    for (const from of phases(50)) {
      const timeline = new Timeline(4).fail(['worker-1', 'worker-2'], { from, to: Infinity });
      timeline.until(() => timeline.lost.length > 0);
      const avoided = [...timeline.lost, ...timeline.suspects].toSorted();
      assert.deepEqual(avoided, ['worker-1', 'worker-2'], `died at ${from}`);
      assert.deepEqual(timeline.run(from + 2500).lost, ['worker-1', 'worker-2']);
    }
  });

  it('are detected although only one node is left', () => {
    const timeline = new Timeline(3).fail(['worker-1', 'worker-2'], { from: 10_000, to: Infinity });
    assert.deepEqual(timeline.run(12_500).lost, ['worker-1', 'worker-2']);
  });
});

describe('restarting the agent of a node', () => {
  for (const [what, refused] of [
    ['its host refuses connections', true],
    ['nothing answers in the network of the pods', false],
  ] as const) {
    it(`moves no address in 3 to 8 seconds, whenever it begins: ${what}`, () => {
      for (const from of phases(100)) {
        for (let lengthMs = 3000; lengthMs <= 8000; lengthMs += 500) {
          const fault = { from, to: from + lengthMs, path: 'agent', refused } as const;
          const timeline = new Timeline(3).fail(['worker-1'], fault);
          timeline.run(from + 4000);
          assert.deepEqual(timeline.suspects, lengthMs > 4000 ? ['worker-1'] : timeline.suspects);
          timeline.run(fault.to + 3000);
          assert.deepEqual([timeline.lost, timeline.suspects], [[], []], JSON.stringify(fault));
        }
      }
    });
  }

  it('moves no address if the watcher restarts at the same time', () => {
    for (let restartMs = 0; restartMs < 8000; restartMs += 250) {
      const timeline = new Timeline(3);
      timeline.fail(['worker-1'], { from: 10_000, to: 18_000, path: 'agent', refused: true });
      timeline
        .run(10_000 + restartMs)
        .restart()
        .run(30_000);
      assert.deepEqual(timeline.lost, [], `restart after ${restartMs} ms`);
    }
  });

  it('moves no address, node by node through the whole cluster', () => {
    const timeline = new Timeline(20);
    timeline.names(0, 20).forEach((name, index) => {
      const from = 10_000 + index * 1700;
      const to = from + 3000 + ((index * 700) % 5001);
      timeline.fail([name], { from, to, path: 'agent', refused: true });
    });
    timeline.run(60_000);
    assert.deepEqual([timeline.lost, timeline.isolated], [[], false]);
  });

  it('moves its addresses if it does not come back within 10 to 12 s', () => {
    for (const from of phases(100)) {
      const timeline = new Timeline(3);
      timeline.fail(['worker-1'], { from, to: Infinity, path: 'agent', refused: true });
      const tookMs = timeline.until(() => timeline.lost.length > 0) - from;
      assert.ok(tookMs >= 10_000 && tookMs <= 12_050, `${tookMs} ms`);
    }
  });
});

describe('a network that is gone for a moment', () => {
  it('moves no address within 0.8 s, whenever it begins and for however many nodes', () => {
    for (const from of phases(25)) {
      for (const nodes of [1, 2, 10]) {
        const timeline = new Timeline(10);
        timeline.fail(timeline.names(0, nodes), { from, to: from + 800 }).run(from + 5000);
        assert.deepEqual([timeline.lost, timeline.isolated], [[], false], `${nodes} from ${from}`);
      }
    }
  });

  it('moves no address at all if it is the network of the watcher', () => {
    for (const nodes of [1, 2, 3, 10]) {
      for (const from of phases(100)) {
        for (const lengthMs of [900, 1000, 1100, 1300, 1700, 2500, 6000, 15_000]) {
          const timeline = new Timeline(nodes).cutOff({ from, to: from + lengthMs });
          timeline.run(from + lengthMs + 5000);
          assert.deepEqual(timeline.lost, [], `${nodes} nodes, ${lengthMs} ms from ${from}`);
        }
      }
    }
  });

  it('moves no address if only the node of the watcher answers', () => {
    const timeline = new Timeline(3).cutOff({ from: 10_000, to: 60_000 });
    timeline.fail(['worker-0']);
    assert.deepEqual(timeline.run(70_000).lost, []);
  });
});

describe('a watcher that was frozen', () => {
  it('does not count the time that it missed', () => {
    for (const from of phases(100)) {
      const timeline = new Timeline(3);
      timeline.fail(['worker-1'], { from, to: from + 36_000, path: 'agent', refused: true });
      timeline.run(from + 3000).frozenUntilMs = from + 33_000;
      assert.deepEqual(timeline.run(from + 40_000).lost, []);
    }
  });
});

describe('a firewall between the watcher and the nodes', () => {
  const blocked = { from: 0, to: Infinity, path: 'host' } as const;

  it('is reported for each node, once', () => {
    const timeline = new Timeline(3).fail(['worker-1'], blocked).restart();
    assert.deepEqual(timeline.run(20_000).hostsSilent, ['worker-1']);
    timeline.restart().run(200_000);
    const reported = timeline.watched.written.filter(([topic]) => topic === 'probe/worker-1');
    assert.equal(reported.length, 2, 'reachable, and then that its own address is silent');
    timeline.fail(['worker-1']).run(300_000);
    assert.deepEqual(timeline.hostsSilent, []);
  });

  it('is forgotten soon if it opens a few seconds after the node has come', () => {
    for (const node of new Timeline(12).names(0, 12))
      for (const to of [2_500, 5_000, 8_000]) {
        const timeline = new Timeline(12).fail([node], { ...blocked, to });
        timeline.watched.log.clear();
        const death = { from: 3 * to + 1_000, to: Infinity };
        timeline.restart().fail([node], { ...blocked, to }, death);
        assert.deepEqual(timeline.run(death.from + 2_100).lost, [node], `open at ${to}`);
      }
  });

  it('costs no further probes after a restart', () => {
    const probesIn = (timeline: Timeline): number => {
      const before = timeline.run(200_000).restart().run(202_000).probes;
      return timeline.run(222_000).probes - before;
    };
    const extra = probesIn(new Timeline(3).fail(['worker-1'], blocked)) - probesIn(new Timeline(3));
    assert.equal(extra, 0);
  });

  it('is forgotten soon if it lasted only for seconds', () => {
    const timeline = new Timeline(3).run(1_000);
    timeline.fail(['worker-1'], { ...blocked, to: 4_000 }).restart();
    assert.deepEqual(timeline.run(4_000).hostsSilent, ['worker-1']);
    assert.deepEqual(timeline.run(8_000).hostsSilent, []);
  });

  it('leaves an agent the time to restart, and detects a dead node after 10 to 12 s', () => {
    const timeline = new Timeline(3).fail(['worker-1'], blocked).restart().run(20_000);
    const restart = { from: 20_000, to: 28_000, path: 'agent' } as const;
    timeline.fail(['worker-1'], blocked, restart).run(40_000);
    assert.deepEqual(timeline.lost, []);
    timeline.fail(['worker-1'], { from: 40_000, to: Infinity });
    const tookMs = timeline.until(() => timeline.lost.length > 0) - 40_000;
    assert.ok(tookMs >= 10_000 && tookMs <= 12_050, `${tookMs} ms`);
  });
});

describe('the prober', () => {
  it('reports the loss of 500 of 5,000 nodes within 8 s', () => {
    const timeline = new Timeline(5000, usualProbes, 100).run(20_000);
    timeline.fail(timeline.names(0, 500), { from: 20_000, to: Infinity }).run(28_000);
    assert.deepEqual([timeline.lost.length, timeline.isolated], [500, false]);
    assert.equal(timeline.watched.log.has('prober/cluster'), false);
  });

  it('suspends its results while nearly all nodes are silent', () => {
    const timeline = new Timeline(100, usualProbes, 100);
    timeline.fail(timeline.names(4, 100), { from: 7000, to: 60_000 });
    timeline.run(50_000);
    assert.deepEqual([timeline.lost.length, timeline.isolated], [0, true]);
    // Three do not come back.
    timeline.fail(timeline.names(4, 7), { from: 7000, to: Infinity });
    timeline.run(90_000);
    assert.deepEqual([timeline.lost, timeline.isolated], [timeline.names(4, 7), false]);
    const reported = timeline.watched.written.flatMap(([topic, fact]) =>
      topic === 'prober/cluster' && fact.kind === 'ProberObserved' ? [fact.isolated] : [],
    );
    assert.deepEqual(reported, [true, false]);
  });

  it('is not isolated because of nodes that were lost earlier', () => {
    const timeline = new Timeline(10);
    timeline.fail(timeline.names(0, 3), { from: 7000, to: Infinity });
    assert.equal(timeline.run(20_000).lost.length, 3);
    timeline.fail(timeline.names(3, 6), { from: 20_000, to: Infinity });
    assert.deepEqual([timeline.run(30_000).lost.length, timeline.isolated], [6, false]);
  });

  it('is not isolated if half of ten nodes are silent', () => {
    const ten = new Timeline(10);
    ten.fail(ten.names(0, 5), { from: 7000, to: Infinity });
    assert.equal(ten.run(10_000).lost.length, 5);
  });

  it('is isolated at the configured share of silent nodes', () => {
    for (const [isolationShare, lost] of [
      [20, 0],
      [30, 3],
      [100, 3],
    ] as const) {
      const timeline = new Timeline(10, { ...usualProbes, isolationShare });
      timeline.fail(timeline.names(0, 3), { from: 7000, to: Infinity });
      assert.equal(timeline.run(30_000).lost.length, lost, `${isolationShare} %`);
    }
  });

  for (const nodes of [1, 2, 3, 10])
    it(`loses none of ${nodes} nodes, at whatever moment its own network returns`, () => {
      for (const to of [...phases(25)].flatMap((at) => [at, at + 12_000])) {
        const timeline = new Timeline(nodes).cutOff({ from: 7000, to });
        timeline.until(() => timeline.lost.length > 0, to + 4000);
        assert.deepEqual(timeline.lost, [], `the network returned at ${to} ms`);
      }
    });

  it('loses no node when its network returns after a start with an empty log', () => {
    for (const to of phases(25)) {
      const timeline = new Timeline(4).cutOff({ from: 0, to });
      // The probe of this node is lost, while those of the others just get through.
      timeline.fail(['worker-0'], { from: 0, to: to + 50 });
      timeline.status = { items: [{ egressIP: '10.0.0.100', node: 'worker-0' }] };
      timeline.watched.log.clear();
      timeline.restart().until(() => timeline.lost.length > 0, to + 10_000);
      assert.deepEqual([timeline.lost, timeline.isolated], [[], false], `returned at ${to} ms`);
    }
  });

  it('judges no node without a result by a probe from the time of its isolation', () => {
    // The network returns before the grace time ends, after which the nodes are presumed reachable.
    for (let to = 2_000; to < 3_000; to += 125) {
      const timeline = new Timeline(4).cutOff({ from: 0, to });
      timeline.fail(['worker-0'], { from: 0, to: to + 600 });
      timeline.status = { items: [{ egressIP: '10.0.0.100', node: 'worker-0' }] };
      timeline.watched.log.clear();
      timeline.restart().until(() => timeline.lost.length > 0, to + 5_000);
      assert.deepEqual(timeline.lost, [], `returned at ${to} ms`);
    }
  });

  it('is still isolated when nodes are deleted, until the others answer', () => {
    const timeline = new Timeline(3).cutOff({ from: 7000, to: 60_000 }).run(10_000);
    assert.equal(timeline.isolated, true);
    timeline.watched.observe(gone(NODES, 'worker-0', 'worker-0'));
    assert.deepEqual([timeline.run(50_000).lost, timeline.isolated], [[], true]);
    assert.deepEqual([timeline.run(80_000).lost, timeline.isolated], [[], false]);
  });

  it('is still isolated after a restart', () => {
    const timeline = new Timeline(10);
    timeline.fail(timeline.names(1, 10), { from: 7000, to: 60_000 });
    timeline.run(30_000).restart();
    timeline.run(50_000);
    assert.deepEqual([timeline.lost.length, timeline.isolated], [0, true]);
    timeline.run(80_000);
    assert.deepEqual([timeline.lost.length, timeline.isolated], [0, false]);
    const reported = timeline.watched.written.filter(([topic]) => topic === 'prober/cluster');
    assert.equal(reported.length, 2, 'when it began, and when it was over');
  });
});
