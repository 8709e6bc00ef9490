/** The history in the order in which NATS has stored it, for readers that keep their own place. */
import type { Cause } from '../../core/events/event.ts';
import { streamInfo } from './api.ts';
import { type Connection, Unanswered } from './connection.ts';
import { directGet, type Query } from './direct-get.ts';
import { originOf, type Read, readOf } from './history-reader.ts';
import type { Delivered } from './stream-reader.ts';
import { streamName, subjectsOf } from './streams.ts';

export interface Entry {
  /** Its sequence in the history. */
  readonly position: number;
  readonly id: string;
  /** Its place in the stream of its component. */
  readonly origin: Cause | undefined;
  /** Undefined = the message is not a valid event. */
  readonly read: Read | undefined;
}

export interface HistoryState {
  /** It tells this history from one that has replaced it. */
  readonly created: string;
  readonly first: number;
  readonly last: number;
  /** How long it keeps an event; Infinity = only its size limits it. */
  readonly maxAgeMs: number;
  /** The streams that it has not reached for a while. */
  readonly stalled: readonly string[];
}

/** Each call throws a transient error while NATS does not answer, or has no history. */
export interface HistoryPages {
  /** The leader of the stream answers this. */
  state(): Promise<HistoryState>;
  /** Any server answers this, also one that lags. `filter` is a subject without the service. */
  page(position: number, size: number, filter?: string): Promise<readonly Entry[]>;
  /** The position of the first event that was stored since then. */
  positionAt(sinceMs: number): Promise<number | undefined>;
}

/** A stream that is copied sends a heartbeat every second. */
const MAX_SOURCE_SILENCE_NS = 30e9;

export function historyPages(
  connection: Connection,
  prefix: string,
  skip: (why: string) => void,
): HistoryPages {
  const stream = streamName(prefix, 'history');
  const get = async (query: Query, searches: boolean): Promise<readonly Delivered[]> => {
    if (!connection.connected()) throw new Unanswered('not connected to NATS');
    return (await directGet({ connection, stream }, query, searches)).messages;
  };
  const entryOf = (message: Delivered): Entry => ({
    position: message.sequence,
    id: message.delivery.header('ce-id'),
    origin: originOf(message),
    read: readOf(message, { skip })[0],
  });
  return {
    state: () => stateOf(connection, stream),
    async page(seq, batch, filter) {
      const next_by_subj = subjectsOf(prefix, 'history', filter);
      return (await get({ seq, batch, next_by_subj }, filter !== undefined)).map(entryOf);
    },
    async positionAt(sinceMs) {
      const start_time = new Date(sinceMs).toISOString();
      const next_by_subj = subjectsOf(prefix, 'history');
      return (await get({ start_time, batch: 1, next_by_subj }, true))[0]?.sequence;
    },
  };
}

async function stateOf(connection: Connection, stream: string): Promise<HistoryState> {
  const info = await streamInfo(connection, stream);
  if (info === undefined) throw new Unanswered(`there is no stream ${stream}`);
  const { created, config, state, sources = [] } = info;
  return {
    created,
    first: state.first_seq,
    last: state.last_seq,
    maxAgeMs: config.max_age / 1e6 || Infinity,
    stalled: sources.filter(({ active }) => active > MAX_SOURCE_SILENCE_NS).map(({ name }) => name),
  };
}
