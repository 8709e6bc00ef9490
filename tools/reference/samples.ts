/**
 * The metrics of each service, from a state in which each has a sample. A metric that appears only
 * in a certain situation needs that situation here.
 */
import { setImmediate } from 'node:timers/promises';
import { ProblemCounts } from '../../runtime/problem-counts.ts';
import { initialStats } from '../../runtime/stats.ts';
import { withHeadroom } from '../../services/assigner/headroom/metrics.ts';
import type { Event, ServiceName } from '../../core/events/event.ts';
import type { Metric, Service } from '../../core/service.ts';
import { LogUpkeep } from '../../runtime/log-upkeep.ts';
import { assigner } from '../../services/assigner/service.ts';
import { awsSync } from '../../services/aws-sync/service.ts';
import { bgp } from '../../services/bgp/service.ts';
import { publisher } from '../../services/publisher/service.ts';
import { configOf } from '../../services/watcher/objects/project-bgp.ts';
import { egressIPOf } from '../../services/watcher/objects/project.ts';
import { watcher } from '../../services/watcher/service.ts';
import { usualSettings } from '../../simulation/services.ts';

const metadata = { name: 'cluster', uid: '1', resourceVersion: '1' };
const address = '192.0.2.1';
const zone = { nodeSelector: {}, neighbors: [{ address, remoteASN: 2 }] };
const config = { routerNodeSelector: {}, bgp: { localASN: 1, availabilityZones: [zone] } };
const status = { items: [{ egressIP: address, node: 'a' }] };
const pod = { name: 'a', component: 'watcher', node: 'a', ready: true, hostsAddresses: true };

const facts: readonly Event[] = [
  {
    kind: 'EgressIPObserved',
    egressIP: egressIPOf({ metadata, spec: { egressIPs: [address] }, status }),
  },
  { kind: 'BgpConfigObserved', config: configOf({ metadata, spec: config }) },
  { kind: 'KindObserved', plural: 'bgpsessionstates', served: true },
  { kind: 'InstallationObserved', pods: [pod] },
];

export async function sampleMetrics(): Promise<Record<ServiceName, readonly Metric[]>> {
  const published = metricsOf(publisher(), (state) => {
    const { counters, egressIPCounters, bgpObjects, standing } = state;
    standing.webhook = { failure: '', expiresMs: 1 };
    counters.wrote('done', 1);
    egressIPCounters.unassigned.set('NoMatchingNode', 1);
    bgpObjects.counters.wrote('network', 'update');
    bgpObjects.counters.restored('network', 'update');
    bgpObjects.counters.failed('network', 'denied');
  });
  return {
    watcher: metricsOf(watcher(usualSettings)),
    assigner: metricsOf(withHeadroom(assigner({ excluded: undefined })), ({ claims }) => {
      const status = { used: 0, held: 0, free: 0, groups: [] };
      claims.listed = true;
      claims.ranges.set('dmz', { observed: {} as never, decided: { status } as never });
      claims.entries.set('', {
        key: '',
        observed: {} as never,
        addresses: [],
        asked: [],
        nodes: [],
      });
    }),
    bgp: metricsOf(bgp()),
    'aws-sync': metricsOf(awsSync(), ({ counters }) => {
      counters.calls.set('', { action: 'DescribeSubnets', code: '', count: 1 });
    }),
    publisher: [...published, ...(await upkeepMetrics()), ...(await problemMetrics())],
  };
}

function metricsOf<State, Input, Action>(
  service: Service<State, Input, Action>,
  count?: (state: State) => void,
): Metric[] {
  const state = service.initialState();
  for (const [index, event] of facts.entries())
    service.apply(state, {
      stream: 'watcher',
      sequence: index + 1,
      atMs: 0,
      causes: [],
      summary: '',
      event,
    });
  count?.(state);
  service.refreshMetrics?.(state);
  return [...(service.metrics?.(state) ?? [])];
}

/** It is stopped after its first measurement, so it needs no more of the log. */
async function upkeepMetrics(): Promise<readonly Metric[]> {
  const log = {
    storedBytes: async () => 1,
    certificateEndMs: async () => 1,
    keepStreams: async () => {},
    streamHealth: async () => [{ stream: '', used: 0 }],
  };
  const upkeep = new LogUpkeep(log as never, console);
  const stop = new AbortController();
  const running = upkeep.run(stop.signal);
  await setImmediate();
  stop.abort();
  await running;
  return upkeep.metrics();
}

async function problemMetrics(): Promise<readonly Metric[]> {
  const labels = { severity: '', reason: '', specific_reason: '' };
  const counts = new ProblemCounts(async () => [{ labels, value: 1 }], 60_000, console);
  const stats = { ...initialStats(), leads: true, caughtUp: true };
  counts.metrics(stats);
  await setImmediate();
  return counts.metrics(stats);
}
