/** The parts of `sluice status` and `sluice why` that are too costly for each update of the map. */
import { Snapshot } from '../../analysis/snapshot.ts';
import { explain, listedAddresses } from '../../analysis/why.ts';
import type { Components } from '../shared/components.ts';
import { StatusReader } from '../status/report.ts';
import { linesOf } from '../status/summary.ts';
import { adviceText } from '../why/text.ts';
import type { Live } from './live.ts';
import type { AdviceAnswer, StatusLine } from './wire.ts';

/** Each address takes a while. The page shows as many cards at first. */
const MAX_ADVISED: number = 12;

/** The log does not say whether the components answered in the past. */
const unasked: Components = { all: [], checkedMs: 0, warnings: [], unconfirmed: '', canMove: true };

const snapshotAt = ({ copy, settings }: Live, atMs: number | undefined): Snapshot =>
  new Snapshot(settings, atMs === undefined ? copy.events : copy.until(atMs));

/** The lines HEADROOM of `sluice status`. Without `atMs`, those of the present. */
export function headroomOf(live: Live, atMs: number | undefined): readonly StatusLine[] {
  const nowMs = atMs ?? live.nowMs;
  const reader = new StatusReader(snapshotAt(live, atMs), {});
  const report = reader.report(atMs === undefined ? live.components : unasked, nowMs);
  return linesOf(report, '', nowMs).filter(({ topic }) => topic === 'HEADROOM');
}

/** Each of `keys` is `egressip/NAME/ADDRESS`. One that no EgressIP lists is left out. */
export function adviceOf(
  live: Live,
  atMs: number | undefined,
  keys: readonly string[],
): AdviceAnswer {
  const snapshot = snapshotAt(live, atMs);
  const listed = listedAddresses(snapshot);
  const entries = keys.slice(0, MAX_ADVISED).flatMap((key) => {
    const [, name = '', ...rest] = key.split('/');
    const address = rest.join('/');
    if (listed.get(name)?.includes(address) !== true) return [];
    const advice = adviceText(explain(snapshot, name, address)).trim();
    return advice === '' ? [] : [[key, advice] as const];
  });
  return Object.fromEntries(entries);
}
