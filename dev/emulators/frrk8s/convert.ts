/**
 * How frr-k8s merges the FRRConfigurations of a node: rules and error messages of v0.0.27 (rule
 * B6).
 */
import { parseCidr } from '../../../core/address.ts';
import {
  asnOf,
  checkOutgoing,
  type Family,
  familyOf,
  familyOfPrefix,
  formatDuration,
  localPrefsOf,
  nameOf,
  parseDuration,
  Unacceptable,
} from './neighbor.ts';
import type { BfdProfile, FrrConfiguration, Neighbor, Router } from './objects.ts';

/** These are the passwords in the Secrets of type basic-auth, by the name of the Secret. */
export type Passwords = ReadonlyMap<string, string>;

/** Only the daemon reads Secrets; the webhook ignores them. Throws Unacceptable. */
export function withPasswords(config: FrrConfiguration, passwords: Passwords): FrrConfiguration {
  const resolve = (neighbor: Neighbor): Neighbor => {
    const secret = neighbor.passwordSecret?.name;
    if (!secret) return neighbor;
    const password = passwords.get(secret);
    if (password === undefined || neighbor.password)
      throw new Unacceptable(`neighbor ${nameOf(neighbor)} cannot use the secret ${secret}`);
    return { ...neighbor, password };
  };
  const bgp = config.spec?.bgp;
  const routers = (bgp?.routers ?? []).map((router) => ({
    ...router,
    neighbors: (router.neighbors ?? []).map(resolve),
  }));
  return { ...config, spec: { ...config.spec, bgp: { ...bgp, routers } } };
}

/** The routers of the node, one for each VRF, in order of VRF. Throws Unacceptable. */
export function convert(configs: readonly FrrConfiguration[]): readonly MergedRouter[] {
  const routers = new Map<string, MergedRouter>();
  const everywhere = new Map<string, string>();
  for (const config of configs) {
    const profiles = profilesOf(config, everywhere);
    const all = config.spec?.bgp?.routers ?? [];
    const prefixes = new Map(all.map((router) => [router.vrf ?? '', router.prefixes ?? []]));
    for (const router of all) {
      const converted = routerOf(router, prefixes, profiles);
      const before = routers.get(converted.vrf);
      routers.set(converted.vrf, before ? mergeRouters(before, converted) : converted);
    }
  }
  return [...routers.values()].sort((a, b) => (a.vrf < b.vrf ? -1 : 1));
}

/** A neighbor may use profiles of its own object only; profiles with equal names must be equal. */
function profilesOf(config: FrrConfiguration, everywhere: Map<string, string>): Set<string> {
  const { name: owner } = config.metadata;
  const own = new Set<string>();
  for (const profile of config.spec?.bgp?.bfdProfiles ?? []) {
    const { name } = profile;
    if (own.has(name))
      throw new Unacceptable(`duplicate bfd profile name ${name} in config ${owner}`);
    own.add(name);
    const known = everywhere.get(name) ?? valuesOf(profile);
    if (known !== valuesOf(profile))
      throw new Unacceptable(
        `duplicate bfd profile name ${name} with different values for config ${owner}`,
      );
    everywhere.set(name, known);
  }
  return own;
}

const valuesOf = (profile: BfdProfile): string =>
  JSON.stringify([
    profile.receiveInterval,
    profile.transmitInterval,
    profile.detectMultiplier,
    profile.echoInterval,
    profile.minimumTtl,
    profile.echoMode ?? false,
    profile.passiveMode ?? false,
  ]);

function routerOf(
  router: Router,
  prefixesOf: ReadonlyMap<string, readonly string[]>,
  profiles: ReadonlySet<string>,
): MergedRouter {
  const { asn, vrf = '', prefixes = [], imports = [], neighbors = [] } = router;
  const unknown = prefixes.find((prefix) => familyOfPrefix(prefix) === 'unknown');
  if (unknown !== undefined) throw new Unacceptable(`unknown ipfamily for ${unknown}`);
  const available = [...prefixes];
  for (const { vrf: from = '' } of imports) {
    if (from !== 'default' && !prefixesOf.has(from))
      throw new Unacceptable(`router ${asn}-${vrf} imports vrf ${from} which is not defined`);
    const declared = from === 'default' ? '' : from;
    const imported = prefixesOf.get(declared);
    if (imported === undefined)
      throw new Unacceptable(`vrf ${declared} not found in prefixes in router`);
    available.push(...imported);
  }
  for (const neighbor of neighbors) checkOutgoing(neighbor, vrf, available);
  const converted = neighbors.map((neighbor) => {
    try {
      return neighborOf(neighbor, vrf, available, profiles);
    } catch (error) {
      if (!(error instanceof Unacceptable)) throw error;
      const where = `failed to process neighbor ${nameOf(neighbor)} for router ${asn}-${vrf}`;
      throw new Unacceptable(`${where}: ${error.message}`);
    }
  });
  return { vrf, asn, id: router.id ?? '', neighbors: mergeNeighbors(converted) };
}

