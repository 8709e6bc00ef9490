/** Reads since when the addresses of an EgressIP have been on their nodes. */
import { AssignmentHistory } from '../../analysis/assignment-history.ts';
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { token } from '../../core/events/subject.ts';
import { type Readable, readToEnd } from '../shared/read.ts';

export async function readAssignments(
  log: Readable,
  egressIPs: Iterable<string>,
  from: 'all' | 'last-per-subject',
  signal: AbortSignal,
): Promise<AssignmentHistory> {
  const read = (stream: ServiceName, filter: string): Promise<readonly StoredEvent[]> =>
    Array.fromAsync(readToEnd(log, { streams: [stream], filter, from }, signal));
  const readDecisions = async (): Promise<readonly StoredEvent[]> => {
    const decisions: (readonly StoredEvent[])[] = [];
    for (const name of egressIPs) decisions.push(await read('assigner', `egressip.${token(name)}`));
    return decisions.flat();
  };
  const events = await Promise.all([read('publisher', 'platform.cluster'), readDecisions()]);
  const history = new AssignmentHistory();
  for (const stored of events.flat()) history.add(stored);
  return history;
}
