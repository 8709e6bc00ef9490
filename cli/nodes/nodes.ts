/** `sluice nodes`: which egress nodes work, and what each of them hosts. */
import { unconfirmedOf } from '../../analysis/account.ts';
import { type NodeReport, nodeReports } from '../../analysis/nodes.ts';
import { nodeFaults, type Problem, problemsOf } from '../../analysis/problems.ts';
import { handWrittenRouters } from '../../analysis/router-sessions.ts';
import type { Settings } from '../../analysis/snapshot.ts';
import { didYouMean } from '../../core/names.ts';
import { describeDrain } from '../../core/node-annotations.ts';
import { list, NONE } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';
import { requireListed } from '../shared/listed.ts';
import { readAboutNodes } from '../shared/read-snapshot.ts';
import type { Readable } from '../shared/read.ts';
import { type Rows, tableOf } from '../shared/rows.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';

interface NodesAsk {
  /** Empty = all. */
  readonly names: readonly string[];
  readonly rows: Rows;
  readonly output: 'table' | 'json';
  readonly settings: Settings;
}

/** Exit code 1 when one of the nodes has a problem. Throws Failure 1 for an unknown name. */
export async function nodes(log: Readable, ask: NodesAsk, terminal: Terminal): Promise<number> {
  // JSON lists every address.
  const assigner = ask.output === 'json' ? undefined : terminal.assignerAnswer;
  const snapshot = await readAboutNodes(log, ask.settings, terminal.signal, assigner);
  requireListed(snapshot);
  const byHand = handWrittenRouters(snapshot, ask.names);
  const all = nodeReports(snapshot, byHand);
  const unconfirmed = terminal.unconfirmed || unconfirmedOf(snapshot);
  for (const name of ask.names) requireNode(all, name);
  const chosen = all.filter(({ node }) => ask.names.length === 0 || ask.names.includes(node));
  const faultOf = nodeFaults(problemsOf(snapshot, terminal.nowMs(), terminal));
  const shown = chosen
    .map((node) => (unconfirmed === '' ? node : doubted(node, unconfirmed)))
    .map((node) => withFault(node, faultOf(node.node)));
  const isFine = (node: string): boolean => !faultOf(node) && !byHand.get(node)?.problem;
  if (ask.output === 'json') writeJson(terminal, shown, 2);
  else terminal.out(textOf(shown, isFine, ask.rows, terminal));
  return unconfirmed === '' && chosen.every(({ node }) => isFine(node)) ? exit.fine : exit.notFine;
}

/** A node that looks fine on an outdated log may be dead. */
const doubted = (node: NodeReport, reason: string): NodeReport => ({
  ...node,
  ...(node.reachable === true && { reachable: undefined, isUnknown: true }),
  problem: node.problem || `unconfirmed: ${reason}`,
});

/** A node that makes the command fail has a reason in its row. */
function withFault(node: NodeReport, fault: Problem | undefined): NodeReport {
  const hasReason = node.problem !== '' || unwrittenText(node) !== '';
  return fault === undefined || hasReason ? node : { ...node, problem: fault.cause };
}

/** Throws Failure 1 when it is not an egress node. */
export function requireNode(all: readonly NodeReport[], name: string): NodeReport {
  const found = all.find(({ node }) => node === name);
  if (found !== undefined) return found;
  const hint = didYouMean(
    name,
    all.map(({ node }) => node),
  );
  throw new Failure(
    exit.notFine,
    `no egress node is named "${name}": an EgressIP must select it.${hint} See: sluice nodes`,
  );
}

/** `the status still has 203.0.113.1 here`, or '' where all is as decided. */
export function unwrittenText({ addresses }: NodeReport): string {
  const [leaving, arriving] = ['leaving', 'arriving'].map((way) =>
    list(addresses.filter(({ unwritten }) => unwritten === way).map(({ address }) => address)),
  );
  const parts = [
    leaving && `the status still has ${leaving} here`,
    arriving && `the status does not have ${arriving} here yet`,
  ];
  return parts.filter((part) => part !== '').join('; ');
}

function textOf(
  nodes: readonly NodeReport[],
  isFine: (node: string) => boolean,
  rows: Rows,
  terminal: Terminal,
): string {
  if (nodes.length === 0) return 'No node is selected by an EgressIP.\n';
  const heads = ['NODE', 'READY', 'REACHABLE', 'DRAINED', 'ADDRESSES', 'BGP', 'PROBLEM'];
  const all = nodes.map((node) => ({ fine: isFine(node.node), cells: cellsOf(node) }));
  const about = { rows, nouns: ['node', 'nodes'], command: 'sluice nodes' } as const;
  return tableOf(heads, all, about, terminal);
}

function cellsOf(node: NodeReport): readonly string[] {
  const { drainReason, cordoned, problem } = node;
  return [
    node.node,
    node.ready ? 'yes' : 'no',
    reachableText(node),
    drainReason !== '' ? describeDrain(drainReason) : cordoned ? 'no, only cordoned' : NONE,
    loadText(node),
    sessionsText(node) || NONE,
    [problem, unwrittenText(node)].filter((part) => part !== '').join('; ') || NONE,
  ];
}

function reachableText({ ready, reachable, hostSilent, isUnknown }: NodeReport): string {
  if (isUnknown && ready) return 'unknown';
  // A node that is not ready is not probed, and the last answer of its probe is old.
  if (reachable === undefined || !ready) return NONE;
  if (!reachable) return 'no';
  return hostSilent ? 'agent only' : 'yes';
}

/** `3 of 14`, or `3` where there is no limit. */
export const loadText = ({ addresses, unread = 0, capacity, families }: NodeReport): string =>
  families?.map((part) => `${part.used} of ${part.capacity} IPv${part.family}`).join(', ') ??
  `${addresses.length + unread}${capacity === undefined ? '' : ` of ${capacity}`}`;

/** `2 of 2`: how many BGP sessions are established; '' = the node is no router. */
export function sessionsText({ sessions }: NodeReport): string {
  if (sessions.some(({ isUnknown }) => isUnknown)) return 'not reported';
  const up = sessions.filter(({ established }) => established).length;
  return sessions.length === 0 ? '' : `${up} of ${sessions.length}`;
}
