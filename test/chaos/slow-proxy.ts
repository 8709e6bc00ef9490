/** A proxy in front of the API server that delays its answers at random. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDryRun } from '../../core/kinds.ts';
import type { ControlPlane } from '../../dev/controlplane/controlplane.ts';

export interface SlowProxy {
  readonly url: string;
  /** How many writes have no answer yet. */
  unanswered(): number;
  stop(): void;
}

export async function slowProxy(plane: ControlPlane, longestMs: number): Promise<SlowProxy> {
  let unanswered = 0;
  const pass = async (asked: IncomingMessage, answer: ServerResponse): Promise<void> => {
    const { method = '', url = '' } = asked;
    const { host: _, connection: __, ...headers } = asked.headers;
    const body = await read(asked);
    const isWrite = method !== 'GET' && !isDryRun({ path: url });
    if (isWrite) unanswered += 1;
    try {
      const options = { method, headers, ca: plane.ca, agent: false };
      const sent = request(`${plane.server}${url}`, options).end(body);
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      const text = await read(response);
      await sleep(Math.random() * longestMs);
      const type = response.headers['content-type'] ?? 'application/json';
      answer.writeHead(response.statusCode ?? 0, { 'content-type': type }).end(text);
    } finally {
      if (isWrite) unanswered -= 1;
    }
  };
  const server = createServer((asked, answer) => {
    void pass(asked, answer).catch(() => answer.destroy());
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    unanswered: () => unanswered,
    stop: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function read(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of message) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}
