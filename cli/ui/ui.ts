/** `sluice ui`: serves the page until Ctrl-C. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Answering } from '../shared/components.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Terminal } from '../shared/terminal.ts';
import { Live, type LiveOptions } from './live.ts';
import { serverOf } from './server.ts';

export interface UiAsk extends LiveOptions {
  readonly port: number;
  /** The port was chosen by a person: no other one will do. */
  readonly exactPort: boolean;
  /** False where something else decides who can connect. */
  readonly needsToken: boolean;
  /** Opens the page in a browser; undefined = the person does. */
  readonly open: ((url: string) => void) | undefined;
}

/** Exit code 0 after Ctrl-C. Throws Failure 69 where there is no log, or the port is in use. */
export async function ui(log: Answering, ask: UiAsk, terminal: Terminal): Promise<number> {
  // A screen has the line of progress instead.
  if (log.direct === undefined && terminal.progress === undefined)
    terminal.err('Reading the event log …\n');
  const live = new Live(log, ask, terminal);
  await live.load();
  const secret = (): string => randomBytes(24).toString('base64url');
  const token = ask.needsToken ? secret() : undefined;
  const ticket = secret();
  const access = { token, tickets: new Set([ticket]) };
  const { page } = await import('./gen/page.js');
  const server = serverOf(live, page, access, terminal.signal);
  const port = await listen(server, ask);
  const url = `http://127.0.0.1:${port}/`;
  terminal.out(`${url}${token === undefined ? '' : `?token=${token}`}\n`);
  terminal.err('Open this address in a browser. Ctrl-C ends it.\n');
  ask.open?.(`${url}?token=${ticket}`);
  await live.follow();
  server.closeAllConnections();
  server.close();
  return exit.fine;
}

/** Only programs on this machine can connect. */
async function listen(server: Server, { port, exactPort }: UiAsk): Promise<number> {
  try {
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EADDRINUSE' || exactPort)
      throw new Failure(exit.unavailable, `cannot use port ${port} (${code ?? message})`);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
  }
  return (server.address() as AddressInfo).port;
}
