/** What a watch returns while the Kubernetes API fails. */
import assert from 'node:assert/strict';
import { EventEmitter, on } from 'node:events';
import { mock } from 'node:test';
import { RelistBackoff } from '../../adapters/kubernetes/reflector.ts';
import { object } from './apiserver-double.ts';
import { brief, setting, watching, closeSettings } from './kubernetes-setting.ts';

/** With these pauses, what is not done at once is not done within the time of a test. */
const atOnceOrNever = { backoffMs: 60_000, backoffCapMs: 60_000 };

const SILENCE_MS = 3_600_000;

/** Controls the timer by which a watch notices silence. Node's mock timers lack `refresh`. */
function silenceTimer() {
  const realSetTimeout = setTimeout;
  const timer = new EventEmitter();
  const restarts = on(timer, 'restart');
  let expire = () => {};
  mock.method(globalThis, 'setTimeout', (callback: () => void, ms: number, ...args: []) => {
    const timeout = realSetTimeout(callback, ms, ...args);
    if (ms !== SILENCE_MS) return timeout;
    expire = callback;
    return Object.assign(timeout, { refresh: () => timer.emit('restart') });
  });
  return { untilRestarted: () => restarts.next(), expire: () => expire() };
}

/** The event shows that the watch was open, so the cut cannot count as a refusal. */
async function cutAfterEvent(timing: { steadyMs: number }) {
  const here = await watching(timing);
  here.watch.event('ADDED', object('web', '11'));
  await here.observed;
  void here.next();
  here.watch.cut();
  return here;
}

afterEach(() => mock.restoreAll());

