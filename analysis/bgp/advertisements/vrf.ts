/** A route belongs to its VRF: two tenants may have the same subnet. */
import { property, textOf } from '../../../core/json.ts';
import { vrfName } from '../../../core/routing/sessions.ts';

/** The longest name of an interface in Linux. */
const MAX_VRF_NAME = 15;

export const routeName = (prefix: string, vrf: string): string =>
  vrf === '' ? prefix : `${prefix} in VRF ${vrf}`;

/** Whether a RouteAdvertisements with this spec may put the network there; '' = the default one. */
export function isVrfOf(vrf: string, network: string, spec: unknown): boolean {
  const target = textOf(property(spec, 'targetVRF'));
  return target === 'auto' ? isOwnVrf(vrf, network) : vrf === vrfName(target);
}

/** A longer name is replaced by a number that these objects do not have. */
const isOwnVrf = (vrf: string, network: string): boolean =>
  network.length > MAX_VRF_NAME ? /^mp\d+-udn-vrf$/.test(vrf) : vrf === network;

/** Whether a RouteAdvertisements with this spec advertises the network in the network's own VRF. */
export function isVrfLite(network: string, spec: unknown): boolean {
  const target = textOf(property(spec, 'targetVRF'));
  return target === 'auto' || isOwnVrf(vrfName(target), network);
}
