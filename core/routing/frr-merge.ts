/** Compares two FRRConfigurations as frr-k8s does when it merges them for one node (rule B6). */
import {
  type BfdProfile,
  type FrrNeighbor,
  type FrrRouter,
  type FrrSpec,
  parseFrrSpec,
} from './frr-spec.ts';
import { bfdNumbers, bfdSwitches } from './session-annotations.ts';
import { vrfName } from './sessions.ts';

export interface Conflict {
  readonly part: 'router' | 'neighbor' | 'BFD profile';
  /** This is the VRF of the router, the address of the neighbor, or the name of the profile. */
  readonly name: string;
  readonly field: string;
  /** These are the two values, with their defaults; '' = it has none. */
  readonly own: string;
  readonly other: string;
  /** False = the webhook admits both objects, and only the node finds the conflict. */
  readonly isRefused: boolean;
  /** If the two may still go together, this says when they do. */
  readonly unless?: string;
}

/** Each of the specs must be valid by itself. */
export function conflictsOf(own: FrrSpec, other: FrrSpec): readonly Conflict[] {
  const routers = pairsOf(own.routers, other.routers, ({ vrf }) => vrfName(vrf));
  const profiles = pairsOf(own.bfdProfiles, other.bfdProfiles, ({ name }) => name);
  return [...routers.flatMap(routerConflicts), ...profiles.flatMap(profileConflicts)];
}

/** Whether a node must leave one spec of Sluice before it gets the other. */
export const areIncompatible = (a: string, b: string): boolean =>
  a !== b && conflictsOf(parseFrrSpec(a), parseFrrSpec(b)).length > 0;

type Pair<T> = readonly [own: T, other: T];

function pairsOf<T>(own: readonly T[], others: readonly T[], keyOf: (one: T) => string): Pair<T>[] {
  const byKey = Map.groupBy(others, keyOf);
  return own.flatMap((one) => (byKey.get(keyOf(one)) ?? []).map((other): Pair<T> => [one, other]));
}

type Fields = Readonly<Record<string, string>>;
type Difference = Pick<Conflict, 'field' | 'own' | 'other'>;

const differences = (own: Fields, other: Fields): readonly Difference[] =>
  Object.entries(own)
    .map(([field, value]) => ({ field, own: value, other: other[field] ?? '' }))
    .filter((one) => one.own !== one.other);

const isSetInBoth = ({ own, other }: Difference): boolean => own !== '' && other !== '';

function routerConflicts([own, other]: Pair<FrrRouter>): readonly Conflict[] {
  const fieldsOf = ({ asn, id }: FrrRouter): Fields => ({ asn: String(asn), id });
  const place = { part: 'router', name: vrfName(own.vrf), isRefused: true } as const;
  const conflicts = [
    ...differences(fieldsOf(own), fieldsOf(other))
      .filter(isSetInBoth)
      .map((one) => ({ ...place, ...one })),
    ...pairsOf(own.neighbors, other.neighbors, ({ peer }) => peer).flatMap(neighborConflicts),
  ];
  return own.vrf === other.vrf ? conflicts : conflicts.map(unseenByWebhook);
}

/** The webhook reads no Secret, and takes two spellings of a VRF or an address for two things. */
const unseenByWebhook = (conflict: Conflict): Conflict => ({ ...conflict, isRefused: false });

/** The second field changes together with the first, so its conflict would only repeat that one. */
const companions: ReadonlyMap<string, string> = new Map([
  ['password', 'passwordSecret'],
  ['holdTime', 'keepaliveTime'],
]);

function neighborConflicts([own, other]: Pair<FrrNeighbor>): readonly Conflict[] {
  const place = { part: 'neighbor', name: own.peer, isRefused: true } as const;
  const found = differences(own.session, other.session);
  const implied = found.map(({ field }) => companions.get(field));
  const ofSession = found.filter(({ field }) => !implied.includes(field));
  const ofRoutes = differences(own.localPrefs, other.localPrefs)
    .filter(isSetInBoth)
    .map((one) => ({ ...one, field: `localPref of ${one.field}` }));
  const conflicts = [...ofSession, ...ofRoutes].map((one) => qualified({ ...place, ...one }));
  return own.address === other.address ? conflicts : conflicts.map(unseenByWebhook);
}

function qualified(conflict: Conflict): Conflict {
  if (conflict.field === 'bfdProfile' && !isSetInBoth(conflict))
    return { ...conflict, unless: 'frr-k8s is 0.0.23 or later' };
  if (conflict.field !== 'passwordSecret') return conflict;
  const doubt = isSetInBoth(conflict) && { unless: 'both Secrets have the same password' };
  return { ...unseenByWebhook(conflict), ...doubt };
}

/** In a profile, frr-k8s does not take a missing number for its default. */
function profileConflicts([own, other]: Pair<BfdProfile>): readonly Conflict[] {
  const fieldsOf = (profile: BfdProfile): Fields =>
    Object.fromEntries([
      ...bfdNumbers.keys().map((key) => [key, JSON.stringify(profile[key]) ?? '']),
      ...bfdSwitches.map((key) => [key, String(profile[key] === true)]),
    ]);
  const place = { part: 'BFD profile', name: own.name, isRefused: true } as const;
  return differences(fieldsOf(own), fieldsOf(other)).map((one) => ({ ...place, ...one }));
}
