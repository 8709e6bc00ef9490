/** An event as a line for people, and as a record for programs. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { printable, tailLine } from '../../core/sentences.ts';
import { type Paint, paint, type Terminal } from '../shared/terminal.ts';

const colours: Readonly<Record<ServiceName, Paint>> = {
  watcher: paint.cyan,
  assigner: paint.green,
  bgp: paint.magenta,
  'aws-sync': paint.blue,
  publisher: paint.yellow,
};

/** A screen shows the event's number, to which the arrows of other lines point. */
export function lineOf(stored: StoredEvent, terminal: Terminal): string {
  const line = printable(tailLine(stored, { isNumbered: terminal.columns !== undefined }));
  return terminal.colours ? coloured(line, stored) : line;
}

/** For `-o json`. */
export function recordOf(stored: StoredEvent & Pick<Read, 'id'>): object {
  const { id, stream, sequence, atMs, summary, causes, event } = stored;
  const { kind, name } = topicOf(event);
  const time = new Date(atMs).toISOString();
  const object = `${kind}/${name}`;
  return { time, id, stream, sequence, kind: event.kind, object, summary, causes, event };
}

/** The service in colour, the time and the causes dimmed. */
function coloured(line: string, { stream, causes }: StoredEvent): string {
  const at = line.indexOf(stream);
  const arrow = causes.length === 0 ? line.length : line.lastIndexOf('   ← ');
  const end = at + stream.length;
  const causesPart = line.slice(arrow);
  return [
    paint.dim(line.slice(0, at)),
    colours[stream](stream),
    line.slice(end, arrow),
    causesPart === '' ? '' : paint.dim(causesPart),
  ].join('');
}