function neighborOf(
  n: Neighbor,
  vrf: string,
  available: readonly string[],
  profiles: ReadonlySet<string>,
): MergedNeighbor {
  const problem = identityProblem(n, profiles);
  if (problem !== undefined) throw new Unacceptable(problem);
  const [hold, keepalive] = timersOf(n);
  const localPrefs = localPrefsOf(n, available);
  checkIncoming(n);
  const peer = n.interface || n.address || '';
  return {
    id: vrf === '' ? peer : `${peer}-${vrf}`,
    peer,
    asn: asnOf(n),
    port: n.port ?? 179,
    source: n.sourceaddress ?? '',
    password: n.password ?? '',
    bfdProfile: n.bfdProfile ?? '',
    multihop: n.ebgpMultiHop ?? false,
    localAsn: n.localASN ?? 0,
    family: familyOf(n),
    hold,
    keepalive,
    // 60 s is what frr-k8s takes for FRR's own connect time.
    connect: Math.floor((parseDuration(n.connectTime ?? '60s') ?? 0) / 1_000),
    localPrefs,
  };
}

function identityProblem(n: Neighbor, profiles: ReadonlySet<string>): string | undefined {
  const name = nameOf(n);
  if (!n.address && !n.interface)
    return `neighbor with ASN ${asnOf(n)} has no address and no interface`;
  if (n.address && n.interface) return `neighbor ${name} has both Address and Interface specified`;
  if (n.bfdProfile && !profiles.has(n.bfdProfile))
    return `neighbor ${name} referencing non existing BFDProfile ${n.bfdProfile}`;
  if (!n.asn && !n.dynamicASN) return `neighbor ${name} has no ASN or DynamicASN specified`;
  if (n.asn && n.dynamicASN) return `neighbor ${name} has both ASN and DynamicASN specified`;
  return undefined;
}

/** Hold time and keepalive time, in seconds. Throws Unacceptable. */
function timersOf(n: Neighbor): readonly [hold: number, keepalive: number] {
  const { holdTime, keepaliveTime } = n;
  const fail = (why: string): never => {
    throw new Unacceptable(`invalid timers for neighbor ${nameOf(n)}, err: ${why}`);
  };
  if (holdTime === undefined && keepaliveTime === undefined) return [180, 60];
  const holdMs = parseDuration(holdTime ?? '');
  const keepaliveMs = parseDuration(keepaliveTime ?? '');
  if (holdMs === undefined || keepaliveMs === undefined)
    return fail('one of KeepaliveTime/HoldTime specified, both must be set or none');
  const holdSeconds = Math.floor(holdMs / 1_000);
  const shown = shownAs(holdMs);
  if (holdSeconds !== 0 && holdSeconds < 3)
    return fail(`invalid hold time ${shown}: must be 0 or >=3s`);
  if (keepaliveMs > holdMs)
    return fail(
      `invalid keepaliveTime ${shownAs(keepaliveMs)}, must be lower than holdTime ${shown}`,
    );
  return [holdSeconds, Math.floor(keepaliveMs / 1_000)];
}

/** The webhook shows a time as the structure that Go keeps it in. */
const shownAs = (ms: number): string => `"&Duration{Duration:${formatDuration(ms)},}"`;

