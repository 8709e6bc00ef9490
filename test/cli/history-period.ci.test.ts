/** `history ADDRESS` for an auditor: who had it in a period, by the real watcher's facts. */
import assert from 'node:assert/strict';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import type { KubeObject } from '../../core/ports.ts';
import { ObjectCache } from '../../services/watcher/objects/cache.ts';
import { namespaceLabelsKind } from '../../services/watcher/objects/kinds.ts';
import { range } from '../bench/measure.ts';
import { egressIP, synced, where } from '../facts.ts';
import { ask } from './direct/ask.ts';
import { askFiles, plain } from './shipped.ts';
import { logOf } from './stage.ts';

const ADDRESS = '203.0.113.10';
const timeOf = (minute: number): string => new Date(Date.UTC(2026, 2, 1, 9, minute)).toISOString();

/** Each label has its value, and the client that has set it. */
function namespace(name: string, set: Record<string, readonly [string, string]>): KubeObject {
  const entries = Object.entries(set);
  const labels = Object.fromEntries(entries.map(([key, [value]]) => [key, value]));
  const managedFields = entries.map(([key, [, manager]]) => ({
    manager,
    fieldsV1: { 'f:metadata': { 'f:labels': { [`f:${key}`]: {} } } },
  }));
  const metadata = { name, uid: name, resourceVersion: '1', labels, managedFields };
  return { metadata };
}

const on = (node: string, more = {}): Fact =>
  egressIP('trusted', [ADDRESS], {
    items: node === '' ? [] : [{ egressIP: ADDRESS, node }],
    namespaceSelector: where({ zone: 'pci' }),
    ...more,
  });

function past(): readonly StoredEvent[] {
  const cache = new ObjectCache(namespaceLabelsKind);
  cache.replace([]);
  const events: StoredEvent[] = [];
  const reported = new Map<string, Fact>();
  const see = (minute: number, event: Fact, summary = 'seen'): void => {
    const place = { stream: 'watcher', sequence: events.length + 1 } as const;
    events.push({ ...place, atMs: Date.parse(timeOf(minute)), causes: [], summary, event });
  };
  const label = (minute: number, ...[name, set]: Parameters<typeof namespace>): void => {
    cache.upsert(namespace(name, set));
    const { event, summary } = cache.change(name, reported.get(name)) ?? assert.fail('no change');
    reported.set(name, event);
    see(minute, event, summary);
  };
  see(0, synced());
  label(0, 'pay', { zone: ['pci', 'argocd'] });
  label(0, 'dev', {});
  see(0, { kind: 'NamespaceListObserved', listed: true, tooComplex: false });
  see(1, on('worker-1'));
  label(10, 'dev', { app: ['a', 'helm'], zone: ['pci', 'kubectl-label'] });
  label(12, 'dev', { app: ['b', 'flux'], zone: ['pci', 'kubectl-label'] });
  label(13, 'dev', { app: ['b', 'flux'] });
  see(20, on('worker-2'));
  see(30, on(''));
  label(32, 'idle', { zone: ['pci', 'helm'] });
  label(33, 'idle', {});
  see(35, on('worker-2', { podSelector: where({ app: 'api' }) }));
  label(50, 'dev', { app: ['c', 'flux'] });
  return events;
}

const events = past();
const history = (words: string) =>
  ask(['history', ...words.split(' ')], { log: logOf(events), nowMs: Date.parse(timeOf(59)) });
const between = (from: number, until: number): string =>
  `--since ${timeOf(from)} --until ${timeOf(until)}`;
const stay = (name: string, client: string, from: number, until?: number) => ({
  namespace: name,
  egressIP: 'trusted',
  from: timeOf(from),
  ...(until !== undefined && { until: timeOf(until) }),
  labelledBy: [client],
});

async function answerTo(words: string) {
  const { out } = await history(`${ADDRESS} -o json ${words}`.trim());
  return JSON.parse(out) as {
    owners: { node: string; namespaces: string[] }[];
    served: object[];
    events: { time: string }[];
  };
}

