/** Where the rules in the northbound databases differ from the statuses, pod by pod. */
import { familyOf } from '../../core/address.ts';
import type { NorthboundCopy, PodRule, Reroute } from '../../core/northbound.ts';
import type { Assignment, Cluster, Pod } from './cluster.ts';
import type { Timing } from './timing.ts';

export interface Difference {
  readonly reason:
    | 'StaleNAT'
    | 'WrongReroute'
    | 'DeadReroute'
    | 'MissingNAT'
    | 'MissingReroute'
    | 'StalePodRules';
  readonly table: 'nats' | 'reroutes';
  /** The node whose database is wrong. */
  readonly node: string;
  readonly rule: Pick<PodRule, 'egressIP' | 'pod' | 'podAddress'>;
  /** The egress IP of a NAT row, or where a policy leads; else ''. */
  readonly target: string;
  /** The pod's packets do not pass this rule. */
  readonly isBypassed?: boolean;
  /** Why it may not be real, or ''. */
  readonly doubt: string;
}

interface Comparison {
  readonly cluster: Cluster;
  readonly timing: Timing;
  readonly databases: ReadonlyMap<string, NorthboundCopy>;
  /** For each EgressIP and pod, the nodes to which another node sends its packets. */
  readonly sentTo: ReadonlyMap<string, ReadonlySet<string>>;
  /** `NODE ADDRESS POD_ADDRESS` of each NAT row. */
  readonly nats: ReadonlySet<string>;
}

const keyOf = ({ egressIP, pod, podAddress }: PodRule): string =>
  `${egressIP} ${pod} ${podAddress}`;

export function* differencesOf(
  cluster: Cluster,
  timing: Timing,
  copies: readonly NorthboundCopy[],
): Generator<Difference> {
  const sentTo = new Map<string, Set<string>>();
  const nats = new Set<string>();
  for (const { node, ...rules } of copies) {
    for (const { address, podAddress } of rules.nats) nats.add(`${node} ${address} ${podAddress}`);
    for (const rule of rules.reroutes)
      for (const target of rule.nextHops.map((hop) => cluster.nodeAt(hop)))
        if (target && target !== node)
          sentTo.set(keyOf(rule), (sentTo.get(keyOf(rule)) ?? new Set<string>()).add(target));
  }
  const databases = new Map(copies.map((copy) => [copy.node, copy]));
  const comparison = { cluster, timing, databases, sentTo, nats };
  for (const database of copies) {
    yield* staleNats(comparison, database);
    for (const rule of database.reroutes)
      if (!isGone(cluster, rule)) yield* badReroutes(comparison, database, rule);
    yield* stalePodRules(comparison, database);
  }
  yield* missingReroutes(comparison);
}

function itemsFor(cluster: Cluster, egressIP: string, podAddress: string): readonly Assignment[] {
  const items = cluster.statuses.get(egressIP)?.items ?? [];
  return items.filter(({ address }) => familyOf(address) === familyOf(podAddress));
}

/** A compaction hides all earlier removals. */
const absentSinceMs = ({ removedMs, firstMs }: NorthboundCopy, podAddress: string): number =>
  removedMs.get(podAddress) ?? firstMs;

/** The pods of a namespace count as known if the files have one of them. */
function isGone(cluster: Cluster, { pod, podAddress }: PodRule): boolean {
  if (!cluster.podsByNamespace.has(pod.split('/')[0] ?? '')) return false;
  const found = cluster.pods.get(pod);
  if (found === undefined) return true;
  const { addresses, statusAddresses } = found;
  return addresses.length > 0 && ![...addresses, ...statusAddresses].includes(podAddress);
}

function* staleNats(
  { cluster, timing, sentTo }: Comparison,
  database: NorthboundCopy,
): Generator<Difference> {
  const { node, nats, reroutes } = database;
  const staying = reroutes.filter((rule) =>
    rule.nextHops.some((hop) => cluster.nodeAt(hop) === node),
  );
  const local = new Set(staying.map(keyOf));
  for (const rule of nats) {
    const { egressIP, podAddress, address, changedMs } = rule;
    const items = itemsFor(cluster, egressIP, podAddress);
    if (items.some((item) => item.address === address && item.node === node)) continue;
    const isBypassed = !local.has(keyOf(rule)) && !sentTo.get(keyOf(rule))?.has(node);
    const doubt = timing.doubt(database, changedMs, timing.assignedMs(egressIP, podAddress));
    yield { reason: 'StaleNAT', table: 'nats', node, rule, target: address, isBypassed, doubt };
  }
}

/** In Layer2 and on a secondary host network, the hosting node has policies for remote pods too. */
function isForRemotePod({ cluster, sentTo }: Comparison, node: string, rule: Reroute): boolean {
  const pod = cluster.podOf(rule);
  if (pod !== undefined) return pod.node !== node;
  return sentTo.has(keyOf(rule)) && rule.nextHops.every((hop) => cluster.nodeAt(hop) === node);
}