/** Of a filter for what is received: mask <= ge <= le. Throws Unacceptable. */
function checkIncoming({ toReceive }: Neighbor): void {
  const { mode, prefixes = [] } = toReceive?.allowed ?? {};
  if (mode === 'all') return;
  for (const { prefix = '', le = 0, ge = 0 } of prefixes) {
    const mask = parseCidr(prefix)?.bits;
    if (mask === undefined)
      throw new Unacceptable(`failed to parse prefix ${prefix}: invalid CIDR address: ${prefix}`);
    const problem = lengthProblem(mask, le, ge);
    if (problem !== undefined) throw new Unacceptable(`invalid selector lengths: ${problem}`);
  }
}

function lengthProblem(mask: number, le: number, ge: number): string | undefined {
  if (le > 0 && ge > le) return `ge ${ge} is bigger than le ${le}`;
  if (le > 0 && mask > le) return `cidr mask ${mask} is bigger than le ${le}`;
  if (ge > 0 && mask > ge) return `cidr mask ${mask} is bigger than ge ${ge}`;
  return undefined;
}

export interface MergedNeighbor {
  /** The address or interface, and the VRF where it is not the default one. */
  readonly id: string;
  readonly peer: string;
  readonly asn: string;
  readonly port: number;
  readonly source: string;
  readonly password: string;
  /** '' = without BFD. */
  readonly bfdProfile: string;
  readonly multihop: boolean;
  /** The AS number that this neighbor sees in place of the router's; 0 = none. */
  readonly localAsn: number;
  readonly family: Family;
  /** In seconds, as the next two. */
  readonly hold: number;
  readonly keepalive: number;
  readonly connect: number;
  readonly localPrefs: ReadonlyMap<string, number>;
}

export interface MergedRouter {
  /** '' = the default one. */
  readonly vrf: string;
  readonly asn: number;
  readonly id: string;
  readonly neighbors: readonly MergedNeighbor[];
}

/** Two routers of one VRF as one. Throws Unacceptable. */
export function mergeRouters(a: MergedRouter, b: MergedRouter): MergedRouter {
  const { vrf } = a;
  if (a.asn !== b.asn)
    throw new Unacceptable(`different asns (${a.asn} != ${b.asn}) specified for same vrf: ${vrf}`);
  if (a.id !== '' && b.id !== '' && a.id !== b.id)
    throw new Unacceptable(
      `different router ids (${a.id} != ${b.id}) specified for same vrf: ${vrf}`,
    );
  const neighbors = mergeNeighbors([...a.neighbors, ...b.neighbors]);
  return { vrf, asn: a.asn, id: a.id || b.id, neighbors };
}

/** One for each id, in order of id. Throws Unacceptable. */
export function mergeNeighbors(all: readonly MergedNeighbor[]): readonly MergedNeighbor[] {
  const merged = new Map<string, MergedNeighbor>();
  for (const neighbor of all) {
    const first = merged.get(neighbor.id);
    merged.set(neighbor.id, first ? joined(first, neighbor) : neighbor);
  }
  return [...merged.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** The fields that must be equal, in the order of the checks, with the error messages. */
const equal: readonly (readonly [keyof MergedNeighbor, string])[] = [
  ['asn', 'multiple asns'],
  ['port', 'multiple ports'],
  ['source', 'multiple source addresses'],
  ['password', 'multiple passwords'],
  // From 0.0.23 on, an object without a profile goes with any. Sluice must also suit older ones.
  ['bfdProfile', 'multiple bfd profiles'],
  ['multihop', 'conflicting ebgp-multihop'],
  ['family', 'conflicting advertiseDualStack'],
  ['hold', 'multiple hold times'],
  ['keepalive', 'multiple keepalive times'],
  ['connect', 'multiple connect times'],
  ['localAsn', 'multiple localASNs'],
];

function joined(first: MergedNeighbor, other: MergedNeighbor): MergedNeighbor {
  const differs = equal.find(([field]) => first[field] !== other[field]);
  if (differs !== undefined) throw new Unacceptable(`${differs[1]} specified for ${first.id}`);
  for (const [prefix, pref] of other.localPrefs) {
    const known = first.localPrefs.get(prefix) ?? pref;
    if (known === pref) continue;
    const vrf = first.id.slice(first.peer.length + 1);
    throw new Unacceptable(
      `could not merge outgoing for neighbor ${first.peer} vrf ${vrf}, err: ` +
        `multiple local prefs (${known} != ${pref}) specified for prefix ${prefix}`,
    );
  }
  return { ...first, localPrefs: new Map([...first.localPrefs, ...other.localPrefs]) };
}
