/** The HTTP server of `sluice ui`: the page, JSON, and server-sent events. It only reads. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { exit, Failure } from '../shared/failure.ts';
import { answers } from './answers.ts';
import { type Access, cookieFor, refusalOf, securityHeaders } from './gate.ts';
import type { Live } from './live.ts';
import { timeOf } from './query.ts';
import { replay } from './replay.ts';
import type { Update } from './wire.ts';

export interface Page {
  readonly html: string;
  readonly script: string;
  readonly style: string;
}

/** Proxies close connections on which nothing comes, and the page counts them as dead. */
const HEARTBEAT_MS = 3_000;
/** A reader that lags behind by this much is disconnected, and starts again. */
const MOST_UNREAD = 64 * 1024 * 1024;
const MOST_SPEED = 3_600;

export function serverOf(live: Live, page: Page, access: Access, signal: AbortSignal): Server {
  const files: Readonly<Record<string, readonly [type: string, text: string]>> = {
    '/': ['text/html', page.html],
    '/page.js': ['text/javascript', page.script],
    '/page.css': ['text/css', page.style],
  };
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const url = URL.parse(`http://${request.headers.host ?? ''}${request.url ?? '/'}`);
    if (url === null) return refuse(response, 400, 'invalid request');
    const refusal = refusalOf(request, url, access);
    // A person reads the refusal of the page itself.
    if (refusal !== undefined && url.pathname === '/')
      return send(response, refusal.status, 'text/plain', refusal.why);
    if (refusal !== undefined) return refuse(response, refusal.status, refusal.why);
    const cookie = cookieFor(url, access);
    if (cookie !== undefined) {
      response.setHeader('Set-Cookie', cookie).setHeader('Location', '/');
      return send(response, 303, 'text/plain', '');
    }
    const { pathname, searchParams } = url;
    // Browsers ask for it by themselves.
    if (pathname === '/favicon.ico') return void response.writeHead(204).end();
    const file = Object.hasOwn(files, pathname) ? files[pathname] : undefined;
    if (file !== undefined) return send(response, 200, ...file);
    if (pathname === '/api/live') return stream(live, searchParams, response, signal);
    const question = Object.hasOwn(answers, pathname) ? answers[pathname] : undefined;
    if (question === undefined) return refuse(response, 404, 'not found');
    const before = process.cpuUsage();
    const text = await question(live, searchParams, signal).finally(() => {
      // The page spaces its questions by what they cost.
      const { user, system } = process.cpuUsage(before);
      response.setHeader('Server-Timing', `cpu;dur=${Math.ceil((user + system) / 1_000)}`);
    });
    send(response, 200, 'application/json', text);
  };
  return createServer((request, response) => {
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value);
    answer(request, response).catch((error: unknown) => fail(response, error));
  });
}

function send(response: ServerResponse, status: number, type: string, text: string): void {
  response.writeHead(status, { 'Content-Type': `${type}; charset=utf-8` });
  response.end(text);
}

const refuse = (response: ServerResponse, status: number, error: string): void =>
  send(response, status, 'application/json', JSON.stringify({ error }));

const statuses: Readonly<Record<number, number>> = {
  [exit.usage]: 400,
  [exit.notFine]: 404,
  [exit.unavailable]: 503,
};

function fail(response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy();
  const status = error instanceof Failure ? (statuses[error.exitCode] ?? 500) : 500;
  const message = error instanceof Error ? error.message : String(error);
  refuse(response, status, error instanceof Failure ? message : `sluice ui has a bug: ${message}`);
}

/** The present and what changes, or with `from` the past, played forward. */
function stream(
  live: Live,
  query: URLSearchParams,
  response: ServerResponse,
  signal: AbortSignal,
): void {
  const fromMs = timeOf(query, 'from');
  const speed = Math.min(Math.max(Number(query.get('speed') ?? 1) || 1, 0.1), MOST_SPEED);
  response.writeHead(200, { 'Content-Type': 'text/event-stream; charset=utf-8' });
  const tell = (update: Update): void => {
    if (response.writableLength > MOST_UNREAD) response.destroy();
    else response.write(`data: ${JSON.stringify(update)}\n\n`);
  };
  // An EventSource passes no comment on to its page.
  const beat = query.has('heartbeat') ? 'event: heartbeat\ndata: {}\n\n' : ':\n\n';
  const heartbeat = setInterval(() => response.write(beat), HEARTBEAT_MS);
  const closed = new AbortController();
  const stop = fromMs === undefined ? live.listen(tell) : () => closed.abort();
  const end = (): void => {
    signal.removeEventListener('abort', end);
    clearInterval(heartbeat);
    stop();
    response.end();
  };
  response.on('close', end);
  signal.addEventListener('abort', end, { once: true });
  if (fromMs === undefined) return;
  const updates = replay(live, fromMs, speed, AbortSignal.any([signal, closed.signal]));
  play(updates, tell, response).catch((error: unknown) => fail(response, error));
}

/** At the end it says so: the page continues with the present. */
async function play(
  updates: AsyncIterable<Update>,
  tell: (update: Update) => void,
  response: ServerResponse,
): Promise<void> {
  for await (const update of updates) tell(update);
  response.end('event: present\ndata: {}\n\n');
}
