/** What the server of the map knows about the past, how it plays it, and what its search finds. */
import assert from 'node:assert/strict';
import { answers } from '../../../cli/ui/answers.ts';
import { Doubts, UNASKED } from '../../../cli/ui/doubts.ts';
import { Live } from '../../../cli/ui/live.ts';
import { replay } from '../../../cli/ui/replay.ts';
import type { BandAnswer, SearchAnswer } from '../../../cli/ui/wire.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { egressIP, node, probe, Scene, seen, START_MS, synced, where } from '../scene.ts';
import { logOf, screenAt } from '../stage.ts';

const dmz = { pool: 'dmz' };

async function serve(scene: Scene) {
  const screen = screenAt(scene.nowMs);
  const options = { settings: { excluded: undefined }, pastMs: 86_400_000 };
  const live = new Live(logOf(scene.events), options, screen);
  await live.load();
  const get = async (path: string, query: Record<string, string>) =>
    JSON.parse((await answers[path]?.(live, new URLSearchParams(query), screen.signal)) ?? '');
  return { live, get, signal: screen.signal };
}

const twoNodes = (): Scene =>
  new Scene()
    .see(synced(), seen(node('worker-1', 1, dmz)), seen(node('worker-2', 2, dmz)))
    .see(egressIP('web', ['203.0.113.100'], where(dmz)))
    .publish()
    .wait(60_000);

describe('the past of the map', () => {
  it('gives no all-clear for a time before the map has asked the components', async () => {
    const { get } = await serve(twoNodes());
    const [at, lose] = [String(START_MS + 30_000), 'node/worker-1'];
    assert.equal((await get('/api/plan', { lose })).safe, true);
    assert.equal((await get('/api/plan', { lose, at })).safe, false);
    assert.equal((await get('/api/map', {})).verdict.fine, true);
    assert.equal((await get('/api/map', { at })).verdict.fine, false);
    assert.equal((await get('/api/headroom', { at }))[0].text, 'if Sluice ran, N+1 ok');
  });

  it('dates a fault from the last good answer, and knows nothing of a long pause', () => {
    const well = { ...UNASKED, warnings: [] };
    const down = { ...UNASKED, warnings: ['publisher is down'] };
    const doubts = new Doubts();
    doubts.add(1_000, well);
    doubts.add(3_000, down);
    doubts.add(5_000, well);
    doubts.add(600_000, well);
    assert.deepEqual(
      [999, 1_000, 1_001, 4_999, 5_000, 300_000, 600_000].map((atMs) => doubts.at(atMs)),
      [UNASKED, well, down, down, well, UNASKED, well],
    );
  });

  it('joins the answers of one outage of Sluice, which has no end while it lasts', () => {
    const doubts = new Doubts();
    doubts.add(1_000, { ...UNASKED, warnings: [] });
    doubts.add(3_000, { ...UNASKED, warnings: ['one'] }, ['assigner']);
    doubts.add(5_000, { ...UNASKED, warnings: ['two'] }, ['assigner', 'publisher']);
    const outage = { fromMs: 1_001, down: ['assigner', 'publisher'] };
    assert.deepEqual(doubts.outages(6_000), [outage]);
    doubts.add(7_000, { ...UNASKED, warnings: [] });
    assert.deepEqual(doubts.outages(8_000), [{ ...outage, untilMs: 7_000 }]);
  });

  it('marks on the band a time in which no watcher was recording', async () => {
    const scene = twoNodes();
    scene.see({ ...synced(), unwatchedSinceMs: scene.nowMs - 40_000 } as Fact).wait(500);
    const band: BandAnswer = await (await serve(scene)).get('/api/band', { length: '600000' });
    const marked = band.spans.filter(({ sluiceDown }) => sluiceDown);
    assert.deepEqual([marked.length, band.last.sluiceDown], [41, undefined]);
  });

  it('refuses a day that does not exist', async () => {
    const { get } = await serve(twoNodes());
    await assert.rejects(get('/api/map', { at: '2026-02-30T10:00:00Z' }), /invalid time/);
  });

  it('is played at its speed during trouble, and skips a quiet time', async () => {
    const scene = twoNodes();
    const failedMs = scene.nowMs;
    scene.see(...[1, 2].map((n) => seen(node(`worker-${n}`, n, dmz, { ready: false }))));
    const { live, signal } = await serve(scene.publish().wait(13_000));
    const stepFrom = async (fromMs: number): Promise<number> => {
      for await (const { atMs, complete } of replay(live, fromMs, 1, signal))
        if (!complete) return atMs - fromMs;
      return 0;
    };
    assert.equal(await stepFrom(failedMs + 1_000), 100);
    assert.ok((await stepFrom(START_MS + 1_000)) > 50_000);
  });

  it('has the own figures of a failure that joins an incident', async () => {
    const scene = twoNodes().see(seen(node('worker-3', 3, dmz)));
    for (const n of [1, 2])
      scene
        .see(seen(node(`worker-${n}`, n, dmz, { ready: false })))
        .publish()
        .wait(10_000);
    const [{ summary, lastSummary }] = (await (await serve(scene)).get('/api/timeline', {}))
      .incidents;
    assert.match(summary, /^2 nodes/);
    assert.match(lastSummary, /^worker-2 was reported NotReady: 1 address moved/);
  });

  it('says how much earlier such a failure may have begun, if no watcher saw it', async () => {
    const scene = twoNodes().see(seen(node('worker-3', 3, dmz)));
    const fail = (n: number) => scene.see(seen(node(`worker-${n}`, n, dmz, { ready: false })));
    fail(1).publish().wait(50_000);
    scene.see({ ...synced(), unwatchedSinceMs: scene.nowMs - 43_000 } as Fact);
    fail(2).publish();
    const [incident] = (await (await serve(scene)).get('/api/timeline', {})).incidents;
    assert.match(incident.lastSummary, /^worker-2 .*\. It may have begun up to 4[34]s earlier$/);
    assert.match(incident.summary, /\. A later part of it may have begun up to 4[34]s earlier$/);
    assert.equal(incident.mayBeOlder, true);
  });
});

