/** Warns before a drain can move an advertised egress IP to a node that is no router. */
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { asksForEgressIPs, drainRisks } from '../../analysis/plan.ts';
import { EGRESSIPS, kinds, NAMESPACES, withFrrIn } from '../../core/kinds.ts';
import { printable } from '../../core/sentences.ts';
import { FRR_NAMESPACES } from '../shared/direct/layout.ts';
import type { Terminal } from '../shared/terminal.ts';
import { type List, readRouting, unlessMissing } from './routers.ts';

const MAX_WARNINGS = 10;
const UNKNOWN = 'cannot tell whether egress IPs keep their BGP routes';

/** A request that fails does not stop the drain. */
export async function warnOfLostRoutes(
  cluster: OpenCluster,
  nodes: readonly string[],
  terminal: Terminal,
): Promise<void> {
  const all = await warningsOf(cluster, nodes, terminal).catch((error: unknown) => {
    if (!(error instanceof KubeFailure)) throw error;
    return [`${UNKNOWN}: ${error.answer.message}`];
  });
  const shown = all.slice(0, MAX_WARNINGS);
  if (all.length > shown.length) shown.push(`the same holds for ${all.length - shown.length} more`);
  for (const warning of shown) terminal.err(`WARNING  ${printable(warning)}\n`);
}

async function warningsOf(
  cluster: OpenCluster,
  nodes: readonly string[],
  { env, signal }: Terminal,
): Promise<readonly string[]> {
  const read: List = (collection) => cluster.list(collection, signal).catch(unlessMissing);
  // Everybody may read this, so a cluster without frr-k8s needs no further right.
  const group = await cluster.get(`/apis/${kinds.FRRConfiguration.apiVersion}`, signal);
  if (group.status === 404) return [];
  const advertisements = await read(kinds.RouteAdvertisements.collection);
  if (!advertisements?.some((object) => asksForEgressIPs(object['spec']))) return [];
  const given = env['SLUICE_FRR_NAMESPACE'];
  for (const namespace of given ? [given] : FRR_NAMESPACES) {
    const sources = await read(withFrrIn(namespace, kinds.FRRConfiguration).collection);
    if (sources?.length)
      return drainRisks(await readRouting(read, namespace, [EGRESSIPS, NAMESPACES]), nodes);
  }
  return [`${UNKNOWN}: no FRRConfiguration was found; set SLUICE_FRR_NAMESPACE`];
}
