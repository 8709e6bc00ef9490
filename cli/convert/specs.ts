/** The spec of a config in the words of the other API. A text says why there is none. */
import type { Labels } from '../../core/annotations.ts';
import { EVERY_NODE, settings } from '../../core/events/apis.ts';
import {
  canonicalJson,
  isObject,
  type JsonObject,
  listOf,
  property,
  textOf,
} from '../../core/json.ts';
import { textsOf } from '../../core/kube-object.ts';
import { alphaFields, betaFields, untranslated } from './fields.ts';

export interface Converted {
  readonly spec: JsonObject;
  readonly annotations: Labels;
}

/** The limits of v1beta1. */
const MOST_GROUPS = 16;
const MOST_NEIGHBORS = 8;

export const lacking = (what: string): string => `v1alpha1 has no ${what}`;

export function betaConfigOf(alpha: JsonObject, others: Labels): Converted | string {
  const [dropped] = untranslated(alpha, alphaFields);
  if (dropped !== undefined) return `v1beta1 has no ${dropped}`;
  const { bgp, aws } = alpha;
  const peerGroups = listOf(property(bgp, 'availabilityZones')).flatMap(groupsOf);
  if (peerGroups.length > MOST_GROUPS) {
    const room = `${MOST_GROUPS} with up to ${MOST_NEIGHBORS} neighbors each`;
    return `its zones need ${peerGroups.length} peer groups; v1beta1 allows ${room}`;
  }
  const routers = textsOf(alpha['routerNodeSelector']);
  const spec = defined({
    platform: isObject(aws) ? 'AWS' : 'Manual',
    routerNodeSelector: Object.keys(routers).length > 0 ? routers : EVERY_NODE,
    forwardingNodeSelector:
      property(aws, 'sourceDestCheckScope') === 'AllNodes' ? EVERY_NODE : undefined,
    bgp: defined({ ...sessionOf(bgp), peerGroups: unlessEmpty(peerGroups) }),
    aws: isObject(aws) ? placeOf(aws) : undefined,
  });
  const moved = defined({
    [settings.connectTime]: property(bgp, 'connectTime'),
    [settings.holdTime]: property(bgp, 'holdTime'),
    [settings.allowedSubnets]: unlessEmpty(listOf(alpha['allowedSubnets']))?.join(','),
    [settings.adoptionPolicy]: property(aws, 'adoptionPolicy'),
    [settings.restore]: property(aws, 'restoreSourceDestCheck') === true ? 'true' : undefined,
  });
  return { spec, annotations: { ...others, ...textsOf(moved) } };
}

export function alphaConfigOf(beta: JsonObject, annotations: Labels): JsonObject | string {
  const { bgp, aws, forwardingNodeSelector: forwarding } = beta;
  const platform = textOf(beta['platform']);
  if (platform !== 'AWS' && platform !== 'Manual') return lacking(`platform ${platform}`);
  const [dropped] = untranslated(beta, betaFields);
  if (dropped !== undefined) return lacking(dropped);
  const groups = listOf(property(bgp, 'peerGroups'));
  if (groups.flatMap(neighborsOf).some((one) => property(one, 'ebgpMultiHop') === true))
    return lacking('ebgpMultiHop');
  const isEveryNode = canonicalJson(forwarding ?? {}) === canonicalJson(EVERY_NODE);
  if (isObject(forwarding) && !isEveryNode)
    return lacking('forwardingNodeSelector, except for all nodes');
  const restore = annotations[settings.restore];
  if (restore !== undefined && restore !== 'true' && restore !== 'false')
    return `the annotation ${settings.restore} must be true or false`;
  const policies = {
    adoptionPolicy: annotations[settings.adoptionPolicy],
    sourceDestCheckScope: isEveryNode ? 'AllNodes' : undefined,
    restoreSourceDestCheck: restore === 'true' || undefined,
  };
  return defined({
    routerNodeSelector: beta['routerNodeSelector'],
    allowedSubnets: annotations[settings.allowedSubnets]?.match(/[^\s,]+/g),
    bgp: defined({
      ...sessionOf(bgp),
      connectTime: annotations[settings.connectTime],
      holdTime: annotations[settings.holdTime],
      availabilityZones: unlessEmpty(zonesOf(groups)),
    }),
    aws: isObject(aws) ? defined({ ...placeOf(aws), ...policies }) : undefined,
  });
}

function groupsOf(zone: unknown): readonly JsonObject[] {
  const neighbors = neighborsOf(zone);
  return Array.from({ length: Math.ceil(neighbors.length / MOST_NEIGHBORS) }, (_, at) => ({
    nodeSelector: textsOf(property(zone, 'nodeSelector')),
    neighbors: neighbors.slice(at * MOST_NEIGHBORS, (at + 1) * MOST_NEIGHBORS),
  }));
}

/** Groups with equal selectors are one zone. */
function zonesOf(groups: readonly unknown[]): readonly JsonObject[] {
  const selectorOf = (group: unknown): Labels => textsOf(property(group, 'nodeSelector'));
  return [...Map.groupBy(groups, (group) => canonicalJson(selectorOf(group))).values()].map(
    (same) => ({
      nodeSelector: selectorOf(same[0]),
      neighbors: same.flatMap(neighborsOf).map((one) => fields(one, 'address', 'remoteASN')),
    }),
  );
}

const neighborsOf = (group: unknown): readonly unknown[] => listOf(property(group, 'neighbors'));

const sessionOf = (bgp: unknown): JsonObject => fields(bgp, 'localASN', 'livenessDetection');

/** Only v1beta1 accepts an ID twice. */
const placeOf = (aws: JsonObject): JsonObject => ({
  region: aws['region'],
  routeServerIDs: [...new Set(listOf(aws['routeServerIDs']))],
});

const fields = (object: unknown, ...keys: readonly string[]): JsonObject =>
  Object.fromEntries(keys.map((key) => [key, property(object, key)]));

const unlessEmpty = <T>(items: readonly T[]): readonly T[] | undefined =>
  items.length > 0 ? items : undefined;

const defined = (object: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.entries(object).filter(([, value]) => (value ?? undefined) !== undefined),
  );
