/** A proxy for `sluice ui` that lets a test decide how far a playback has come. */
import { once } from 'node:events';
import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Player {
  /** With the token. */
  readonly url: string;
  /** Each playback waits before this time. */
  untilMs: number;
  stop(): void;
}

export async function openPlayer(target: string): Promise<Player> {
  const play = async (from: IncomingMessage, to: ServerResponse): Promise<void> => {
    for await (const line of createInterface({ input: from })) {
      const atMs = Number(/^data: \{"atMs":([\d.]+)/.exec(line)?.[1] ?? 0);
      while (!to.destroyed && (atMs >= player.untilMs || line === 'event: present')) {
        to.write('event: heartbeat\ndata: {}\n\n');
        await sleep(50);
      }
      to.write(`${line}\n`);
    }
  };
  const server = createServer(({ url = '/', headers }, response) => {
    const request = get(new URL(url, target), { headers }, (answer) => {
      response.writeHead(answer.statusCode ?? 500, answer.headers);
      if (/^\/api\/live.*from=/.test(url)) play(answer, response).catch(() => response.destroy());
      else answer.pipe(response);
    });
    request.on('error', () => response.destroy());
    response.on('close', () => request.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(target);
  url.port = String((server.address() as AddressInfo).port);
  const stop = (): void => server.close().closeAllConnections();
  const player: Player = { url: url.href, untilMs: 0, stop };
  return player;
}
