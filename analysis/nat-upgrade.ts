/** Whether routed pods keep their address through an upgrade of OVN-Kubernetes. */
import { NO_NAT } from '../core/annotations.ts';
import { configTopic } from '../core/events/apis.ts';
import { selectedNetworks, shapeOf } from '../core/routing/networks.ts';
import { isOurs } from '../core/routing/ownership.ts';
import { isPerNodeRelease } from '../core/routing/release.ts';
import { list } from '../core/sentences.ts';
import { nodesWithoutCopy } from '../services/bgp/networks/nat.ts';
import { needsCopies } from '../services/bgp/networks/no-nat.ts';
import { type Finding, ok, warning } from './check.ts';
import type { Snapshot } from './snapshot.ts';

const CHECK: string = 'platform upgrade';
const READY: string = 'NAT stays off, except on nodes that opt out, or do not forward on a cloud';
const STEPS: string = 'docs/install/upgrade.md#upgrade-ovn-kubernetes';

export function natUpgradeFindings({ bgp: state }: Snapshot): readonly Finding[] {
  const { config } = state;
  const own = state.objectsOf('RouteAdvertisements').filter((one) => isOurs(state, one));
  const reported = own.filter(({ conditions }) => conditions.length > 0);
  const all = state.objectsOf('ClusterUserDefinedNetwork');
  const routed = selectedNetworks(all, reported).filter(needsCopies);
  const networks = routed.map((object) => ({ object, ...shapeOf(object) }));
  if (config === undefined || networks.length === 0 || isPerNodeRelease(state)) return [];
  const harm = 'an upgrade of OVN-Kubernetes can reset the connections of routed pods';
  if (config.annotations[NO_NAT] !== 'true') {
    const command = `kubectl annotate ${configTopic(config)} ${config.name} ${NO_NAT}=true`;
    return [warning(CHECK, harm, `before it, read ${STEPS} and run: ${command}`)];
  }
  const lacking = networks.flatMap((network) => nodesWithoutCopy(state, network));
  if (lacking.length === 0) return [ok(CHECK, READY)];
  const detail = `${harm} on ${list([...new Set(lacking)].toSorted())}`;
  return [warning(CHECK, detail, 'wait for their objects; if that lasts, run: sluice status')];
}