describe('a watch of a failing Kubernetes API', () => {
  afterEach(closeSettings);

  it('lists again when the watch reports an expired version', async () => {
    const here = await watching(atOnceOrNever);
    here.watch.event('ERROR', { kind: 'Status', code: 410, message: 'too old' });
    const list = await here.api.next();
    assert.ok(!list.isWatch);
    assert.equal(list.query.get('resourceVersion'), null);
    list.list('50', [object('web', '40')]);
    assert.deepEqual(brief(await here.observed), ['Listed 1']);
    assert.match(here.troubles[0] ?? '', /410 too old/);
  });

  it('lists again when the watch is refused for an expired version', async () => {
    const here = await watching({ ...atOnceOrNever, steadyMs: 0 });
    here.watch.end();
    (await here.api.next()).refuse(410, 'too old');
    const list = await here.api.next();
    assert.ok(!list.isWatch);
    list.list('50', []);
    assert.deepEqual(brief(await here.observed), ['Listed 0']);
  });

  it('lists again after an outage, in which etcd may have been restored', async () => {
    const here = await watching();
    here.watch.end();
    for (let count = 0; count < 3; count++) (await here.api.next()).refuse(503, 'no backend');
    (await here.api.next()).list('50', []);
    assert.deepEqual(brief(await here.observed), ['Listed 0']);
  });

  it('lists again when the server is behind a quiet watch, and only then', async () => {
    const here = await setting({ doubtMs: 0 });
    const listed = here.next();
    (await here.api.next()).list('10', []);
    await listed;
    const seen = here.next();
    for (const version of ['10', '100', '9']) {
      const both = [await here.api.next(), await here.api.next()];
      const watch = both.find(({ isWatch }) => isWatch)?.open();
      assert.equal(watch?.query.get('resourceVersion'), '10');
      both.find(({ query }) => query.get('limit') === '1')?.list(version, []);
      if (version !== '9') setTimeout(() => watch.end(), 100);
    }
    (await here.api.next()).list('9', [object('web', '8')]);
    assert.deepEqual(brief(await seen), ['Listed 1']);
    assert.match(here.troubles.at(-1) ?? '', /older than version 10: was etcd restored/);
  });

  it('starts the list again when its next page has expired', async () => {
    const here = await setting(atOnceOrNever);
    const seen = here.next();
    (await here.api.next()).list('10', [object('a', '3')], 'page-2');
    (await here.api.next()).refuse(410, 'the continue token is too old');
    const anew = await here.api.next();
    assert.equal(anew.query.get('continue'), null);
    anew.list('20', [object('a', '3'), object('b', '15')]);
    assert.deepEqual(brief(await seen), ['Listed 2']);
  });

  it('waits as long as the server asks', async () => {
    const here = await setting();
    const seen = here.next();
    const refused = await here.api.next();
    const atMs = performance.now();
    refused.refuse(429, 'storage is (re)initializing', { 'retry-after': '1' });
    (await here.api.next()).list('10', []);
    assert.ok(performance.now() - atMs >= 990, `${performance.now() - atMs} ms`);
    assert.deepEqual(brief(await seen), ['Listed 0']);
    assert.match(here.troubles[0] ?? '', /storage is \(re\)initializing/);
  });

  it('backs off when watches end at once', async () => {
    const here = await watching({ backoffMs: 40 });
    let { watch } = here;
    for (const atLeastMs of [20, 40, 80]) {
      const atMs = performance.now();
      watch.end();
      watch = (await here.api.next()).open();
      const waitedMs = performance.now() - atMs;
      assert.ok(waitedMs >= atLeastMs - 2, `${waitedMs} ms rather than ${atLeastMs}`);
    }
  });

  it('resets its back-off after a stable watch', async () => {
    const here = await watching({ ...atOnceOrNever, steadyMs: 0 });
    let { watch, observed } = here;
    // Without the reset, the second list in a row would wait.
    for (const version of ['20', '30']) {
      watch.event('ERROR', { code: 410 });
      (await here.api.next()).list(version, []);
      assert.deepEqual(brief(await observed), ['Listed 0']);
      observed = here.next();
      watch = (await here.api.next()).open();
    }
  });

  it('begins with its shortest pause again after a reset', () => {
    const pace = new RelistBackoff({ backoffMs: 250, backoffCapMs: 60_000 }, () => 0);
    const [first = 0, second, third] = [1, 2, 3].map(() => pace.failed(0));
    pace.steady();
    assert.deepEqual([second, third, pace.failed(0)], [2 * first, 4 * first, first]);
  });

  it('backs off when lists expire at once', async () => {
    const here = await watching({ backoffMs: 100 });
    const { api } = here;
    here.watch.event('ERROR', { code: 410 });
    (await api.next()).list('20', []);
    await here.observed;
    const seen = here.next();
    const atMs = performance.now();
    (await api.next()).open().event('ERROR', { code: 410 });
    (await api.next()).list('30', []);
    assert.ok(performance.now() - atMs >= 49, 'the second list in a row is not made at once');
    assert.deepEqual(brief(await seen), ['Listed 0']);
  });

  it('lists again after an unreadable line', async () => {
    const here = await watching();
    here.watch.write('{"type":"ADDED","object":{"meta\n');
    const list = await here.api.next();
    assert.ok(!list.isWatch);
    list.list('20', [object('web', '11')]);
    assert.deepEqual(brief(await here.observed), ['Listed 1']);
    assert.match(here.troubles[0] ?? '', /returned an unreadable line/);
  });

  it('continues after the last complete line when the connection is cut', async () => {
    const here = await watching();
    here.watch.event('ADDED', object('web', '11'));
    assert.deepEqual(brief(await here.observed), ['Put web 11']);
    const seen = here.next();
    here.watch.write('{"type":"MODIFIED","obj');
    here.watch.cut();
    const again = await here.api.next();
    assert.equal(again.query.get('resourceVersion'), '11');
    again.open().event('MODIFIED', object('web', '12'));
    assert.deepEqual(brief(await seen), ['Put web 12']);
  });

  it('reports the cut of a stable watch only at the version of the last cut', async () => {
    const here = await watching({ steadyMs: 0 });
    let { watch, observed } = here;
    for (const version of ['11', '12']) {
      watch.event('ADDED', object('web', version));
      await observed;
      observed = here.next();
      watch.cut();
      watch = (await here.api.next()).open();
    }
    watch.end();
    watch = (await here.api.next()).open();
    assert.equal(here.troubles.length, 0);
    watch.event('MODIFIED', object('web', '12'));
    await observed;
    void here.next();
    watch.cut();
    await here.api.next();
    assert.equal(here.troubles.length, 1);
    assert.match(here.troubles[0] ?? '', /was cut/);
  });

  it('reports the cut of a young watch, because its pauses grow', async () => {
    const here = await cutAfterEvent({ steadyMs: 60_000 });
    await here.api.next();
    assert.match(here.troubles[0] ?? '', /was cut/);
  });

  it('reports a server that is gone after it has cut the watch', async () => {
    const here = await cutAfterEvent({ steadyMs: 0 });
    (await here.api.next()).refuse(503, 'no backend');
    await here.api.next();
    assert.equal(here.troubles.length, 1);
    assert.match(here.troubles[0] ?? '', /was refused: .*no backend/);
  });

  it('renews an idle watch at once, without a report', async () => {
    const timer = silenceTimer();
    const here = await watching({ ...atOnceOrNever, silenceMs: SILENCE_MS });
    await timer.untilRestarted();
    timer.expire();
    await here.watch.dropped();
    const again = await here.api.next();
    assert.equal(again.query.get('resourceVersion'), '10');
    assert.deepEqual(here.troubles, []);
  });

  it('reports a server that takes the request for a watch and never answers', async () => {
    const timer = silenceTimer();
    const here = await watching({ silenceMs: SILENCE_MS });
    await timer.untilRestarted();
    timer.expire();
    await here.watch.dropped();
    await here.api.next();
    timer.expire();
    await here.api.next();
    assert.match(here.troubles[0] ?? '', /watch .* was refused: no answer within 3600000 ms/);
  });

  it('keeps a watch that only receives bookmarks', async () => {
    const timer = silenceTimer();
    const here = await watching({ silenceMs: SILENCE_MS });
    await timer.untilRestarted();
    for (let version = 11; version < 21; version += 1) {
      here.watch.event('BOOKMARK', { metadata: { resourceVersion: String(version) } });
      await timer.untilRestarted();
    }
    here.watch.event('ADDED', object('web', '30'));
    assert.deepEqual(brief(await here.observed), ['Put web 30']);
    assert.deepEqual(here.troubles, []);
  });
});
