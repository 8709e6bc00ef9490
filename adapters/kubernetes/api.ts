/** Authorized calls of the Kubernetes API with a time limit; no answer is an answer, too. */
import { parseJson, property, textOf } from '../../core/json.ts';
import { type KubeAnswer, StaleWriter } from '../../core/ports.ts';
import { orAborted, TimeoutError, within } from '../deadline.ts';
import { type Http, type HttpAnswer, type HttpRequest, openHttp } from './http.ts';
import { type Authorization, type ClusterOptions, type Timing, timingOf } from './options.ts';
import { whileReceiving, whileThrottled } from './patience.ts';
import { SlowCalls } from './slow-calls.ts';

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
   * One attempt, unless `isPatient`. A refused token is read again once. @throws StaleWriter
   * when it would change something and this replica may not write (`runtime/lease.ts`).
   */
  call(call: Call, signal: AbortSignal): Promise<KubeAnswer>;
  /** Opens a watch; its body throws when the connection breaks. */
  stream(path: string, signal: AbortSignal): Promise<Stream>;
  /** A connection was silent: where connections are pooled, none of them is used again. */
  reconnect?(): void;
  close(): Promise<void>;
}

/** Connects with the first request. */
export function openApi(options: ClusterOptions): Api {
  const http = openHttp(options);
  const who = options.authorization ?? (async () => undefined);
  const { isPatient = false, interpret } = options;
  const send = callsOver(http, who, timingOf(options), isPatient);
  const once: Api['call'] = interpret ? (call, signal) => send(call, signal).then(interpret) : send;
  return {
    call: isPatient ? (call, signal) => whileThrottled(() => once(call, signal), signal) : once,
    reconnect: http.reconnect,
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

/** Gives up on a pooled connection early, and waits for a slow answer on a new one (ADR 17). */
function callsOver(
  http: Http,
  who: Authorization,
  { answerMs, deadlineMs }: Timing,
  isPatient: boolean,
): Api['call'] {
  const slow = new SlowCalls();
  // A short deadline leaves no time for a second attempt.
  const pooledMs = deadlineMs > 2 * answerMs ? answerMs : deadlineMs;
  let reconnectedMs = Number.NEGATIVE_INFINITY;
  const attempt = async (call: Call, leftMs: number, signal: AbortSignal): Promise<KubeAnswer> => {
    const startMs = performance.now();
    const isSlow = slow.has(call);
    const [send, limitMs] = isSlow ? [http.callAlone, leftMs] : [http.call, pooledMs];
    try {
      const answer = isPatient
        ? await whileReceiving(limitMs, signal, (bounded, onData) =>
            authorized(compressed(send, onData), call, who, bounded),
          )
        : await within(limitMs, signal, (bounded) => authorized(send, call, who, bounded));
      if (performance.now() - startMs > pooledMs) slow.add(call);
      return read(answer);
    } catch (error) {
      if (error instanceof StaleWriter) throw error;
      if (signal.aborted || !(error instanceof TimeoutError)) return noAnswer(error);
      slow.add(call);
      // Calls that fall silent together replace the pool once.
      if (!isSlow && startMs > reconnectedMs) {
        reconnectedMs = performance.now();
        http.reconnect();
      }
      const isRepeated = call.method === 'GET' && limitMs < leftMs;
      return isRepeated ? attempt(call, leftMs - limitMs, signal) : noAnswer(error);
    }
  };
  return (call, signal) => attempt(call, deadlineMs, signal);
}

function compressed(send: Http['call'], onData: () => void): Http['call'] {
  return (request, signal) => {
    const headers = { ...request.headers, 'accept-encoding': 'gzip' };
    return send({ ...request, headers, onData }, signal);
  };
}

/** A request that was refused with 401 was not carried out: repeating it is still one attempt. */
async function authorized<Answer extends { readonly status: number }>(
  send: (request: HttpRequest, signal: AbortSignal) => Promise<Answer>,
  call: Call,
  who: Authorization,
  signal: AbortSignal,
): Promise<Answer> {
  const first = await orAborted(who(false), signal);
  const answer = await send(requestOf(call, first), signal);
  if (answer.status !== 401) return answer;
  const second = await orAborted(who(true), signal);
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
