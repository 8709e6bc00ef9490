/** The first lines of `sluice status`: one for each topic, problems first. */
import type { AddressReport } from '../../analysis/status.ts';
import { BUILT_IN, count, list, moment } from '../../core/sentences.ts';
import type { Failover } from '../../core/ways.ts';
import { table } from '../shared/table.ts';
import { paint, type Terminal } from '../shared/terminal.ts';
import { hasSessionsDown, isReady, summaryOf } from './bgp.ts';
import { headroomLines } from './headroom.ts';
import type { Report, SummaryLine } from './report.ts';
import { selectorLines } from './selectors.ts';

const order = ['problem', 'warning', 'fine'];
const colours = { problem: paint.red, warning: paint.yellow, fine: paint.green };

export function summaryText(
  report: Report,
  place: string,
  nowMs: number,
  { colours: isColoured, columns }: Pick<Terminal, 'colours' | 'columns'>,
): string {
  const lines = linesOf(report, place, nowMs).toSorted(
    (a, b) => order.indexOf(a.state) - order.indexOf(b.state),
  );
  const rows = lines.map(({ topic, text }) => [topic, text]);
  const paintOf = (row: number): ((text: string) => string) | undefined =>
    isColoured ? colours[lines[row]?.state ?? 'fine'] : undefined;
  return table(undefined, rows, { width: columns, paint: paintOf });
}

function linesOf(report: Report, place: string, nowMs: number): readonly SummaryLine[] {
  const { egressIPs, hostsSilent, isolated, headroom, bgp, isFiltered } = report;
  const addresses = egressIPs.flatMap((one) => one.addresses);
  const unassigned = addresses.filter(({ node }) => node === '').length;
  const lines = [
    clusterLine(report, place),
    addressLine(addresses, unassigned, report.unconfirmed),
    ...assistLines(report),
    ...builtInLines(report),
    ...selectorLines(report.selectors),
  ];
  if (isolated !== '') {
    const text = `appears isolated, its results are ignored: ${isolated}`;
    lines.push({ topic: 'PROBER', text, state: 'problem' });
  }
  if (hostsSilent.length > 0) {
    const text = `cannot reach the host of ${list(hostsSilent, 3)}: a failure takes 10 s to detect`;
    lines.push({ topic: 'PROBER', text, state: 'warning' });
  }
  if (isFiltered) return lines;
  lines.push(...maintenanceLines(report));
  if (headroom !== undefined && addresses.length > 0)
    lines.push(...headroomLines(headroom, unassigned, obstacleOf(report, addresses)));
  if (bgp !== undefined) {
    const state = !isReady(bgp) ? 'problem' : hasSessionsDown(bgp) ? 'warning' : 'fine';
    lines.push({ topic: 'BGP', text: summaryOf(bgp, nowMs), state });
  }
  return lines;
}

const remedies = {
  cordoned: 'a cordon moves no address; use sluice drain NODE, or SLUICE_DRAIN_ON=cordon',
  drained: 'see sluice why node/NAME',
} as const;

function maintenanceLines({ maintenance }: Report): readonly SummaryLine[] {
  return [...Map.groupBy(maintenance, ({ state }) => state)].map(([state, nodes]) => {
    const names = list(nodes.map(({ node }) => node));
    const left = nodes.reduce((sum, { addresses }) => sum + addresses, 0);
    const text = `${state}, but still with ${count(left, 'address', 'addresses')}: ${names}`;
    return { topic: 'NODES', text: `${text} (${remedies[state]})`, state: 'warning' };
  });
}

/** Of more nodes, those with a problem come first, and the rest is counted. */
const MOST_LABELS = 5;

function assistLines({ failover, labels }: Report): readonly SummaryLine[] {
  const topic = 'ASSIST';
  const sorted = labels.toSorted((a, b) => Number(a.fine) - Number(b.fine));
  const lines = sorted
    .slice(0, MOST_LABELS)
    .map(({ text, fine }): SummaryLine => ({ topic, text, state: fine ? 'warning' : 'problem' }));
  const more = labels.length - lines.length;
  if (more > 0) lines.push({ topic, text: `and ${count(more, 'more node')}`, state: 'warning' });
  const text = `${BUILT_IN} chooses the nodes; Sluice takes the label from dead and drained ones`;
  return failover === 'assisted' ? [...lines, { topic, text, state: 'fine' }] : lines;
}

