/** The scenario in which a node loses its power. */
import type { Report } from '../../../cli/reach/report.ts';
import { WARM_UP_MS } from '../../../cli/reach/series.ts';
import { parseJson } from '../../../core/json.ts';
import type { Addresses } from './addresses.ts';
import { ensureRunning, stopNode, untilNotReady } from './power.ts';
import { echoFor, type Egress } from './profile.ts';
import { needs, type Site } from './scenario.ts';

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

export async function failOver(
  { cluster }: Site,
  egress: Egress,
  addresses: Addresses,
): Promise<string> {
  const { power, nodes } = egress;
  needs(power, 'the profile has no commands that stop and start a node');
  const [first = ''] = egress.addresses;
  const address = egress.addresses.find((one) => echoFor(egress, one)) ?? first;
  const host = await addresses.place(address);
  const pod = echoFor(egress, address) ? addresses.ask('blue', '--duration=1h') : undefined;
  let stopping: Promise<void> | undefined;
  let moved = '';
  try {
    await pod?.hasSpoken;
    // The probes of the other nodes and the rules of a new pod need a moment.
    await addresses.staysOn('blue', host, WARM_UP_MS);
    if (pod !== undefined) await addresses.assertSeen('blue');
    const stoppedMs = performance.now();
    stopping = stopNode(cluster, power, host);
    const moving = addresses.untilOn(
      'blue',
      nodes.filter((node) => node !== host),
    );
    const target = await Promise.race([moving, stopping.then(() => moving)]);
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
  return pod === undefined ? moved : `${moved}; ${gapOf((await pod.ended).out)}`;
}

function gapOf(output: string): string {
  const report = parseJson(output) as Report | undefined;
  if (!report?.answered) throw new Error('Expected a pod that asks all the time, but found none');
  const spans = report.incidents.map(({ time, ms }) => [Date.parse(time), Date.parse(time) + ms]);
  if (spans.length === 0) return 'the echo server missed no request';
  const times = spans.flat();
  return `the echo server missed it for ${seconds(Math.max(...times) - Math.min(...times))}`;
}
