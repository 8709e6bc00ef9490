/** Eventually: every address that can have a node has one, and the node is good for it. */
import { isDeepStrictEqual } from 'node:util';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { Checker } from '../checker.ts';
import { servicesOf } from '../services.ts';
import type { Simulation } from '../simulation.ts';
import {
  isFrozen,
  mayHost,
  readClaim,
  readEgressIP,
  readNode,
  type SeenEgressIP,
  type SeenNode,
} from '../truth.ts';
import { answers } from './probes.ts';

export const assigned = (): Checker => ({
  name: 'eventually-assigned',
  eventually: checkAssigned,
  finally: checkAssigned,
});

function checkAssigned(state: Simulation): readonly string[] {
  // The built-in controller assigns, by its own rules.
  if (state.shape.beside === 'assist') return [];
  const nodes = state.server.list(NODES).map((one) => readNode(one, state.shape.cloud));
  const egressIPs = state.server.list(EGRESSIPS).map(readEgressIP);
  const holders = new Map<string, string[]>();
  for (const { name: own, items } of egressIPs)
    for (const { egressIP } of items)
      holders.set(egressIP, [...(holders.get(egressIP) ?? []), own]);
  const twice = [...holders].filter(([, names]) => names.length > 1);
  return [
    ...twice.map(([address, names]) => `${address} is in ${names.join(' and ')}`),
    ...egressIPs.flatMap((one) => wrongItems(state, one, nodes)),
    ...egressIPs.flatMap((one) => omittedCount(state, one, nodes, egressIPs)),
  ];
}

/**
 * An address belongs to one EgressIP, with or without a node. Which one depends on the past, which
 * is not known here: any requester without a possible node explains it.
 */
function mayBeAnothers(
  state: Simulation,
  address: string,
  nodes: readonly SeenNode[],
  wants: SeenEgressIP,
  all: readonly SeenEgressIP[],
): boolean {
  return all.some(
    (one) =>
      one !== wants &&
      one.wanted.includes(address) &&
      openTo(state, one, address, nodes, all).length === 0,
  );
}

function wrongItems(
  state: Simulation,
  wants: SeenEgressIP,
  nodes: readonly SeenNode[],
): readonly string[] {
  const taken = wants.items.map(({ node }) => node);
  const together = new Set(taken).size < taken.length ? [`${wants.name} on ${taken.join()}`] : [];
  const wrong = wants.items.filter(({ egressIP, node }) => {
    const host = nodes.find((one) => one.name === node);
    if (host !== undefined && isFrozen(wants, egressIP)) return false;
    if (host === undefined || !mayHost(host, wants, egressIP)) return true;
    return !answers(state, host.name) && !isIsolated(state, nodes);
  });
  return [...together, ...wrong.map((item) => `${wants.name} has ${JSON.stringify(item)}`)];
}

/**
 * Most of the Ready nodes are silent: then the prober counts as isolated. Once it does, that lasts
 * until a probed node answers, however few of them are left.
 */
function isIsolated(state: Simulation, nodes: readonly SeenNode[]): boolean {
  const ready = nodes.filter((node) => node.ready);
  const answering = ready.filter((node) => state.ports.answers(node.name));
  if (answering.length * 2 <= ready.length) return true;
  const egressIPs = state.server.list(EGRESSIPS).map(readEgressIP);
  if (answering.some(({ labels }) => egressIPs.some((one) => one.matches(labels)))) return false;
  const facts = state.log.latest('watcher');
  return facts.some(({ event }) => event.kind === 'ProberObserved' && event.isolated);
}

function omittedCount(
  state: Simulation,
  wants: SeenEgressIP,
  nodes: readonly SeenNode[],
  all: readonly SeenEgressIP[],
): readonly string[] {
  const items = all.flatMap((one) => one.items);
  return wants.wanted
    .filter((address) => !items.some(({ egressIP }) => egressIP === address))
    .flatMap((address) => {
      const open = openTo(state, wants, address, nodes, all);
      if (open.length === 0) return [];
      if (mayBeAnothers(state, address, nodes, wants, all)) return [];
      return [`${address} of ${wants.name} could be on ${open.map((one) => one.name).join()}`];
    });
}

function openTo(
  state: Simulation,
  wants: SeenEgressIP,
  address: string,
  nodes: readonly SeenNode[],
  all: readonly SeenEgressIP[],
): readonly SeenNode[] {
  const items = all.flatMap((one) => one.items);
  return nodes.filter((node) => {
    const load = items.filter((item) => item.node === node.name).length;
    if (!mayHost(node, wants, address) || !answers(state, node.name)) return false;
    if (state.shape.cloud && load >= node.capacity) return false;
    return !wants.items.some((item) => item.node === node.name);
  });
}

// Eventually: each status and each CloudPrivateIPConfig is as decided last.

export const asDecided = (): Checker => ({
  name: 'eventually-as-decided',
  eventually: checkDecided,
  finally: checkDecided,
});

const textOf = (pairs: readonly (readonly [string, string])[]): string =>
  pairs
    .map(([address, node]) => `${address}@${node}`)
    .sort()
    .join(' ');

