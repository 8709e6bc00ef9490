/** The part of JetStream's JSON API that the log uses (NATS' ADR-1, ADR-13, ADR-31). */
import { type Connection, Unanswered } from './connection.ts';
import { hedged } from './wait.ts';

/** JetStream refused the request; `errCode` says why. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly code: number;
  readonly errCode: number;

  constructor({ code, err_code, description }: RawError) {
    super(`${description} (${code}/${err_code})`);
    this.code = code;
    this.errCode = err_code;
  }
}

export const notFound = { stream: 10059, message: 10037 } as const;

interface RawError {
  readonly code: number;
  readonly err_code: number;
  readonly description: string;
}

/** A limit of 0 or -1 is none. */
export interface StreamConfig {
  /** In nanoseconds. */
  readonly max_age: number;
  readonly max_bytes: number;
  readonly max_msgs: number;
  readonly retention: string;
  readonly discard: string;
  readonly discard_new_per_subject?: boolean;
  readonly allow_atomic?: boolean;
  readonly allow_direct: boolean;
}

interface StreamInfo {
  readonly config: StreamConfig;
  /** The streams that it copies, each with the nanoseconds since their last contact. */
  readonly sources?: readonly { readonly name: string; readonly active: number }[];
  /** When it was created; distinguishes a stream from a later one of the same name. */
  readonly created: string;
  readonly state: {
    readonly messages: number;
    readonly bytes: number;
    readonly first_seq: number;
    readonly last_seq: number;
  };
  /** Only in a cluster of servers. */
  readonly cluster?: {
    /** '' while there is no majority. */
    readonly leader?: string;
    readonly replicas?: readonly {
      readonly name: string;
      readonly current: boolean;
      readonly offline?: boolean;
    }[];
  };
}

interface StoredMessage {
  readonly sequence: number;
  readonly subject: string;
  readonly data: Uint8Array;
  /** When the server stored it, in milliseconds since 1970. */
  readonly atMs: number;
  header(name: string): string;
}

/** @throws ApiError when JetStream refuses, Unanswered when there is no answer. */
export async function ask<Answer>(
  connection: Connection,
  subject: string,
  body: object,
): Promise<Answer> {
  const { data } = await connection.request(`$JS.API.${subject}`, json(body));
  return answerOf(data);
}

/** The JSON of an answer, of the API or to a published message. */
export function answerOf<Answer>(data: Uint8Array): Answer {
  const answer = JSON.parse(new TextDecoder().decode(data)) as Answer & { error?: RawError };
  if (answer.error) throw new ApiError(answer.error);
  return answer;
}

export function json(body: object): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(body));
}

/** Undefined if there is no such stream. @throws Unanswered while it has no leader. */
export async function streamInfo(
  connection: Connection,
  stream: string,
): Promise<StreamInfo | undefined> {
  const info = await infoOfAnyCopy(connection, stream);
  if (info !== undefined && !isOfLeader(info)) throw new Unanswered(`${stream} has no leader`);
  return info;
}

/** During an election each server answers for its own copy, which may lack the last events. */
export function infoOfAnyCopy(
  connection: Connection,
  stream: string,
): Promise<StreamInfo | undefined> {
  const subject = `STREAM.INFO.${stream}`;
  const get = (): Promise<StreamInfo> => ask<StreamInfo>(connection, subject, {});
  return hedged(() => unless(notFound.stream, get()), connection);
}

/** `replicas` are all servers but the one that answers. */
export function isOfLeader({ cluster }: StreamInfo): boolean {
  const { leader = '', replicas = [] } = cluster ?? {};
  return replicas.every(({ name }) => leader !== '' && name !== leader);
}

/** Undefined if there is no such message or stream. Read from the leader. */
export async function storedMessage(
  connection: Connection,
  stream: string,
  which:
    | { readonly seq: number; readonly next_by_subj?: string }
    | { readonly last_by_subj: string },
): Promise<StoredMessage | undefined> {
  type Answer = {
    message: { seq: number; subject: string; time: string; hdrs?: string; data?: string };
  };
  const get = (): Promise<Answer> => ask<Answer>(connection, `STREAM.MSG.GET.${stream}`, which);
  const found = await hedged(
    () => unless(notFound.message, unless(notFound.stream, get())),
    connection,
  );
  if (!found) return undefined;
  const lines = Buffer.from(found.message.hdrs ?? '', 'base64')
    .toString('latin1')
    .split('\r\n');
  const header = (name: string): string =>
    lines
      .find((line) => line.startsWith(`${name}:`))
      ?.slice(name.length + 1)
      .trim() ?? '';
  const { seq: sequence, subject, time, data = '' } = found.message;
  return { sequence, subject, data: Buffer.from(data, 'base64'), atMs: Date.parse(time), header };
}

/** Whether a later attempt may help: no answer, no leader, overload. */
export function isTransient(error: unknown): boolean {
  if (error instanceof Unanswered) return true;
  return error instanceof ApiError && (error.code >= 500 || error.code === 429);
}

/** The answer; undefined when JetStream refused with `errCode`. */
export async function unless<Answer>(
  errCode: number,
  asked: Promise<Answer>,
): Promise<Answer | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof ApiError && error.errCode === errCode) return undefined;
    throw error;
  }
}
