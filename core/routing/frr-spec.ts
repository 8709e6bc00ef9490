/** Reads and writes the spec of an FRRConfiguration. No other file spells its fields. */
import { canonicalAddress } from '../address.ts';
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
import { integerOf, labelSelectorOf } from '../kube-object.ts';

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
  readonly vrf: string;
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
  /** This is the name of the Secret, or ''. frr-k8s ignores the namespace of the reference. */
  readonly passwordSecret: string;
  /** The prefixes that it gets. */
  readonly prefixes: readonly string[];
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
    vrf: textOf(property(router, 'vrf')),
    imports: listOf(property(router, 'imports')).map((entry) => textOf(property(entry, 'vrf'))),
    neighbors: neighbors.map((neighbor) => readNeighbor(neighbor, asn)),
  };
}

function readNeighbor(neighbor: JsonObject, localASN: number): FrrNeighbor {
  const address = textOf(neighbor['address']);
  const passwordSecret = textOf(property(neighbor, 'passwordSecret', 'name'));
  const holdSeconds = holdSecondsOf(textOf(neighbor['holdTime'])) ?? DEFAULT_HOLD_SECONDS;
  return {
    address,
    peer: canonicalAddress(address) || textOf(neighbor['interface']),
    asn: integerOf(neighbor['asn']),
    isMultiHop: neighbor['ebgpMultiHop'] === true,
    connectTime: textOf(neighbor['connectTime']),
    holdSeconds,
    hasBfd: Boolean(neighbor['bfdProfile']),
    passwordSecret,
    prefixes: listOf(property(neighbor, 'toAdvertise', 'allowed', 'prefixes')).map(textOf),
    settings: `${localASN} ${sessionOf({ ...neighbor, passwordSecret })}`,
    openingSettings: `${holdSeconds} ${passwordSecret}`,
  };
}

/** The settings of a session with their defaults. They must be equal in all objects of a node. */
const sessionFields: readonly (readonly [name: string, unset: unknown])[] = [
  ['asn', undefined],
  ['dynamicASN', undefined],
  ['port', 179],
  ['sourceaddress', ''],
  ['password', ''],
  ['passwordSecret', ''],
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
  readonly toReceive: { readonly allowed: { readonly mode: 'all' } };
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
