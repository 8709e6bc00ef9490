/** At any time: Sluice deletes no network that a routing in the cluster owns. */
import { CUDNS, ROUTINGS } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { RESTORER } from '../api-server.ts';
import type { Checker } from '../checker.ts';
import { isLive, metaOf, networkOf } from '../routing/truth.ts';
import { isService } from './egressips.ts';

const NAME: string = 'anytime-restored-stay';

export const restoredStay = (): Checker => ({
  name: NAME,
  onChange: (state, { collection, by, before, object, type }) => {
    if (collection !== CUDNS) return;
    if (by === RESTORER && type === 'ADDED') state.sometimes('a deleted network was restored');
    const isDeleted: boolean = isLive(before) && (type === 'DELETED' || !isLive(object));
    if (!isService(by) || !isDeleted) return;
    const { name } = object.metadata;
    const owner = state.server.list(ROUTINGS).find((routing) => owns(routing, name));
    if (owner !== undefined) state.fail(NAME, `${name} of ${owner.metadata.name} is deleted`);
  },
});

const owns = (routing: KubeObject, network: string): boolean =>
  isLive(routing) &&
  metaOf(routing).finalizers !== undefined &&
  network === `cluster-udn-${networkOf(routing)}`;
