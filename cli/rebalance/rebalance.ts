/** `sluice rebalance`: makes the built-in controller move addresses, one at a time (ADR 51). */
import { sleep } from '../../adapters/clock.ts';
import type { Options } from '../../adapters/command-line.ts';
import { type OpenCluster, openCluster } from '../../adapters/kubernetes/cluster.ts';
import { insteadOfRebalance } from '../../analysis/balance.ts';
import { egressIPOf } from '../../analysis/plan.ts';
import { problemsOf } from '../../analysis/problems.ts';
import { type Move, Rebalancing } from '../../analysis/rebalance.ts';
import { canonicalAddress } from '../../core/address.ts';
import { HOSTNAME } from '../../core/annotations.ts';
import { isRebalancing } from '../../core/exclusion.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { count, list, printable } from '../../core/sentences.ts';
import { listedBy, newEnd } from '../drain/ends.ts';
import { clusterOf } from '../shared/cluster.ts';
import { type Answering, componentsNow } from '../shared/components.ts';
import { selectorOption, settingsOf, withLog } from '../shared/connection.ts';
import { exit, Failure } from '../shared/failure.ts';
import { NodeNews } from '../shared/node-news.ts';
import { readSnapshot } from '../shared/read-snapshot.ts';
import { interrupted } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';
import { durationOf } from '../shared/time.ts';
import { hasExclusion, read, restore, setExclusion } from './selector.ts';

const POLL_MS: number = 100;
/** The watcher has reported a write by then. */
const REPORT_MS: number = 1_000;

const failure = (text: string): Failure => new Failure(exit.notFine, printable(text));

export async function rebalance(options: Options, terminal: Terminal): Promise<number> {
  const { out, signal, nowMs } = terminal;
  const scope = selectorOption('--selector', options['selector']);
  const [timeoutMs, isDry] = [durationOf('--timeout', options['timeout']), options['dryRun']];
  const cluster = terminal.cluster ?? openCluster(await clusterOf(options));

  async function evenOut(log: Answering): Promise<number> {
    const settings = settingsOf(options);
    const snapshot = await readSnapshot(log, { settings, shortcut: {} }, signal);
    const problems = problemsOf(snapshot, nowMs(), await componentsNow(log, nowMs, signal));
    const blocker = problems.find(
      ({ kind }) => kind.severity === 'problem' && (kind.concernsAll || kind.topic === 'BUILT-IN'),
    );
    const refusal = insteadOfRebalance(snapshot) || blocker?.cause;
    if (refusal) throw failure(`nothing is rebalanced: ${refusal}`);
    const [plan, news] = [new Rebalancing(snapshot, problems, scope), new NodeNews(log, snapshot)];
    if (plan.nodes.length === 0) throw failure(`no node matches ${scope?.description}`);
    if (!isDry && plan.next() !== undefined) await news.untilProbed(terminal);
    for (let moves = 0; ; moves++) {
      for (const node of await news.changed(signal)) plan.doubtful.add(node);
      const move = plan.next();
      if (move === undefined) {
        out(`${count(moves, 'address', 'addresses')} ${isDry ? 'would move' : 'moved'}.\n`);
        const barred = plan.next(new Set())?.to;
        if (barred === undefined) return exit.fine;
        throw failure(`${barred} is in doubt, or has just changed. See: sluice why node/${barred}`);
      }
      if (move.excluded === undefined)
        throw failure(`each node in the pool of ${move.egressIP} needs its own ${HOSTNAME}`);
      const within = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
      const to = isDry ? move.to : await carryOut(cluster, move, plan.isCloud, within);
      if (signal.aborted) throw interrupted();
      const why = `sluice why ${move.address}`;
      if (to === '') throw failure(`the move of ${move.address} has not ended. See: ${why}`);
      out(`${printable(`${move.address} of ${move.egressIP}: ${move.from} → ${to}`)}\n`);
      plan.record(move, to);
    }
  }

  try {
    const left = (await cluster.list(EGRESSIPS, signal)).map(egressIPOf).filter(isRebalancing);
    const names = left.map(({ name }) => name);
    for (const name of isDry ? [] : names) await restore(cluster, name);
    const verb = isDry ? 'Would restore' : 'Restored';
    if (names.length > 0) out(`${verb} ${list(names)}, which an earlier run has left.\n`);
    if (names.length > 0 && !isDry) await sleep(REPORT_MS, signal);
    return await withLog(options, terminal, evenOut);
  } finally {
    await cluster.close();
  }
}

/** Returns the new node, once that has taken the address up; '' = that has not happened in time. */
async function carryOut(
  cluster: OpenCluster,
  { egressIP, address, from, excluded }: Move,
  isCloud: boolean,
  signal: AbortSignal,
): Promise<string> {
  const wasListed = listedBy(await read(cluster, `${NODES}/${from}`));
  let to = from;
  try {
    // On a cloud, an address has no node while it moves. Elsewhere it has then found none.
    for (; !signal.aborted; await sleep(POLL_MS, signal)) {
      const object = await read(cluster, `${EGRESSIPS}/${egressIP}`);
      const { items } = egressIPOf(object);
      to = items.find((item) => canonicalAddress(item.egressIP) === address)?.node ?? '';
      if (to !== from && (to !== '' || !isCloud)) break;
      // An owner that applies its file may have removed the term before the controller saw it.
      if (to === from && !hasExclusion(object)) await setExclusion(cluster, object, excluded);
    }
  } finally {
    await restore(cluster, egressIP);
  }
  const moved = [{ egressIP, address, from: [from], to, isMarked: true }];
  for (; !signal.aborted && to !== '' && to !== from; await sleep(POLL_MS, signal)) {
    const { open } = newEnd(to, await read(cluster, `${NODES}/${to}`), moved, wasListed);
    if (open.length === 0) return to;
  }
  return '';
}
