/** What slows a failover, although nothing fails until a node is lost. */
export { egressIPOf } from '../services/watcher/objects/project.ts';
export {
  ANNOUNCEMENTS,
  announcementFindings,
  hasIPv6,
  nodeWithLists,
} from './failover/announcements.ts';
export { FORWARDING, forwardingFindings, needsForwarding } from './failover/forwarding.ts';
export { OWN_PODS, ownPodsFinding } from './failover/own-pods.ts';
export { PROBE_POLICIES, probePoliciesFinding } from './failover/probe-policies.ts';
