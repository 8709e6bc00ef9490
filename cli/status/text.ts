/** The report of `sluice status` as text and as JSON: problems first. */
import type { CopyStatus } from '../../adapters/nats/services.ts';
import { causesOf, problemRecord } from '../../analysis/problems.ts';
import type { AddressReport, EgressIPReport } from '../../analysis/status.ts';
import { NONE, printable } from '../../core/sentences.ts';
import { stateText, warningLines, warningsField } from '../shared/components.ts';
import { type Row, type Rows, type Screen, shownRows, tableOf } from '../shared/rows.ts';
import { table } from '../shared/table.ts';
import { age } from '../shared/time.ts';
import { bgpTables } from './bgp.ts';
import type { Report } from './report.ts';
import { summaryText } from './summary.ts';

export interface TextAsk {
  readonly output: string;
  readonly place: string;
  /** Default: `brief`. */
  readonly rows?: Rows;
}

export function textOf(report: Report, ask: TextAsk, nowMs: number, screen: Screen): string {
  const { output, rows = 'brief' } = ask;
  const wide = output === 'wide';
  const isWhole = wide || rows === 'all';
  const areRunning = report.components.every(({ state }) => state === 'running');
  const parts = [
    warningLines(report.note === undefined ? report.warnings : []) +
      summaryText(report, ask.place, nowMs, screen),
    (areRunning && !isWhole) || !report.knows('components')
      ? ''
      : componentTable(report, wide, nowMs),
    addressTable(report, ask, nowMs, screen),
    report.bgp === undefined || report.isFiltered ? '' : bgpTables(report.bgp, rows, nowMs, screen),
  ];
  return parts.filter((part) => part !== '').join('\n');
}

/** For scripts: columns are separated by tabs, and an empty cell is `-`. */
export function rowsText(report: Report, { output, rows }: TextAsk, nowMs: number): string {
  return rowsOf(report, output === 'wide', nowMs)
    .filter(({ fine }) => !fine || rows !== 'problems')
    .map(({ cells }) => cells.map((cell) => (cell === NONE ? '-' : printable(cell))))
    .map((cells) => `${cells.join('\t')}\n`)
    .join('');
}

/** The EgressIPs of which an address is printed. */
export function printedNames(
  { egressIPs, unread, problems }: Report,
  { output, rows = 'brief', headers }: TextAsk & { readonly headers: boolean },
): ReadonlySet<string> {
  const isRepeat = repeatsIn(problems);
  const all = egressIPs.flatMap(({ name, addresses }) =>
    addresses.map(({ fine, address }) => ({ name, fine, repeats: isRepeat(name, address) })),
  );
  const isWhole = output === 'json' || (!headers && rows !== 'problems');
  return new Set(shownRows(all, isWhole ? 'all' : rows, unread).map(({ name }) => name));
}

/** Tells whether an earlier address has the same cause and the same reason. */
function repeatsIn(problems: Report['problems']): (name: string, address: string) => boolean {
  const repeats = causesOf(problems).flatMap(({ effects }) => {
    const addresses = effects.filter(({ kind }) => kind.topic === 'ADDRESSES');
    const byReason = Map.groupBy(addresses, ({ specificReason }) => specificReason);
    return [...byReason.values()].flatMap((group) => group.slice(1));
  });
  const keys = new Set(repeats.map(({ object, address }) => `${object} ${address}`));
  return (name, address) => keys.has(`egressip/${name} ${address}`);
}

function addressTable(
  report: Report,
  { output, rows = 'brief' }: TextAsk,
  nowMs: number,
  screen: Screen,
): string {
  const wide = output === 'wide';
  const all = rowsOf(report, wide, nowMs);
  const heads = ['EGRESSIP', 'ADDRESS', 'NODE', 'SINCE', 'STATE'];
  const wideHeads = wide ? ['SELECTOR', 'MARK', 'PREVIOUS', 'REASON'] : [];
  const nouns = ['address', 'addresses'] as const;
  return tableOf([...heads, ...wideHeads], all, { rows, nouns, unread: report.unread }, screen);
}

/** 18442 → `18,442`. */
const group = (number: number): string => number.toLocaleString('en-US');

