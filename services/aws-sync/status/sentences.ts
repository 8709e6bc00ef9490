/** The summaries of the events of aws-sync. */
import type {
  AwsDecision,
  AwsFact,
  AwsOutcome,
  InterfaceChange,
  ObservedPeer,
  ObservedRouteServer,
  PeerChange,
} from '../../../core/events/aws.ts';
import { count, list } from '../../../core/sentences.ts';
import { traitsOf } from '../../../core/events/clouds.ts';

type Of<E extends { kind: string }, Kind extends E['kind']> = Extract<E, { kind: Kind }>;

export function routeServersSummary(servers: readonly ObservedRouteServer[], noun: string): string {
  const endpoints = servers.flatMap((server) => server.endpoints);
  const bad = endpoints.filter(({ state }) => state !== 'available');
  const not = bad.map(({ id, state }) => `, ${id} is ${state}`).join('');
  return `${count(servers.length, noun)}, ${count(endpoints.length, 'endpoint')}${not}`;
}

export function peersSummary(peers: readonly ObservedPeer[]): string {
  if (peers.length === 0) return 'no peers';
  const states = new Map<string, number>();
  for (const { state } of peers) states.set(state, (states.get(state) ?? 0) + 1);
  const up = peers.filter(({ bgp }) => bgp === 'up').length;
  const parts = [...states]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([state, number]) => `${number} ${state}`);
  return `${count(peers.length, 'peer')}: ${parts.join(', ')}; ${up} up`;
}

export function interfaceSummary({
  instance,
  state,
  interface: id,
  sourceDestCheck,
  region,
}: Of<AwsFact, 'InterfaceObserved'>): string {
  const forwards = sourceDestCheck === 'off' ? 'forwards' : 'does not forward';
  if (traitsOf(region).cloud !== 'aws') return `${lastOf(instance)} is ${state} and ${forwards}`;
  const check = sourceDestCheck === '' ? 'unknown' : sourceDestCheck;
  return `${instance} is ${state}, source/destination check of ${id || 'no interface'} ${check}`;
}

const verbs: Readonly<Record<PeerChange['change'], string>> = {
  create: 'create',
  tag: 'take over',
  delete: 'delete',
};

const peerText = ({ change, id, node }: PeerChange): string =>
  `${verbs[change]} the peer${id && ` ${id}`}${node && ` of ${node}`}`;

export const peerIntentSummary = (event: Of<AwsDecision, 'PeerIntended'>): string =>
  `will ${peerText(event)}: ${event.because}`;

const endings = {
  done: 'done',
  gone: 'already gone',
  refused: 'refused',
  unknown: 'result unknown',
};

export function peerChangeSummary(event: Of<AwsOutcome, 'PeerChanged'>): string {
  const summary = `${peerText(event)}: ${endings[event.result]}${why(event)}`;
  return event.otherWriters?.length ? `${summary}; ${undoneText(event)}` : summary;
}

export const undoneText = ({
  region,
  server,
  otherWriters = [],
}: Of<AwsOutcome, 'PeerChanged'>): string =>
  `Sluice may have undone a change by ${list(otherWriters)}, who wrote to the ` +
  `${traitsOf(region).server} ${server} at the same moment: repeat that change if it is missing`;

const checkText = ({ sourceDestCheck, interface: id, region }: InterfaceChange): string =>
  traitsOf(region).cloud === 'aws'
    ? `turn the source/destination check of ${id} ${sourceDestCheck}`
    : `turn IP forwarding of ${lastOf(id)} ${sourceDestCheck === 'off' ? 'on' : 'off'}`;

const lastOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

export const interfaceIntentSummary = (event: Of<AwsDecision, 'InterfaceIntended'>): string =>
  `will ${checkText(event)}: ${event.because}`;

export const interfaceChangeSummary = (event: Of<AwsOutcome, 'InterfaceChanged'>): string =>
  `${checkText(event)}: ${endings[event.result]}${why(event)}`;

const why = ({ code, message }: { code: string; message: string }): string =>
  code === '' ? '' : `, ${code}: ${message}`;