function* badReroutes(
  comparison: Comparison,
  database: NorthboundCopy,
  rule: Reroute,
): Generator<Difference> {
  const { cluster, timing } = comparison;
  const { node } = database;
  const { egressIP, podAddress, changedMs, nextHops } = rule;
  if (isForRemotePod(comparison, node, rule)) return;
  const items = itemsFor(cluster, egressIP, podAddress);
  const doubt = timing.doubt(database, changedMs, timing.assignedMs(egressIP, podAddress));
  if (nextHops.length === 0)
    yield { reason: 'DeadReroute', table: 'reroutes', node, rule, target: '', doubt };
  for (const hop of nextHops) {
    const target = cluster.nodeAt(hop);
    if (target === undefined) continue;
    const item = items.find((assignment) => assignment.node === target);
    if (item !== undefined) yield* missingNat(comparison, rule, item);
    else if (target === '')
      yield { reason: 'DeadReroute', table: 'reroutes', node, rule, target: hop.address, doubt };
    else yield { reason: 'WrongReroute', table: 'reroutes', node, rule, target, doubt };
  }
}

function* missingNat(
  { cluster, timing, databases, nats }: Comparison,
  rule: Reroute,
  item: Assignment,
): Generator<Difference> {
  const { node, address } = item;
  const host = databases.get(node);
  if (host === undefined || !rule.isDefaultNetwork || !cluster.isOnPrimaryNetwork(item)) return;
  if (nats.has(`${node} ${address} ${rule.podAddress}`)) return;
  const dueMs = Math.max(rule.changedMs, timing.assignedMs(rule.egressIP, rule.podAddress));
  const doubt = timing.doubt(host, absentSinceMs(host, rule.podAddress), dueMs);
  yield { reason: 'MissingNAT', table: 'nats', node, rule, target: address, doubt };
}

function* stalePodRules(
  { cluster, timing }: Comparison,
  database: NorthboundCopy,
): Generator<Difference> {
  for (const rule of [...database.nats, ...database.reroutes]) {
    if (!isGone(cluster, rule)) continue;
    const doubt = timing.doubt(database, rule.changedMs, timing.objects.atMs);
    const table = 'nextHops' in rule ? 'reroutes' : 'nats';
    yield { reason: 'StalePodRules', table, node: database.node, rule, target: '', doubt };
  }
}

const needsRule = (cluster: Cluster, egressIP: string, pod: Pod, podAddress: string): boolean =>
  itemsFor(cluster, egressIP, podAddress).some(
    (item) => pod.isDefaultNetwork || cluster.isOnPrimaryNetwork(item),
  );

/** Of several EgressIPs that select a pod, OVN-Kubernetes serves any one. */
function* missingReroutes({ cluster, timing, databases }: Comparison): Generator<Difference> {
  const served = new Map<string, string>();
  for (const { node, reroutes } of databases.values())
    for (const rule of reroutes)
      served.set(`${node} ${rule.pod} ${rule.podAddress}`, rule.egressIP);
  // A rule without the name of a pod serves each pod of that node with the address.
  const servedBy = (node: string, pod: string, address: string): string | undefined =>
    served.get(`${node} ${pod} ${address}`) ?? served.get(`${node}  ${address}`);
  for (const [namespace, pods] of cluster.podsByNamespace) {
    const labels = cluster.namespaces.get(namespace);
    if (labels === undefined) continue;
    const statuses = [...cluster.statuses.values()].filter((status) =>
      status.selectsNamespace(labels),
    );
    for (const pod of pods) {
      const { node, name, addresses } = pod;
      const database = databases.get(node);
      if (database === undefined || !pod.isRunning) continue;
      const isServedOnDefault = pod.statusAddresses.some((address) =>
        servedBy(node, name, address),
      );
      // The annotation is wrong about the primary network.
      if (isServedOnDefault && !pod.isDefaultNetwork) continue;
      const serving = addresses.map((address) => servedBy(node, name, address));
      const selecting = statuses.filter(
        (status) => status.items.length > 0 && status.selectsPod(pod.labels),
      );
      const mayNeedNone = selecting.some(
        (status) => !addresses.some((address) => needsRule(cluster, status.name, pod, address)),
      );
      if (mayNeedNone && !serving.some(Boolean)) continue;
      const egressIP = serving.find(Boolean) ?? selecting[0]?.name;
      if (egressIP === undefined) continue;
      for (const podAddress of addresses.filter((_, index) => serving[index] === undefined)) {
        if (!needsRule(cluster, egressIP, pod, podAddress)) continue;
        const dueMs = Math.max(pod.startedMs, timing.assignedMs(egressIP, podAddress));
        const doubt = timing.doubt(database, absentSinceMs(database, podAddress), dueMs);
        const rule = { egressIP, pod: name, podAddress };
        yield { reason: 'MissingReroute', table: 'reroutes', node, rule, target: '', doubt };
      }
    }
  }
}
