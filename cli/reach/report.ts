/** The verdict of `sluice reach`, as a record and as text. */
import { familyOf } from '../../core/address.ts';
import { count, list, NONE, printable, timeOfDay } from '../../core/sentences.ts';
import { table } from '../shared/table.ts';
import { isBadAnswer, type Series, spanOf } from './series.ts';

const MOST_SHOWN = 50;

export interface Observed {
  readonly egressIP: string;
  readonly pod: string;
  readonly node: string;
  readonly urls: Readonly<Record<4 | 6, string>>;
  readonly series: ReadonlyMap<number, Series>;
  /** Why it has ended too early, or ''. */
  readonly incomplete: string;
  /** The nodes of each address before and afterwards: '' = none, and empty = unknown. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  readonly ownerOf: (source: string) => string;
}

export interface Report extends Pick<Observed, 'egressIP' | 'pod' | 'node'> {
  readonly fine: boolean;
  readonly answered: boolean;
  readonly verdict: string;
  readonly addresses: readonly {
    address: string;
    nodes: readonly string[];
    seen: number;
    requests: number;
  }[];
  readonly incidents: readonly {
    time: string;
    ms: number;
    requests: number;
    source: string;
    owner: string;
    error: string;
  }[];
  readonly notes: readonly string[];
  readonly causes: readonly string[];
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)}s`;

export function reportOf(observed: Observed): Report {
  const { egressIP, pod, node, urls, series, incomplete, hosts, ownerOf } = observed;
  const all = [...series.values()];
  const addresses = [...hosts].map(([address, nodes]) => {
    const counted = series.get(familyOf(address))?.counted ?? [];
    const seen = counted.filter(({ source }) => source === address).length;
    return { address, nodes, seen, requests: counted.length };
  });
  const found = all.flatMap((one) => one.incidents).sort((a, b) => a.atMs - b.atMs);
  const wrong = [...new Set(found.flatMap(({ source }) => source || []))];
  const owners = new Map(wrong.map((source) => [source, ownerOf(source)]));
  const incidents = found.map(({ atMs, untilMs, requests, source, error }) => {
    const [time, owner] = [new Date(atMs).toISOString(), owners.get(source) ?? ''];
    return { time, ms: untilMs - atMs, requests, source, owner, error };
  });
  const unseen = addresses.filter(({ seen }) => seen === 0).map(({ address }) => address);
  const gaps = incidents.filter(({ source }) => source === '').length;
  const answered = wrong.length > 0 || unseen.length < addresses.length;
  const faults = [
    unseen.length > 0 && `did not see ${list(unseen)}`,
    wrong.length > 0 && `saw the wrong source ${list(wrong)}`,
    gaps > 0 && `was not reached during ${count(gaps, 'gap')}`,
  ].filter((one) => one !== false);
  const server = [...new Set(Object.values(urls))].filter(Boolean).join(' and ');
  const saw = answered ? faults.join('; it ') : 'never answered with an address';
  const good = `saw each address of ${egressIP}, and no other`;
  const finding = `The server at ${server} ${saw || good}.`;
  const verdict = incomplete === '' ? finding : `The test is incomplete: ${incomplete}.`;
  const notes = all.flatMap(({ warmUp, counted, addresses: own }) => {
    const early = warmUp.filter(({ source, error }) => error !== '' || !own.includes(source));
    const what = early.length < warmUp.length ? 'steady answers' : 'its first right answer';
    const before = list([...new Set(early.map(({ source, error }) => source || error))]);
    const delay = seconds(spanOf([...warmUp, ...counted.slice(0, 1)]));
    return warmUp.length === 0 ? [] : `The new pod got ${what} after ${delay}. Before: ${before}.`;
  });
  const causes = addresses.flatMap(({ address, nodes, seen }) => {
    if (urls[familyOf(address)] === '') return `no --echo has the family of ${address}`;
    if (nodes.includes('')) return `${address} has no node: see sluice why ${egressIP} --direct`;
    const host = nodes.at(-1) ?? 'its node';
    const counted = series.get(familyOf(address))?.counted ?? [];
    const hasLosses = counted.some((sample) => sample.error !== '' && !isBadAnswer(sample));
    return seen === 0 && hasLosses
      ? `${host}, or a firewall behind it, may drop the packets of ${address}`
      : [];
  });
  if (all.some(({ counted }) => counted.some(isBadAnswer)))
    causes.push('the server answers, but not with the source address: check the URL of --echo');
  const fine = incomplete === '' && faults.length === 0;
  return {
    fine,
    answered,
    verdict,
    egressIP,
    pod,
    node,
    addresses,
    incidents,
    notes,
    causes: fine ? [] : causes,
  };
}

export function textOf({
  verdict,
  pod,
  node,
  addresses,
  incidents,
  notes,
  causes,
}: Report): string {
  const rows = addresses.map(({ address, nodes, seen, requests }) => [
    address,
    nodes.map((one) => one || NONE).join(' → ') || 'unknown',
    `${seen === 0 ? 'not seen' : `seen ${seen} times`} in ${count(requests, 'request')}`,
  ]);
  const events = incidents
    .slice(0, MOST_SHOWN)
    .map(({ time, ms, requests, source, owner, error }) => [
      timeOfDay(Date.parse(time)),
      seconds(ms),
      String(requests),
      source === '' ? `gap: ${error}` : `wrong source ${source}: ${owner}`,
    ]);
  const lines = (all: readonly string[]): string =>
    all.map((one) => `${printable(one)}\n`).join('');
  const more =
    incidents.length > MOST_SHOWN ? [`-o json has all ${incidents.length} incidents.`] : [];
  return [
    lines([verdict]),
    table(['ADDRESS', 'NODE', 'RESULT'], rows),
    events.length > 0 && table(['TIME', 'FOR', 'REQUESTS', 'WHAT'], events),
    causes.length > 0 && lines(['Possible causes:', ...causes.map((one) => `  ${one}`)]),
    lines([
      ...more,
      ...notes,
      `Pod ${pod} asked from ${node}. Older pods and other servers may differ.`,
    ]),
  ]
    .filter(Boolean)
    .join('\n');
}
