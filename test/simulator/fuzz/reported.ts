/** Checks that invalid objects, and only these, are reported as invalid, with the reason. */
import { CONFIGS, CUDNS, EGRESSIPS, EVENTS, ROUTINGS } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { assignedNodesOf, isLive, metaOf, networkOf, specOf, statusOf } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';
import { decisionOn, type Condition } from './end.ts';
import { type Fault, faultsOf, routingSpecProblem, wrongFields } from './invalid.ts';
import { addressOf, overlap, rangeOf } from './reading.ts';

/** A sentence per object with a wrong or missing report. */
export function misreported(state: Simulation): readonly string[] {
  const { server } = state;
  return [
    ...[CONFIGS, ROUTINGS].flatMap((kind) => server.list(kind)).flatMap(untold),
    ...server.list(CONFIGS).filter(isLive).flatMap(configWords),
    ...server.list(ROUTINGS).filter(isLive).flatMap(routingWords),
    ...claimWords(state),
    ...server.list(EGRESSIPS).flatMap((one) => egressIPWords(state, one)),
  ];
}

const conditionsOf = (object: KubeObject): readonly Condition[] =>
  statusOf(object).conditions ?? [];

const of = (object: KubeObject, type: string): Partial<Condition> =>
  conditionsOf(object).find((one) => one.type === type) ?? {};

/** No condition refers to an earlier generation. */
function untold(object: KubeObject): readonly string[] {
  const { name, generation } = metaOf(object);
  const { phase, observedGeneration } = statusOf(object);
  if (phase === undefined) return [`${name} is not reported`];
  const reported = [{ type: 'the phase', observedGeneration }, ...conditionsOf(object)];
  return reported
    .filter((one) => one.observedGeneration !== generation)
    .map((one) => `${name}: ${one.type} is of ${one.observedGeneration}, not of ${generation}`);
}

function configWords(config: KubeObject): readonly string[] {
  const { name } = config.metadata;
  if (name !== 'cluster') {
    const { reason } = of(config, 'NetworkOperatorPatched');
    const { finalizers = [] } = metaOf(config);
    return reason === 'InvalidName' && finalizers.length === 0 ? [] : [`${name} is no cluster`];
  }
  const wrong = wrongFields(config);
  const { reason = '', message = '' } = of(config, 'FRRConfigurationApplied');
  const isBlamed = reason === 'ApplyFailed' && message.startsWith('spec.');
  if (wrong.length === 0) return isBlamed ? [`cluster is fine: ${message}`] : [];
  const isNamed = isBlamed && wrong.some((field) => message.includes(field));
  return isNamed ? [] : [`cluster is wrong in ${wrong.join()}: ${reason} ${message}`];
}

/** The expected report on a CUDNBgpRouting that the schema should refuse. */
const blames: Readonly<Record<string, RegExp>> = {
  InvalidName: /is not a DNS label/,
  InvalidSubnet: /is not a subnet|subnets is empty|one subnet per IP family/,
};

function routingWords(routing: KubeObject): readonly string[] {
  const { name } = routing.metadata;
  const wrong = routingSpecProblem(routing);
  const { reason = '', message = '' } = of(routing, 'CUDNCreated');
  const [reported = ''] = Object.keys(blames).filter((one) => blames[one]?.test(message));
  return reported === wrong
    ? []
    : [`${name} is ${wrong || 'fine'}, but reported: ${reason} ${message}`];
}

const isLater = (a: KubeObject, b: KubeObject): boolean => ageOf(a) > ageOf(b);
const ageOf = ({ metadata }: KubeObject): string =>
  `${metaOf({ metadata }).creationTimestamp} ${metadata.name}`;

