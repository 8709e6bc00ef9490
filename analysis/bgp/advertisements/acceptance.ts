/** Whether OVN-Kubernetes accepts a RouteAdvertisements, and the mistake behind a refusal. */
import { property, textOf } from '../../../core/json.ts';
import { conditionsOf, integerOf } from '../../../core/kube-object.ts';
import { cut } from '../../../core/limits.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { list } from '../../../core/sentences.ts';
import { MAX_MESSAGE, type Result } from './link.ts';
import { type Advertisements, isOfMetalLB, nameOf } from './objects.ts';

export const METALLB_REMEDY: string =
  "leave out MetalLB's FRRConfigurations: label yours, and use that in frrConfigurationSelector";

const SOURCE_REMEDY = 'give an FRRConfiguration the labels that frrConfigurationSelector asks for';

/** The patterns are parts of the cluster manager's messages. */
const remediesByMessage: readonly (readonly [RegExp, string])[] = [
  [
    /nor a primary network|unsupported topology/,
    'select only Layer2 and Layer3 networks with role Primary; a role cannot be changed',
  ],
  [
    /no networks selected/,
    'give a ClusterUserDefinedNetwork the labels of networkSelectors, and a namespace',
  ],
  [/no FRRConfigurations selected/, SOURCE_REMEDY],
  [/no nodes selected/, 'correct nodeSelector, or label the nodes'],
  [/has to select all nodes/, 'set nodeSelector to {}, and select nodes in the FRRConfiguration'],
  [/EgressIP not supported with TargetVRF/, 'remove targetVRF, or EgressIP from advertisements'],
  [/not supported for Layer2/, 'advertise EgressIP only for Layer3 networks and the default one'],
  [/DisableMP/, 'set disableMP: true on each neighbor'],
  [/DualStackAddressFamily/, 'remove dualStackAddressFamily, and add a neighbor of each family'],
  [/requires TargetVRF/, 'set targetVRF to auto'],
];

export const knownRemedy = (message: string): string | undefined =>
  remediesByMessage.find(([pattern]) => pattern.test(message))?.[1];

export function acceptanceOf(advertisements: Advertisements): Result {
  const { metadata, status } = advertisements.object;
  const condition = conditionsOf(status).find(({ type }) => type === 'Accepted');
  const judged = condition?.observedGeneration ?? 0;
  const isOutdated = judged > 0 && judged < integerOf(property(metadata, 'generation'));
  if (condition === undefined || isOutdated)
    return {
      state: 'broken',
      reason: 'AdvertisementsNotJudged',
      detail: 'OVN-Kubernetes has written no status for this spec',
      remedy: 'check that ovnkube-control-plane runs with route advertisements, and read its log',
    };
  if (condition.status === 'True') return { state: 'ok', detail: 'by OVN-Kubernetes' };
  const detail = cut(condition.message || condition.reason, MAX_MESSAGE);
  const remedy = remedyFor(advertisements, detail);
  return { state: 'broken', reason: 'AdvertisementsRefused', detail, remedy };
}

export function remedyFor(advertisements: Advertisements, message: string): string {
  const { sources } = advertisements;
  const named = sources?.find((source) => message.split(/[\s"/:]/).includes(nameOf(source)));
  const isAboutVrf = /\bVRF\b/.test(message);
  const target = textOf(property(advertisements.object.spec, 'targetVRF'));
  if (isAboutVrf && target === 'default')
    return 'remove targetVRF: the default VRF is the one without a name';
  if (named !== undefined && isOfMetalLB(named)) return METALLB_REMEDY;
  const known = knownRemedy(message);
  if (known !== undefined) return known;
  if (isAboutVrf) return vrfRemedy(target, named);
  return sources?.length === 0 ? SOURCE_REMEDY : 'correct what the message names';
}

/** The cluster manager also blames the VRF if a router has no neighbor for the prefixes. */
function vrfRemedy(target: string, source: KubeObject | undefined): string {
  if (target === 'auto')
    return "give each node a router in each network's VRF, or remove targetVRF";
  const vrfs = readFrrSpec(source?.['spec']).routers.map(({ vrf }) => vrf);
  if (vrfs.includes(target))
    return 'give that FRRConfiguration a neighbor in the address family of the prefixes';
  const found = vrfs.length === 0 ? '' : ` (${list(vrfs.map((vrf) => cut(vrf, 20) || 'unset'))})`;
  return `make targetVRF equal the vrf of a router${found}, or narrow frrConfigurationSelector`;
}
