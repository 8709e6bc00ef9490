/**
 * Mistakes in a spec. Our schemas refuse all of them, those of the original operator hardly any
 * (rule B3), and a cluster that is taken over may still have those.
 */
import { canonicalAddress, parseAddress, parseCidr } from '../../../core/address.ts';
import { type Labels, PASSWORD_SECRET } from '../../../core/annotations.ts';
import {
  type BgpConfig,
  type BgpRouting,
  failureReasons,
  type Neighbor,
  type Zone,
} from '../../../core/events/bgp.ts';
import { HOLD_TIME_RULE, holdSecondsOf } from '../../../core/hold-time.ts';
import { canonicalJson } from '../../../core/json.ts';
import { parseDuration } from '../../../core/kube-object.ts';
import { sessionAnnotationProblem } from '../../../core/routing/session-annotations.ts';
import { compile, isObjectName } from '../../../core/selector.ts';
import { rangesOf } from './overlap.ts';
import { type ConditionResult, failed } from './condition.ts';

const TYPE = 'CUDNCreated';
const FAILED = failureReasons.ClusterUserDefinedNetwork;

/** Why the routing gets no network; undefined = its spec is valid. */
export function routingSpecProblem(routing: BgpRouting): ConditionResult | undefined {
  const { network, subnets } = routing;
  if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(network))
    return failed(TYPE, FAILED, `network name "${network}" is not a DNS label`);
  const ranges = rangesOf(routing);
  const wrong = ranges.indexOf(undefined);
  if (wrong >= 0)
    return failed(TYPE, FAILED, `"${subnets[wrong]}" is not a subnet, such as 10.100.0.0/16`);
  if (subnets.length === 0) return failed(TYPE, FAILED, 'spec.network.subnets is empty');
  if (new Set(ranges.map((range) => range?.family)).size === subnets.length) return undefined;
  return failed(TYPE, FAILED, `${subnets.join(', ')}: only one subnet per IP family is allowed`);
}

/** The field and what is wrong with it; undefined = the spec is valid. */
export function configSpecProblem(config: BgpConfig): string | undefined {
  const { localASN, livenessDetection, connectTime, zones, aws, routerNodeSelector } = config;
  const range = config.allowedSubnets.find((text) => parseCidr(text) === undefined);
  const groups = `spec.bgp.${config.api === undefined ? 'availabilityZones' : 'peerGroups'}`;
  if (config.problem !== undefined) return config.problem;
  if (!isASN(localASN)) return `spec.bgp.localASN: ${notASN(localASN)}`;
  if (livenessDetection !== 'bfd' && livenessDetection !== 'bgp-keepalive')
    return `spec.bgp.livenessDetection: "${livenessDetection}" must be bfd or bgp-keepalive`;
  if (!/^(\d+h)?(\d+m)?(\d+s)?$/.test(connectTime))
    return `spec.bgp.connectTime: "${connectTime}" is not a duration of whole seconds, such as 10s`;
  if (config.holdTime !== undefined && holdSecondsOf(config.holdTime) === undefined)
    return `spec.bgp.holdTime: "${config.holdTime}" is not ${HOLD_TIME_RULE}`;
  const label = wrongLabel(routerNodeSelector);
  if (label !== undefined) return `spec.routerNodeSelector: ${label}`;
  if (range !== undefined) return `spec.allowedSubnets: "${range}" is not a subnet`;
  if (aws !== undefined && zones.length > 0) return `set spec.aws or ${groups}, not both`;
  if (aws === undefined && zones.length === 0) return `${groups}: required without spec.aws`;
  const known = new Map<string, number>();
  const ofZones = firstOf(zones, (zone, at) => wrongZone(zone, `${groups}[${at}]`, known));
  return (
    ofZones ??
    wrongConnectTime(config) ??
    wrongPasswordSecret(config) ??
    sessionAnnotationProblem(config)
  );
}

/** The CRD of frr-k8s has these bounds. */
function wrongConnectTime({ connectTime }: BgpConfig): string | undefined {
  const ms = parseDuration(connectTime);
  if (ms === undefined || (ms >= 1_000 && ms <= 65_535_000)) return undefined;
  return `the connect time "${connectTime}" is not between 1s and 65535s`;
}

function wrongPasswordSecret({ passwordSecret, aws }: BgpConfig): string | undefined {
  if (!passwordSecret) return undefined;
  const field = `the annotation ${PASSWORD_SECRET}`;
  if (aws !== undefined) return `${field} must be removed: the peers in a cloud get no password`;
  if (isObjectName(passwordSecret)) return undefined;
  return `${field} must be the name of a Secret: up to 253 lowercase letters, digits, "-" and "."`;
}

/** The schema of the original operator allows 0, too. */
const isASN = (asn: number): boolean => asn >= 1 && asn <= 4_294_967_295;

const notASN = (asn: number): string => `${asn} is not an ASN (1 to 4294967295)`;

function firstOf<T>(
  items: readonly T[],
  find: (item: T, index: number) => string | undefined,
): string | undefined {
  for (const [index, item] of items.entries()) {
    const found = find(item, index);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** `known` = the ASN of each neighbor so far: entries with the same selector are one zone. */
function wrongZone(
  { nodeSelector, neighbors }: Zone,
  where: string,
  known: Map<string, number>,
): string | undefined {
  const label = wrongLabel(nodeSelector);
  if (label !== undefined) return `${where}.nodeSelector: ${label}`;
  if (neighbors.length === 0) return `${where}.neighbors: at least one is needed`;
  const zone = canonicalJson(nodeSelector);
  return firstOf(neighbors, (neighbor, at) => {
    const wrong = wrongNeighbor(neighbor, zone, known);
    return wrong === undefined ? undefined : `${where}.neighbors[${at}].${wrong}`;
  });
}

function wrongNeighbor(
  { address, remoteASN }: Neighbor,
  zone: string,
  known: Map<string, number>,
): string | undefined {
  if (parseAddress(address) === undefined) return `address: "${address}" is not an IP address`;
  if (!isASN(remoteASN)) return `remoteASN: ${notASN(remoteASN)}`;
  const place = `${zone} ${canonicalAddress(address)}`;
  const other = known.get(place) ?? remoteASN;
  known.set(place, remoteASN);
  if (other === remoteASN) return undefined;
  return `remoteASN: ${address} has ${remoteASN} here, but ${other} earlier in the list`;
}

/** The API server refuses a selector with an invalid label. */
const wrongLabel = (matchLabels: Labels): string | undefined =>
  compile({ matchLabels, matchExpressions: [] }).problem;
