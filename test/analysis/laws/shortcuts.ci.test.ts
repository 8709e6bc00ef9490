/** Laws: what spares a command its work (ADR 73) gives the answer that the work would give. */
import assert from 'node:assert/strict';
import { AssignmentHistory, isDated } from '../../../analysis/assignment-history.ts';
import { isAssured, outlookOf } from '../../../analysis/headroom.ts';
import { lastEventsOf } from '../../../analysis/problems.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { seeded } from '../../../dev/every.ts';
import { staysOf } from '../../../services/assigner/emit/stays.ts';
import { Headroom } from '../../../services/assigner/headroom/headroom.ts';
import type { Decided } from '../../../services/assigner/state/entities.ts';
import { range } from '../../bench/measure.ts';
import { byEarlierRelease } from '../../cli/stage.ts';
import { seeds } from '../../seeds.ts';
import { randomChange, randomCluster } from '../random-clusters.ts';

const SEEDS = seeds(120);
const settings = { excluded: undefined };

function datesIn(events: readonly StoredEvent[], decision: Decided): readonly unknown[] {
  const history = new AssignmentHistory();
  for (const stored of events) history.add(stored);
  return [...decision.placements, ...decision.refusals].map(({ address }) => {
    const { node, previous, sinceMs } = history.of(decision.name, address) ?? {};
    return { address, node, previous, sinceMs };
  });
}

/** One address is on these nodes in turn, a second each; '' = none. */
function visiting(nodes: readonly string[], byEarlier = 0): readonly StoredEvent[] {
  const about = { name: 'web', uid: 'u', mark: 0, markSerial: 0, cloud: false };
  const empty = { ...about, placements: [], refusals: [], cooldowns: [], kubeEvents: [] };
  let last: Decided | undefined;
  return nodes.map((node, index) => {
    const one = { address: 'a', node, previous: '' };
    const where = node
      ? { placements: [one] }
      : { refusals: [{ ...one, reason: 'NoAvailableNode', egressIP: '' } as const] };
    const next: Decided = { kind: 'EgressIPDecided', ...empty, ...where };
    const atMs = 1_000 * index;
    last = index < byEarlier ? next : { ...next, stays: staysOf(last, next, atMs) };
    return { stream: 'assigner', sequence: index + 1, atMs, causes: [], summary: '', event: last };
  });
}

describe('the last decision on an EgressIP', () => {
  it(`dates each address as all decisions together do (${SEEDS} clusters)`, () => {
    let moved = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const [cluster, draw] = [randomCluster(seed), seeded(seed + 3_000_000)];
      for (let left = 8; left > 0 && cluster.nodes.size > 1 && cluster.egressIPs.size > 1; left--) {
        cluster.bench.advance(1_000);
        cluster.change(randomChange(cluster, draw));
      }
      const events = cluster.bench.past;
      for (const stored of new Snapshot(settings, events)) {
        const { event } = stored;
        if (event.kind !== 'EgressIPDecided') continue;
        assert.ok(isDated(event));
        const slowly = datesIn(events.map(byEarlierRelease), event);
        assert.deepEqual(datesIn([stored], event), slowly, `seed ${seed}`);
        moved += event.placements.filter(({ previous }) => previous !== '').length;
      }
    }
    assert.ok(moved > SEEDS / 10, `only ${moved} addresses have moved`);
  });

  it('does so on every way over two nodes and none', () => {
    for (const way of range(3 ** 6)) {
      const nodes = range(6).map((step) => ['', 'x', 'y'][Math.floor(way / 3 ** step) % 3] ?? '');
      const events = visiting(nodes);
      const last = events.at(-1)?.event as Decided;
      const slowly = datesIn(events.map(byEarlierRelease), last);
      assert.deepEqual(datesIn(events.slice(-1), last), slowly, nodes.join());
    }
  });

  it('invents no date for an address that an earlier release has placed', () => {
    const dated = visiting(['x', 'x', 'y', 'y'], 1).map(({ event }) => isDated(event));
    assert.deepEqual(dated, [false, false, true, true]);
  });
});

describe('the assurance of the assigner', () => {
  it(`gives the outlook that the command line would compute (${SEEDS} clusters)`, () => {
    let assured = 0;
    for (let seed = 1; seed <= 5 * SEEDS; seed++) {
      const [cluster, draw] = [randomCluster(seed), seeded(seed + 4_000_000)];
      const headroom = new Headroom(cluster.bench.state);
      cluster.bench.state.headroom = headroom;
      for (let left = 4; left > 0 && cluster.nodes.size > 1 && cluster.egressIPs.size > 1; left--) {
        cluster.change(randomChange(cluster, draw));
        const outlook = (isAssured: boolean): unknown =>
          outlookOf(new Snapshot(settings, cluster.bench.events), {
            isAssured,
            isLate: () => false,
          });
        for (let more = true; more; more = headroom.step())
          if (headroom.isMet) assert.deepEqual(outlook(true), outlook(false), `seed ${seed}`);
        if (!headroom.isMet) continue;
        assured++;
        assert.deepEqual(outlook(true), outlook(false), `seed ${seed}`);
      }
    }
    assert.ok(assured > SEEDS / 10, `only ${assured} clusters had headroom`);
  });

  it('counts only for the events that the assigner has read', () => {
    const last = lastEventsOf(new Snapshot(settings, randomCluster(1).bench.events));
    const [watcher = 0, assigner = 0] = [
      last.get('watcher')?.sequence,
      last.get('assigner')?.sequence,
    ];
    const assured = { hasHeadroom: true } as const;
    const answers = [
      { processed: { watcher, assigner }, assured },
      { processed: { watcher: watcher - 1, assigner }, assured },
      { processed: { watcher, assigner: assigner + 1 }, assured },
      { processed: { watcher, assigner } },
      undefined,
    ];
    const counted = answers.map((answer) => isAssured(answer, last));
    assert.deepEqual(counted, [true, false, false, false, false]);
  });
});
