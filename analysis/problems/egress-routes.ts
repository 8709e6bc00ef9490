/** Egress IPs that should be advertised over BGP, and are not. */
import { count } from '../../core/sentences.ts';
import { egressRoutesOf } from '../egress-routes.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

/** Each move passes through this. `plan/egress-routes.ts` finds the cases that would last. */
export const NOT_ADVERTISED: Kind = {
  reason: 'NotAdvertised',
  severity: 'problem',
  topic: 'BGP',
  headline: (number) => `${count(number, 'address', 'addresses')} without a BGP route`,
  passes: true,
};

const LEFT_OUT: Kind = { ...NOT_ADVERTISED, severity: 'warning' };

export const egressRouteProblems = (snapshot: Snapshot): readonly Problem[] =>
  egressRoutesOf(snapshot).flatMap(({ egressIP, address, node, missing }) => {
    if (missing === undefined) return [];
    return {
      kind: missing.isLeftOut ? LEFT_OUT : NOT_ADVERTISED,
      object: `egressip/${egressIP}`,
      address,
      cause: `${address} of ${egressIP} has no BGP route: ${missing.because}`,
      sharedCause: `no BGP route: ${missing.because}`,
      remedy: missing.remedy,
      egressIPs: [egressIP],
      nodes: [node],
      sinceMs: snapshot.latest('watcher', 'egressip', egressIP)?.atMs ?? 0,
    };
  });
