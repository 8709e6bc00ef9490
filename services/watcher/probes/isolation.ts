/**
 * Distinguishes an isolated prober from unreachable nodes: if most nodes fail together although
 * they are Ready in Kubernetes, the fault is in the network of the prober, unless the others and
 * the API server show that a rack is lost. The same holds if it reaches hosts, but no agent on
 * another node (ADR 38).
 */
import type { InstallationPod } from '../../../core/events/fact.ts';
import { count, list } from '../../../core/sentences.ts';
import type { Settings } from '../actions.ts';
import type { ProbedNode } from './node.ts';
import { isWitness, type Path } from './path.ts';

/** Two nodes may well fail together. */
const MIN_NODES = 3;

/** One host that answers without its agent shows no more than a dead agent. */
const MIN_HOSTS: number = 2;

/** In percent, unless a share is configured. */
const USUAL_SHARE = 50;

/** A firewall may spare a few nodes, so a larger share than this never counts as a rack. */
const RACK_SHARE = 80;

/** The probed nodes, without those that have been unreachable for a while. */
export interface Census {
  readonly probed: number;
  readonly failing: number;
  /** Those of the failing nodes that are silent on both paths while the API server answers. */
  readonly down: number;
  /** The nodes whose agents answer. */
  readonly answering: readonly string[];
}

/**
 * The share that alone decides; undefined = a lost rack is recognized. Without probes of the hosts,
 * a rack looks like a broken pod network.
 */
export const fixedShareOf = ({ isolationShare, hostPort }: Settings): number | undefined =>
  isolationShare ?? (hostPort === 0 ? USUAL_SHARE : undefined);

const exceeds = (failing: number, probed: number, share: number, least: number): boolean =>
  failing >= least && failing * 100 > share * probed;

export const watcherNodesOf = (pods: readonly InstallationPod[]): readonly string[] =>
  pods.filter(({ component }) => component === 'watcher').map(({ node }) => node);

/** `least`: fewer failing nodes than this isolate no prober. */
export function isIsolatedBy(
  { probed, failing, down, answering }: Census,
  fixedShare: number | undefined,
  watcherNodes: readonly string[],
  least: number = MIN_NODES,
): boolean {
  if (!exceeds(failing, probed, fixedShare ?? USUAL_SHARE, least)) return false;
  if (fixedShare !== undefined || exceeds(failing, probed, RACK_SHARE, least)) return true;
  // A network policy does not keep a pod from its own node.
  const isOwn = (name: string): boolean => watcherNodes.includes(name);
  if (answering.length < 2 && answering.every(isOwn)) return true;
  return exceeds(failing - down, probed - down, USUAL_SHARE, least);
}

/** A refusal has crossed the pod network, too. The watcher's own node needs no tunnel. */
export const reachesOtherAgent = (nodes: readonly ProbedNode[], { ownNode }: Settings): boolean =>
  nodes.some(({ name, agent }) => name !== ownNode && (agent.result ?? 'silent') !== 'silent');

/** Returns the other nodes whose hosts answer, if the watcher reaches no agent but its own. */
export function beyondPodNetwork(
  nodes: readonly ProbedNode[],
  settings: Settings,
): readonly ProbedNode[] {
  if (reachesOtherAgent(nodes, settings)) return [];
  return nodes.filter((node) => node.name !== settings.ownNode && node.answersOnlyAsHost);
}

/**
 * Gives nodes the result that a log would most likely have. An empty node that is wholly silent
 * while others answer may have died long ago, so it gets no address.
 */
export function presumeReachable(
  silent: readonly ProbedNode[],
  all: readonly ProbedNode[],
  withAddresses: ReadonlySet<string>,
  settings: Settings,
): void {
  const reachesOthers = reachesOtherAgent(all, settings);
  for (const node of silent) {
    const isUnused = !withAddresses.has(node.name);
    node.presumeReachable(reachesOthers && isUnused && node.silentMs !== undefined);
  }
}

/** What the probes have found. */
export interface Findings {
  readonly nodes: readonly ProbedNode[];
  readonly apiServer: Path;
  readonly pods: readonly InstallationPod[];
  readonly nowMs: number;
}

