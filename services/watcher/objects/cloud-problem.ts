/**
 * Mistakes in a BGPCloudConfiguration that its schema accepts. They are found here because both bgp
 * and aws-sync must know: bgp changes no session, and aws-sync does what the mistake leaves safe.
 */
import { parseCidr } from '../../../core/address.ts';
import type { Labels } from '../../../core/annotations.ts';
import { settings } from '../../../core/events/apis.ts';
import type { AwsScope, BgpConfig } from '../../../core/events/bgp.ts';
import { type Cloud, traitsOf } from '../../../core/events/clouds.ts';
import { isToken } from '../../../core/events/subject.ts';
import { HOLD_TIME_RULE, holdSecondsOf } from '../../../core/hold-time.ts';
import { property, textOf } from '../../../core/json.ts';
import { compile } from '../../../core/selector.ts';
import { isNot } from '../../../core/sentences.ts';

type Rule = readonly [field: string, form: RegExp, expected: string];

const GOOGLE_NAME = /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/;
const HUB =
  /^(projects\/[-a-z0-9.:]{1,100}\/locations\/global\/hubs\/)?[a-zA-Z]([-\w]{0,59}[a-zA-Z0-9])?$/;

const fields: Readonly<Record<Cloud, readonly Rule[]>> = {
  aws: [['region', /^[a-z]{2,8}(-[a-z]{1,16}){1,3}-\d{1,2}$/, 'a region, such as us-east-1']],
  azure: [
    ['subscriptionID', /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i, 'a UUID'],
    ['resourceGroup', /^[-\p{L}\p{N}_.()]{1,90}(?<!\.)$/u, 'the name of a resource group'],
    ['routeServerName', /^[a-z0-9]([-\w.]{0,78}\w)?$/i, 'the name of a Route Server'],
  ],
  gcp: [
    ['project', /^[a-z0-9][-a-z0-9.:]{0,98}[a-z0-9]$/, 'the ID of a project'],
    ['region', /^[a-z]{2,20}-[a-z]{2,20}\d{1,2}$/, 'a region, such as europe-west1'],
    ['cloudRouterName', GOOGLE_NAME, 'the name of a Cloud Router'],
    ['ncc.hubName', HUB, 'the name of a hub, or projects/PROJECT/locations/global/hubs/NAME'],
    ['ncc.spokePrefix', /^[a-z][-a-z0-9]{0,59}$/, 'up to 60 lower-case letters, digits and dashes'],
  ],
};

const ofSessions: readonly Rule[] = [
  [settings.connectTime, /^(\d{1,5}h)?(\d{1,5}m)?(\d{1,5}s)?$/, 'a duration, such as 10s'],
];

const ofPeers: readonly Rule[] = [
  [settings.adoptionPolicy, /^(IfMatches|IfUntagged|Never)$/, 'IfMatches, IfUntagged or Never'],
  [settings.restore, /^(true|false)$/, 'true or false'],
];

/** As in the schema of v1alpha1. */
const MAX_SERVERS = 32;
const MAX_SUBNETS = 64;

/** The worst field and what is wrong with it; empty = nothing that only v1beta1 allows. */
export function cloudProblem(
  config: BgpConfig,
  spec: unknown,
  annotations: Labels,
): Pick<BgpConfig, 'problem' | 'problemScope'> {
  const { aws } = config;
  const cloud = property(spec, 'platform') === 'AWS' ? 'aws' : traitsOf(aws?.region ?? '').cloud;
  const place = aws && wrongPlace(cloud, property(spec, cloud), aws);
  if (place !== undefined) return { problem: place };
  const peers = titled(brokenRule(ofPeers, annotations)) ?? (aws && wrongForPeers(cloud, config));
  if (peers !== undefined) return { problem: peers, problemScope: 'peers' };
  const sessions = titled(wrongAnnotation(config, annotations));
  return sessions === undefined ? {} : { problem: sessions, problemScope: 'sessions' };
}

