/** Reads and writes the spec of an FRRConfiguration. No other file spells its fields. */
import { canonicalAddress, familyOf } from '../address.ts';
import type { LabelSelector } from '../events/label-selector.ts';
import { DEFAULT_HOLD_SECONDS, holdSecondsOf } from '../hold-time.ts';
import {
  canonicalJson,
  isObject,
  type JsonObject,
  listOf,
  parseJson,
  property,
  textOf,
} from '../json.ts';
import { integerOf, labelSelectorOf, parseDuration } from '../kube-object.ts';
import type { PrefixFilter, PrefixRule } from './prefix-filter.ts';

/** A spec of any author. A field that is missing or malformed reads as empty. */
export interface FrrSpec {
  readonly nodeSelector: LabelSelector;
  readonly routers: readonly FrrRouter[];
  /** The neighbors of all routers. */
  readonly neighbors: readonly FrrNeighbor[];
  readonly bfdProfiles: readonly BfdProfile[];
  readonly raw: unknown;
}

export interface FrrRouter {
  readonly asn: number;
  readonly id: string;
  readonly vrf: string;
  readonly prefixes: readonly string[];
  /** The VRFs whose routes it imports. */
  readonly imports: readonly string[];
  readonly neighbors: readonly FrrNeighbor[];
}

export interface FrrNeighbor {
  /** As it is written; '' = the session is unnumbered. */
  readonly address: string;
  /** As frr-k8s reports it: the canonical address, or else the interface. */
  readonly peer: string;
  readonly asn: number;
  readonly isMultiHop: boolean;
  readonly connectTime: string;
  readonly holdSeconds: number;
  readonly hasBfd: boolean;
  /** frr-k8s takes this from any one object of a session, so it is no part of `session`. */
  readonly hasGracefulRestart: boolean;
  /** This is the name of the Secret, or ''. frr-k8s ignores the namespace of the reference. */
  readonly passwordSecret: string;
  /** The prefixes that it gets. */
  readonly prefixes: readonly string[];
  /** By prefix, the local preference that it gets. */
  readonly localPrefs: Readonly<Record<string, string>>;
  readonly accepted: PrefixFilter;
  /** These fields must be equal in all objects of a node. They have the defaults of frr-k8s. */
  readonly session: Readonly<Record<string, string>>;
  /** Everything that the session depends on, as text. */
  readonly settings: string;
  /** The part of that which only a new session proves: the hold time and the password. */
  readonly openingSettings: string;
}

export type BfdProfile = JsonObject & { readonly name: string };

export function readFrrSpec(spec: unknown): FrrSpec {
  const routers = listOf(property(spec, 'bgp', 'routers')).map(readRouter);
  const profiles = listOf(property(spec, 'bgp', 'bfdProfiles')).filter(isObject);
  return {
    nodeSelector: labelSelectorOf(property(spec, 'nodeSelector')),
    routers,
    neighbors: routers.flatMap(({ neighbors }) => neighbors),
    bfdProfiles: profiles.map((profile) => ({ ...profile, name: textOf(profile['name']) })),
    raw: property(spec, 'raw'),
  };
}

function readRouter(router: unknown): FrrRouter {
  const asn = integerOf(property(router, 'asn'));
  const neighbors = listOf(property(router, 'neighbors')).filter(isObject);
  return {
    asn,
    id: textOf(property(router, 'id')),
    vrf: textOf(property(router, 'vrf')),
    prefixes: listOf(property(router, 'prefixes')).map(textOf),
    imports: listOf(property(router, 'imports')).map((entry) => textOf(property(entry, 'vrf'))),
    neighbors: neighbors.map((neighbor) => readNeighbor(neighbor, asn)),
  };
}

function readNeighbor(neighbor: JsonObject, localASN: number): FrrNeighbor {
  const address = textOf(neighbor['address']);
  const passwordSecret = textOf(property(neighbor, 'passwordSecret', 'name'));
  const holdSeconds = holdSecondsOf(textOf(neighbor['holdTime'])) ?? DEFAULT_HOLD_SECONDS;
  const session = sessionOf(neighbor, passwordSecret);
  return {
    address,
    peer: canonicalAddress(address) || textOf(neighbor['interface']),
    asn: integerOf(neighbor['asn']),
    isMultiHop: neighbor['ebgpMultiHop'] === true,
    connectTime: textOf(neighbor['connectTime']),
    holdSeconds,
    hasBfd: Boolean(neighbor['bfdProfile']),
    hasGracefulRestart: neighbor['enableGracefulRestart'] === true,
    passwordSecret,
    prefixes: listOf(property(neighbor, 'toAdvertise', 'allowed', 'prefixes')).map(textOf),
    localPrefs: localPrefsOf(neighbor),
    accepted: acceptedBy(neighbor),
    session,
    settings: JSON.stringify([localASN, ...Object.values(session)]),
    openingSettings: `${holdSeconds} ${passwordSecret}`,
  };
}

/** frr-k8s compares whole seconds. */
function secondsOf(duration: unknown, unset: number): string {
  const text = textOf(duration);
  const ms = text === '' ? unset * 1_000 : parseDuration(text === '0' ? '0s' : text);
  return ms === undefined ? text : `${Math.floor(ms / 1_000)}s`;
}

