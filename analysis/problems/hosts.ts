/** Addresses whose status is as decided, although the cloud or the node speaks against it. */
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import type { Reading } from '../../core/events/decision.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import { BUILT_IN, count } from '../../core/sentences.ts';
import { MOVE_MS } from '../../services/assigner/assist/arrivals.ts';
import { ineligibleHostsOf, outsideSelectorOf } from '../../services/assigner/headroom/standing.ts';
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

const OUTSIDE_POOL: Kind = {
  reason: 'OutsidePool',
  severity: 'problem',
  topic: 'SELECTORS',
  headline: (number) => `${count(number, 'address', 'addresses')} outside the selected nodes`,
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

/** After a change of the EgressIP or of its node's labels, an address has time to leave. */
export const outsidePoolProblems = ({ assigner }: Snapshot, nowMs: number): readonly Problem[] =>
  [...assigner.egressIPs.values()].flatMap((egressIP) => {
    const isIgnored =
      assigner.reading === 'ignored' || egressIP.observed?.selectorSource !== undefined;
    const staying = outsideSelectorOf(assigner, egressIP).filter(({ node }) => {
      // No move is to be awaited for a selector that the built-in controller does not read.
      if (isIgnored) return true;
      const labelledMs = assigner.nodes.get(node)?.label.changedMs ?? 0;
      return Math.max(labelledMs, egressIP.observedMs) + MOVE_MS <= nowMs;
    });
    return staying.map(({ address, because }) => ({
      kind: OUTSIDE_POOL,
      object: `egressip/${egressIP.name}`,
      egressIPs: [egressIP.name],
      address,
      cause: `${address} of ${egressIP.name} is outside its pool: ${because}`,
      sharedCause: `outside the pool: ${because}`,
      remedy: remedyOutside(assigner.reading, egressIP.observed),
    }));
  });

function remedyOutside(reading: Reading | undefined, egressIP: EgressIP | undefined): string {
  const { selectorSource, claim } = egressIP ?? {};
  const toPools = 'change to the way pools (docs/install/change-to-assist.md#the-way-back)';
  if (selectorSource === 'hidden')
    return `restore the CRD, or set the annotation ${EGRESS_NODE_SELECTOR} and ${toPools}`;
  if (reading !== 'obeyed') return `give up the selector, which has no effect here, or ${toPools}`;
  if (selectorSource === 'annotation' && claim === undefined)
    return 'move the pool into spec.egressNodeSelector (docs/install/change-to-assist.md)';
  return `if ${BUILT_IN} was downgraded below 1.5, upgrade it again, or ${toPools}`;
}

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
