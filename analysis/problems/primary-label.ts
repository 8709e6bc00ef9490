/** Namespaces that cannot join their routed network. */
import { PRIMARY_UDN } from '../../core/annotations.ts';
import { count } from '../../core/sentences.ts';
import { unpreparedNamespaces } from '../bgp/primary-label.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const NO_PRIMARY_LABEL: Kind = {
  reason: 'NoPrimaryLabel',
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'namespace')} without the routed network`,
  showsRemedy: true,
  isUnsafe: true,
  isPerCause: true,
};

export const primaryLabelProblems = (snapshot: Snapshot): readonly Problem[] =>
  unpreparedNamespaces(snapshot).map(({ name, network, remedy }) => ({
    kind: NO_PRIMARY_LABEL,
    object: `namespace/${name}`,
    cause:
      `namespace ${name} cannot join network ${network}: it lacks the label ${PRIMARY_UDN}, ` +
      'so its pods stay on the default network',
    remedy,
  }));
