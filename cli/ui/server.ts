/** The HTTP server of `sluice ui`: the page, JSON, and streams of updates. It only reads. */
import { createServer, type IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex, Writable } from 'node:stream';
import { exit, Failure } from '../shared/failure.ts';
import { answers } from './answers.ts';
import { type Access, cookieFor, refusalOf, securityHeaders } from './gate.ts';
import type { Live } from './live.ts';
import { timeOf } from './query.ts';
import { replay } from './replay.ts';
import { acceptSocket, closeSocket, textFrame } from './socket.ts';
import type { Message, Update } from './wire.ts';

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

const urlOf = ({ headers, url = '/' }: IncomingMessage): URL | null =>
  URL.parse(`http://${headers.host ?? ''}${url}`);

export function serverOf(live: Live, page: Page, access: Access, signal: AbortSignal): Server {
  const files: Readonly<Record<string, readonly [type: string, text: string]>> = {
    '/': ['text/html', page.html],
    '/page.js': ['text/javascript', page.script],
    '/page.css': ['text/css', page.style],
  };
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const url = urlOf(request);
    if (url === null) return refuse(response, 400, 'invalid request');
    const refusal = refusalOf(request, url, access);
    // A person reads the refusal of the page itself.
    if (refusal !== undefined && url.pathname === '/') {
      const next = refusal.status === 401 ? ', and then open this link again' : '';
      return send(response, refusal.status, 'text/plain', refusal.why + next);
    }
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
    if (pathname === '/api/live')
      return stream(live, playOf(searchParams), eventSink(response, searchParams), signal);
    const question = Object.hasOwn(answers, pathname) ? answers[pathname] : undefined;
    if (question === undefined) return refuse(response, 404, 'not found');
    const before = process.cpuUsage();
    const text = await question(live, searchParams, signal).finally(() => {
      // The page spaces its questions by what they cost.
      const { user, system } = process.cpuUsage(before);
      response.setHeader('Sluice-Now', live.nowMs);
      response.setHeader('Server-Timing', `cpu;dur=${Math.ceil((user + system) / 1_000)}`);
    });
    send(response, 200, 'application/json', text);
  };
  const upgrade = async (request: IncomingMessage, socket: Duplex): Promise<void> => {
    const url = urlOf(request);
    const status = url?.pathname === '/api/live' ? refusalOf(request, url, access)?.status : 404;
    if (url === null || status !== undefined)
      return void socket.end(`HTTP/1.1 ${status} Refused\r\n\r\n`, () => socket.destroy());
    const play = playOf(url.searchParams);
    acceptSocket(request, socket);
    return stream(live, play, socketSink(socket, live), signal);
  };
  const serve = (request: IncomingMessage, response: ServerResponse): void => {
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value);
    answer(request, response).catch((error: unknown) => fail(response, error));
  };
  return createServer(serve).on('upgrade', (request, socket) => {
    socket.on('error', () => socket.destroy());
    const isWebSocket = request.headers.upgrade?.toLowerCase() === 'websocket';
    if (isWebSocket) upgrade(request, socket).catch(() => socket.destroy());
    else serve(request, lastResponseOn(request.socket, request));
  });
}

/** Node gives up the socket for any offer of another protocol, such as that of HTTP/2. */
function lastResponseOn(socket: Socket, request: IncomingMessage): ServerResponse {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(socket);
  socket.resume().once('end', () => socket.destroy());
  return response.once('finish', () => socket.destroySoon());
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

/** Where a stream of updates goes. */
interface Sink {
  readonly to: Writable;
  readonly format: (event: Message['event'], update?: Update) => string | Buffer;
  readonly close: () => void;
}

/** Server-sent events, for programs. */
function eventSink(response: ServerResponse, query: URLSearchParams): Sink {
  response.writeHead(200, { 'Content-Type': 'text/event-stream; charset=utf-8' });
  const format: Sink['format'] = (event, update) => {
    if (event === 'update') return `data: ${JSON.stringify(update)}\n\n`;
    const isComment = event === 'heartbeat' && !query.has('heartbeat');
    return isComment ? ':\n\n' : `event: ${event}\ndata: {}\n\n`;
  };
  return { to: response, format, close: () => response.end() };
}

const socketSink = (socket: Duplex, live: Live): Sink => ({
  to: socket,
  format: (event, update) => textFrame(JSON.stringify({ event, nowMs: live.nowMs, update })),
  close: () => closeSocket(socket),
});

/** `fromMs` is undefined for the present. */
const playOf = (query: URLSearchParams) => ({
  fromMs: timeOf(query, 'from'),
  speed: Math.min(Math.max(Number(query.get('speed') ?? 1) || 1, 0.1), MOST_SPEED),
});

/** The present and what changes, or the past, played forward. */
async function stream(
  live: Live,
  { fromMs, speed }: ReturnType<typeof playOf>,
  { to, format, close }: Sink,
  signal: AbortSignal,
): Promise<void> {
  const tell = (event: Message['event'], update?: Update): void => {
    if (to.writableLength > MOST_UNREAD) to.destroy();
    else if (!to.writableEnded) to.write(format(event, update));
  };
  const heartbeat = setInterval(() => tell('heartbeat'), HEARTBEAT_MS);
  const closed = new AbortController();
  const stop =
    fromMs === undefined ? live.listen((update) => tell('update', update)) : () => closed.abort();
  const end = (): void => {
    signal.removeEventListener('abort', end);
    clearInterval(heartbeat);
    stop();
    close();
  };
  to.on('close', end);
  signal.addEventListener('abort', end, { once: true });
  if (fromMs === undefined) return;
  for await (const update of replay(live, fromMs, speed, closed.signal)) tell('update', update);
  tell('present');
  end();
}