function sessionOf(neighbor: JsonObject, passwordSecret: string): FrrNeighbor['session'] {
  const isUnnumbered = Boolean(neighbor['interface']);
  return {
    asn: textOf(neighbor['dynamicASN']) || String(integerOf(neighbor['asn'])),
    port: String(integerOf(neighbor['port'] ?? 179)),
    sourceaddress: textOf(neighbor['sourceaddress']),
    password: textOf(neighbor['password']),
    passwordSecret,
    holdTime: secondsOf(neighbor['holdTime'], DEFAULT_HOLD_SECONDS),
    keepaliveTime: secondsOf(neighbor['keepaliveTime'], 60),
    connectTime: secondsOf(neighbor['connectTime'], 60),
    ebgpMultiHop: String(neighbor['ebgpMultiHop'] === true),
    bfdProfile: textOf(neighbor['bfdProfile']),
    dualStackAddressFamily: String(isUnnumbered || neighbor['dualStackAddressFamily'] === true),
    localASN: String(integerOf(neighbor['localASN']) || ''),
  };
}

function localPrefsOf(neighbor: JsonObject): FrrNeighbor['localPrefs'] {
  const entries = listOf(property(neighbor, 'toAdvertise', 'withLocalPref')).flatMap((entry) => {
    const localPref = String(integerOf(property(entry, 'localPref')));
    return listOf(property(entry, 'prefixes')).map((prefix) => [textOf(prefix), localPref]);
  });
  return Object.fromEntries(entries);
}

function acceptedBy(neighbor: JsonObject): PrefixFilter {
  const allowed = property(neighbor, 'toReceive', 'allowed');
  if (property(allowed, 'mode') === 'all') return 'all';
  return listOf(property(allowed, 'prefixes')).map((rule) => {
    const ge = integerOf(property(rule, 'ge'));
    const le = integerOf(property(rule, 'le'));
    return {
      prefix: textOf(property(rule, 'prefix')),
      ...(ge > 0 && { ge }),
      ...(le > 0 && { le }),
    };
  });
}

/** Each cycle asks for the same few specs many times. */
const parsed = new Map<string, FrrSpec>();
const MAX_PARSED = 256;

/** Reads a spec in the form that the log has: as JSON. */
export function parseFrrSpec(text: string): FrrSpec {
  const spec = parsed.get(text) ?? readFrrSpec(parseJson(text));
  if (parsed.size >= MAX_PARSED) parsed.clear();
  parsed.set(text, spec);
  return spec;
}

/** The fields of frr-k8s that Sluice writes. */
interface WrittenSpec {
  readonly nodeSelector: LabelSelector;
  readonly bgp: {
    readonly routers: readonly WrittenRouter[];
    readonly bfdProfiles?: readonly BfdProfile[];
  };
  readonly raw?: RawConfig;
}

interface WrittenRouter {
  readonly asn: number;
  readonly vrf?: string;
  readonly imports?: readonly { readonly vrf: string }[];
  readonly neighbors?: readonly WrittenNeighbor[];
}

export interface WrittenNeighbor {
  readonly address: string;
  readonly asn: number;
  readonly disableMP: boolean;
  readonly connectTime: string | undefined;
  readonly ebgpMultiHop: boolean | undefined;
  readonly bfdProfile: string | undefined;
  readonly holdTime?: string;
  readonly keepaliveTime?: string;
  readonly passwordSecret?: { readonly name: string };
  readonly toReceive: { readonly allowed: Allowed };
}

interface Allowed {
  readonly mode: 'all' | 'filtered';
  readonly prefixes?: readonly PrefixRule[];
}

/** A session carries only the address family of its neighbor. */
export function toReceiveOf(filter: PrefixFilter, address: string): WrittenNeighbor['toReceive'] {
  if (filter === 'all') return { allowed: { mode: 'all' } };
  const prefixes = filter.filter(({ prefix }) => familyOf(prefix) === familyOf(address));
  return { allowed: { mode: 'filtered', ...(prefixes.length > 0 && { prefixes }) } };
}

interface RawConfig {
  readonly priority: number;
  readonly rawConfig: string;
}

/** Returns canonical JSON. */
export const writeFrrSpec = (spec: WrittenSpec): string =>
  canonicalJson({ ...spec, nodeSelector: withoutEmptyParts(spec.nodeSelector) });

const withoutEmptyParts = ({ matchLabels, matchExpressions }: LabelSelector): object => ({
  ...(Object.keys(matchLabels).length > 0 && { matchLabels }),
  ...(matchExpressions.length > 0 && { matchExpressions }),
});

const fieldsOf = (value: unknown): JsonObject => (isObject(value) ? value : {});

/** All other fields stay, also those that Sluice does not know. */
export const withNodeSelector = (text: string, selector: LabelSelector): string =>
  canonicalJson({ ...fieldsOf(parseJson(text)), nodeSelector: withoutEmptyParts(selector) });

/** Lets these VRFs import the routes that the node learns, as a copy of OVN-Kubernetes does. */
export function withImportsInto(text: string, vrfs: readonly string[]): string {
  const spec = fieldsOf(parseJson(text));
  const bgp = fieldsOf(spec['bgp']);
  const asn = parseFrrSpec(text).routers[0]?.asn ?? 0;
  const importing = vrfs.map((vrf): WrittenRouter => ({ asn, vrf, imports: [{ vrf: 'default' }] }));
  const routers = [...listOf(bgp['routers']), ...importing];
  return canonicalJson({ ...spec, bgp: { ...bgp, routers } });
}

/**
 * The only raw configuration that Sluice writes: FRR opens these sessions although the neighbors
 * are in no connected network. It equals that of bgp-cloud-connector, which is adopted as it is.
 */
export function connectedCheckOff(asn: number, addresses: readonly string[]): RawConfig {
  const lines = addresses.map((address) => `       neighbor ${address} disable-connected-check\n`);
  return { priority: 20, rawConfig: `      router bgp ${asn}\n${lines.join('')}` };
}