describe('the history of an address, for a period', () => {
  it('says when each namespace had it, and which client labelled it', async () => {
    assert.deepEqual((await answerTo('')).served, [
      stay('pay', 'argocd', 1, 30),
      stay('dev', 'kubectl-label', 10, 13),
      stay('pay', 'argocd', 35),
    ]);
    const { out } = await history(ADDRESS);
    assert.match(out, /^dev +trusted +2026-03-01 09:10:00 +2026-03-01 09:13:00 +kubectl-label$/m);
    assert.match(out, /now +trusted +worker-2 +namespace pay \(pods: app=api\)$/m);
  });

  it('names no namespace that had it only before or after', async () => {
    for (const words of [between(13, 20), between(2, 10), `--until ${timeOf(10)}`]) {
      const { owners } = await answerTo(words);
      assert.partialDeepStrictEqual(owners, [{ node: 'worker-1' }], words);
      assert.deepEqual(
        owners.map(({ namespaces }) => namespaces),
        [['pay']],
        words,
      );
      assert.doesNotMatch((await history(`${ADDRESS} ${words}`)).out, /dev/);
    }
  });

  it('cuts the times and the events to the period', async () => {
    const answer = await answerTo(between(11, 25));
    assert.deepEqual(answer.served, [
      stay('dev', 'kubectl-label', 11, 13),
      stay('pay', 'argocd', 11, 25),
    ]);
    assert.deepEqual(
      answer.events.map(({ time }) => time),
      [timeOf(20)],
    );
  });

  it('is the same from the shipped log', async () => {
    const shipped = await ask(['tail', '--no-follow', '-o', 'json'], { log: logOf(events) });
    const lines = plain(shipped.out.trimEnd().split('\n'));
    const { out, err } = await askFiles(`${ADDRESS} -o json ${between(11, 25)}`, lines);
    assert.deepEqual([JSON.parse(out).served, err], [(await answerTo(between(11, 25))).served, '']);
  });

  it('has the newest times if there are too many, and says since when', async () => {
    const names = range(1_000).map((index) => `n${index}`);
    const first: readonly Fact[] = [
      synced(),
      ...names.map((name): Fact => {
        const labels = { zone: 'pci' };
        return { kind: 'NamespaceLabelsObserved', namespace: { name, uid: name, labels } };
      }),
      { kind: 'NamespaceListObserved', listed: true, tooComplex: false },
    ];
    const afterMoves = (other: string) => {
      const moves = range(204).map((index) => on(index % 2 === 0 ? 'worker-1' : other));
      const all = [...first, ...moves].map((event, index): StoredEvent => {
        const atMs = Date.parse(timeOf(Math.max(0, index + 1 - first.length)));
        return { stream: 'watcher', sequence: index + 1, atMs, causes: [], summary: '', event };
      });
      const given = { log: logOf(all), nowMs: Date.parse(timeOf(300)) };
      return ask(['history', ADDRESS, '-o', 'json'], given);
    };
    const { out, err } = await afterMoves('');
    const { owners, served, servedSince } = JSON.parse(out);
    assert.deepEqual([owners.length, served.length], [204, 100_000]);
    assert.deepEqual([servedSince, served[0].from], [timeOf(4), timeOf(5)]);
    assert.ok(err.includes(`--until ${timeOf(4)}`), err);
    const unbroken = await afterMoves('worker-2');
    assert.deepEqual([JSON.parse(unbroken.out).served.length, unbroken.err], [1_000, '']);
  });

  it('ends the events of a namespace too', async () => {
    const { out } = await history(`namespace/dev ${between(10, 12)}`);
    assert.match(out, /^2026-03-01\n09:10:00.000 .*zone=pci.*\n$/);
  });

  it('has no end if that is now or in the future', async () => {
    for (const end of ['now', timeOf(59), '2026-04-01'])
      assert.deepEqual(await answerTo(`--until ${end}`), await answerTo(''), end);
    assert.match((await history(`${ADDRESS} --since 2026-04-01`)).err, /is in the future/);
  });

  it('refuses a period that is empty, or that has no target', async () => {
    for (const words of [`${ADDRESS} ${between(5, 5)}`, `${ADDRESS} --at 1m --until 1m`]) {
      const { code, err } = await history(words);
      assert.deepEqual([code, err.includes('--until')], [64, true], err);
    }
    assert.match((await history('--until 1m')).err, /--until needs a target/);
  });

  it('costs no event in an upgrade, or when only the manager of a label changes', () => {
    const cache = new ObjectCache(namespaceLabelsKind);
    cache.replace([namespace('pay', { zone: ['pci', 'argocd'] })]);
    const old = { name: 'pay', uid: 'pay', labels: { zone: 'pci' } };
    const reported = { kind: 'NamespaceLabelsObserved', namespace: old } as const;
    assert.equal(cache.change('pay', reported), undefined);
    cache.upsert(namespace('pay', { zone: ['pci', 'flux'] }));
    assert.equal(cache.change('pay', reported), undefined);
  });
});