describe('the arrival of an address', () => {
  const IP = '203.0.113.100';
  const labels = { ...dmz, 'k8s.ovn.org/egress-assignable': '' };
  const worker = (n: number, more = {}): Fact => seen(node(`worker-${n}`, n, labels, more));
  const on = (...nodes: readonly number[]): Fact => {
    const items = nodes.map((n) => ({ egressIP: IP, node: `worker-${n}` }));
    return egressIP('web', [IP], where(dmz), items);
  };
  const inAssistOnCloud = (): Scene =>
    new Scene()
      .see({ kind: 'PlatformObserved', platform: 'AWS', infrastructureName: '', beside: 'assist' })
      .see(synced(), worker(1), worker(2), worker(3), on(1))
      .wait(60_000);

  it('is a move in assist if the cloud has taken its usual time', async () => {
    const isRestored = async (gapMs: number): Promise<unknown> => {
      const scene = inAssistOnCloud().see(worker(1, { ready: false }), on());
      const { get } = await serve(scene.wait(gapMs).see(on(2)));
      return (await get('/api/map', {})).egressIPs[0].addresses[0].restored;
    };
    assert.deepEqual([await isRestored(10_000), await isRestored(40_000)], [undefined, true]);
  });

  for (const [way, mode] of [
    ['never', 'enforce'],
    ['confirmed', 'shadow'],
  ] as const)
    it(`ends no outage if only the advice had no node: ${way}, ${mode}`, async () => {
      const scene = new Scene()
        .say('publisher', { kind: 'WayReported', way, mode, held: false, builtIn: 'runs' }, '')
        .see(synced('grpc'), worker(1), probe('worker-1', true), on(1))
        .see(probe('worker-1', false))
        .wait(20_000)
        .see(probe('worker-1', true));
      const { get } = await serve(scene);
      assert.doesNotMatch((await get('/api/why', { target: 'web' }))[0].summary, /without a node/);
      assert.equal((await get('/api/map', {})).egressIPs[0].addresses[0].restored, undefined);
    });

  for (const [then, now, isOutage] of [
    ['shadow', 'enforce', false],
    ['enforce', 'shadow', true],
  ] as const)
    it(`is judged by the mode of its time: ${then}, later ${now}`, async () => {
      const way = { kind: 'WayReported', way: 'confirmed', held: false, builtIn: 'off' } as const;
      const scene = new Scene()
        .say('publisher', { ...way, mode: then }, '')
        .see(synced('grpc'), worker(1), probe('worker-1', true), on(1))
        .see(probe('worker-1', false))
        .wait(20_000)
        .see(probe('worker-1', true))
        .wait(60_000)
        .say('publisher', { ...way, mode: now }, '');
      const { get } = await serve(scene);
      const [{ summary }] = await get('/api/why', { target: 'web' });
      const [{ restored = false }] = (await get('/api/map', {})).egressIPs[0].addresses;
      assert.deepEqual([summary.includes('without a node'), restored], [isOutage, isOutage]);
    });

  it('is judged by a later report of the mode if the log has no earlier one', async () => {
    const way = { kind: 'WayReported', way: 'confirmed', held: false, builtIn: 'off' } as const;
    const scene = new Scene()
      .see(synced('grpc'), worker(1), probe('worker-1', true), on(1))
      .see(probe('worker-1', false))
      .wait(20_000)
      .see(probe('worker-1', true))
      .wait(60_000)
      .say('publisher', { ...way, mode: 'shadow' }, '');
    const { get } = await serve(scene);
    assert.equal((await get('/api/map', {})).egressIPs[0].addresses[0].restored, undefined);
  });

  it('is a part of the drain that began while the cloud was moving it to that node', async () => {
    const drained = { drainReason: 'annotation' };
    const scene = inAssistOnCloud().see(worker(1, drained)).see(on()).wait(3_000);
    scene.see(worker(2, drained)).wait(7_000).see(on(2)).wait(500).see(on());
    const { get } = await serve(scene.wait(10_000).see(on(3)));
    const { incidents } = await get('/api/timeline', {});
    assert.deepEqual(
      incidents.map(({ cause }: { cause: string }) => cause),
      ['NodeDrained'],
    );
  });
});

