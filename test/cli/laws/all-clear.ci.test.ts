/**
 * A law of the simulator: no command and no headline gives the all-clear while an address is on a
 * dead node, unwritten or unknown. More clusters: SEEDS=100 FIRST=1.
 */
import assert from 'node:assert/strict';
import { serviceNames } from '../../../core/events/event.ts';
import { planOf } from '../../simulator/plan.ts';
import { servicesOf } from '../../simulator/services.ts';
import { simulate } from '../../simulator/simulate.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { askAll, logAt, type Moment } from '../all-commands.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';

/** The first three seeds do not reach every situation that the test requires. */
const SEEDS = seeds(8, 4);
const FIRST = Number(process.env['FIRST'] ?? 1);
const MOMENTS = 12;

/** Moments of one simulation, some of each sort. The log may lag behind the cluster. */
async function momentsOf(seed: number): Promise<readonly Moment[]> {
  const moments: Moment[] = [];
  const record = ({ log, scheduler, processes, shape }: Simulation): void => {
    const events = serviceNames.flatMap((name) => log.latest(name));
    const running = servicesOf(shape).filter((name) => processes.vitalsOf(name)?.caughtUp);
    moments.push({ events, nowMs: scheduler.nowMs, running });
  };
  const recorder = { name: 'moments', onAppend: record, onChange: record, onWatch: record };
  await simulate(planOf(seed), undefined, [recorder]);
  const sortOf = (moment: Moment): string =>
    [...new Set(troublesAt(moment).map(({ kind }) => kind))].sort().join();
  return [...Map.groupBy(moments, sortOf).values()].flatMap((own) => {
    const every = Math.ceil(own.length / MOMENTS);
    return own.filter((_, index) => (own.length - 1 - index) % every === 0);
  });
}

interface Trouble {
  readonly kind: 'dead' | 'unwritten' | 'unknown';
  readonly egressIP: string;
  readonly node: string;
  /** The status has it on that node. */
  readonly isHeld: boolean;
}

/** Read from the events alone, without the code of the commands. */
function troublesAt({ events, running }: Moment): readonly Trouble[] {
  const all = events.map(({ event }) => event);
  const isProbing = all.some((one) => one.kind === 'Synced' && one.probing !== 'off');
  const isAlive = (node: string): boolean =>
    all.some((one) => one.kind === 'NodeObserved' && one.node.name === node && one.node.ready) &&
    !all.some(
      (one) =>
        isProbing && one.kind === 'ReachabilityObserved' && one.name === node && !one.reachable,
    );
  const isUnknown =
    !running.includes('watcher') ||
    all.some((one) => one.kind === 'ProberObserved' && one.isolated);
  return all.flatMap((fact) => {
    if (fact.kind !== 'EgressIPObserved') return [];
    const { name: egressIP, uid, items } = fact.egressIP;
    const held = items.map(({ egressIP: address, node }) => ({ address, node, isHeld: true }));
    const decided = all.flatMap((one) =>
      one.kind === 'EgressIPDecided' && one.uid === uid ? one.placements : [],
    );
    const both = [...held, ...decided.map((one) => ({ ...one, isHeld: false }))];
    return both.flatMap(({ address, node, isHeld }): Trouble[] => {
      const others = isHeld ? decided : held;
      const isWritten = others.some((one) => one.address === address && one.node === node);
      const kind = !isWritten ? 'unwritten' : !isAlive(node) ? 'dead' : isUnknown && 'unknown';
      return kind === false ? [] : [{ kind, egressIP, node, isHeld }];
    });
  });
}

describe('the all-clear', () => {
  it('is never given while an address is on a dead node, unwritten or unknown', async () => {
    const seen = { dead: 0, unwritten: 0, unknown: 0, clear: 0 };
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++)
      for (const moment of await momentsOf(seed)) {
        const troubles = troublesAt(moment);
        const [first] = troubles.toSorted((a, b) => seen[a.kind] - seen[b.kind]);
        const { events, nowMs } = moment;
        const { egressIP = 'none', node = 'none' } = first ?? {};
        const { plan, headline, ...rest } = await askAll(
          logAt(moment),
          events,
          nowMs,
          egressIP,
          node,
        );
        if (first === undefined) {
          seen.clear += Number(rest.nodes.code === 0);
          continue;
        }
        seen[first.kind]++;
        const about = `seed ${seed} at ${nowMs}, ${JSON.stringify(first)}`;
        for (const [command, { code, text }] of Object.entries(rest))
          assert.notEqual(code, 0, `${command}, ${about}:\n${text}`);
        assert.ok(!headline.isWell, `${about}: ${headline.sentence}`);
        // To lose a node that is dead already, or that an address has not reached, harms nothing.
        if (first.kind === 'unknown' || (first.kind === 'unwritten' && first.isHeld))
          assert.notEqual(plan.code, 0, `plan, ${about}:\n${plan.text}`);
      }
    console.log(`      moments: ${JSON.stringify(seen)}`);
    assert.ok(Object.values(seen).every((number) => number > 0));
  }).timeout(TIMEOUT_MS + 60_000 * SEEDS);
});
