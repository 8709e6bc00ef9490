/** Settings of nodes that defeat an egress IP. They are warnings, as the host may differ. */
import { count } from '../../core/sentences.ts';
import type { Snapshot } from '../snapshot.ts';
import { type HostWarning, settingWarnings } from '../why/host-settings.ts';
import type { Problem } from './problem.ts';

const problemOf = ({
  reason,
  node,
  addresses,
  egressIPs,
  message,
  advice,
}: HostWarning): Problem => ({
  kind: {
    reason,
    severity: 'warning',
    topic: 'NODES',
    headline: (number) => `${count(number, 'warning')} about the settings of nodes`,
  },
  object: `egressip/${egressIPs[0]}`,
  address: addresses[0] ?? '',
  egressIPs,
  nodes: [node],
  cause: message,
  remedy: advice,
});

export const settingProblems = (snapshot: Snapshot): readonly Problem[] =>
  settingWarnings(snapshot).map(problemOf);
