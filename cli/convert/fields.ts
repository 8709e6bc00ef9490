/** The fields of a config that `convert` translates. It refuses others, rather than drop them. */
import { isObject } from '../../core/json.ts';

/** `true` = the whole value is translated. A list has the form of its items. */
interface Form {
  readonly [field: string]: Form | true;
}

const session = { localASN: true, livenessDetection: true } as const;
const neighbor = { address: true, remoteASN: true } as const;
const place = { region: true, routeServerIDs: true } as const;

export const alphaFields: Form = {
  routerNodeSelector: true,
  allowedSubnets: true,
  bgp: {
    ...session,
    connectTime: true,
    holdTime: true,
    availabilityZones: { nodeSelector: true, neighbors: neighbor },
  },
  aws: { ...place, adoptionPolicy: true, sourceDestCheckScope: true, restoreSourceDestCheck: true },
};

export const betaFields: Form = {
  platform: true,
  routerNodeSelector: true,
  forwardingNodeSelector: true,
  bgp: {
    ...session,
    peerGroups: { nodeSelector: true, neighbors: { ...neighbor, ebgpMultiHop: true } },
  },
  aws: place,
};

/** The paths of the fields that the form lacks. */
export function untranslated(value: unknown, form: Form, path: string = 'spec'): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => untranslated(item, form, path));
  return Object.entries(isObject(value) ? value : {}).flatMap(([field, inner]) => {
    const known = form[field];
    if (known === true || inner === null) return [];
    return known === undefined
      ? `${path}.${field}`
      : untranslated(inner, known, `${path}.${field}`);
  });
}
