/** The spec of an FRRConfiguration, and which specs frr-k8s refuses side by side. */
import { canonicalAddress } from '../../../core/address.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { DEFAULT_HOLD_SECONDS, holdSecondsOf, timersOf } from '../../../core/hold-time.ts';
import {
  canonicalJson,
  isObject,
  type JsonObject,
  listOf,
  parseJson,
  property,
  textOf,
} from '../../../core/json.ts';
import { connectedCheckOff } from '../../../core/kube-object.ts';
import { type Group, nodeSelectorOf } from './zones.ts';

/** Not `default`: another object may have a profile of that name with other values (rule B5). */
const BFD_PROFILE = 'cudn-bgp';

/** A session is down after 3 times 300 ms (rule B1). */
const bfdTimes = { receiveInterval: 300, transmitInterval: 300, detectMultiplier: 3 };

/** The default of FRR is 120 s, too long to wait for a neighbor that is back. */
const CONNECT_TIME = '10s';

/** Azure has no BFD, and offers 180 s. */
const AZURE_HOLD_SECONDS = 30;

/** Settings that an object of the original operator keeps, so that its sessions stay up. */
interface KeptSettings {
  readonly connectTime: string;
  readonly bfdProfile: unknown;
}

const noSettings: KeptSettings = { connectTime: CONNECT_TIME, bfdProfile: undefined };

/** Canonical JSON. `takenOver` is the spec of an object of the original operator, or ''. */
export function frrSpecOf(config: BgpConfig, group: Group, takenOver: string): string {
  const kept = takenOver === '' ? noSettings : keptOf(takenOver);
  const connectTime = config.connectTime || kept.connectTime;
  // bgp-cloud-connector asks for BFD even where the cloud has none.
  const keepsBfd = group.traits?.hasBfd === false && kept.bfdProfile !== undefined;
  const bfd = (keepsBfd ? config : group).livenessDetection === 'bfd';
  const reach = group.traits?.neighbor;
  const usualHold =
    reach === 'multi-hop' && takenOver === '' ? AZURE_HOLD_SECONDS : DEFAULT_HOLD_SECONDS;
  const profile = kept.bfdProfile ?? { name: BFD_PROFILE, ...bfdTimes };
  const neighbors = inOrderOf(takenOver, group).map(({ address, remoteASN, ebgpMultiHop }) => ({
    address,
    asn: remoteASN,
    // OVN-Kubernetes before 2026-06 refuses anything else (rule B5).
    disableMP: true,
    ...(connectTime !== '' && { connectTime }),
    ...(ebgpMultiHop && { ebgpMultiHop }),
    ...timersOf(holdSecondsOf(config.holdTime ?? '') ?? usualHold),
    ...(bfd && { bfdProfile: property(profile, 'name') }),
    toReceive: { allowed: { mode: 'all' } },
  }));
  const addresses = neighbors.map(({ address }) => address);
  return canonicalJson({
    nodeSelector: nodeSelectorOf(group),
    bgp: {
      routers: [{ asn: group.localASN, neighbors }],
      ...(bfd && { bfdProfiles: [profile] }),
    },
    ...(reach === 'unchecked' && { raw: connectedCheckOff(group.localASN, addresses) }),
  });
}

/** A cloud lists its neighbors in any order. The found one is kept, and with it the raw form. */
function inOrderOf(takenOver: string, { neighbors, traits }: Group): Group['neighbors'] {
  if (traits === undefined) return neighbors;
  const found = neighborsOf(takenOver).map(([address]) => address);
  if (!neighbors.every(({ address }) => found.includes(address))) return neighbors;
  return neighbors.toSorted((a, b) => found.indexOf(a.address) - found.indexOf(b.address));
}

function keptOf(takenOver: string): KeptSettings {
  const [profile] = listOf(property(parseJson(takenOver), 'bgp', 'bfdProfiles'));
  const times = neighborsOf(takenOver).map(([, one]) => property(one, 'connectTime'));
  const connectTime = times.find((time) => typeof time === 'string');
  return { connectTime: typeof connectTime === 'string' ? connectTime : '', bfdProfile: profile };
}

const routersOf = (spec: string): readonly unknown[] =>
  listOf(property(parseJson(spec), 'bgp', 'routers'));

/** The neighbors by address. */
export function neighborsOf(spec: string): readonly (readonly [string, JsonObject])[] {
  return routersOf(spec)
    .flatMap((router) => listOf(property(router, 'neighbors')))
    .filter(isObject)
    .map((one) => [textOf(one['address']), one]);
}

/** The settings of a session with their defaults. They must be equal in all objects of a node. */
const sessionFields: readonly (readonly [name: string, unset: unknown])[] = [
  ['asn', undefined],
  ['dynamicASN', undefined],
  ['port', 179],
  ['sourceaddress', ''],
  ['password', ''],
  ['passwordSecret', undefined],
  ['holdTime', ''],
  ['keepaliveTime', ''],
  ['connectTime', ''],
  ['ebgpMultiHop', false],
  ['bfdProfile', ''],
  ['dualStackAddressFamily', false],
  ['localASN', undefined],
];

const sessionOf = (neighbor: JsonObject): string =>
  canonicalJson(sessionFields.map(([name, unset]) => neighbor[name] ?? unset ?? null));

/** What each session depends on, as text, by the canonical address of the neighbor. */
export function settingsByNeighbor(
  spec: string,
): ReadonlyMap<string, { readonly settings: string; readonly hasBfd: boolean }> {
  const localASN = Number(property(routersOf(spec)[0], 'asn'));
  return new Map(
    neighborsOf(spec).map(([address, neighbor]) => [
      canonicalAddress(address),
      { settings: `${localASN} ${sessionOf(neighbor)}`, hasBfd: Boolean(neighbor['bfdProfile']) },
    ]),
  );
}

/**
 * Whether frr-k8s refuses both specs on one node: they differ in the ASN of the router, in a
 * setting of the same session, or in a BFD profile of the same name (rule B6).
 */
export function areIncompatible(a: string, b: string): boolean {
  const asns = [...routersOf(a), ...routersOf(b)].map((router) => property(router, 'asn'));
  if (new Set(asns).size > 1) return true;
  return differ(neighborsOf(a), neighborsOf(b), sessionOf) || differ(profilesOf(a), profilesOf(b));
}

function profilesOf(spec: string): readonly (readonly [string, JsonObject])[] {
  return listOf(property(parseJson(spec), 'bgp', 'bfdProfiles'))
    .filter(isObject)
    .map((one) => [textOf(one['name']), one]);
}

type ByName = readonly (readonly [string, JsonObject])[];

function differ(a: ByName, b: ByName, text: (one: JsonObject) => string = profileText): boolean {
  const known = new Map(a);
  return b.some(([name, one]) => {
    const other = known.get(name);
    return other !== undefined && text(other) !== text(one);
  });
}

const profileText = (profile: JsonObject): string => {
  const { echoMode = false, passiveMode = false, echoInterval = 50, ...rest } = profile;
  return canonicalJson({ ...rest, echoMode, passiveMode, echoInterval });
};
