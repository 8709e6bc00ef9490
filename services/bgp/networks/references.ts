/** Whether the network that a routing only refers to (`networkRef`) may be advertised. */
import { ADVERTISE, ADVERTISED, isOptedIn, NETWORK_REF } from '../../../core/annotations.ts';
import type { BgpRouting, ManagedObject, ResolvedNetwork } from '../../../core/events/bgp.ts';
import { parseJson, property, textOf } from '../../../core/json.ts';
import { networkSubnetsOf } from '../../../core/routing/networks.ts';
import { Instruction } from '../../../core/shell.ts';
import { advertisementsOfReferences } from './reference-advertisements.ts';
import { bySeniority } from './network-owners.ts';
import { Subnets } from '../state/overlap.ts';
import type { Limits, Reference, State } from '../state/state.ts';
import { subnetsProblemOf, withoutNetworks } from './subnets.ts';

const object = 'ClusterUserDefinedNetwork';

type Problem = NonNullable<Reference['problem']>;

/** `owners` are the routings whose own networks have their subnets first. */
export function referencesOf(
  state: State,
  limits: Limits,
  owners: readonly BgpRouting[],
): ReadonlyMap<BgpRouting, Reference> {
  const references = new Map<BgpRouting, Reference>();
  const routings = [...state.routings.values()].filter((one) => one.networkRef !== undefined);
  if (routings.length === 0) return references;
  const existing = advertisementsOfReferences(state);
  const byLabel = Map.groupBy(state.objectsOf(object), ({ labels }) => labels[NETWORK_REF]);
  const first = new Map<string, BgpRouting>();
  for (const routing of routings.toSorted(bySeniority)) {
    const { networkRef: name = '', deleting } = routing;
    const network = state.object(object, name);
    const problem =
      network === undefined
        ? { reason: 'NetworkNotFound', message: `${object} ${name} does not exist` }
        : (problemOf(network) ?? conflictOf(network, byLabel.get(network.uid), first.get(name)));
    if (problem === undefined && !deleting) first.set(name, routing);
    references.set(routing, {
      network: network && resolvedOf(network),
      subnets: network === undefined ? [] : networkSubnetsOf(network),
      advertisements: network && existing.get(network.uid),
      problem,
    });
  }
  checkSubnets(references, withoutNetworks(state, limits, new Set(first.keys())), owners);
  return references;
}

function resolvedOf({ name, uid, spec }: ManagedObject): ResolvedNetwork {
  const network = property(parseJson(spec), 'network');
  const topology = textOf(property(network, 'topology'));
  return { name, uid, role: textOf(property(network, topology.toLowerCase(), 'role')), topology };
}

function problemOf(network: ManagedObject): Problem | undefined {
  const { name, labels, deleting } = network;
  const { role, topology } = resolvedOf(network);
  if (deleting) return { reason: 'NetworkDeleting', message: `${name} is being deleted` };
  if (role !== 'Primary' || (topology !== 'Layer2' && topology !== 'Layer3')) {
    const message = `${name} is not a Layer2 or Layer3 network with role Primary`;
    return { reason: 'UnsupportedNetwork', message };
  }
  const shared = [ADVERTISE, ADVERTISED].find((key) => labels[key] === 'true');
  if (shared !== undefined) {
    const message = `${name} has the label ${shared}=true of the networks that routings create`;
    return { reason: 'ConflictingAdvertisement', message };
  }
  if (isOptedIn(network)) return undefined;
  return { reason: 'OptInRequired', message: String(optIn(network)) };
}

export const optIn = ({ name, uid }: ManagedObject): Instruction =>
  new Instruction(
    `the administrator of ${name} must agree: `,
    `kubectl label --overwrite clusteruserdefinednetwork ${name} ${NETWORK_REF}=${uid}`,
  );

function conflictOf(
  { name, uid }: ManagedObject,
  labelled: readonly ManagedObject[] | undefined,
  older: BgpRouting | undefined,
): Problem | undefined {
  const other = labelled?.find((one) => one.uid !== uid);
  if (other !== undefined) {
    const message = `${other.name} has the same label ${NETWORK_REF} as ${name}: remove it`;
    return { reason: 'ConflictingSelector', message };
  }
  const message = `${name} is already advertised for BGPRouting "${older?.name}"`;
  return older && { reason: 'DuplicateNetwork', message };
}

/** The limits are those of any network. One that is advertised already stays so, with a warning. */
function checkSubnets(
  references: Map<BgpRouting, Reference>,
  limits: Limits,
  owners: readonly BgpRouting[],
): void {
  const taken = new Subnets();
  for (const owner of owners) taken.take({ ...owner, name: `network ${owner.network}` });
  const isRunning = ({ advertisements }: Reference): number => Number(advertisements !== undefined);
  const candidates = [...references]
    .filter(([{ deleting }, { problem }]) => !deleting && problem === undefined)
    .toSorted(([, a], [, b]) => isRunning(b) - isRunning(a));
  for (const [routing, reference] of candidates) {
    const asNetwork = { ...routing, name: routing.networkRef ?? '', subnets: reference.subnets };
    const own = subnetsProblemOf(limits, asNetwork);
    const other = own === undefined || isRunning(reference) ? taken.take(asNetwork) : undefined;
    const message = own ?? (other && `its subnets overlap those of ${other}`);
    if (message === undefined) continue;
    const problem = { reason: 'UnsupportedNetwork', message };
    references.set(routing, {
      ...reference,
      ...(isRunning(reference) ? { warning: message } : { problem }),
    });
  }
}
