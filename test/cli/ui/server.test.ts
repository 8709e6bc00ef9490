/** The server of `sluice ui`: what it answers, to whom, and that it agrees with the commands. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { answers } from '../../../cli/ui/answers.ts';
import { Live } from '../../../cli/ui/live.ts';
import { ui } from '../../../cli/ui/ui.ts';
import type { TimelineAnswer, Update } from '../../../cli/ui/wire.ts';
import { plan } from '../../../cli/plan/plan.ts';
import { why } from '../../../cli/why/why.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { textOf } from '../process.ts';
import { egressIP, node, Scene, seen, START_MS, synced, where } from '../scene.ts';
import { logOf, screenAt } from '../stage.ts';

const settings = { excluded: undefined };
const dmz = { pool: 'dmz' };
const IP = '203.0.113.100';
const failed = node('worker-1', 1, dmz, { ready: false });

const scene = new Scene()
  .see(synced(), ...[1, 2, 3].map((n) => seen(node(`worker-${n}`, n, n < 3 ? dmz : {}))))
  .see(egressIP('web', [IP, '203.0.113.101'], where(dmz)))
  .publish()
  .wait(60_000);
const past = [...scene.events];
const pastMs = scene.nowMs;

/** Events that come while the server runs. */
class Later {
  readonly #events: StoredEvent[] = [];
  #wake = (): void => {};

