/** The report of `sluice verify` as text and as JSON. */
import type { CheckedService, Finding, StatusCheck } from '../../analysis/verify.ts';
import { count, list, moment } from '../../core/sentences.ts';
import { table } from '../shared/table.ts';

interface VerifyReport {
  readonly services: readonly CheckedService[];
  /** How many writes were checked. */
  readonly writes: number;
  readonly statuses: StatusCheck;
  readonly fromCluster: boolean;
  readonly findings: readonly Finding[];
}

/** More findings than this are only in the JSON. */
const MAX_ROWS = 100;

export function textOf(report: VerifyReport, nowMs: number): string {
  const { services, findings } = report;
  const lines = [...services.map((service) => serviceLine(service, nowMs)), ...writeLines(report)];
  const unsure = findings.filter(({ kind }) => kind === 'unsure').length;
  const sure = findings.length - unsure;
  const end = sure === 0 ? okText(report, unsure) : `${count(sure, 'problem')} found.`;
  return `${findingsTable(report, nowMs)}${table(undefined, lines)}${end}\n`;
}

function okText({ services, writes, statuses }: VerifyReport, unsure: number): string {
  const decisions = services.reduce((sum, service) => sum + service.decisions, 0);
  const checked = [
    count(decisions, 'decision'),
    count(writes, 'write'),
    count(statuses.egressIPs, 'EgressIP'),
  ];
  const but = unsure === 0 ? '' : `, ${unsure} could not be judged`;
  const others = services.reduce((sum, service) => sum + service.otherRules, 0);
  return `OK: ${list(checked)} verified${but}${otherRulesText(others)}.`;
}

const otherRulesText = (decisions: number): string =>
  decisions === 0 ? '' : `; ${count(decisions, 'decision')} of another version not judged`;

function findingsTable({ findings }: VerifyReport, nowMs: number): string {
  if (findings.length === 0) return '';
  const rows = findings.slice(0, MAX_ROWS).map(({ kind, where, atMs, object, what }) => {
    return [where, atMs === undefined ? 'now' : moment(atMs, nowMs), object, kind, what];
  });
  const more = findings.length - rows.length;
  const rest = more === 0 ? '' : `${more} more: -o json\n`;
  return `${table(['WHERE', 'TIME', 'OBJECT', 'FOUND', 'WHAT'], rows)}${rest}\n`;
}

function serviceLine(
  { service, decisions, runs, older, otherRules, from }: CheckedService,
  nowMs: number,
): string[] {
  const since = from === undefined ? '' : ` since ${moment(from.atMs, nowMs)}`;
  const begun = from === undefined ? '' : ` (${service} ${from.sequence}), ${count(runs, 'run')}`;
  const before = older === 0 ? '' : `; ${older} older ones cannot be compared`;
  const replayed = `${count(decisions, 'decision')} replayed${since}${begun}`;
  return [service, `${replayed}${before}${otherRulesText(otherRules)}`];
}

function writeLines({ writes, statuses, fromCluster }: VerifyReport): string[][] {
  const { egressIPs, cloudPrivateIPConfigs, bgpObjects, inProgress, shadow } = statuses;
  const objects = [
    count(egressIPs, 'EgressIP'),
    ...(cloudPrivateIPConfigs === 0 ? [] : [count(cloudPrivateIPConfigs, 'CloudPrivateIPConfig')]),
    ...(bgpObjects === 0 ? [] : [count(bgpObjects, 'BGP object')]),
  ];
  const read = fromCluster ? 'as they are in the cluster' : 'as the watcher last saw them';
  const notes = [
    inProgress === 0 ? '' : `; ${count(inProgress, 'write')} may still be in progress`,
    shadow === 0 ? '' : `; ${shadow} skipped (shadow mode)`,
  ];
  return [
    ['publisher', `${count(writes, 'write')} compared with the decisions`],
    ['cluster', `${list(objects)} ${read}${notes.join('')}`],
  ];
}

/** The same for programs. */
export function recordOf({
  services,
  writes,
  statuses,
  fromCluster,
  findings,
}: VerifyReport): object {
  const time = (atMs: number | undefined): string | undefined =>
    atMs === undefined ? undefined : new Date(atMs).toISOString();
  const { findings: _, ...counts } = statuses;
  return {
    services: services.map(({ service, decisions, runs, older, otherRules, from }) => {
      return {
        service,
        decisions,
        runs,
        older,
        otherRules,
        from: from?.sequence,
        since: time(from?.atMs),
      };
    }),
    writes,
    statuses: { from: fromCluster ? 'cluster' : 'watcher', ...counts },
    findings: findings.map(({ atMs, ...finding }) => ({ time: time(atMs), ...finding })),
  };
}