/** Of more problems, the rest is counted. */
const MOST_PROBLEMS = 5;

function builtInLines({ failover, builtInProblems }: Report): readonly SummaryLine[] {
  const topic = 'BUILT-IN';
  const lines = builtInProblems.slice(0, MOST_PROBLEMS).map(
    ({ detail, advice, state }): SummaryLine => ({
      topic,
      text: `${detail}. To do: ${advice}`,
      state,
    }),
  );
  const more = builtInProblems.length - lines.length;
  if (more > 0)
    lines.push({ topic, text: `and ${more} more: -o json lists them`, state: 'warning' });
  const text = `${BUILT_IN} assigns the addresses and fails over; Sluice takes no part in that`;
  return failover === 'built-in' ? [...lines, { topic, text, state: 'fine' }] : lines;
}

/** What becomes of a failover while Sluice does not work; '' = it stays the same. */
const withoutSluice: Readonly<Record<Failover, string>> = {
  sluice: 'no address can move until Sluice works again',
  assisted: 'failover is slow until Sluice works again',
  'built-in': '',
};

/** Why no loss is safe now, whatever room the nodes have, or ''. */
function obstacleOf(
  { canMove, failover, builtInProblems, maintenance }: Report,
  addresses: readonly AddressReport[],
): string {
  if (failover !== 'sluice' && builtInProblems.some(({ reason }) => reason === 'ManagerDown'))
    return 'no address can move until the cluster manager works again';
  if (!canMove && withoutSluice[failover] !== '') return withoutSluice[failover];
  const { length } = addresses.filter(({ nodeDown }) => nodeDown);
  if (length > 0) return `${count(length, 'address is', 'addresses are')} on a node that is down`;
  const stuck = maintenance.filter(({ state }) => state === 'drained').map(({ node }) => node);
  return stuck.length === 0 ? '' : `the drain of ${list(stuck)} has not finished`;
}

function clusterLine({ components, checkedMs, probing }: Report, place: string): SummaryLine {
  const others = components.filter(({ state }) => state !== 'running');
  const running = `all ${components.length} components running`;
  const words = others.map(({ component, state }) => `${component} is ${state}`).join(', ');
  const probes = probing === 'off' ? ', probes off' : '';
  const checked = `(${moment(checkedMs, checkedMs)})`;
  const isBad = others.some(({ state }) => state !== 'behind');
  return {
    topic: 'CLUSTER',
    text: `${place}: ${words || running}${probes} ${checked}`,
    state: isBad ? 'problem' : others.length > 0 ? 'warning' : 'fine',
  };
}

/** `98 of 100 on their nodes, 1 without a node, 1 pending`. */
function addressLine(
  addresses: readonly AddressReport[],
  unassigned: number,
  unconfirmed: string,
): SummaryLine {
  const topic = 'ADDRESSES';
  const all = addresses.length;
  if (all === 0) return { topic, text: 'none: there is no EgressIP', state: 'fine' };
  const unwritten = addresses.filter(({ node, written }) => node !== '' && !written);
  const pending = unwritten.filter(({ shadow }) => !shadow).length;
  const shadowed = unwritten.length - pending;
  const down = addresses.filter(({ written, nodeDown }) => written && nodeDown).length;
  const placed = all - unassigned - unwritten.length - down;
  const confirmed =
    placed === all
      ? `${count(all, 'address', 'addresses')}, all on their nodes`
      : `${placed} of ${all} on their nodes`;
  const parts = [
    unconfirmed === '' ? confirmed : `${placed} of ${all} unconfirmed (${unconfirmed})`,
    down > 0 ? `${down} on a node that is down` : '',
    unassigned > 0 ? `${unassigned} without a node` : '',
    pending > 0 ? `${pending} pending` : '',
    shadowed > 0 ? `${shadowed} would be elsewhere (shadow mode)` : '',
  ];
  const isFine = addresses.every(({ fine }) => fine);
  const text = parts.filter((part) => part !== '').join(', ');
  return { topic, text, state: isFine ? 'fine' : 'problem' };
}