function checkDecided(state: Simulation): readonly string[] {
  const decided = new Map<string, { uid: string; homes: string; mark: number }>();
  const owners = new Map<string, string>();
  for (const { event } of state.log.latest('assigner')) {
    if (event.kind !== 'EgressIPDecided') continue;
    const homes = textOf(event.placements.map(({ address, node }) => [address, node]));
    decided.set(event.name, { uid: event.uid, homes, mark: event.mark });
    for (const { address } of event.placements) owners.set(address, event.name);
  }
  const objects = state.server.list(EGRESSIPS).map(readEgressIP);
  const wrong = objects.flatMap((seen) => {
    const { name, uid, mark } = seen;
    const wanted = decided.get(name);
    // The built-in controller skips such an object, so its status keeps what its spec has dropped,
    // and what another EgressIP has got.
    const isSkipped = state.shape.beside === 'assist' && seen.hasInvalid;
    const isOwn = (address: string): boolean =>
      seen.wanted.includes(address) && (owners.get(address) ?? name) === name;
    const items = seen.items.filter(({ egressIP }) => !isSkipped || isOwn(egressIP));
    const has = textOf(items.map(({ egressIP, node }) => [egressIP, node]));
    if (wanted?.uid !== uid) return [`${name} was not decided on`];
    // The built-in controller gives its marks, and may miss an object that was replaced.
    if (mark === '' && state.shape.beside === undefined) return [`${name} has no mark`];
    return wanted.homes === has ? [] : [`${name} has ${has}, decided was ${wanted.homes}`];
  });
  const leaked = [...decided.keys()].filter((name) => !objects.some((one) => one.name === name));
  return [
    ...wrong,
    ...leaked.map((name) => `${name} is gone and still decided on`),
    ...(state.shape.cloud ? judgeCloud(state) : []),
  ];
}

function judgeCloud(state: Simulation): readonly string[] {
  const claims = state.server.list(CLOUD_PRIVATE_IP_CONFIGS).map(readClaim);
  const held = textOf(claims.map(({ name, statusNode }) => [name, statusNode]));
  const items = textOf(
    state.server
      .list(EGRESSIPS)
      .flatMap((one) => readEgressIP(one).items)
      .map(({ egressIP, node }) => [egressIP, node]),
  );
  const inCloud = textOf([...state.cloud.addresses]);
  return [
    ...(held === items ? [] : [`the claims are ${held}, the statuses ${items}`]),
    ...(held === inCloud ? [] : [`the claims are ${held}, the cloud has ${inCloud}`]),
  ];
}

// Eventually: the facts on the log are what the cluster is.

export const factsTrue = (): Checker => ({
  name: 'eventually-facts-true',
  eventually: checkFacts,
  finally: checkFacts,
});

function checkFacts(state: Simulation): readonly string[] {
  const reported = new Map<string, unknown>();
  const answers = new Map<string, boolean>();
  for (const { event } of state.log.latest('watcher')) {
    if (event.kind === 'NodeObserved') {
      const { name, uid, labels, ready } = event.node;
      reported.set(`node ${name}`, { uid, ready, labels: { ...labels } });
    } else if (event.kind === 'EgressIPObserved') {
      const { name, uid, items } = event.egressIP;
      reported.set(`egressip ${name}`, { uid, items: items.map((item) => ({ ...item })) });
    } else if (event.kind === 'ReachabilityObserved') answers.set(event.name, event.reachable);
  }
  const seen = new Map<string, unknown>();
  const nodes = state.server.list(NODES).map((one) => readNode(one, state.shape.cloud));
  for (const { name, uid, labels, ready } of nodes)
    seen.set(`node ${name}`, { uid, ready, labels });
  for (const object of state.server.list(EGRESSIPS)) {
    const { name, uid, items } = readEgressIP(object);
    seen.set(`egressip ${name}`, { uid, items });
  }
  const names = new Set([...reported.keys(), ...seen.keys()]);
  const wrong = [...names].filter((name) => !isDeepStrictEqual(reported.get(name), seen.get(name)));
  const textIn = (states: ReadonlyMap<string, unknown>, name: string): string =>
    JSON.stringify(states.get(name));
  return wrong.map(
    (name) => `${name}: reported ${textIn(reported, name)}, is ${textIn(seen, name)}`,
  );
}

// Eventually: every service has read all streams and is ready.

/** What may be under way at rest: a service that waits for a time, or for the next probe. */
const MOST_ACTS = 8;

/** The watcher waits for the agent and the host of each silent node, and for the API server. */
const maxProbes = (state: Simulation): number => 2 * state.server.list(NODES).length + 1;

export const ready = (): Checker => ({
  name: 'eventually-ready',
  eventually: checkReady,
  finally: checkReady,
});

function checkReady(state: Simulation): readonly string[] {
  return servicesOf(state.shape).flatMap((name) => {
    const stats = state.processes.vitalsOf(name);
    if (stats === undefined) return [`${name} does not run`];
    if (!stats.caughtUp) return [`${name} has not caught up`];
    if (stats.notReadyReason !== '' && !/nodes? to answer|first answer/.test(stats.notReadyReason))
      return [`${name} waits for ${stats.notReadyReason}`];
    const maxActions = name === 'watcher' ? Math.max(MOST_ACTS, maxProbes(state)) : MOST_ACTS;
    return stats.inFlight > maxActions ? [`${name} has ${stats.inFlight} acts under way`] : [];
  });
}
