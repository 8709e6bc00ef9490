/** What the way and the built-in controller mean for the EgressIP of a claim. */
import type { Way } from '../../../../core/ways.ts';
import type { SharedState } from '../../state/state.ts';
import type { OwnCloudState } from '../cloudprivateipconfig/state.ts';

const PAUSED = 'the publisher is paused';
const DOWN = 'the cluster manager of OVN-Kubernetes is down';

/** The part of a failure that a tenant may read. */
export const obstacleIn = (failure: string): string | undefined =>
  [PAUSED, DOWN].find((one) => failure.includes(one));

const needsManager = ({ marks, writes }: Way): boolean =>
  marks === 'built-in' || !writes.includes('statuses');

/** Why it is not written now; '' = nothing is against it. */
export function obstacleTo(state: SharedState, isCreation: boolean): string {
  if (!state.mayWrite('claims')) return `${PAUSED}; sluice check says why`;
  // It would get no node, and the nodes of its pods would keep trying its placeholders.
  const isUseless = isCreation && state.standing.builtIn === 'down' && needsManager(state.way);
  return isUseless ? DOWN : '';
}

/** On a cloud the manager gives a mark only with a confirmed address, so not while it starts. */
export const needsPlaceholders = ({ way, cloudConfigs }: SharedState & OwnCloudState): boolean =>
  !cloudConfigs.isCloud && needsManager(way);
