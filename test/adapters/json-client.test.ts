/** The client for clouds that speak JSON, against a server on loopback. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type JsonApi, JsonClient } from '../../adapters/cloud/json-client.ts';
import { textOf } from '../../core/json.ts';
import { StaleWriter } from '../../core/ports.ts';

describe('the JSON client of the clouds', () => {
  let server: Server;
  let url: string;
  let serve: RequestListener;
  let client: JsonClient;
  let slept: number[];
  let mayWrite: boolean;

  beforeEach(async () => {
    server = createServer((request, response) => serve(request, response)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    [slept, mayWrite] = [[], true];
    const sleep = async (ms: number) => void slept.push(ms);
    client = new JsonClient({
      clock: { nowMs: () => 0, sleep, yieldToEventLoop: async () => {} },
      origins: [url],
      token: async () => 'secret',
      failureOf: ({ status }, action) => {
        const failureClass = status === 429 ? 'throttled' : 'server';
        return { failureClass, action, code: String(status), message: '' };
      },
      mayWrite: () => mayWrite,
    });
  });

  afterEach(() => {
    server.closeAllConnections();
    server.close();
  });

  const list = (api: JsonApi) => api.pages('list', `${url}/1`, (page) => textOf(page['next']));

  async function codeOfList(signal = new AbortController().signal): Promise<string> {
    const answer = await client.operate(signal, list);
    return 'failure' in answer ? answer.failure.code : `${answer.value.length} pages`;
  }

  it('follows pages with its token, and fails as a whole if one fails', async () => {
    let second = 200;
    serve = (request, response) => {
      assert.equal(request.headers.authorization, 'Bearer secret');
      if (request.url === '/1') response.end(JSON.stringify({ next: `${url}/2` }));
      else response.writeHead(second).end('{}');
    };
    assert.equal(await codeOfList(), '2 pages');
    second = 500;
    assert.equal(await codeOfList(), '500');
  });

  it('follows no link to another host', async () => {
    serve = (_, response) => response.end(JSON.stringify({ next: url.replace('0.1', '0.2') }));
    assert.equal(await codeOfList(), 'ForeignLink');
  });

  for (const body of ['', '<html>proxy</html>', '{"value": [', '[]'])
    it(`does not take "${body}" for an empty list`, async () => {
      serve = (_, response) => response.end(body);
      assert.equal(await codeOfList(), 'UnexpectedReply');
    });

  it('ends a reply that stops half way when its signal aborts', async () => {
    const stop = new AbortController();
    serve = (_, response) => response.write('{', () => stop.abort());
    assert.doesNotMatch(await codeOfList(stop.signal), /pages/);
  });

  it('pauses for as long as the cloud asks', async () => {
    serve = (_, response) => response.writeHead(429, { 'retry-after': '17' }).end();
    await codeOfList();
    await codeOfList();
    assert.deepEqual(slept, [17_000]);
  });

  it('sends no write without the lease', async () => {
    serve = () => assert.fail('a request was sent');
    mayWrite = false;
    const write = (api: JsonApi) => api.call({ action: 'put', method: 'PUT', url, body: {} });
    await assert.rejects(client.operate(new AbortController().signal, write), StaleWriter);
  });
});
