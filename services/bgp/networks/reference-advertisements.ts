/** The RouteAdvertisements of referenced networks: one for each, which selects it by its opt-in. */
import { NETWORK_REF } from '../../../core/annotations.ts';
import type { BgpRouting } from '../../../core/events/bgp.ts';
import { listOf, parseJson, property, textOf } from '../../../core/json.ts';
import { REFERENCE_PREFIX } from '../../../core/routing/managed-object.ts';
import { decidedOn, ownershipOf } from '../../../core/routing/ownership.ts';
import type { Snapshot, State } from '../state/state.ts';
import {
  absent,
  type DesiredObject,
  ownLabels,
  ownReferenceObjects,
  present,
} from '../state/object.ts';
import { currentSpec, specSelecting } from './route-advertisements.ts';

export const TYPE = 'RouteAdvertisementsAccepted';
const object = 'RouteAdvertisements';

export const referenceOwner = ({ name }: Pick<BgpRouting, 'name'>): string => `bgprouting/${name}`;

export const referenceSpec = ({ routes }: Snapshot, name: string, uid: string): string =>
  specSelecting(routes, name, { [NETWORK_REF]: uid });

/** A network that is made anew gets another object. An adopted object keeps its name. */
export const referenceName = (uid: string, existing: string | undefined): string =>
  existing ?? `${REFERENCE_PREFIX}${uid}`;

/** Uid of a network → the name of our object, which exists or is decided on. */
export const advertisementsOfReferences = (state: State): ReadonlyMap<string, string> =>
  new Map(ownReferenceObjects(state).map(({ name, spec }) => [selectedUid(name, spec), name]));

function selectedUid(name: string, spec: string): string {
  if (name.startsWith(REFERENCE_PREFIX)) return name.slice(REFERENCE_PREFIX.length);
  const [first] = listOf(property(parseJson(spec), 'networkSelectors'));
  const selector = property(first, 'clusterUserDefinedNetworkSelector', 'networkSelector');
  return textOf(property(selector, 'matchLabels', NETWORK_REF));
}

/** Those that routings need, and the deletion of the others. */
export function desiredReferences(state: State, snapshot: Snapshot): readonly DesiredObject[] {
  const lists = ['bgproutings', 'clusteruserdefinednetworks', 'routeadvertisements'];
  if (!lists.every((plural) => state.kinds.get(plural) === true)) return [];
  const needed = [...snapshot.referred].map(([name, { routing, uid }]) => {
    const { ours } = ownershipOf(state, object, name);
    const owner = referenceOwner(routing);
    const because = `network ${routing.networkRef} is advertised`;
    const spec = currentSpec(state, ours, referenceSpec(snapshot, name, uid), snapshot.advertised);
    const about = { object, name, uid: ours?.uid ?? '', owner, condition: TYPE, because } as const;
    return present(about, { labels: ownLabels, spec });
  });
  const unneeded = ownReferenceObjects(state).filter(({ name }) => !snapshot.referred.has(name));
  const deletions = unneeded.map(({ name }) => {
    const owner = decidedOn(state, object, name)?.owner ?? referenceOwner({ name: '*' });
    const uid = state.object(object, name)?.uid ?? '';
    const because = 'no BGPRouting may advertise its network';
    return absent({ object, name, uid, owner, condition: TYPE, because });
  });
  return [...needed, ...deletions];
}
