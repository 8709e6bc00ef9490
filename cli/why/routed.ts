/** What `sluice why` says about a pod, a namespace or an address in a routed network. */
import { unconfirmedOf } from '../../analysis/account.ts';
import { nextStepsOf } from '../../analysis/next-steps.ts';
import {
  advertisedNetworkOf,
  advertisedNetworksWith,
  type Forwarding,
  type Route,
  type RoutedNetwork,
  routedNetwork,
  unadvertisedNetworksWith,
} from '../../analysis/routed.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { list } from '../../core/sentences.ts';
import { type Block, indented, paragraphs, sentence, writeBlocks } from '../shared/blocks.ts';
import { exit, Failure } from '../shared/failure.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';
import { closingBlocks, closingOf, findingOf } from './closing.ts';
import type { Pod } from './pod.ts';
import type { WhyAsk } from './question.ts';

const MAX_NAMED = 6;

export function routedNetworkOf(
  snapshot: Snapshot,
  namespace: Namespace,
  pod: Pod | undefined,
): RoutedNetwork | undefined {
  if (pod?.skipped) return undefined;
  const network = advertisedNetworkOf(snapshot, namespace.labels, pod?.network.name);
  const endpoint = pod && { node: pod.node, addresses: pod.network.addresses };
  return network && routedNetwork(snapshot, network, endpoint);
}

export const hasNoProblem = ({ findings }: RoutedNetwork): boolean =>
  findings.every(({ severity }) => severity !== 'problem');

/** The exit code, or undefined if no routed network has the address. */
export function whyRoutedAddress(
  snapshot: Snapshot,
  address: string,
  ask: WhyAsk,
  terminal: Terminal,
): number | undefined {
  const networks = advertisedNetworksWith(snapshot, address);
  if (networks.length === 0) return refuseUnadvertised(snapshot, address);
  const all = networks.map((network) => routedNetwork(snapshot, network, { addresses: [address] }));
  // Without components, only the EgressIPs can be unconfirmed, and no route depends on them.
  const unconfirmed =
    (snapshot.knows('components') && terminal.unconfirmed) || unconfirmedOf(snapshot);
  const isFine = unconfirmed === '' && all.every(hasNoProblem);
  const closing = closingOf([], isFine ? nextStepsOf(snapshot, { isRouted: true }) : undefined);
  const doubt = unconfirmed && ` Its route is unconfirmed: ${unconfirmed}.`;
  const other = snapshot.knows('egressips') ? 'no egress IP, but ' : '';
  const summary = `${address} is ${other}an address for pods.${doubt}`;
  if (ask.output === 'json') {
    const records = all.map((routed) => ({ address, summary, routedNetwork: routed, ...closing }));
    writeJson(terminal, records, 2);
  } else {
    const details = all.map((routed) => routedBlocks(routed, ask.all));
    const end = closingBlocks(closing, ask.all);
    writeBlocks(terminal, paragraphs([sentence(summary, 'answer')], ...details, end));
  }
  if (!isFine) return exit.notFine;
  const isKnown = all.every((routed) => routed.routes !== undefined && routed.sessionsReported);
  return isKnown ? exit.fine : exit.outdated;
}

/** Throws Failure 1 if the address is in a network that has no route by design or by mistake. */
function refuseUnadvertised(snapshot: Snapshot, address: string): undefined {
  const names = unadvertisedNetworksWith(snapshot, address);
  if (names.length === 0) return undefined;
  const other = snapshot.knows('egressips') ? `no EgressIP lists ${address}; it` : address;
  throw new Failure(
    exit.notFine,
    `${other} is an address for pods in network ${list(names)}, which nothing advertises`,
    'To route it, let a RouteAdvertisements with PodNetwork select that network',
  );
}

const forwardingTexts: Readonly<Record<Forwarding['state'], string>> = {
  On: 'on',
  Off: 'off',
  Requested: 'requested by the config, but not checked',
  NotRequested: 'not requested by the config, so the cloud may drop the traffic of pods there',
  Unknown: 'unknown; without it the cloud drops the traffic of pods there',
};

export function routedBlocks(routed: RoutedNetwork, all: boolean): readonly Block[] {
  const { name, topology, routings, advertisements, routes, forwarding } = routed;
  const named = (nodes: readonly string[]): string => list(nodes, all ? Infinity : MAX_NAMED);
  const owners =
    routings.length > 0 ? routings : advertisements.map((own) => `routeadvertisements/${own}`);
  const routeLine = ({ destination, nodes }: Route): string => {
    if (nodes.length === 0) return `${destination} has no route.`;
    const doubt = routed.sessionsReported ? '' : ', if the BGP sessions are up';
    return destination.startsWith('IPv')
      ? `Over ${destination}, pods on ${named(nodes)} are reached through their nodes${doubt}.`
      : `${destination} is reached through ${named(nodes)}${doubt}.`;
  };
  const unknown =
    routed.transport === 'EVPN'
      ? ', because Sluice does not follow EVPN'
      : ' without the FRRConfigurations';
  const details = [
    ...(routed.keepsAddress ? ['A pod keeps its own address where no egress IP applies.'] : []),
    ...(routed.outboundSNAT ? ['A pod leaves with the address of its node (outboundSNAT).'] : []),
    ...(routes?.map(routeLine) ?? [`Its routes are unknown${unknown}.`]),
    ...[...Map.groupBy(forwarding, ({ state }) => state)].map(
      ([state, group]) =>
        `Forwarding of ${named(group.map(({ node }) => node))} is ${forwardingTexts[state]}.`,
    ),
  ].map((line) => sentence(line));
  const head = `Its network ${name} (${topology}) is routed by ${list(owners)}.`;
  return [sentence(head), ...indented([...details, ...routed.findings.map(findingOf)])];
}
