/** The faults between a RouteAdvertisements and its neighbors. */
import { count } from '../../core/sentences.ts';
import { type Chain, chainsOf, faultsOf, faultText, type FaultyLink } from '../advertisements.ts';
import { egressRoutesOf } from '../egress-routes.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

const kindOf = ({ reason, state }: FaultyLink): Kind => ({
  reason,
  severity: state === 'broken' ? 'problem' : 'warning',
  topic: 'BGP',
  headline: (number) =>
    state === 'broken'
      ? `${number} RouteAdvertisements broken`
      : `${count(number, 'warning')} about BGP routing`,
});

/** Where there is a config, other diagnostics report these faults in more detail. */
function isReportedElsewhere(snapshot: Snapshot, chain: Chain, { reason }: FaultyLink): boolean {
  const { bgp } = snapshot;
  if (reason === 'NotAdvertised')
    return egressRoutesOf(snapshot).some(
      ({ advertisements, missing }) => missing !== undefined && advertisements.includes(chain.name),
    );
  if (bgp.config === undefined || !chain.isManaged) return false;
  return reason === 'SessionsDown' ? bgp.isServed('bgpsessionstates') : reason === 'NotRouterNodes';
}

export const hasChains = (snapshot: Snapshot): boolean => chainsOf(snapshot).length > 0;

export const chainProblems = (snapshot: Snapshot): readonly Problem[] =>
  chainsOf(snapshot).flatMap((chain) =>
    faultsOf(chain)
      .filter((fault) => !isReportedElsewhere(snapshot, chain, fault))
      .map((fault) => ({
        kind: kindOf(fault),
        object: `routeadvertisements/${chain.name}`,
        cause: faultText(chain, fault),
        remedy: fault.remedy,
        nodes: fault.nodes ?? [],
        ...(fault.state === 'broken' && { egressIPs: egressIPsWithoutRoute(snapshot, fault) }),
      })),
  );

function egressIPsWithoutRoute({ assigner }: Snapshot, fault: FaultyLink): readonly string[] {
  const addresses = (fault.lost ?? []).map((prefix) => prefix.replace(/\/(32|128)$/, ''));
  return [...new Set(addresses.flatMap((address) => assigner.owners.get(address)?.name ?? []))];
}
