/** The parts of `sluice status` and `sluice why` that are too costly for each update of the map. */
import { Snapshot } from '../../analysis/snapshot.ts';
import { explain, listedAddresses } from '../../analysis/why.ts';
import { StatusReader } from '../status/report.ts';
import { linesOf } from '../status/summary.ts';
import { adviceBlocks } from '../why/advice.ts';
import { UNASKED } from './doubts.ts';
import type { Live } from './live.ts';
import type { Block, StatusLine } from './wire.ts';

/** Each address takes a while. The page asks for as many cards at a time. */
const MAX_ADVISED: number = 12;

const snapshotAt = ({ copy, settings }: Live, atMs: number | undefined): Snapshot =>
  new Snapshot(settings, atMs === undefined ? copy.events : copy.until(atMs));

/** The lines HEADROOM of `sluice status`. Without `atMs`, those of the present. */
export function headroomOf(live: Live, atMs: number | undefined): readonly StatusLine[] {
  const nowMs = atMs ?? live.nowMs;
  const reader = new StatusReader(snapshotAt(live, atMs), {});
  const components = live.componentsAt(atMs);
  const lines = linesOf(reader.report(components, nowMs), '', nowMs);
  const doubted = (line: StatusLine): StatusLine =>
    components === UNASKED && line.state !== 'warning'
      ? { ...line, text: `if Sluice ran, ${line.text}`, state: 'neutral' }
      : line;
  return lines.filter(({ topic }) => topic === 'HEADROOM').map(doubted);
}

/** Each of `keys` is `egressip/NAME/ADDRESS`. One that no EgressIP lists is left out. */
export function adviceOf(
  live: Live,
  atMs: number | undefined,
  keys: readonly string[],
): readonly (readonly [key: string, advice: readonly Block[]])[] {
  const snapshot = snapshotAt(live, atMs);
  const listed = listedAddresses(snapshot);
  return keys.slice(0, MAX_ADVISED).flatMap((key) => {
    const [, name = '', ...rest] = key.split('/');
    const address = rest.join('/');
    if (listed.get(name)?.includes(address) !== true) return [];
    const advice = adviceBlocks(explain(snapshot, name, address));
    return advice.length === 0 ? [] : [[key, advice] as const];
  });
}
