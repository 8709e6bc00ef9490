/** The addresses of a range for people, and the counts of all ranges for Prometheus. */
import { parseAddress } from '../../../core/address.ts';
import type { Metric } from '../../../core/service.ts';
import { textOfClaimKey } from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import { reasonOf } from './apply.ts';
import { type Block, merged, numberOf, textOfBlock, without } from './blocks.ts';
import { endMs, userOf } from './holds.ts';
import { recalled } from './ledger.ts';
import { usedAddresses } from './ranges.ts';
import { addressesIn } from './state.ts';

export interface RangeAddress {
  /** For `free`, and for `held` while all free addresses are, also `FIRST-LAST`. */
  readonly address: string;
  readonly group: string;
  readonly state: 'used' | 'held' | 'free';
  /** `claim/shop/web`, `egressip/web`, `node/worker-1`, `gateway`, `reserved`, or ''. */
  readonly owner: string;
  /** When a hold ends, in milliseconds since 1970. */
  readonly untilMs?: number;
  /** The hold is not of the claim that has this name now. */
  readonly earlierNamespace?: true;
}

/** By group and address, with the holds as last decided. Undefined = there is no such range. */
export function addressesOfRange(state: State, name: string): readonly RangeAddress[] | undefined {
  const { layout, ranges, entries } = state.claims;
  const range = layout.ranges.get(name);
  if (range === undefined) return undefined;
  const statuses = [...ranges.values()].map(({ observed, decided }) =>
    decided?.uid === observed?.uid ? decided?.status : observed?.status,
  );
  const allSinceMs = statuses[[...ranges.keys()].indexOf(name)]?.allHeldSinceMs ?? 0;
  const heldIn = Map.groupBy(
    statuses.flatMap((one) => one?.holds ?? []),
    ({ address }) => layout.groupOf(address),
  );
  const ledger = recalled(state);
  const usedIn = usedAddresses(state, ledger);
  const until = (sinceMs: number): Pick<RangeAddress, 'untilMs'> =>
    range.spec.holdForMs < 0 ? {} : { untilMs: endMs(state.claims, name, sinceMs) };
  const outside = claimedOf(state, name).filter(({ group }) => group === '');
  const inside = range.groups.flatMap((group) => {
    const rows = new Map<bigint, Omit<RangeAddress, 'group'>>();
    const put = (row: Omit<RangeAddress, 'group'>): void => {
      const parsed = parseAddress(row.address);
      if (parsed !== undefined) rows.set(numberOf(parsed), row);
    };
    for (const { address, claim, sinceMs, namespaceUid } of heldIn.get(group) ?? [])
      put({
        address,
        state: 'held',
        owner: claim && `claim/${textOfClaimKey(claim)}`,
        ...until(sinceMs),
        ...(namespaceUid !== (entries.get(claim)?.observed?.namespaceUid ?? namespaceUid) && {
          earlierNamespace: true,
        }),
      });
    for (const address of usedIn.get(group) ?? [])
      put({
        address,
        state: 'used',
        owner:
          userOf(state, address) ||
          (ledger.get(address)?.state === 'refused' ? 'cloud' : 'reserved'),
      });
    const taken = merged([...rows.keys()].map((first): Block => ({ first, last: first })));
    const rest =
      allSinceMs > 0
        ? { state: 'held' as const, ...until(allSinceMs) }
        : { state: 'free' as const };
    for (const block of without(group.blocks, taken))
      rows.set(block.first, { address: textOfBlock(block), owner: '', ...rest });
    return [...rows]
      .sort(([a], [b]) => Number(a - b))
      .map(([, row]) => ({ ...row, group: group.name }));
  });
  return [...inside, ...outside];
}

/** What the claims of a range have, also outside it. `group` is '' for those. */
export function claimedOf({ claims }: State, name: string): readonly RangeAddress[] {
  const rows = claims.entries.values().flatMap(({ key, observed, decided, egressIP }) => {
    if (observed?.range !== name) return [];
    const isGranted = decided?.uid === observed.uid && decided.isGranted;
    const granted = isGranted
      ? [...(decided.allocation?.addresses ?? []), ...addressesIn(egressIP)]
      : observed.status?.addresses;
    return [...new Set(granted)].flatMap((address) => {
      const [parsed, group] = [parseAddress(address), claims.layout.groupOf(address)];
      const row = {
        address,
        state: 'used' as const,
        owner: `claim/${textOfClaimKey(key)}`,
        group: group?.range === name ? group.name : '',
      };
      return parsed === undefined ? [] : { number: numberOf(parsed), row };
    });
  });
  return [...rows].sort((a, b) => Number(a.number - b.number)).map(({ row }) => row);
}

export function* claimMetrics({ claims }: State): Generator<Metric> {
  if (!claims.listed) return;
  const kind = 'gauge';
  for (const [range, { decided, observed }] of claims.ranges) {
    if (decided === undefined || observed === undefined) continue;
    const { status } = decided;
    for (const state of ['used', 'held', 'free'] as const)
      yield {
        kind,
        name: 'range_addresses',
        help: 'Addresses of an EgressIPRange, by state.',
        value: status[state],
        labels: { range, state },
      };
    const value = Math.min(
      1,
      ...status.groups.map(({ free, total }) => (total === 0 ? 0 : free / total)),
    );
    yield {
      kind,
      name: 'range_free_ratio',
      help: 'The share of free addresses in the fullest group of an EgressIPRange.',
      value,
      labels: { range },
    };
  }
  const living = claims.entries.values().filter(({ observed }) => observed !== undefined);
  for (const [reason, { length }] of Map.groupBy(living, ({ decided }) => reasonOf(decided)))
    yield {
      kind,
      name: 'claims',
      help: 'EgressIPClaims, by the reason of their condition Ready.',
      value: length,
      labels: { reason },
    };
}
