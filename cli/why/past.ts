/** Reads since when the addresses of an EgressIP have been on their nodes. */
import { AssignmentHistory } from '../../analysis/assignment-history.ts';
import { token } from '../../core/events/subject.ts';
import { type Readable, readToEnd } from '../shared/read.ts';

export async function readAssignments(
  log: Readable,
  egressIPs: Iterable<string>,
  from: 'all' | 'last-per-subject',
  signal: AbortSignal,
): Promise<AssignmentHistory> {
  const history = new AssignmentHistory();
  const ways = { streams: ['publisher'], filter: 'platform.cluster', from } as const;
  for await (const read of readToEnd(log, ways, signal)) history.add(read);
  for (const name of egressIPs) {
    const decisions = { streams: ['assigner'], filter: `egressip.${token(name)}`, from } as const;
    for await (const read of readToEnd(log, decisions, signal)) history.add(read);
  }
  return history;
}
