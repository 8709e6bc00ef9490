/** `sluice why node/NAME` for a node that the log knows, but that is deleted or no egress node. */
import type { Snapshot } from '../../analysis/snapshot.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { moment } from '../../core/sentences.ts';
import { paragraphs, sentence, writeBlocks } from '../shared/blocks.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Readable } from '../shared/read.ts';
import { type Terminal } from '../shared/terminal.ts';
import { incidentsOfNode, nodeIncidentBlocks } from './node-incidents.ts';
import type { WhyAsk } from './question.ts';

/** `fact` is the last one on the node. Exit code 1; throws Failure if it shows no incident. */
export async function whyFormerNode(
  log: Readable,
  snapshot: Snapshot,
  fact: StoredEvent,
  { output, all }: Pick<WhyAsk, 'output' | 'all'>,
  terminal: Terminal,
): Promise<number> {
  const { name } = topicOf(fact.event);
  const state =
    fact.event.kind === 'NodeDeleted'
      ? `was deleted at ${moment(fact.atMs, terminal.nowMs())}`
      : 'is no egress node: no EgressIP selects it';
  const text = `${name} ${state}. For its past, see: sluice history node/${name}`;
  if (output === 'json') throw new Failure(exit.notFine, text);
  const found = await incidentsOfNode(log, snapshot, name, terminal);
  if (found.incidents.length === 0) throw new Failure(exit.notFine, text);
  const incidents = nodeIncidentBlocks(found, all, terminal.nowMs());
  writeBlocks(terminal, paragraphs([sentence(text, 'answer')], incidents));
  return exit.notFine;
}
