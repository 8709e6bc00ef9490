/** The FRRConfiguration that each zone has in the end, and how the existing one differs from it. */
import { canonicalAddress } from '../../../core/address.ts';
import type { BgpConfig, ManagedObject } from '../../../core/events/bgp.ts';
import { byName } from '../../../core/names.ts';
import { parseFrrSpec, withNodeSelector } from '../../../core/routing/frr-spec.ts';
import { nodeSelectorOf, nodesOf } from '../../../core/routing/node-choice.ts';
import {
  decidedOn,
  forWholeZone,
  ownershipOf,
  ownFrrConfigurations,
} from '../../../core/routing/ownership.ts';
import type { State } from '../state.ts';
import { areIncompatible, frrSpecOf, holdTimesDiffer } from './frr-spec.ts';
import { FRR_PREFIX, frrLabels, isAsDesired, notOursText } from './object.ts';
import { sharesNode } from './running.ts';
import {
  awaitsNewPeers,
  type Group,
  hasSettings,
  isTakenOver,
  type Named,
  namesOf,
  sameNodes,
} from './zones.ts';

const object = 'FRRConfiguration';

/** The FRRConfiguration of a zone. */
export interface ZoneObject {
  readonly group: Group;
  readonly name: string;
  /** The spec that it will have in the end. */
  readonly spec: string;
  readonly observed: ManagedObject | undefined;
  /**
   * `incompatible`: frr-k8s refuses the new spec while copies of the old one exist; `blocked`: it
   * cannot be written yet; `foreign`: an object of that name is not ours.
   */
  readonly state: 'applied' | 'pending' | 'incompatible' | 'blocked' | 'foreign';
  /** Why it is blocked or foreign. */
  readonly text: string;
  /** The old object that must be deleted first. */
  readonly blocker?: string;
}

/** `existing` are our objects as observed, and those that are decided but not created yet. */
export function zoneObjectsOf(
  state: State,
  config: BgpConfig,
  groups: readonly Group[],
  existing: readonly Named[],
): readonly ZoneObject[] {
  const names = namesOf(groups, existing);
  const specs = new Map(existing.map(({ name, spec }) => [name, spec]));
  const used = new Set(names.values());
  const old = existing.filter(({ name }) => !used.has(name) && state.object(object, name));
  const replacesPeers = groups.some((group) => awaitsNewPeers(config, group));
  const all = groups.map((group) => {
    const name = names.get(group) ?? '';
    const spec = specs.get(name) ?? '';
    const takenOver = isTakenOver(group, { name, spec }) ? spec : '';
    const mayReopen =
      spec !== '' &&
      (config.aws === undefined || (hasSettings(group, { name, spec }) && !replacesPeers));
    const timers = mayReopen ? {} : runningHoldTime(state, config, group);
    const wanted = frrSpecOf({ ...config, ...timers }, group, takenOver);
    // New timers wait until aws-sync has replaced the peers, so that two rollouts never overlap.
    const waits =
      replacesPeers && hasSettings(group, { name, spec }) && areIncompatible(spec, wanted);
    const one = zoneObjectOf(state, group, name, waits ? forNodesOf(group, spec) : wanted, old);
    return config.aws === undefined ? one : afterOthers(state, one, old);
  });
  return all.toSorted(byName);
}

const forNodesOf = (group: Group, spec: string): string =>
  withNodeSelector(spec, nodeSelectorOf(group));

/**
 * A session may outlast the move of its node to another object. So it keeps its hold time there,
 * until that object has a turn of its own.
 */
function runningHoldTime(
  state: State,
  config: BgpConfig,
  group: Group,
): Pick<BgpConfig, 'holdTime'> {
  const peers = new Set(group.neighbors.map(({ address }) => canonicalAddress(address)));
  const running = ownFrrConfigurations(state)
    .filter((other) => config.aws !== undefined || sharesNode(state, other, group))
    .flatMap(({ spec }) => parseFrrSpec(spec).routers)
    .filter(({ asn }) => asn === group.localASN)
    .flatMap(({ neighbors }) => neighbors)
    .find(({ peer }) => peers.has(peer));
  return running === undefined ? {} : { holdTime: `${running.holdSeconds}s` };
}

/** A node that gets other settings leaves its former object, and that one's copy, first. */
function afterOthers(state: State, one: ZoneObject, old: readonly Named[]): ZoneObject {
  if (['applied', 'blocked', 'foreign'].includes(one.state)) return one;
  const nodes = new Set(nodesOf(state, one.group));
  const copies = [...state.copies.all()].filter(({ node }) => nodes.has(node));
  const other = ownFrrConfigurations(state).find(
    (own) =>
      own.name !== one.name &&
      areIncompatible(own.spec, one.spec) &&
      (sharesNode(state, own, one.group) || copies.some(({ source }) => source === own.name)),
  );
  const orphan = copies.find(
    ({ source }) =>
      source !== one.name && source.startsWith(FRR_PREFIX) && !state.object(object, source),
  );
  const former = other?.name ?? orphan?.source;
  if (former === undefined) return one;
  const text = `${one.name} gets its nodes once they have left ${former}`;
  const isOld = old.some(({ name }) => name === former);
  return { ...one, state: 'blocked', text, ...(isOld && { blocker: former }) };
}

function zoneObjectOf(
  state: State,
  group: Group,
  name: string,
  spec: string,
  old: readonly Named[],
): ZoneObject {
  const { ours: found, foreign } = ownershipOf(state, object, name);
  const ours = found && forWholeZone(found);
  const zone = { group, name, spec, observed: ours ?? foreign, text: '' };
  if (foreign !== undefined) return { ...zone, state: 'foreign', text: notOursText(object, name) };
  const other = old.find((one) => areIncompatible(one.spec, spec) && sharesNode(state, one, group));
  if (other !== undefined) {
    const text = `${name} is ${ours ? 'updated' : 'created'} once ${other.name} is deleted`;
    return { ...zone, state: 'blocked', text, blocker: other.name };
  }
  if (ours !== undefined) {
    if (areIncompatible(ours.spec, spec) || holdTimesDiffer(ours.spec, spec))
      return { ...zone, state: 'incompatible' };
    // The server may add fields, but one more term in the selector selects other nodes.
    const isApplied =
      isAsDesired({ labels: frrLabels, removedLabels: [], spec }, ours) && sameNodes(group, ours);
    return { ...zone, state: isApplied ? 'applied' : 'pending' };
  }
  const previous = decidedOn(state, object, name);
  const isReplaced = previous?.desired === 'present' && areIncompatible(previous.spec, spec);
  if (!isReplaced || !state.copies.has(name)) return { ...zone, state: 'pending' };
  const text = `${name} is created once OVN-Kubernetes has deleted its copies`;
  return { ...zone, state: 'blocked', text };
}
