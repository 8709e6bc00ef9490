/** Who has or had the addresses of ranges, also of those that are deleted. */
import type { Hold } from '../../core/events/claims.ts';
import { endMs } from '../../services/assigner/claims/holds.ts';
import { claimedOf, type RangeAddress } from '../../services/assigner/claims/report.ts';
import type { Snapshot } from '../snapshot.ts';

export const claimedIn = ({ assigner }: Snapshot, range: string): readonly RangeAddress[] =>
  claimedOf(assigner, range);

interface HoldView extends Hold {
  readonly range: string;
  readonly untilMs: number;
  /** A claim of that name exists, but in a later namespace. */
  readonly isEarlier: boolean;
}

export function holdOn({ assigner: { claims } }: Snapshot, address: string): HoldView | undefined {
  for (const [range, { observed, decided }] of claims.ranges) {
    const hold = (decided ?? observed)?.status?.holds.find((one) => one.address === address);
    if (hold === undefined) continue;
    const { namespaceUid } = claims.entries.get(hold.claim)?.observed ?? hold;
    const untilMs = endMs(claims, range, hold.sinceMs);
    return { ...hold, range, untilMs, isEarlier: namespaceUid !== hold.namespaceUid };
  }
  return undefined;
}
