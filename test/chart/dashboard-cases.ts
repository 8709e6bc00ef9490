/** What Prometheus stores about an installation, one sample a minute for three hours. */
import type { Series } from './alert-cases.ts';

export const LAST_MINUTE = 180;

/** A pod behind one of the chart's Services, whose name the ServiceMonitor makes the job. */
export interface Pod {
  readonly component: string;
  readonly job: string;
  readonly replica: number;
}

/** The values on a page of metrics, by `name` or `name{labels}`. */
export type Page = Readonly<Record<string, number>>;

/** A scrape gives a page or fails. Undefined = Prometheus does not know the pod. */
export type Scrape = Page | 'fails' | undefined;
export type Story = (pod: Pod, minute: number) => Scrape;

export const placed = (address: string, node: string, egressIP = 'web'): Page => ({
  [`sluice_address_info{egressip="${egressIP}",address="${address}",node="${node}"}`]: 1,
});

export const problems = (severity: string, reason: string, count: number): Page => ({
  [`sluice_problems{severity="${severity}",reason="${reason}",specific_reason="${reason}"}`]: count,
});

export const peerGroup = (zone: string, established: number, excused = 0): Page => ({
  [`sluice_bgp_sessions_desired{zone="${zone}"}`]: 2,
  [`sluice_bgp_sessions_established{zone="${zone}"}`]: established,
  [`sluice_bgp_zone_excused{zone="${zone}"}`]: excused,
});

export const standby: Page = { sluice_ready: 1, sluice_leader: 0 };
export const leader: Page = { sluice_ready: 1, sluice_leader: 1 };

/** Only a leader has the metrics of its component. */
const healthyPages: Readonly<Record<string, Page>> = {
  watcher: { sluice_probed_nodes: 3, sluice_unreachable_nodes: 0 },
  publisher: { sluice_problems_known: 1, ovnkube_clustermanager_num_egress_ips: 100 },
  bgp: { ...peerGroup('a', 2), ...peerGroup('b', 2), 'sluice_bgp_routings{phase="Ready"}': 1 },
};

export const leading = ({ component }: Pod): Page => ({ ...leader, ...healthyPages[component] });
export const healthy = (pod: Pod): Page => (pod.replica === 0 ? leading(pod) : standby);

/** From minute 60 on, all pods of a component answer like this. */
export const broken =
  (component: string, scrape: Scrape): Story =>
  (pod, minute) =>
    pod.component === component && minute >= 60 ? scrape : healthy(pod);

/** The leaders of these components report more, or other values. */
export const reporting =
  (pages: Readonly<Record<string, Page>>): Story =>
  (pod) => ({ ...healthy(pod), ...(pod.replica === 0 && pages[pod.component]) });

export function seriesOf(pods: readonly Pod[], story: Story): readonly Series[] {
  return pods.flatMap((pod) => {
    const pages = Array.from({ length: LAST_MINUTE + 1 }, (_, minute): Page => {
      const scrape = story(pod, minute);
      if (scrape === undefined) return {};
      return scrape === 'fails' ? { up: 0 } : { up: 1, ...scrape };
    });
    return [...new Set(pages.flatMap(Object.keys))].map((key) => ({
      series: withTarget(key, pod),
      // Prometheus ends a series at the first scrape that lacks it.
      values: pages.map((page) => page[key] ?? 'stale').join(' '),
    }));
  });
}

function withTarget(key: string, { component, job, replica }: Pod): string {
  const target =
    `namespace="sluice",job="${job}",service="${job}",container="${component}",` +
    `endpoint="http",pod="${job}-${replica}",instance="${component}-${replica}:8080"`;
  return key.includes('{') ? key.replace('{', `{${target},`) : `${key}{${target}}`;
}