function describeHosts(hosts: readonly ProbedNode[], { ownNode }: Settings): string {
  const watcher = ownNode === undefined ? 'the watcher' : `the watcher on ${ownNode}`;
  const names = list(hosts.map(({ name }) => name).toSorted());
  return `${watcher} reaches the hosts of ${names}, but no other node in the pod network`;
}

export class Isolation {
  /** While it is true, no other node is reported as unreachable. */
  isolated = false;
  because = '';
  /** A probe from before this time may have failed because of the isolation. */
  endedMs: number = -Infinity;

  /** Returns whether the prober has just stopped being isolated. */
  update(findings: Findings, settings: Settings): boolean {
    const { nodes, pods } = findings;
    const { silent, ...census } = this.#count(findings, settings);
    const { failing, probed } = census;
    const share = fixedShareOf(settings);
    // It does not end because nodes are deleted and few are left, but when enough of them answer.
    const least = this.isolated ? 1 : MIN_NODES;
    // The list of pods may be missing, or late.
    const watcherNodes = [...watcherNodesOf(pods), settings.ownNode ?? ''];
    const hasLostMost = isIsolatedBy(census, share, watcherNodes, least);
    const hosts = beyondPodNetwork(nodes, settings);
    const isIsolated = hasLostMost || this.#lacksPodNetwork(hosts);
    if (isIsolated === this.isolated) return false;
    // Answers that are only late may be the fault of a busy watcher.
    if (isIsolated && nodes.every((node) => !node.isFailing)) return false;
    // After a restart the reported isolation lasts until every node was probed.
    if (this.isolated && nodes.some(({ agent }) => agent.result === undefined)) return false;
    this.isolated = isIsolated;
    if (!isIsolated) this.endedMs = findings.nowMs;
    const all = count(probed, 'probed node');
    if (hasLostMost)
      this.because = `${failing} of ${all} stopped answering together: ${list(silent.toSorted())}`;
    else if (isIsolated) this.because = describeHosts(hosts, settings);
    else this.because = `${probed - failing} of ${all} answer`;
    return !isIsolated;
  }

  /** Nodes that are unreachable already have no address to lose, so alone they do not count. */
  #lacksPodNetwork(hosts: readonly ProbedNode[]): boolean {
    return hosts.length >= (this.isolated ? 1 : MIN_HOSTS) && hosts.some((node) => node.isFailing);
  }

  /** Nodes that have been unreachable for longer than one interval and one probe do not count. */
  #count(
    { nodes, apiServer, nowMs }: Findings,
    settings: Settings,
  ): Census & { readonly silent: readonly string[] } {
    const silent: string[] = [];
    const answering: string[] = [];
    let probed = 0;
    let down = 0;
    for (const node of nodes) {
      const isUnreachable = node.reachable === false;
      if (isUnreachable && nowMs - node.unreachableMs > settings.intervalMs + settings.deadlineMs)
        continue;
      probed++;
      const sinceMs = node.silentMs ?? node.failingMs ?? node.doubtMs(nowMs, settings);
      if (isUnreachable || sinceMs !== undefined) silent.push(node.name);
      else if (node.agent.result === 'answered') answering.push(node.name);
      if (isUnreachable ? node.wasSilent : this.#isDown(node, sinceMs, apiServer)) down++;
    }
    return { silent, answering, probed, down, failing: silent.length };
  }

  /**
   * Isolation ends only with proof. It does not begin while the host and the API server are still
   * being asked, because no node is declared unreachable without their results.
   */
  #isDown(node: ProbedNode, sinceMs: number | undefined, apiServer: Path): boolean {
    const { agent, host, hostAnswers, hostAddresses } = node;
    if (sinceMs === undefined || hostAnswers !== true || hostAddresses.length === 0) return false;
    if (host.hasReplySince(sinceMs) || apiServer.result === 'silent') return false;
    if (!this.isolated) return true;
    return host.result === 'silent' && isWitness(apiServer, sinceMs, agent.lastAskedMs);
  }
}
