/** Rules in the northbound databases that contradict the statuses (ADR 81). */
import { nbctl, type NorthboundEvidence } from '../../core/northbound.ts';
import { count, list } from '../../core/sentences.ts';
import { Cluster } from '../northbound/cluster.ts';
import { type Difference, differencesOf } from '../northbound/differences.ts';
import { Timing } from '../northbound/timing.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Problem } from './problem.ts';

interface Finding {
  readonly describe: (difference: Difference, pods: string) => string;
  /** What the node does, for several findings at once. */
  readonly general: string;
  readonly effect: string;
}

const findings: Readonly<Record<Difference['reason'], Finding>> = {
  StaleNAT: {
    describe: ({ node, target }, pods) =>
      `${node} has NAT for ${pods} to ${target}, which it does not host`,
    general: 'has NAT to addresses that it does not host',
    effect: 'it still answers for that address, and replies can get lost',
  },
  WrongReroute: {
    describe: ({ node, target, rule }, pods) =>
      `${node} reroutes ${pods} to ${target === node ? 'itself' : target}, ` +
      `which has no address of ${rule.egressIP}`,
    general: 'reroutes pods to a node without their egress IP',
    effect: 'that traffic gets no reply, or has the wrong source',
  },
  DeadReroute: {
    describe: ({ node, target }, pods) =>
      `${node} reroutes ${pods} to no node${target && ` (${target})`}`,
    general: 'reroutes pods to no node',
    effect: 'that traffic is lost',
  },
  MissingNAT: {
    describe: ({ node, target }, pods) => `${node} hosts ${target}, but has no NAT for ${pods}`,
    general: 'lacks NAT for addresses that it hosts',
    effect: 'that traffic leaves with the address of the pod or the node',
  },
  MissingReroute: {
    describe: ({ node, rule }, pods) =>
      `${node} has no rules for ${pods}, which ${rule.egressIP} selects`,
    general: 'has no rules for selected pods',
    effect: 'that traffic leaves without the egress IP',
  },
  StalePodRules: {
    describe: ({ node, rule }, pods) =>
      `${node} has rules of ${rule.egressIP} for ${pods}, ` +
      `but the files have no such pod with that address`,
    general: 'has rules for pods that are not in the files',
    effect: 'the next pod with that address may get the egress IP',
  },
};

const PARTIAL_LIST = 'the files may have only some EgressIPs';

/** The page and a plan ask many times, and the files never change. */
const known = new WeakMap<NorthboundEvidence, readonly Problem[]>();

export function northboundProblems({ northbound }: Snapshot): readonly Problem[] {
  if (northbound === undefined) return [];
  const problems = known.get(northbound) ?? compare(northbound);
  known.set(northbound, problems);
  return problems;
}

function compare({
  copies,
  objects,
  period,
  hasAllEgressIPs,
}: NorthboundEvidence): readonly Problem[] {
  const cluster = new Cluster(objects);
  const timing = new Timing(cluster, copies, period);
  const differences = differencesOf(cluster, timing, copies).map((difference) =>
    hasAllEgressIPs || cluster.statuses.has(difference.rule.egressIP)
      ? difference
      : { ...difference, doubt: PARTIAL_LIST },
  );
  const groups = Map.groupBy(differences, ({ reason, node, rule, target, doubt }) =>
    [reason, node, rule.egressIP, target, doubt].join(),
  );
  return [...groups.values()].flatMap((group) => {
    const affected = group.filter(({ isBypassed }) => isBypassed !== true);
    return problemOf(cluster, affected.length > 0 ? affected : group) ?? [];
  });
}

function problemOf(cluster: Cluster, group: readonly Difference[]): Problem | undefined {
  const [first] = group;
  if (first === undefined) return undefined;
  const { reason, node, rule, doubt, table } = first;
  const { describe, general, effect } = findings[reason];
  const names = group.map((difference) => nameOf(cluster, difference));
  const pods = [...new Set(names)].sort();
  const finding = describe(first, list(pods, 5));
  const confirm = `confirm it on ${node} with: ${nbctl[table](rule.podAddress)}`;
  const lookUp = `run kubectl get egressip ${rule.egressIP}; if that is gone, `;
  const about = { object: `node/${node}`, nodes: [node], egressIPs: [rule.egressIP], pods };
  if (doubt !== '')
    return {
      kind: {
        reason: 'NorthboundDoubt',
        severity: 'warning',
        topic: 'NODES',
        headline: (number) => `${count(number, 'doubt')} about the rules of OVN`,
      },
      ...about,
      cause: `${finding}; this is only a doubt, because ${doubt}`,
      sharedCause: `${node} ${general} (only a doubt, because ${doubt})`,
      remedy: doubt === PARTIAL_LIST ? lookUp + confirm : confirm,
    };
  return {
    kind: {
      reason,
      // A dump may have only some pods of a namespace.
      severity: reason === 'StalePodRules' ? 'warning' : 'problem',
      topic: 'NODES',
      headline: (number) => `${count(number, 'fault')} in the rules of OVN`,
    },
    ...about,
    cause: `${finding}: ${effect}`,
    sharedCause: `${node} ${general} (${effect})`,
    remedy: `${confirm}; then restart the pod of ovnkube-node there`,
  };
}

const nameOf = (cluster: Cluster, { rule }: Difference): string =>
  rule.pod || (cluster.podsByAddress.get(rule.podAddress)?.name ?? `the pod ${rule.podAddress}`);
