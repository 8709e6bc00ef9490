/** Addresses whose status is as decided, although the cloud or the node speaks against it. */
import { count } from '../../core/sentences.ts';
import { ineligibleHostsOf, outsidePoolOf } from '../../services/assigner/headroom/standing.ts';
import { addressStatuses, isOnlyAgainstCloud } from '../account.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const CLOUD_DISAGREES: Kind = {
  reason: 'CloudDisagrees',
  severity: 'problem',
  topic: 'ADDRESSES',
  headline: (number) => `${count(number, 'address', 'addresses')} not assigned in the cloud`,
};

const INELIGIBLE: Kind = {
  reason: 'OnIneligibleNode',
  severity: 'warning',
  topic: 'NODES',
  headline: (number) => `${count(number, 'address', 'addresses')} on an ineligible node`,
};

/** It is no problem, because people annotate their EgressIPs before they change to pools. */
const OUTSIDE_POOL: Kind = {
  reason: 'OutsidePool',
  severity: 'warning',
  topic: 'ASSIST',
  headline: (number) => `${count(number, 'address', 'addresses')} outside the annotated pool`,
};

export const cloudProblems = (snapshot: Snapshot): readonly Problem[] =>
  [...snapshot.assigner.egressIPs.values()].flatMap(({ name, observed }) =>
    [...(observed === undefined ? [] : addressStatuses(snapshot, name))]
      .filter(([, status]) => isOnlyAgainstCloud(status))
      .map(([address, { actual, cloudFault }]) => ({
        kind: CLOUD_DISAGREES,
        object: `egressip/${name}`,
        egressIPs: [name],
        address,
        nodes: [actual],
        cause: `${address} of ${name}: ${cloudFault}`,
        briefCause: cloudFault,
        sharedCause: cloudFault,
        remedy: 'read the log of cloud-network-config-controller',
      })),
  );

export const outsidePoolProblems = ({ assigner }: Snapshot): readonly Problem[] =>
  [...assigner.egressIPs.values()].flatMap((egressIP) =>
    outsidePoolOf(assigner, egressIP).map(({ address, because }) => ({
      kind: OUTSIDE_POOL,
      object: `egressip/${egressIP.name}`,
      egressIPs: [egressIP.name],
      address,
      cause: `${address} of ${egressIP.name} is outside its pool: ${because}`,
      remedy: 'change to pools, because assist cannot choose the node (docs/guide/pools.md)',
    })),
  );

export const ineligibleHostProblems = ({ assigner }: Snapshot): readonly Problem[] =>
  [...assigner.egressIPs.values()].flatMap((egressIP) =>
    ineligibleHostsOf(assigner, egressIP).map(({ address, node, because }) => ({
      kind: INELIGIBLE,
      object: `egressip/${egressIP.name}`,
      egressIPs: [egressIP.name],
      address,
      nodes: [node],
      cause: `${because}, but still has ${address} of ${egressIP.name}`,
      sharedCause: `${because}, but is still in use`,
      remedy: 'correct the node, or see that another one can take the address',
    })),
  );