describe('the search of the map', () => {
  const many = Array.from({ length: 20 }, (_, n) => egressIP(`a-web-${n}`, [], where(dmz)));
  const scene = twoNodes().see(
    ...many,
    egressIP('claim.team.web', ['203.0.113.9'], where(dmz)),
    egressIP('zdup', ['203.0.113.9'], where(dmz)),
    egressIP('six', ['2001:DB8:0::1'], where(dmz)),
  );
  const find = async (text: string): Promise<SearchAnswer> =>
    (await serve(scene)).get('/api/search', { text });

  for (const [text, on] of [
    ['web', 'egressip/web'],
    ['eip/web', 'egressip/web'],
    ['a-web-7', 'egressip/a-web-7'],
    ['node/worker-1', 'node/worker-1'],
    ['sluice why node worker-2', 'node/worker-2'],
    ['2001:db8:0:0::0001', 'egressip/six/2001:db8::1'],
    ['203.0.113.100:443', 'egressip/web/203.0.113.100'],
    ['203.0.113.10', 'address/203.0.113.10'],
    ['203.0.113.2', 'node/worker-2'],
    ['sluice why 203.0.113.2', 'address/203.0.113.2'],
    ['sluice why egressip/zdup 203.0.113.9', 'egressip/zdup/203.0.113.9'],
  ] as const)
    it(`finds ${on} first for "${text}"`, async () => {
      assert.equal((await find(text)).found[0]?.on, on);
    });

  it('calls it a guess when the object that is named does not exist', async () => {
    for (const text of ['node/worker', 'sluice why a-web', 'sluice why web 203.0.113.9'])
      assert.equal((await find(text)).isGuess, true, text);
    for (const text of ['worker', 'node/worker-1', 'sluice why web', 'web 203.0.113.100'])
      assert.equal((await find(text)).isGuess, undefined, text);
  });

  it('opens an address after a word that names no EgressIP, and an exact name', async () => {
    const before = ['eip', 'sluice why eip', 'sluice why --direct', 'inet', 'Connection from'];
    for (const text of [...before.map((one) => `${one} 203.0.113.100`), 'sluice why worker-1'])
      assert.equal((await find(text)).isGuess, undefined, text);
    for (const text of ['sluice why wbe 203.0.113.100', 'eip/wbe 203.0.113.100', 'web 203.0.113.9'])
      assert.equal((await find(text)).isGuess, true, text);
  });

  it('counts what it has left out', async () => {
    const { found, more } = await find('a-web');
    assert.deepEqual([found.length, more], [12, 8]);
  });
});
