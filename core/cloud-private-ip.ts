/** Addresses in the cloud: the capacity of nodes, and the names of CloudPrivateIPConfigs. */
import {
  type Address,
  type Cidr,
  ipv6Groups,
  isTooWide,
  parseAddress,
  parseCidr,
} from './address.ts';
import { EGRESS_IPCONFIG, type Labels } from './annotations.ts';
import { isObject, listOf, property } from './json.ts';
import { invalidAnnotation, type Parsed, parseAnnotation } from './node-annotations.ts';

/** The cloud controller removes it once the cloud has released the address. */
export const CLOUD_FINALIZER = 'cloudprivateipconfig.cloud.network.openshift.io/finalizer';

/** How many addresses a node can have in the cloud; Infinity = unlimited. */
export interface Capacity {
  readonly ip: number;
  readonly ipv4: number;
  readonly ipv6: number;
}

export const unlimited: Capacity = { ip: Infinity, ipv4: Infinity, ipv6: Infinity };

/** OVN-Kubernetes writes this for "unlimited" (rule C4). */
const MAX_INT32 = 2_147_483_647;

export interface CloudConfig {
  readonly cidrs: readonly Cidr[];
  readonly capacity: Capacity;
}

/**
 * `cloud.network.openshift.io/egress-ipconfig`: the first element's subnets and capacity, each key
 * on its own: absent = unlimited, 0 or less = no room (rule C4, intended semantics).
 */
export function cloudConfig(annotations: Labels): Parsed<CloudConfig> {
  const read = parseAnnotation(annotations, EGRESS_IPCONFIG);
  if (read.problem !== undefined) return read;
  const [first] = listOf(read.value);
  if (!isObject(first)) return invalidAnnotation(EGRESS_IPCONFIG, 'lists no interface');
  const cidrs: Cidr[] = [];
  for (const family of ['ipv4', 'ipv6']) {
    const text = property(first['ifaddr'], family) ?? '';
    if (text === '') continue;
    const cidr = typeof text === 'string' ? parseCidr(text) : undefined;
    if (cidr === undefined)
      return invalidAnnotation(EGRESS_IPCONFIG, `has no CIDR in ifaddr.${family}`);
    if (isTooWide(cidr))
      return invalidAnnotation(EGRESS_IPCONFIG, `has the network ${cidr.network}: it is too large`);
    cidrs.push(cidr);
  }
  const capacity = capacityOf(first['capacity']);
  if (capacity === undefined)
    return invalidAnnotation(EGRESS_IPCONFIG, 'has a capacity that is not an integer');
  return { value: { cidrs, capacity } };
}

function capacityOf(value: unknown): Capacity | undefined {
  const [ip, ipv4, ipv6] = ['ip', 'ipv4', 'ipv6'].map((key) => {
    const limit = property(value, key) ?? MAX_INT32;
    if (typeof limit !== 'number' || !Number.isInteger(limit)) return undefined;
    return limit >= MAX_INT32 ? Infinity : limit;
  });
  if (ip === undefined || ipv4 === undefined || ipv6 === undefined) return undefined;
  return { ip, ipv4, ipv6 };
}

/** The name of an address' CloudPrivateIPConfig (rule C2): IPv6 as eight full groups. */
export function cloudName(address: Address): string {
  if (address.family === 4) return address.text;
  const groups = ipv6Groups(address.value).map((part) => part.toString(16).padStart(4, '0'));
  return groups.join('.');
}

/** The address that a CloudPrivateIPConfig is named after; undefined for any other name. */
export function addressOfCloudName(name: string): Address | undefined {
  return parseAddress(name) ?? parseAddress(name.replaceAll('.', ':'));
}

const clouds: ReadonlySet<string> = new Set(['AWS', 'Azure', 'GCP', 'OpenStack']);

/** Whether addresses must be requested from the cloud (rule E6). */
export const isCloud = (platform: string | undefined): boolean =>
  platform !== undefined && clouds.has(platform);

/** A move on a cloud takes tens of seconds, so by default a shorter silence causes none. */
export const MIN_CLOUD_SILENCE_MS: number = 5_000;