function componentTable({ components }: Report, wide: boolean, nowMs: number): string {
  const heads = ['COMPONENT', 'STATE', 'EVENTS', 'LAST', 'PENDING'];
  const rows = components.map((one) => [
    one.component,
    stateText(one),
    group(one.events),
    one.lastMs === undefined ? NONE : age(nowMs - one.lastMs),
    one.pending === undefined ? NONE : group(one.pending),
    ...(wide ? [one.copies.map(copyText).join(', ') || NONE] : []),
  ]);
  return table(wide ? [...heads, 'REPLICAS'] : heads, rows);
}

const copyText = ({ name, version, leads }: CopyStatus): string =>
  `${name} ${version}${leads ? '' : ' (standby)'}`;

function rowsOf({ egressIPs, problems }: Report, wide: boolean, nowMs: number): readonly Row[] {
  const isRepeat = repeatsIn(problems);
  return egressIPs.flatMap<Row>((one) => {
    if (one.addresses.length === 0)
      return {
        fine: true,
        cells: [one.name, NONE, NONE, NONE, 'NoAddress', ...wideCells(one, wide)],
      };
    return one.addresses.map((address) => ({
      fine: address.fine,
      repeats: isRepeat(one.name, address.address),
      cells: [one.name, ...cellsOf(address, nowMs), ...wideCells(one, wide, address)],
    }));
  });
}

function wideCells(
  { selector, mark }: EgressIPReport,
  wide: boolean,
  { previous = '', reason = '' }: Partial<AddressReport> = {},
): readonly string[] {
  return wide ? [selector, mark === 0 ? NONE : String(mark), previous || NONE, reason] : [];
}

function cellsOf({ address, node, sinceMs, state }: AddressReport, nowMs: number): string[] {
  const since = sinceMs === undefined ? NONE : age(nowMs - sinceMs);
  return [address, node || NONE, since, state];
}

/** The same for programs; unknown values are left out. */
export function recordOf(report: Report): object {
  const { events, probing, components, egressIPs, isolated, hostsSilent } = report;
  const { headroom, bgp, fine, chosenBy, labels, maintenance, selectors, recent } = report;
  const onlyRouters = headroom?.onlyRouters ?? {};
  return {
    fine: fine && report.knows('probes'),
    problems: report.problems.map(problemRecord),
    events,
    ...(report.knows('components') ? probing !== undefined && { probing } : { direct: true }),
    ...(report.unchecked.length > 0 && { unchecked: report.unchecked }),
    ...(report.next && { next: report.next }),
    ...(isolated !== '' && { proberIsolated: isolated }),
    ...(hostsSilent.length > 0 && { hostsSilent }),
    chosenBy,
    failover: report.knows('way') ? report.failover : 'unknown',
    ...(report.builtInProblems.length > 0 && { builtInProblems: report.builtInProblems }),
    ...(labels.length > 0 && { labels }),
    ...(maintenance.length > 0 && { maintenance }),
    ...(report.uneven.length > 0 && { unevenPools: report.uneven }),
    ...(selectors.warnings.length > 0 && { selectorWarnings: selectors.warnings }),
    ...(selectors.unchecked !== '' && { selectorsUnchecked: selectors.unchecked }),
    checked: timeOf(report.checkedMs),
    ...warningsField(report.warnings),
    components: components.map(({ lastMs, pending, ...component }) => ({
      ...component,
      ...(lastMs !== undefined && { last: timeOf(lastMs) }),
      ...(pending !== undefined && { pending }),
    })),
    ...(report.hasAllEgressIPs && { egressIPs: egressIPs.map(egressIPRecord) }),
    ...(headroom !== undefined && { headroom: headroom.losses }),
    ...(headroom !== undefined && headroom.stops.length > 0 && { stopsSluice: headroom.stops }),
    ...(headroom !== undefined && headroom.routers.length > 0 && { lastRouters: headroom.routers }),
    ...(Object.keys(onlyRouters).length > 0 && { onlyRouters }),
    ...(bgp !== undefined && { bgp }),
    ...(recent !== undefined && { incidents: recent.incidents }),
    ...(recent?.unknown && { incidentsUnknown: recent.unknown }),
  };
}

const egressIPRecord = ({ addresses, ...egressIP }: Report['egressIPs'][number]): object => ({
  ...egressIP,
  addresses: addresses.map(({ sinceMs, ...address }) => ({
    ...address,
    ...(sinceMs !== undefined && { since: timeOf(sinceMs) }),
  })),
});

const timeOf = (ms: number): string => new Date(ms).toISOString();
