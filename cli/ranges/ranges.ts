/** `sluice ranges`: who has which address of each range. */
import { unconfirmedOf } from '../../analysis/account.ts';
import { type Settings, Snapshot } from '../../analysis/snapshot.ts';
import {
  claimedIn,
  claimViews,
  foreseenIn,
  hasClaims,
  type RangeReport,
  rangeReport,
  rangeViews,
} from '../../analysis/why.ts';
import { byName } from '../../core/names.ts';
import { count, list, NONE } from '../../core/sentences.ts';
import { warningLines } from '../shared/components.ts';
import { csvName } from '../shared/csv.ts';
import { exit } from '../shared/failure.ts';
import { requireListed } from '../shared/listed.ts';
import { type Readable, readLatest } from '../shared/read.ts';
import { table } from '../shared/table.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';
import { claimsAreOff, named } from '../why/claims.ts';

interface RangesAsk {
  /** Empty = all, as the next. */
  readonly names: readonly string[];
  readonly state: string;
  readonly all: boolean;
  readonly output: string;
  readonly settings: Settings;
}

const DELETED: Omit<RangeReport, 'name'> = {
  ready: false,
  reason: 'RangeNotFound',
  message: 'it is deleted',
  total: 0,
  used: 0,
  held: 0,
  free: 0,
  groups: [],
  addresses: [],
};

const MOST_ROWS = 50;
const columns = ['range', 'group', 'address', 'state', 'owner', 'until'];

/** Exit code 1 when a range is not Ready. Throws Failure 1 for an unknown name. */
export async function ranges(log: Readable, ask: RangesAsk, terminal: Terminal): Promise<number> {
  const events = await readLatest(log, ['watcher', 'assigner'], terminal.signal);
  const outcomes = await readLatest(log, ['publisher'], terminal.signal, 'egressiprange.*');
  const snapshot = new Snapshot(ask.settings, [...events, ...outcomes]);
  requireListed(snapshot);
  if (!hasClaims(snapshot)) throw claimsAreOff(exit.notFine, snapshot);
  const all = new Map(
    rangeViews(snapshot)
      .toSorted(byName)
      .map((one) => [one.name, one]),
  );
  const unconfirmed = terminal.unconfirmed || unconfirmedOf(snapshot);
  const isList = ask.state === 'claimed';
  // The claims of a deleted range keep their addresses, so a firewall still needs them.
  const claimed = new Set(
    (isList ? claimViews(snapshot) : []).flatMap(({ range, status }) =>
      status?.addresses.length ? range : [],
    ),
  );
  const names = new Set(ask.names.length === 0 ? [...all.keys(), ...claimed] : ask.names);
  const foreseen = foreseenIn(snapshot);
  const warn = (sentence: string): void => terminal.err(warningLines([sentence]));
  if (foreseen.size > 0 && !isList)
    warn(`counted as used, but not yet given to its claim: ${list([...foreseen])}`);
  const reports = [...names].map((name) => {
    const report =
      claimed.has(name) && !all.has(name)
        ? { name, ...DELETED }
        : rangeReport(snapshot, named(snapshot, 'EgressIPRange', name, all));
    const addresses = isList
      ? claimedIn(snapshot, name).filter(({ address }) => !foreseen.has(address))
      : report.addresses.filter(({ state }) => ['', state].includes(ask.state));
    const doubt = { ready: false, reason: 'Unconfirmed', message: unconfirmed };
    return { ...report, addresses, ...(report.ready && unconfirmed !== '' && doubt) };
  });
  if (ask.output === 'json') writeJson(terminal, reports, 2);
  else if (ask.output !== 'csv') terminal.out(textOf(reports, ask.all, terminal));
  else {
    if (ask.state === 'used')
      warn('this also lists nodes and gateways; for a firewall use --state claimed');
    for (const one of reports.filter(({ ready }) => !ready))
      warn(`range ${one.name} is not Ready: ${one.message}`);
    terminal.out([columns, ...rowsOf(reports, csvName)].map((row) => `${row.join()}\n`).join(''));
  }
  return unconfirmed === '' && reports.every(({ ready }) => ready) ? exit.fine : exit.notFine;
}

const rowsOf = (
  reports: readonly RangeReport[],
  text: (name: string) => string,
  remark = '',
): string[][] =>
  reports.flatMap(({ name, addresses }) =>
    addresses.map(({ group, address, state, owner, until = '', earlierNamespace }) => {
      return [
        text(name),
        text(group),
        address,
        state,
        text(owner) + (earlierNamespace ? remark : ''),
        until,
      ];
    }),
  );

function textOf(
  reports: readonly RangeReport[],
  all: boolean,
  { columns: width }: Terminal,
): string {
  if (reports.length === 0) return 'There is no EgressIPRange.\n';
  const counts = reports.map(({ name, total, used, held, free, ready, reason, message }) => [
    name,
    ...[total, used, held, free].map(String),
    ready ? 'yes' : `no (${reason}): ${message}`,
  ]);
  const rows = rowsOf(reports, String, ' (earlier namespace)').map((row) =>
    row.map((cell) => cell || NONE),
  );
  const shown = all ? rows : rows.slice(0, MOST_ROWS);
  const more = rows.length - shown.length;
  return (
    `${table(['RANGE', 'TOTAL', 'USED', 'HELD', 'FREE', 'READY'], counts, { width })}\n` +
    table(
      columns.map((head) => head.toUpperCase()),
      shown,
    ) +
    (more === 0 ? '' : `${count(more, 'more row')}: --all\n`)
  );
}