/** It requests forbidden addresses, so it conflicts with no other one. */
const isBarred = (one: KubeObject): boolean =>
  /spec\.allowedSubnets| overlaps \S+(,| \()/.test(of(one, 'CUDNCreated').message ?? '');

/** One requester owns each network, and no two networks overlap. */
function claimWords(state: Simulation): readonly string[] {
  const live = state.server.list(ROUTINGS).filter(isLive);
  const isDuplicate = (one: KubeObject): boolean =>
    of(one, 'CUDNCreated').reason === 'DuplicateNetwork';
  const valid = live.filter((one) => routingSpecProblem(one) === '' && !isBarred(one));
  const lost = live.filter(isDuplicate).filter((one) => {
    const rivals = state.server.list(ROUTINGS).filter((other) => other !== one);
    return !rivals.some((other) => networkOf(other) === networkOf(one) && !isDuplicate(other));
  });
  const both = valid.filter((one) => {
    const rival = valid.find((other) => isLater(one, other) && networkOf(other) === networkOf(one));
    return rival !== undefined && !isDuplicate(one) && !isDuplicate(rival);
  });
  return [
    ...lost.map(({ metadata }) => `${metadata.name} lost its network to nobody`),
    ...both.map(({ metadata }) => `${metadata.name} has a network that an older one has`),
    ...overlapWords(state, valid),
  ];
}

const rangesOf = (object: KubeObject) => {
  const { network = {} } = specOf(object);
  const subnets = (network.layer2?.subnets ?? network.subnets ?? []) as readonly string[];
  return subnets.map(rangeOf).filter((range) => range !== undefined);
};

const meet = (a: KubeObject, b: KubeObject): boolean =>
  rangesOf(a).some((one) => rangesOf(b).some((other) => overlap(one, other)));

function overlapWords(state: Simulation, valid: readonly KubeObject[]): readonly string[] {
  const networks = assignedNodesOf(state, CUDNS);
  const twice = networks.filter((one) =>
    networks.some((other) => other.metadata.name < one.metadata.name && meet(one, other)),
  );
  const alone = valid.filter(
    (one) =>
      /overlap those of/.test(of(one, 'CUDNCreated').message ?? '') &&
      ![...valid, ...networks].some((other) => other !== one && meet(one, other)),
  );
  return [
    ...twice.map(({ metadata }) => `${metadata.name} overlaps another network of ours`),
    ...alone.map(({ metadata }) => `${metadata.name} overlaps nobody`),
  ];
}

// Checks that each impossible address is reported on the object and by an Event.

/** The Event for an error; the last two concern the whole object. */
const eventOf: Readonly<Record<Fault, string>> = {
  ...{ InvalidAddress: 'InvalidEgressIP', DuplicateAddress: 'UnsupportedRequest' },
  ...{ HostConflict: 'EgressIPConflict', InvalidSelector: 'InvalidSelector', NoNetwork: '' },
};

export function egressIPWords(state: Simulation, object: KubeObject): readonly string[] {
  const { name, uid } = object.metadata;
  const decided = decisionOn(state, name);
  if (decided === undefined) return [`${name} is not reported`];
  const faults = faultsOf(object);
  const texts = state.server
    .list(EVENTS)
    .filter((event) => event['regarding'] && JSON.stringify(event['regarding']).includes(uid))
    .map((event) => `${String(event['reason'])} ${String(event['note'])}`);
  const missing = faults.filter(([text, fault]) => {
    if (fault === 'InvalidSelector' && decided.placed.includes(text))
      return !texts.some((line) => /^InvalidSelector|events within a minute/.test(line));
    const reported = decided.refused.find((one) => one.address === text && fits(one.reason, fault));
    // An address of another EgressIP is reported first: the selector is not evaluated then.
    if (reported?.reason === 'AddressInUse') return false;
    // An object gets ten Events a minute; one more reports that there were others.
    if (reported !== undefined && texts.some((line) => line.includes('events within a minute')))
      return false;
    const about = fault === 'InvalidSelector' ? '' : text;
    return (
      !reported || !texts.some((line) => line.startsWith(eventOf[fault]) && line.includes(about))
    );
  });
  return [
    ...missing.map(([text, fault]) => `${name}: "${text}" is ${fault}, and that is not reported`),
    ...blamedWords(object, faults, decided.refused),
  ];
}

/** Where no node matches, that no node could host the address is not even found out. */
const fits = (reason: string, fault: Fault): boolean =>
  reason === fault ||
  (fault === 'InvalidSelector' && reason === 'AddressInUse') ||
  (fault !== 'InvalidAddress' && fault !== 'DuplicateAddress' && reason.startsWith('No'));

const faultReasons = new Set<string>(Object.keys(eventOf));

function blamedWords(
  object: KubeObject,
  faults: ReturnType<typeof faultsOf>,
  refused: readonly { readonly address: string; readonly reason: string }[],
): readonly string[] {
  const { items = [] } = statusOf(object);
  const { egressIPs = [] } = specOf(object);
  const wanted = new Set((egressIPs as readonly string[]).map(addressOf));
  const bad = new Set(
    faults
      .filter(([, fault]) => fault !== 'DuplicateAddress' && fault !== 'InvalidSelector')
      .map(([text]) => addressOf(text) || text),
  );
  const homes = (items as readonly { egressIP: string }[]).map(({ egressIP }) => egressIP);
  const blamed = refused.filter(
    ({ address, reason }) =>
      faultReasons.has(reason) &&
      !faults.some(([text, fault]) => text === address && fits(reason, fault)),
  );
  return [
    ...homes
      .filter((one) => bad.has(one) || !wanted.has(one))
      .map((one) => `${object.metadata.name} has a node for ${one}`),
    ...blamed.map(({ address, reason }) => `${object.metadata.name}: ${address} is not ${reason}`),
  ];
}
