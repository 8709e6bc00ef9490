/** Serves an emulated cloud that speaks JSON, over HTTPS on the loopback address. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { parseJson } from '../../core/json.ts';
import { loopbackCertificate } from './frrk8s/webhook.ts';

export interface Request {
  readonly method: string;
  readonly url: string;
  readonly headers?: Readonly<Record<string, unknown>>;
  readonly body?: unknown;
}

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

export interface Machine {
  readonly providerID: string;
  readonly address: string;
  readonly zone: string;
}

export const ok = (body: unknown, status = 200, headers = {}): Reply => ({ status, headers, body });

/** Writes its CA to `caFile`. Logins send a form instead of JSON. */
export async function serveHttps(
  caFile: string,
  serve: (request: Request, form: URLSearchParams) => Reply,
): Promise<{ readonly origin: string; close(): Promise<void> }> {
  const { ca, ...pair } = loopbackCertificate();
  writeFileSync(caFile, ca);
  const server = createServer(pair, (request, response) => {
    const answer = (sent: string): void => {
      const { method = 'GET', headers } = request;
      const url = `https://${headers.host}${request.url}`;
      const reply = serve(
        { method, url, headers, body: parseJson(sent) },
        new URLSearchParams(sent),
      );
      response.writeHead(reply.status, { 'content-type': 'application/json', ...reply.headers });
      response.end(JSON.stringify(reply.body));
    };
    void text(request).then(answer, () => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = async (): Promise<void> => {
    server.close().closeAllConnections();
    await once(server, 'close');
  };
  return { origin: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}
