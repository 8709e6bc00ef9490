/** `sluice drain`: annotates a node, and waits until its addresses are on other nodes. */
import { type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { egressIPOf } from '../../analysis/plan.ts';
import { canonicalAddress } from '../../core/address.ts';
import { DRAIN, REMOVED_LABEL } from '../../core/annotations.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { didYouMean } from '../../core/names.ts';
import type { KubeAnswer, WatchEvent } from '../../core/ports.ts';
import { BUILT_IN, count, list, printable } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';
import { INTERRUPTED } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';
import { age } from '../shared/time.ts';
import { type DrainedAddress, DrainProgress, type DrainState } from './progress.ts';
import { awaitRelease } from './release.ts';
import { type Verdict, Verdicts } from './verdicts.ts';

interface DrainAsk {
  readonly node: string;
  readonly undo: boolean;
  readonly wait: boolean;
  readonly timeoutMs: number;
}

/** The assigner may still have given the node an address before it saw the annotation. */
const SETTLE_MS = 1_000;

/** Without `--wait`, it waits this long for the first move, or for the reason why none comes. */
const BEGIN_MS = 1_500;

/** Exit code 0 when it is done; Failure 1 when the drain fails, or has not ended in time. */
export async function drain(
  cluster: OpenCluster,
  ask: DrainAsk,
  terminal: Terminal,
): Promise<number> {
  const { node, undo, wait } = ask;
  const { out, signal } = terminal;
  const name = printable(node);
  const before = await annotationOf(cluster, node, DRAIN, signal);
  if (undo) {
    if (before === undefined) out(`${name} is not drained by annotation. Nothing to undo.\n`);
    else {
      await annotate(cluster, node, null, signal);
      out(`${name} can get addresses again. Those that have left it stay where they are.\n`);
    }
    return exit.fine;
  }
  const progress = new DrainProgress(node);
  const first = progress.update((await cluster.list(EGRESSIPS, signal)).map(egressIPOf));
  const verdicts = new Verdicts(cluster, node);
  if (before !== 'true') {
    await verdicts.ignoreEarlier(signal);
    await annotate(cluster, node, 'true', signal);
  }
  const addresses = count(first.left.length, 'address', 'addresses');
  if (wait) {
    out(`${name} is being drained: ${addresses} to move.\n`);
    return waitFor(cluster, progress, verdicts, ask, terminal);
  }
  const verdict =
    first.left.length === 0 ? undefined : await beginning(cluster, progress, verdicts, signal);
  if (verdict?.hasFailed === true) throw failureOf(node, verdict);
  if (verdict !== undefined) out(`${sentenceOf(node, verdict)}.\n`);
  out(`${name} is being drained: ${addresses} to move. To wait: sluice drain ${name} --wait\n`);
  return exit.fine;
}

const sentenceOf = (node: string, { note }: Verdict): string => printable(`${node} ${note}`);

const failureOf = (node: string, verdict: Verdict): Failure =>
  new Failure(exit.notFine, sentenceOf(node, verdict));

/** What delays the drain at its beginning, if anything does. */
async function beginning(
  cluster: OpenCluster,
  progress: DrainProgress,
  verdicts: Verdicts,
  signal: AbortSignal,
): Promise<Verdict | undefined> {
  const egressIPs = new Map<string, EgressIP>();
  const begun = new AbortController();
  const timer = setTimeout(() => begun.abort(), BEGIN_MS);
  const within = AbortSignal.any([signal, begun.signal]);
  const following = verdicts.follow(within, (verdict) => verdict && begun.abort());
  let isEmpty = false;
  for await (const events of cluster.watch(EGRESSIPS, within)) {
    for (const event of events) follow(egressIPs, event);
    isEmpty = progress.update(egressIPs.values()).left.length === 0;
    if (isEmpty) begun.abort();
  }
  clearTimeout(timer);
  begun.abort();
  await following;
  return isEmpty ? undefined : verdicts.latest(signal);
}

/** Prints a line for each step forward. */
async function waitFor(
  cluster: OpenCluster,
  progress: DrainProgress,
  verdicts: Verdicts,
  ask: DrainAsk,
  terminal: Terminal,
): Promise<number> {
  const [{ node, timeoutMs }, { out, signal, nowMs }] = [ask, terminal];
  const startMs = nowMs();
  const timeout = AbortSignal.timeout(timeoutMs);
  const egressIPs = new Map<string, EgressIP>();
  let state: DrainState = { left: [], moving: [], moved: 0, to: [] };
  let shown = '';
  const settled = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const ended = new AbortController();
  const within = AbortSignal.any([signal, timeout, settled.signal, ended.signal]);
  const last: { verdict?: Verdict | undefined } = {};
  const following = verdicts.follow(within, (verdict) => {
    if (state.left.length + state.moving.length === 0) return;
    if (verdict?.hasFailed === true) ended.abort();
    else if (verdict !== undefined && verdict.note !== last.verdict?.note)
      out(`${sentenceOf(node, verdict)}.\n`);
    last.verdict = verdict;
  });
  for await (const events of cluster.watch(EGRESSIPS, within)) {
    for (const event of events) follow(egressIPs, event);
    state = progress.update(egressIPs.values());
    const { left, moving, moved } = state;
    const text = progressText(state);
    if (text !== shown && left.length + moving.length > 0) out(`${text}\n`);
    shown = text;
    clearTimeout(timer);
    if (left.length + moving.length > 0) continue;
    timer = setTimeout(() => settled.abort(), moved > 0 ? 0 : SETTLE_MS);
  }
  clearTimeout(timer);
  ended.abort();
  await following;
  if (last.verdict?.hasFailed === true) throw failureOf(node, last.verdict);
  const name = printable(node);
  if (settled.signal.aborted) {
    const requested = [...egressIPs.values()].flatMap(({ addresses }) => addresses);
    const remark = await released(cluster, requested, timeout, ask, terminal);
    const took = age(nowMs() - startMs);
    out(`${name} is drained: ${count(state.moved, 'address', 'addresses')} moved in ${took}.\n`);
    out(`${remark}${await remarksOn(cluster, node, state, signal)}`);
    return exit.fine;
  }
  if (signal.aborted) throw interrupted(name);
  throw overdue(name, timeoutMs, state);
}

const interrupted = (name: string): Failure =>
  new Failure(INTERRUPTED, `interrupted; ${name} is still being drained`);

/** Waits for the node itself, and returns a remark or ''. Throws Failure if it keeps an address. */
async function released(
  cluster: OpenCluster,
  requested: readonly string[],
  timeout: AbortSignal,
  { node, timeoutMs }: DrainAsk,
  { out, signal }: Terminal,
): Promise<string> {
  const name = printable(node);
  const addresses = new Set(requested.map(canonicalAddress));
  const within = AbortSignal.any([signal, timeout]);
  const { state, listed } = await awaitRelease(cluster, node, addresses, within, (some) =>
    out(`Waiting until ${name} has released ${list(some)}.\n`),
  );
  if (state === 'released') return '';
  if (state === 'dead')
    return `It is not Ready, so it cannot confirm that it has released ${list(listed)}.\n`;
  if (signal.aborted) throw interrupted(name);
  const what = state === 'listed' ? `it still holds ${list(listed)}` : 'the cluster did not answer';
  const problem = `${name} is not drained after ${age(timeoutMs)}; ${what}`;
  throw new Failure(exit.notFine, problem, `See: sluice why node/${name}`);
}

async function remarksOn(
  cluster: OpenCluster,
  node: string,
  { moved, to }: DrainState,
  signal: AbortSignal,
): Promise<string> {
  // The node is drained, whether or not it can be read once more.
  const record = await annotationOf(cluster, node, REMOVED_LABEL, signal).catch(() => undefined);
  const cordoned = await cordonedOf(cluster, to, signal);
  const lines: string[] = [];
  if (record !== undefined && moved > 0)
    lines.push(`Sluice has removed its label, and ${BUILT_IN} chose the new nodes.\n`);
  if (cordoned.length > 0)
    lines.push(`Addresses went to a cordoned node: ${printable(list(cordoned))}. Drain it, too.\n`);
  return lines.join('');
}

function overdue(name: string, timeoutMs: number, state: DrainState): Failure {
  const open = [...state.left, ...state.moving];
  const [one] = open;
  const why = one === undefined ? 'sluice status' : `sluice why ${one.egressIP} ${one.address}`;
  const what = open.length === 0 ? 'the cluster did not answer' : `not moved: ${namesOf(open)}`;
  return new Failure(
    exit.notFine,
    `${name} is not drained after ${age(timeoutMs)}; ${what}. See: ${why}`,
  );
}

/** More nodes than this are not read. */
const MOST_TARGETS = 50;

async function cordonedOf(
  cluster: OpenCluster,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const answers = await Promise.all(
    nodes
      .slice(0, MOST_TARGETS)
      .map((node) => cluster.get(`${NODES}/${encodeURIComponent(node)}`, signal)),
  );
  return nodes.filter((_, at) => property(answers[at]?.body, 'spec', 'unschedulable') === true);
}

function follow(egressIPs: Map<string, EgressIP>, event: WatchEvent): void {
  if (event.kind === 'Deleted') egressIPs.delete(event.name);
  if (event.kind === 'Upserted')
    egressIPs.set(event.object.metadata.name, egressIPOf(event.object));
  if (event.kind !== 'Replaced') return;
  egressIPs.clear();
  for (const object of event.objects) egressIPs.set(object.metadata.name, egressIPOf(object));
}

/** `1 moved, 2 left: 203.0.113.1 (web), 203.0.113.2 (api)`. */
function progressText({ left, moving, moved }: DrainState): string {
  const parts = [
    `${moved} moved`,
    moving.length > 0 ? `${moving.length} on the way: ${namesOf(moving)}` : '',
    left.length > 0 ? `${left.length} left: ${namesOf(left)}` : '',
  ];
  return parts.filter((part) => part !== '').join(', ');
}

const namesOf = (addresses: readonly DrainedAddress[]): string =>
  printable(list(addresses.map(({ egressIP, address }) => `${address} (${egressIP})`)));

async function annotationOf(
  cluster: OpenCluster,
  node: string,
  key: string,
  signal: AbortSignal,
): Promise<unknown> {
  const answer = await cluster.get(`${NODES}/${encodeURIComponent(node)}`, signal);
  if (answer.status === 404) {
    const names = (await cluster.list(NODES, signal)).map(({ metadata }) => metadata.name);
    throw new Failure(exit.notFine, `there is no node "${node}".${didYouMean(node, names)}`);
  }
  requireSuccess(answer, `read node ${node}`);
  return property(answer.body, 'metadata', 'annotations', key);
}

/** `value` null removes the annotation. */
async function annotate(
  cluster: OpenCluster,
  node: string,
  value: 'true' | null,
  signal: AbortSignal,
): Promise<void> {
  const path = `${NODES}/${encodeURIComponent(node)}?fieldManager=sluice-drain`;
  const body = { metadata: { annotations: { [DRAIN]: value } } };
  const contentType = 'application/merge-patch+json';
  const answer = await cluster.request({ method: 'PATCH', path, contentType, body }, signal);
  requireSuccess(answer, `annotate node ${node}`);
}

function requireSuccess({ status, message }: KubeAnswer, what: string): void {
  if (status >= 200 && status < 300) return;
  // 403 is an answer about the person's rights, not about the connection.
  const exitCode = status === 0 || status >= 500 ? exit.unavailable : exit.notFine;
  throw new Failure(exitCode, `cannot ${what}: ${message}`);
}
