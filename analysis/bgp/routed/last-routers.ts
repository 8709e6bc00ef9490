/** Which routers a network with hand-written BGP cannot lose. No config names its neighbors. */
import { familyOf } from '../../../core/address.ts';
import { isManaged } from '../../../core/annotations.ts';
import { liesIn } from '../../../core/routing/networks.ts';
import type { Snapshot } from '../../snapshot.ts';
import { advertisedNetworks, type Network } from './networks.ts';
import { type Offer, offersOf } from './offers.ts';
import { possibleSenders } from './possible-senders.ts';
import { transportOf } from './transport.ts';

/** The networks whose routing no running bgp predicts. */
export const unpredicted = (snapshot: Snapshot): readonly Network[] =>
  advertisedNetworks(snapshot).filter(
    ({ advertisements }) => !snapshot.knows('components') || !advertisements.every(isManaged),
  );

type NodeTest = (node: string) => boolean;
type Judge = (lost: ReadonlySet<string>) => readonly string[];

/** The judge returns those of the nodes that are the last to advertise a network in a family. */
export function handWrittenJudge(snapshot: Snapshot): Judge {
  const judges = unpredicted(snapshot).flatMap((network) => {
    const isEvpn = transportOf(snapshot, network.object).transport === 'EVPN';
    // With EVPN, the copies offer the addresses of the tunnels, which may be of either family.
    const families = new Set(isEvpn ? [4, 6] : network.cidrs.map(({ address }) => address.family));
    return [...families].map((family) => {
      const leadsThere = ({ prefix }: Offer): boolean =>
        familyOf(prefix) === family && (isEvpn || liesIn(network.cidrs, prefix));
      return routeJudge(snapshot, network, family, leadsThere);
    });
  });
  return (lost) => [...new Set(judges.flatMap((judge) => judge(lost)))];
}

function routeJudge(
  snapshot: Snapshot,
  network: Network,
  family: number,
  leadsThere: (offer: Offer) => boolean,
): Judge {
  const { drained, notReady, frrFailures } = snapshot.bgp;
  // A drain does not withdraw hand-written routes, but the node is about to reboot.
  const canReplace: NodeTest = (node) =>
    !drained.has(node) && !notReady.has(node) && !frrFailures.has(node);
  const offersBy = (isWanted: NodeTest): IteratorObject<Offer, undefined> =>
    (offersOf(snapshot, network, isWanted) ?? [].values()).filter(leadsThere);
  const sendersAmong = (isWanted: NodeTest): IteratorObject<string, undefined> =>
    offersBy(isWanted)
      .filter(({ isSent }) => isSent)
      .map(({ node }) => node);
  // Only a loss that includes one of these can take the last route.
  const first = sendersAmong(canReplace).next().value;
  const suspects = new Set(first === undefined ? sendersAmong(() => true) : [first]);
  return (lost) => {
    if (suspects.isDisjointFrom(lost)) return [];
    const stays: NodeTest = (node) => !lost.has(node) && canReplace(node);
    if (first === undefined && !network.isLayer3) return [...suspects.intersection(lost)];
    if (sendersAmong(stays).some(() => true)) return [];
    // With dynamic allocation, a router gets its Layer3 route only together with a pod.
    const active = new Set(offersBy(() => true).map(({ node }) => node));
    const isIdle: NodeTest = (node) => stays(node) && !active.has(node);
    if (network.isLayer3 && possibleSenders(snapshot, network, family).some(isIdle)) return [];
    return [...sendersAmong((node) => lost.has(node))];
  };
}
