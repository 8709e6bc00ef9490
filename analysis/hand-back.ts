/** Whether the built-in controller would leave the addresses where Sluice has put them. */
import type { Labels } from '../core/annotations.ts';
import type { Reading } from '../core/events/decision.ts';
import type { EgressIP } from '../core/events/fact.ts';
import { property } from '../core/json.ts';
import { textsOf } from '../core/kube-object.ts';
import type { KubeObject } from '../core/ports.ts';
import { certainSelector, ownSelectorOf } from '../services/assigner/assist/selectors.ts';

export { reportIn } from './built-in/built-in.ts';
export { leaderSinceMs } from '../services/publisher/way/hand-back.ts';

export const HAND_BACK_PAGE: string = 'docs/install/change-to-assist.md';

export const labelsByName = ({ metadata }: KubeObject): readonly [string, Labels] => [
  metadata.name,
  textsOf(property(metadata, 'labels')),
];

/**
 * The EgressIPs with an address on a node that the controller would not accept for them. It reads
 * no annotation. A node that is down or gone loses its addresses anyway, so only labels count.
 */
export function rejectedByBuiltIn(
  egressIPs: readonly EgressIP[],
  nodes: ReadonlyMap<string, Labels>,
  reading: Reading | undefined,
): readonly EgressIP[] {
  return egressIPs.filter((egressIP) => {
    const { matches } = certainSelector({ reading }, { own: ownSelectorOf(egressIP) });
    const hosts = egressIP.items.map(({ node }) => nodes.get(node));
    return hosts.some((labels) => labels !== undefined && !matches(labels));
  });
}