const titled = (wrong: string | undefined): string | undefined =>
  wrong && `the annotation ${wrong}`;

const wrongForPeers = (cloud: Cloud, config: BgpConfig): string | undefined =>
  wrongASN(cloud, config.localASN) ??
  wrongSelector('routerNodeSelector', config.routerNodeSelector) ??
  wrongSelector('forwardingNodeSelector', config.aws?.forwardingNodeSelector?.matchLabels ?? {});

function brokenRule(rules: readonly Rule[], annotations: Labels): string | undefined {
  for (const [key, form, expected] of rules) {
    const text = annotations[key];
    if (text !== undefined && !form.test(text)) return `${key}: ${isNot(text, expected)}`;
  }
  return undefined;
}

function wrongAnnotation({ allowedSubnets }: BgpConfig, annotations: Labels): string | undefined {
  const holdTime = annotations[settings.holdTime] ?? '';
  if (holdTime !== '' && holdSecondsOf(holdTime) === undefined)
    return `${settings.holdTime}: ${isNot(holdTime, HOLD_TIME_RULE)}`;
  const broken = brokenRule(ofSessions, annotations);
  if (broken !== undefined) return broken;
  const key = settings.allowedSubnets;
  if (allowedSubnets.length > MAX_SUBNETS) return `${key}: at most ${MAX_SUBNETS} subnets`;
  const range = allowedSubnets.find((text) => parseCidr(text) === undefined);
  return range === undefined ? undefined : `${key}: ${isNot(range, 'a subnet')}`;
}

function wrongPlace(cloud: Cloud, block: unknown, scope: AwsScope): string | undefined {
  for (const [field, form, expected] of fields[cloud]) {
    const text = textOf(property(block, ...field.split('.')));
    if (!form.test(text)) return `spec.${cloud}.${field}: ${isNot(text, expected)}`;
  }
  if (!isToken(scope.region)) return `spec.${cloud}: these names are too long together`;
  if (cloud !== 'aws') return undefined;
  const ids = scope.routeServerIDs;
  if (ids.length === 0 || ids.length > MAX_SERVERS)
    return `spec.aws.routeServerIDs: list 1 to ${MAX_SERVERS}`;
  const id = ids.find((one) => !/^rs-[a-z0-9]{1,64}$/.test(one));
  return id === undefined
    ? id
    : `spec.aws.routeServerIDs: ${isNot(id, 'the ID of a Route Server')}`;
}

type Ranges = readonly (readonly [from: number, to: number])[];

const reservedByAzure: Ranges = [
  [8_074, 8_075],
  [12_076, 12_076],
  [23_456, 23_456],
  [64_496, 64_511],
  [65_515, 65_515],
  [65_517, 65_520],
  [65_535, Infinity],
];

/** RFC 6996. */
const privateASNs: Ranges = [
  [64_512, 65_534],
  [4_200_000_000, 4_294_967_294],
];

function wrongASN(cloud: Cloud, asn: number): string | undefined {
  const isIn = (ranges: Ranges): boolean => ranges.some(([from, to]) => from <= asn && asn <= to);
  const where = `spec.bgp.localASN: ${asn}`;
  if (asn < 1 || asn > 4_294_967_295) return `${where} is not an ASN (1 to 4294967295)`;
  if (cloud === 'azure' && isIn(reservedByAzure))
    return `${where} is refused by Azure; use one of 64512 to 65514, or 65521 to 65534`;
  if (cloud === 'gcp' && !isIn(privateASNs))
    return `${where} is refused by Google Cloud; use a private ASN, such as 64512 to 65534`;
  return undefined;
}

function wrongSelector(field: string, matchLabels: Labels): string | undefined {
  const { problem } = compile({ matchLabels, matchExpressions: [] });
  return problem === undefined ? undefined : `spec.${field}: ${problem}`;
}
