/** EgressIPs that have their nodes, but only addresses of a family that no pod has. */
import { familyOf } from '../../core/address.ts';
import { count } from '../../core/sentences.ts';
import { ofOtherFamily } from '../../services/assigner/headroom/families.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const OTHER_FAMILY: Kind = {
  reason: 'NoPodOfFamily',
  severity: 'warning',
  topic: 'ADDRESSES',
  headline: (number) => `${count(number, 'EgressIP')} that no pod can use`,
};

export const familyProblems = ({ assigner }: Snapshot): readonly Problem[] =>
  ofOtherFamily(assigner).map(({ name, observed }) => {
    const [own, other] = familyOf(observed?.items[0]?.egressIP ?? '') === 6 ? [6, 4] : [4, 6];
    return {
      kind: OTHER_FAMILY,
      object: `egressip/${name}`,
      egressIPs: [name],
      cause: `no pod can use ${name}: the pods have no IPv${own} address`,
      remedy: `give it an IPv${other} address`,
    };
  });
