/** Lets a test decide how far a playback has come. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import type { Message } from '../../../cli/ui/wire.ts';

export interface Player {
  /** Each playback waits before this time. */
  untilMs: number;
}

/** It loads the page anew, because only then are its sockets routed. */
export async function holdPlayback(page: Page, player: Player): Promise<void> {
  await page.routeWebSocket(/from=/, (socket) => {
    let queue = Promise.resolve();
    const pass = async (text: string): Promise<void> => {
      const { event, nowMs, update } = JSON.parse(text) as Message;
      while (!page.isClosed() && (event === 'present' || (update?.atMs ?? 0) >= player.untilMs)) {
        socket.send(JSON.stringify({ event: 'heartbeat', nowMs }));
        await sleep(50);
      }
      socket.send(text);
    };
    const server = socket.connectToServer();
    server.onMessage((text) => void (queue = queue.then(() => pass(String(text)))));
    // The server reaches the present long before the page does.
    server.onClose(() => {});
  });
  await page.reload();
}