  add(events: readonly StoredEvent[]): void {
    this.#events.push(...events);
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<StoredEvent> {
    for (;;) {
      yield* this.#events.splice(0);
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }
}

describe('the server of sluice ui', () => {
  const stop = new AbortController();
  const later = new Later();
  const screen = screenAt(pastMs, { signal: stop.signal });
  let url: URL;
  let token = '';

  const get = async (
    path: string,
    headers: Record<string, string> = {},
    method = 'GET',
  ): Promise<IncomingMessage> => {
    const sent = request(new URL(path, url), { method, headers });
    sent.end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return response;
  };
  const json = async (path: string, status = 200): Promise<unknown> => {
    const response = await get(path, { authorization: `Bearer ${token}` });
    const text = await textOf(response);
    assert.equal(response.statusCode, status, text);
    return JSON.parse(text) as unknown;
  };

  before(async () => {
    const ask = { settings, pastMs: 86_400_000, port: 0, exactPort: true, needsToken: true };
    void ui(logOf(past, later), { ...ask, open: undefined }, screen);
    while (!screen.text().includes('token=')) await new Promise((done) => setTimeout(done, 10));
    url = new URL(/http:\S+/.exec(screen.text())?.[0] ?? '');
    token = url.searchParams.get('token') ?? '';
  });
  after(() => {
    stop.abort();
    later.add(past.slice(0, 1));
  });

  it('listens on loopback only, and gives the page to the person who has the token', async () => {
    assert.equal(url.hostname, '127.0.0.1');
    const first = await get(`/?token=${token}`);
    assert.equal(first.statusCode, 303);
    assert.equal(first.headers.location, '/');
    const [cookie = ''] = first.headers['set-cookie'] ?? [];
    assert.match(cookie, /HttpOnly; SameSite=Lax/);
    const page = await get('/', { cookie: cookie.split(';')[0] ?? '' });
    assert.equal(page.statusCode, 200);
    const policy = String(page.headers['content-security-policy']);
    assert.match(policy, /default-src 'none'/);
    assert.doesNotMatch(policy, /unsafe|https?:/);
    assert.match(await textOf(page), /<script type="module" src="\/page.js">/);
  });

  it('refuses everybody else', async () => {
    const authorization = `Bearer ${token}`;
    const statusOf = async (...ask: Parameters<typeof get>): Promise<number | undefined> => {
      const response = await get(...ask);
      const text = await textOf(response);
      if (ask[0].startsWith('/api/')) assert.match(JSON.parse(text).error, /\w/);
      return response.statusCode;
    };
    assert.equal(await statusOf('/api/map'), 401, 'no token');
    assert.equal(await statusOf('/api/map', { authorization: 'Bearer wrong' }), 401);
    assert.equal(await statusOf('/?token=wrong'), 401);
    const rebound = { authorization, host: 'attacker.example' };
    assert.equal(await statusOf('/api/map', rebound), 403, 'DNS rebinding');
    const other = { authorization, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' };
    assert.equal(await statusOf('/api/map', other), 403, 'another site');
    assert.equal(await statusOf('/api/map', { authorization }, 'POST'), 405);
    assert.equal(await statusOf('/api/../package.json', { authorization }), 404);
  });

  it('opens a WebSocket only for its own page', async () => {
    const statusOf = (headers: Record<string, string>): Promise<number | undefined> => {
      const upgrade = { connection: 'Upgrade', upgrade: 'websocket', 'sec-websocket-key': 'a' };
      const sent = request(new URL('/api/live', url), {
        headers: { ...upgrade, ...headers },
      }).end();
      return new Promise((resolve) => {
        for (const event of ['upgrade', 'response'])
          sent.on(event, (response: IncomingMessage) => {
            resolve(response.statusCode);
            response.socket.destroy();
          });
      });
    };
    const authorization = `Bearer ${token}`;
    assert.equal(await statusOf({ authorization, origin: url.origin }), 101);
    assert.equal(await statusOf({ origin: url.origin }), 401);
    assert.equal(await statusOf({ authorization, origin: 'https://other.example' }), 403);
  });

  it('adds the sentences of the text for a program that asks for them', async () => {
    const answer = (await json('/api/why?target=node/worker-1&sentences')) as {
      sentences: string[];
    };
    assert.match(answer.sentences[0] ?? '', /^worker-1 works and has 1 address/);
  });

  it('gives each address only its own sentences', async () => {
    const [first] = (await json('/api/why?target=web&sentences')) as { sentences: string[] }[];
    const heads = first?.sentences.filter((text) => /^\S+ of web is on/.test(text));
    assert.deepEqual(
      heads?.map((text) => text.split(' ')[0]),
      [IP],
    );
  });

  it('answers a client that offers HTTP/2 as any other', async () => {
    const headers = { authorization: `Bearer ${token}`, connection: 'Upgrade', upgrade: 'h2c' };
    const map = await get('/api/map', headers);
    assert.deepEqual([map.statusCode, map.headers['cache-control']], [200, 'no-store']);
    assert.deepEqual(JSON.parse(await textOf(map)), await json('/api/map'));
    const live = await get('/api/live', headers);
    assert.match(String((await once(live, 'data'))[0]), /^data: /);
    live.destroy();
  });

  it('answers why and plan as the commands do', async () => {
    const command = screenAt(pastMs);
    const about = { target: 'web', address: IP, output: 'json', all: false, settings } as const;
    await why(logOf(past), about, command);
    assert.deepEqual(await json(`/api/why?target=web&address=${IP}`), JSON.parse(command.text()));
    const planned = screenAt(pastMs);
    const changes = { lose: ['node/worker-1'], label: ['node/worker-3', 'pool=dmz'] };
    const rest = { unlabel: [], delete: [], files: [], output: 'json', settings } as const;
    await plan(logOf(past), { ...changes, ...rest }, planned);
    const query = 'lose=node/worker-1&label=node/worker-3+pool%3Ddmz';
    assert.deepEqual(await json(`/api/plan?${query}`), JSON.parse(planned.text()));
  });

  it('explains what is wrong with a question', async () => {
    const unknown = (await json('/api/why?target=wbe', 404)) as { error: string };
    assert.match(unknown.error, /Did you mean "web"\?/);
    await json('/api/plan?lose=node/none', 400);
    await json('/api/map?at=yesterday', 400);
  });

  it('sends the map, then each change, and plays the past', async () => {
    const response = await get('/api/live', { authorization: `Bearer ${token}` });
    const updates = updatesOf(response);
    const { value: first } = await updates.next();
    assert.ok(first?.complete && first.live);
    assert.equal(first.nodes?.length, 3);
    assert.deepEqual(first.components?.warnings, []);
    later.add(scene.see(seen(failed)).events.slice(past.length));
    const { value: change } = await updates.next();
    assert.equal(change?.complete, false);
    assert.deepEqual(
      change?.nodes?.map(({ condition }) => condition),
      ['not ready'],
    );
    const [web] = change?.egressIPs ?? [];
    assert.ok(
      web?.addresses.some(({ node: host, reason }) => host === '' && /another/.test(reason)),
    );
    response.destroy();

    const from = await get(`/api/live?from=${START_MS - 1}&speed=3600`, {
      authorization: `Bearer ${token}`,
    });
    const all: Update[] = [];
    for await (const update of updatesOf(from)) all.push(update);
    assert.deepEqual([all[0]?.complete, all[0]?.nodes], [true, undefined]);
    assert.ok(all.some(({ egressIPs = [] }) => egressIPs.length > 0));
  });

  it('shows the map of any time, and what happened until then', async () => {
    const before = (await json(`/api/map?at=${pastMs - 1}`)) as Update;
    assert.ok(before.nodes?.every(({ condition }) => condition === 'available'));
    const { spans, events } = (await json(
      `/api/timeline?from=${START_MS - 1_000}&to=${pastMs}`,
    )) as TimelineAnswer;
    assert.equal(spans.length, 600);
    assert.deepEqual([spans[0]?.nodesDown, spans.at(-1)?.nodesDown], [0, 1]);
    assert.deepEqual([events[0]?.object, events[0]?.effect], ['node/worker-1', 'worse']);
  });
});

describe('the incidents and plans of sluice ui', () => {
  const ask = async (log: Scene, path: string, query = '', more = {}, pastMs = 86_400_000) => {
    const screen = screenAt(log.nowMs);
    const live = new Live({ ...logOf(log.events), ...more }, { settings, pastMs }, screen);
    await live.load();
    return JSON.parse(
      (await answers[path]?.(live, new URLSearchParams(query), screen.signal)) ?? '',
    );
  };
  /** worker-1 has 220 addresses when it fails, and worker-2 takes them. */
  const failover = new Scene()
    .see(synced(), seen(node('worker-1', 1, dmz)))
    .see(
      ...Array.from({ length: 220 }, (_, n) =>
        egressIP(`web-${n}`, [`203.0.113.${n + 10}`], where(dmz)),
      ),
    )
    .publish()
    .see(seen(node('worker-2', 2, dmz)))
    .wait(120_000)
    .see(seen(failed))
    .publish()
    .wait(60_000);

  it('are one for a node that fails, with a limited list that counts the rest', async () => {
    const { incidents, incidentsSinceMs } = await ask(failover, '/api/timeline');
    assert.equal(incidents.length, 1);
    const [{ addresses, moreAddresses }] = incidents;
    assert.deepEqual([addresses.length, moreAddresses], [100, 120]);
    assert.deepEqual([addresses[0].from, addresses[0].to], ['worker-1', 'worker-2']);
    assert.equal(incidentsSinceMs, START_MS);
  });

  it('are those of one node, if it is named', async () => {
    assert.equal((await ask(failover, '/api/timeline', 'node=worker-1')).incidents.length, 1);
    assert.deepEqual((await ask(failover, '/api/timeline', 'node=worker-2')).incidents, []);
  });

  it('do not push the own events of a node out of its history', async () => {
    const events: { object: string }[] = await ask(
      failover,
      '/api/history',
      'object=node/worker-1',
    );
    assert.equal(events.length, 200);
    assert.equal(events.filter(({ object }) => object === 'node/worker-1').length, 2);
  });

  it('share the doubts of the commands: a plan is not safe while the watcher is down', async () => {
    const query = 'lose=node/worker-1';
    assert.equal((await ask(failover, '/api/plan', query)).safe, true);
    const all = await logOf(failover.events).servicesNow(new AbortController().signal);
    const servicesNow = async () =>
      all.map((one) => (one.service === 'watcher' ? { ...one, copies: [] } : one));
    const { safe, warnings } = await ask(failover, '/api/plan', query, { servicesNow });
    assert.equal(safe, false);
    assert.match(warnings[0], /^watcher is down/);
  });

  it('are unknown before the log, before --past, and without a log', async () => {
    const early = await ask(failover, '/api/timeline', `to=${START_MS - 1}`);
    assert.equal(early.incidentsSinceMs, undefined);
    const brief = await ask(failover, '/api/timeline', '', {}, 1_000);
    assert.deepEqual([brief.incidents, brief.incidentsSinceMs], [[], failover.nowMs - 1_000]);
    const direct = { warnings: [], unconfirmed: '', note: 'read once' };
    assert.equal(
      (await ask(failover, '/api/timeline', '', { direct })).incidentsSinceMs,
      undefined,
    );
  });
});

async function* updatesOf(response: IncomingMessage): AsyncGenerator<Update, undefined> {
  let rest = '';
  for await (const part of response) {
    const texts = (rest + String(part)).split('\n\n');
    rest = texts.pop() ?? '';
    for (const text of texts)
      if (text.startsWith('data: ')) yield JSON.parse(text.slice(6)) as Update;
  }
  return undefined;
}
