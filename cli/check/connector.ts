/** What `sluice check` says about bgp-cloud-connector. */
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { type Finding, ok, unread } from '../../analysis/check.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { findConnector } from '../shared/connector.ts';

const check = 'other BGP operator';
const MIGRATION = 'docs/install/migration.md';

interface Search {
  readonly isFound: boolean;
  readonly findings: readonly Finding[];
}

/** Before an installation, the cluster is asked. */
export async function searchConnector(
  cluster: Pick<OpenCluster, 'list' | 'request'>,
  signal: AbortSignal,
): Promise<Search> {
  try {
    const title = await findConnector(cluster, signal);
    if (title === undefined) return { isFound: false, findings: [] };
    const detail =
      `Deployment ${title} serves BGP routing, and bgp.enabled=false installs Sluice for ` +
      `egress IPs alone. To replace that operator, see ${MIGRATION}`;
    return { isFound: true, findings: [ok(check, detail)] };
  } catch (error) {
    if (!(error instanceof KubeFailure)) throw error;
    return { isFound: false, findings: [unread(check, error.answer)] };
  }
}

/** After an installation, the watcher's report counts. */
export function connectorFindings(snapshot: Snapshot): readonly Finding[] {
  const event = snapshot.latest('watcher', 'platform', 'cluster')?.event;
  if (snapshot.isBgpOff || event?.kind !== 'PlatformObserved' || !event.successor) return [];
  const detail = `Sluice takes over BGP routing once Deployment ${event.successor} is stopped`;
  const advice = `set bgp.enabled=false for egress IPs alone, or follow ${MIGRATION}`;
  return [{ check, state: 'warning', detail, advice }];
}
