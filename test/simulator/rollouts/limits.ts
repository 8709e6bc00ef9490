/** Tests that measure virtual seconds by the neighbors' tables. `VERBOSE=1` prints the figures. */
import assert from 'node:assert/strict';
import { FIRST, type Racks, routedRacks } from './racks.ts';
import { isCurrent, nextHopsOf } from './truth.ts';

export const PAIR: readonly string[] = ['n1', 'n4'];

export function itTakesAtMost(limit: number, title: string, measure: () => Promise<number>): void {
  it(`${title}: ${limit} s at most`, async () => {
    const seconds = await measure();
    if (process.env['VERBOSE']) console.log(`${seconds}\t${limit}\t${title}`);
    assert.ok(seconds <= limit, `it takes ${seconds} s`);
  });
}

/** One rack with two routers, ten seconds after a poll of frr-k8s. */
export async function pair(): Promise<Racks> {
  const racks = await routedRacks(PAIR);
  racks.external.frr.fixDelays();
  await racks.state.run(10_000);
  return racks;
}

/** Infinity = it is not so within the limit. */
export async function secondsUntil(
  { state }: Racks,
  isSo: () => boolean,
  limit = 900,
): Promise<number> {
  for (let seconds = 0; seconds < limit; seconds++) {
    if (isSo()) return seconds;
    await state.run(1_000);
  }
  return Infinity;
}

export const cordon = ({ fleet }: Racks, node: string, unschedulable = true): void =>
  fleet.patch(node, { spec: { unschedulable } });

export function secondsToDrain(racks: Racks, node = 'n1'): Promise<number> {
  cordon(racks, node);
  return secondsUntil(racks, () => !racks.hops(FIRST).includes(node), 300);
}

export function secondsToFinish(racks: Racks, routers = PAIR, limit = 900): Promise<number> {
  const works = (node: string): boolean =>
    isCurrent(racks.state, node) && nextHopsOf(racks.state).has(node);
  return secondsUntil(
    racks,
    () => routers.every(works) && racks.applied().reason === 'Applied',
    limit,
  );
}

export function cutLinks({ external }: Racks, ...links: readonly string[]): void {
  for (const link of links) external.cutLinks.add(link);
  external.stir();
}
