/** Many BGP routers that can host no egress IP, for the benchmarks beside which they are probed. */
import type { ChildProcess } from 'node:child_process';
import { HOST_CIDRS, PRIMARY_IFADDR } from '../../core/annotations.ts';
import { collections, networkOperator } from '../../dev/cluster/bgp-objects.ts';
import { nodeObject, nodes } from '../../dev/cluster/objects.ts';
import { applyPlatformCrds } from '../../dev/controlplane/crd.ts';
import { bodyOf } from '../../dev/controlplane/http.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { openFrr } from '../../dev/emulators/frrk8s/daemon.ts';
import type { Pod } from '../chart/pods.ts';
import type { Site } from '../servers/cluster/beside-site.ts';
import { each, range } from './measure.ts';
import { startAgents } from './probes.ts';

const labels = { bgp_router: 'true' };

/** All routers share the addresses of the node with this number. */
const NUMBER: number = 200;
const HOST: string = `127.64.${NUMBER}.2`;

const config = {
  apiVersion: 'networking.openshift.io/v1beta1',
  kind: 'BGPCloudConfiguration',
  metadata: { name: 'cluster' },
  spec: {
    platform: 'Manual',
    routerNodeSelector: labels,
    bgp: {
      localASN: 65_001,
      peerGroups: [
        { nodeSelector: labels, neighbors: [{ address: '203.0.113.1', remoteASN: 64_512 }] },
      ],
    },
  },
};

/** Call it before the installation. Returns the process that answers for the routers. */
export async function addRouters(site: Site, count: number): Promise<ChildProcess> {
  await applyPlatformCrds(site.api, [
    'bgpsessionstates',
    'clusteruserdefinednetworks',
    'frrconfigurations',
    'networks',
    'routeadvertisements',
  ]);
  await site.api.apply(networkOperator);
  const host = `${HOST}/16`;
  const annotations = {
    [PRIMARY_IFADDR]: JSON.stringify({ ipv4: host }),
    [HOST_CIDRS]: JSON.stringify([host]),
  };
  await each(range(count), async (index) => {
    await site.post(nodes, nodeObject(`router-${index}`, NUMBER, { labels, annotations }));
  });
  // One pod of frr-k8s is enough to get an FRRConfiguration.
  const frr = await openFrr(site.plane);
  await frr.pod('router-0');
  await frr.stop();
  const port = site.valuesOf('assist')['config.SLUICE_PROBE_PORT'];
  return (await startAgents(HOST, String(port))).child;
}

/** Creates the config, and waits until a watcher probes the routers. */
export async function untilProbed(site: Site, count: number): Promise<void> {
  await site.post(collections.bgpcloudconfigurations, config);
  const urls = watchersOf(site).map(({ url }) => `${url}/metrics`);
  await eventually(`a watcher probes ${count} routers`, { everyMs: 500 }, async () => {
    const pages = await Promise.all(urls.map((url) => bodyOf(url)));
    return pages.some((page) => Number(/^sluice_probed_nodes\S* (\d+)/m.exec(page)?.[1]) >= count);
  });
}

export const watchersOf = ({ chart }: Site): readonly Pod[] =>
  [...chart.components].flatMap(([name, pod]) => (name.startsWith('watcher') ? pod : []));
