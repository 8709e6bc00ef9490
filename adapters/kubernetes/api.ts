/** Authorized calls of the Kubernetes API with a time limit; no answer is an answer, too. */
import { parseJson, property, textOf } from '../../core/json.ts';
import { type KubeAnswer, StaleWriter } from '../../core/ports.ts';
import { type HttpAnswer, type HttpRequest, openHttp } from './http.ts';
import { type Authorization, type ClusterOptions, timingOf } from './options.ts';

export interface Call {
  readonly method: HttpRequest['method'];
  readonly path: string;
  readonly contentType?: string;
  readonly body?: unknown;
}

export type Stream =
  | { readonly open: true; readonly body: AsyncIterable<Uint8Array> }
  | { readonly open: false; readonly answer: KubeAnswer };

export interface Api {
  /**
   * One attempt. A token that the server refuses is read again once. @throws StaleWriter when it
   * would change something and this replica may not write (`runtime/lease.ts`).
   */
  call(call: Call, signal: AbortSignal): Promise<KubeAnswer>;
  /** Opens a watch; its body throws when the connection breaks. */
  stream(path: string, signal: AbortSignal): Promise<Stream>;
  close(): Promise<void>;
}

/** Connects with the first request. */
export function openApi(options: ClusterOptions): Api {
  const http = openHttp(options);
  const { deadlineMs } = timingOf(options);
  const who = options.authorization ?? (async () => undefined);
  return {
    call: (call, signal) =>
      within(deadlineMs, signal, async (bounded) => {
        try {
          return read(await authorized(http.call, call, who, bounded));
        } catch (error) {
          if (error instanceof StaleWriter) throw error;
          return noAnswer(bounded.aborted ? bounded.reason : error);
        }
      }),
    stream: async (path, signal) => {
      try {
        const answer = await authorized(http.watch, { method: 'GET', path }, who, signal);
        if ('body' in answer) return { open: true, body: answer.body };
        return { open: false, answer: read(answer) };
      } catch (error) {
        return { open: false, answer: noAnswer(signal.aborted ? signal.reason : error) };
      }
    },
    close: () => http.close(),
  };
}

/** A request that was refused with 401 was not carried out: repeating it is still one attempt. */
async function authorized<Answer extends { readonly status: number }>(
  send: (request: HttpRequest, signal: AbortSignal) => Promise<Answer>,
  call: Call,
  who: Authorization,
  signal: AbortSignal,
): Promise<Answer> {
  const first = await who(false);
  const answer = await send(requestOf(call, first), signal);
  if (answer.status !== 401) return answer;
  const second = await who(true);
  if (second === first) return answer;
  return send(requestOf(call, second), signal);
}

function requestOf(call: Call, authorization: string | undefined): HttpRequest {
  const body = call.body === undefined ? null : JSON.stringify(call.body);
  return {
    method: call.method,
    path: call.path,
    body,
    headers: {
      accept: 'application/json',
      'user-agent': 'sluice',
      ...(body === null ? {} : { 'content-type': call.contentType ?? 'application/json' }),
      ...(authorization === undefined ? {} : { authorization }),
    },
  };
}

const read = ({ status, text, retryAfter }: HttpAnswer): KubeAnswer =>
  answerOf(status, text, retryAfter, Date.now());

/** `nowMs`: the server may name a time instead of a number of seconds. */
export function answerOf(
  status: number,
  body: string,
  retryAfter: string,
  nowMs: number,
): KubeAnswer {
  const json = parseJson(body, Infinity);
  const asked = askedMs(retryAfter, nowMs);
  return {
    status,
    body: json ?? body,
    message:
      status >= 200 && status < 300 ? '' : textOf(property(json, 'message')) || plain(status, body),
    retryAfterMs: asked > 0 ? asked : secondsMs(property(json, 'details', 'retryAfterSeconds')),
  };
}

/** Status 0: the server did not answer. */
export function noAnswer(error: unknown): KubeAnswer {
  return { status: 0, body: undefined, message: sentenceOf(error), retryAfterMs: 0 };
}

/** With its cause: `fetch failed` alone explains nothing. */
export function sentenceOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === '') return sentenceOf(error.errors[0]);
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? `: ${error.cause.message}` : '';
  return `${error.message || error.name}${cause}`;
}

function plain(status: number, body: string): string {
  const line = body.trim().split('\n')[0]?.slice(0, 200) ?? '';
  return line === '' ? `status ${status}` : `status ${status}: ${line}`;
}

/** RFC 9110 10.2.3: seconds, or a date. */
function askedMs(retryAfter: string, nowMs: number): number {
  if (retryAfter === '') return 0;
  if (/^\d+$/.test(retryAfter)) return Number(retryAfter) * 1000;
  const atMs = Date.parse(retryAfter);
  return Number.isNaN(atMs) ? 0 : Math.max(0, atMs - nowMs);
}

function secondsMs(seconds: unknown): number {
  return typeof seconds === 'number' && seconds > 0 ? seconds * 1000 : 0;
}

/** Runs `work` with a signal that aborts when `signal` does, or after `ms`. */
export async function within<T>(
  ms: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const control = new AbortController();
  const stop = (): void => control.abort(signal.reason);
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop, { once: true });
  const late = (): void => control.abort(new Error(`no answer within ${ms} ms`));
  const timer = setTimeout(late, ms);
  try {
    return await work(control.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}
