/** How the releases of OVN-Kubernetes differ, for the stand-ins that play them. */
export const RELEASE_NAMES = ['1.0', '1.1', '1.2', '1.3', '1.4', '1.5'] as const;

export type ReleaseName = (typeof RELEASE_NAMES)[number];

/** The stand-ins play this release unless a test names another. */
export const NEWEST: ReleaseName = '1.5';

/** The first and the last release with each trait. The commits are upstream's. */
const TRAITS = {
  /** The cluster manager has the flag `--enable-interconnect`. */
  hasInterconnectFlag: ['1.0', '1.3'],
  /** `4cc860151`. */
  givesMarks: ['1.1', NEWEST],
  /** Nodes have `bridge-egress-ips`. All releases have `secondary-host-egress-ips`. */
  hasBridgeLists: ['1.1', NEWEST],
  /** An address that has moved during a reboot stays in that list, until `2d4a479ca`. */
  keepsStaleEntries: ['1.1', '1.2'],
  /** Quick updates of that list overwrite each other, until `b95fc8081`. */
  losesEntries: ['1.1', '1.2'],
  /** An address of a host or of another EgressIP blocks the later ones, until `7feb1238d`. */
  stopsAtConflict: ['1.0', '1.2'],
  /** A mark that is removed or changed is put back, until `5e6666785`. */
  restoresMarks: ['1.1', '1.2'],
  /** A valid status of another writer stays, until `fa282e7d4`. */
  trustsStatuses: ['1.0', '1.1'],
  /** Each start chooses all nodes anew, from that commit until `ddb32d433`. */
  reassignsAtStart: ['1.2', '1.2'],
  /** No address gets a node while any node lacks `host-cidrs`, until `84dbd13d4`. */
  stopsAtIncompleteNode: ['1.0', '1.3'],
  /** The CRD has `egressNodeSelector`, and it replaces the label, since `8e0636ed0`. */
  obeysSelectors: ['1.5', NEWEST],
  /** A round forgets whether a node that it does not probe was reachable, since `89a283b3f`. */
  forgetsReachability: ['1.5', NEWEST],
  /** A RouteAdvertisements that stays refused keeps its first reason, until `00434fcac`. */
  keepsFirstReason: ['1.1', '1.3'],
  /** No route is updated while a router node lacks `node-primary-ifaddr`. */
  needsIfaddr: ['1.3', '1.4'],
  /** It cannot start while a network names a deleted RouteAdvertisements. No stand-in plays it. */
  needsAdvertisements: ['1.1', '1.3'],
  /** Copies of an FRRConfiguration have `allowas-in`, since `e08225fc3`. */
  allowsOwnAsn: ['1.4', NEWEST],
  /** A neighbor with `dualStackAddressFamily` is refused, since `cc84a978d`. */
  refusesDualStack: ['1.4', NEWEST],
  /** A network that only loses a label may stay advertised until another change. */
  missesRemovedLabels: ['1.1', '1.4'],
  /**
   * A fault of one node or source costs only its copies, and shows in the condition `Degraded`. A
   * refusal costs all copies. A node omits NAT only by its own copies, since `dabaa8b90`.
   */
  servesEachNode: ['1.5', NEWEST],
} as const;

export type Release = Readonly<Record<keyof typeof TRAITS, boolean>>;

export function releaseOf(name: ReleaseName = NEWEST): Release {
  const traits = Object.entries(TRAITS).map(([trait, [first, last]]) => [
    trait,
    first <= name && name <= last,
  ]);
  return Object.fromEntries(traits) as Release;
}
