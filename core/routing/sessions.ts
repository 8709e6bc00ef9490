/** The one lookup of whether a BGP session carries routes, by node, VRF and peer (ADR 71). */
import type { Session } from '../events/bgp.ts';
import type { RoutingFacts } from './facts.ts';
import { parseFrrSpec } from './frr-spec.ts';
import { nodesOf, selectorOf } from './node-choice.ts';
import { ownFrrConfigurations } from './ownership.ts';

/** frr-k8s reports the default VRF without a name. */
export const DEFAULT_VRF: string = '';

export const vrfName = (vrf: string): string => (vrf === 'default' ? DEFAULT_VRF : vrf);

export interface SessionStatus {
  /**
   * `stale`: last reported as established, but the node is down or its FRR is not ready.
   * `missing`: frr-k8s reports sessions, but not this one. `unknown`: there are no reports at all.
   */
  readonly state: 'established' | 'stale' | 'down' | 'missing' | 'unknown';
  /** It is established, or it is unknown and FRR runs. */
  readonly mayCarry: boolean;
  readonly report: Session | undefined;
}

/** A dump can have reports and pods that the facts lack. */
export interface SessionEvidence {
  readonly reports: Iterable<Session>;
  readonly areReported: boolean;
  /** The nodes on which FRR runs. The last report of a dead FRR stays forever. */
  readonly running: ReadonlySet<string>;
}

export const saysEstablished = (report: Session | undefined): boolean =>
  report?.bgpStatus === 'Established';

const keyOf = (node: string, vrf: string, peer: string): string =>
  `${node} ${vrfName(vrf)} ${peer}`;

/** It does not follow later changes of the facts. A peer is a canonical address or an interface. */
export class SessionLookup {
  readonly areReported: boolean;
  readonly running: ReadonlySet<string>;
  readonly #facts: RoutingFacts;
  readonly #reports = new Map<string, Session>();
  #remoteASNs: ReadonlyMap<string, number> | undefined;

  constructor(facts: RoutingFacts, evidence: Partial<SessionEvidence> = {}) {
    this.#facts = facts;
    this.areReported = evidence.areReported ?? facts.isServed('bgpsessionstates');
    this.running = evidence.running ?? readyNodes(facts);
    for (const report of evidence.reports ?? facts.sessions.values()) {
      const key = keyOf(report.node, report.vrf, report.peer);
      // For a moment there may be two objects for one session: the better one is newer.
      if (saysEstablished(report) || !this.#reports.has(key)) this.#reports.set(key, report);
    }
  }

  get(node: string, vrf: string, peer: string): SessionStatus {
    const report = this.#reports.get(keyOf(node, vrf, peer));
    const isRunning = this.running.has(node);
    if (!this.areReported) return { state: 'unknown', mayCarry: isRunning, report };
    if (!report?.bgpStatus) return { state: 'missing', mayCarry: false, report };
    if (!saysEstablished(report)) return { state: 'down', mayCarry: false, report };
    return { state: isRunning ? 'established' : 'stale', mayCarry: isRunning, report };
  }

  /** The ASN in the node's own object of Sluice. During a rollout the config may have another. */
  remoteASN(node: string, vrf: string, peer: string): number | undefined {
    this.#remoteASNs ??= remoteASNsIn(this.#facts);
    return this.#remoteASNs.get(keyOf(node, vrf, peer));
  }
}

function remoteASNsIn(facts: RoutingFacts): ReadonlyMap<string, number> {
  const asns = new Map<string, number>();
  for (const { spec } of ownFrrConfigurations(facts)) {
    const { routers } = parseFrrSpec(spec);
    for (const node of nodesOf(facts, selectorOf(spec)))
      for (const { vrf, neighbors } of routers)
        for (const { peer, asn } of neighbors) asns.set(keyOf(node, vrf, peer), asn);
  }
  return asns;
}

/**
 * The nodes that may still carry traffic: Kubernetes calls them and their pod of frr-k8s ready. The
 * pod of a node that is down still looks ready for a while.
 */
export function possiblyRunningNodes(facts: RoutingFacts): ReadonlySet<string> {
  const ready = facts.pods.values().filter((pod) => pod.ready && !facts.notReady.has(pod.node));
  return new Set(ready.map(({ node }) => node));
}

/**
 * The nodes that others can count on. One that has just fallen silent is not among them, although
 * it may be only hidden from the watcher, and so have routes to lose.
 */
export const readyNodes = (facts: RoutingFacts): ReadonlySet<string> =>
  possiblyRunningNodes(facts).difference(facts.stoppedAnswering);
