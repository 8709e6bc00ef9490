/** The scenario in which a node loses its power. */
import type { Report } from '../../../cli/reach/report.ts';
import { WARM_UP_MS } from '../../../cli/reach/series.ts';
import { EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../../core/annotations.ts';
import { parseJson } from '../../../core/json.ts';
import { NODES } from '../../../core/kinds.ts';
import type { Addresses } from './addresses.ts';
import { annotationsOf, type Cluster, FinalError, labelsOf } from './cluster.ts';
import { ensureRunning, stopNode, untilNotReady } from './power.ts';
import { echoFor, type Egress } from './profile.ts';
import { needs, type Site } from './scenario.ts';

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const ADVICE: string =
  "Check that power.stop cuts the power, and that no firewall hides the host's port from Sluice";

export async function failOver(site: Site, egress: Egress, addresses: Addresses): Promise<string> {
  const { cluster, sluice } = site;
  const { power, nodes } = egress;
  needs(power, 'the profile has no commands that stop and start a node');
  const [first = ''] = egress.addresses;
  const address = egress.addresses.find((one) => echoFor(egress, one)) ?? first;
  const host = await addresses.place(address);
  const pod = echoFor(egress, address) ? addresses.ask('blue', '--duration=1h') : undefined;
  let stopping: Promise<void> | undefined;
  let moved = '';
  let isBySluice = false;
  try {
    await pod?.hasSpoken;
    // The probes of the other nodes and the rules of a new pod need a moment.
    await addresses.staysOn('blue', host, WARM_UP_MS);
    if (pod !== undefined) await addresses.assertSeen('blue');
    const stoppedMs = performance.now();
    stopping = stopNode(cluster, power, host);
    await untilLeaving(cluster, addresses, { address, host }, stopping);
    isBySluice = sluice.way.chooses === 'sluice' || (await isUnlabelledBySluice(cluster, host));
    const target = await addresses.untilOn(
      'blue',
      nodes.filter((node) => node !== host),
    );
    moved = `on ${target} ${seconds(performance.now() - stoppedMs)} after power.stop began`;
    if (pod !== undefined) await addresses.assertSeen('blue');
  } finally {
    pod?.interrupt();
    // A start must not overtake the stop.
    await Promise.allSettled([stopping, pod?.ended]);
  }
  await stopping;
  await untilNotReady(cluster, host);
  await ensureRunning(cluster, power, host);
  const measured = pod === undefined ? moved : `${moved}; ${gapOf((await pod.ended).out)}`;
  needs(
    isBySluice,
    `OVN-Kubernetes moved the address before Sluice acted: ${measured}. ` +
      `${ADVICE}. See: sluice history node/${host}`,
  );
  return measured;
}

/** The stop command may end long after the move. If it fails earlier, the wait ends with it. */
function untilLeaving(
  cluster: Cluster,
  addresses: Addresses,
  { address, host }: Readonly<Record<'address' | 'host', string>>,
  stopping: Promise<void>,
): Promise<void> {
  let failure: Error | undefined;
  stopping.catch((error: Error) => (failure = error));
  return cluster.until(`${address} to leave ${host}`, async () => {
    if (failure !== undefined) throw new FinalError(failure.message);
    return (await addresses.hasBegunToLeave('blue', host)) ? '' : `it on ${host}`;
  });
}

/** In assist, this removal is all that Sluice adds to a failover. */
async function isUnlabelledBySluice(cluster: Cluster, name: string): Promise<boolean> {
  const node = await cluster.get(`${NODES}/${name}`);
  if (node === undefined) return false;
  return REMOVED_LABEL in annotationsOf(node) && !(EGRESS_ASSIGNABLE in labelsOf(node));
}

function gapOf(output: string): string {
  const report = parseJson(output) as Report | undefined;
  if (!report?.answered) throw new Error('Expected a pod that asks all the time, but found none');
  const spans = report.incidents.map(({ time, ms }) => [Date.parse(time), Date.parse(time) + ms]);
  if (spans.length === 0) return 'the echo server missed no request';
  const times = spans.flat();
  return `the echo server missed it for ${seconds(Math.max(...times) - Math.min(...times))}`;
}
