/** `sluice history --from` on the log as it comes back from a log system. */
import assert from 'node:assert/strict';
import { zstdCompressSync } from 'node:zlib';
import { Sorter } from '../../cli/history/archive/sorter.ts';
import { writeArchive } from '../../cli/history/archive/write.ts';
import { written } from '../../cli/support-bundle/log.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { range } from '../bench/measure.ts';
import { egressIP, node, probe, Scene, seen, START_MS, synced, where } from './scene.ts';
import { askFiles, forms, linesOf, plain } from './shipped.ts';
import { logOf, screenAt } from './stage.ts';

const HOUR_MS = 3_600_000;
const ADDRESS = '203.0.113.100';
const timeAt = (hours: number) => new Date(START_MS + hours * HOUR_MS).toISOString();

/** The first EgressIP has the address. It moves after one hour, and is deleted after three. */
function lifeOf(names: readonly string[], startHours = 0): StoredEvent[] {
  const scene = new Scene().wait(startHours * HOUR_MS);
  const [name = ''] = names;
  scene.see(
    synced('grpc'),
    ...[1, 2].flatMap((at) => [seen(node(`n${at}`, at, { a: 'b' })), probe(`n${at}`, true)]),
    ...names.map((one, at) => egressIP(one, [`203.0.113.${100 + at}`], where({ a: 'b' }))),
  );
  scene.publish().wait(HOUR_MS).see(probe('n1', false));
  scene.publish().wait(HOUR_MS).see(probe('n1', true));
  scene.wait(HOUR_MS).see({ kind: 'EgressIPDeleted', name, uid: `uid-${name}` });
  scene.wait(HOUR_MS).see(probe('n1', false));
  return [...scene.events];
}

const fileOf = (events: readonly StoredEvent[]) => plain(linesOf(events));
const archiveOf = (events: readonly StoredEvent[], sinceHours: number) =>
  written(screenAt(START_MS + 6 * HOUR_MS), (to) =>
    writeArchive(logOf(events), START_MS + sinceHours * HOUR_MS, to),
  );

describe('sluice history --from', () => {
  const events = lifeOf(['api', 'web']);
  const lines = linesOf(events);
  const owner = `${ADDRESS} --at ${timeAt(1.5)}`;

  for (const [name, form] of Object.entries(forms))
    it(`reads events ${name}, newest first`, async () => {
      for (const words of [ADDRESS, 'api', `api --at ${timeAt(1.5)}`]) {
        const answer = await askFiles(words, form(lines.toReversed()));
        assert.match(answer.out, /moves n1 → n2/);
        assert.doesNotMatch(answer.out + answer.err, /no longer on the log|WARNING/);
        assert.deepEqual(answer, await askFiles(words, plain(lines)));
      }
    });

  it('reads an array in one line that is longer than an event may be', async () => {
    const padded = lines.map((line) => `{"pad":"${'x'.repeat(18e6 / lines.length)}","a":${line}}`);
    const answer = await askFiles('api', `{"hits":[${padded.join(',')}]}`);
    assert.deepEqual(answer, await askFiles('api', plain(lines)));
  });

  it('refuses two clusters, in archives and in one file', async () => {
    const other = lifeOf(['db'], 0.3);
    for (const files of [
      [fileOf([...events, ...other])],
      [await archiveOf(events, 0.5), await archiveOf(other, 0.5)],
      [await archiveOf(events, 5), await archiveOf(other, 5)],
    ]) {
      const { code, err } = await askFiles(owner, ...files);
      assert.match(err, /the events are of two clusters/);
      assert.equal(code, 64);
    }
  });

  it('does not say that nobody had an address if the files may hold two clusters', async () => {
    const question = `203.0.113.101 --at ${timeAt(24.5)}`;
    const later = linesOf(lifeOf(['db'], 24));
    assert.match((await askFiles(question, plain([...lines, ...later]))).err, /no EgressIP listed/);
    const otherNodes = later.map((line) => line.replaceAll('uid-n', 'other-n'));
    const between = linesOf(lifeOf(['db'], 0.3).filter(({ atMs }) => atMs < START_MS + HOUR_MS));
    for (const [words, other] of [
      [question, otherNodes],
      ['203.0.113.7', between],
    ] as const) {
      const { code, err } = await askFiles(words, plain([...lines, ...other]));
      assert.match(err, /is not known: the files may hold two clusters/);
      assert.equal(code, 1);
    }
  });

  it('takes a leader whose clock is behind for the same log', async () => {
    const facts = events.filter(({ stream }) => stream === 'watcher');
    for (const stepMs of [1_000, 600_000]) {
      const times = (at: number) => START_MS + (at < 5 ? at : at - 2.5) * stepMs;
      const file = fileOf(facts.map((fact, at) => ({ ...fact, atMs: times(at) })));
      const end = new Date(times(facts.length - 1)).toISOString();
      assert.equal((await askFiles('api', file)).err, `What happened since ${end} is unknown.\n`);
    }
  });

  it('keeps a lost log apart from its successor', async () => {
    const successor = fileOf(lifeOf(['api'], 24));
    const apart = [await askFiles('api', plain(lines)), await askFiles('api', successor)];
    const both = await askFiles('api', successor, plain(lines));
    assert.equal(both.out, apart.map(({ out }) => out).join(''));
    assert.match(both.err, /from 2026-11-30T14:14\S+ until 2026-12-01T10:14\S+ is unknown/);
    const gone = await askFiles(`web --at ${timeAt(24.5)}`, successor, plain(lines));
    assert.match(gone.err, /egressip\/web no longer existed/);
    assert.equal(gone.code, 1);
  });

  it('names the holes in the history of an object, and the end of the file', async () => {
    const holed = lines.filter((line) => !line.includes('"time":"2026-11-30T11:'));
    assert.match((await askFiles('api', plain(holed))).err, /since \S+T10:14\S+ is unknown/);
    const { err } = await askFiles('api', plain(holed.slice(1)));
    assert.match(err, /events of watcher are missing between \S+T10:14\S+ and \S+T12:14/);
    const late = await askFiles(`api --since ${timeAt(99)}`, plain(lines));
    assert.match(late.err, /since \S+T14:14\S+ is unknown/);
  });

  it('does not explain a state after a missing decision', async () => {
    const file = plain(lines.filter((line) => !line.includes('moves n1')));
    const { out, err } = await askFiles(`api --at ${timeAt(1.5)}`, file);
    assert.match(err, /events of assigner are missing/);
    assert.match(out, /Its state is unknown/);
  });

  it('shows the deletion of an owner that only the baseline names, also of 0.6.0', async () => {
    const archive = await archiveOf(events, 2.5);
    const answer = await askFiles(ADDRESS, archive);
    assert.match(answer.out, /13:14\S+ +watcher +egressip\/api/);
    const old = archive.replaceAll(/,"baselineOf":"[\d-]+"/g, '').split('\n');
    for (const order of [old, old.toReversed(), old.toSorted()])
      assert.deepEqual(await askFiles(ADDRESS, plain(order)), answer);
  });

  it('reports fields of the wrong type, and concludes nothing from them', async () => {
    for (const field of ['addresses', 'items', 'nodeSelector', 'createdMs']) {
      const flat = (key: string, value: unknown) => (key === field ? 'System.Object[]' : value);
      const file = plain(lines.map((line) => JSON.stringify(JSON.parse(line), flat)));
      assert.match((await askFiles(owner, file)).err, /event is invalid.*is not known/s, field);
    }
  });

  it('says what it cannot read', async () => {
    const [first = ''] = lines;
    for (const [content, message] of [
      [Buffer.from('fd377a585a0000', 'hex'), /compressed with xz/],
      [Buffer.from('504b030400', 'hex'), /a zip file/],
      [zstdCompressSync(plain(lines)).subarray(0, -9), /unexpected end of file/],
      ['10:14:00.000  watcher    node/n1   appeared', /the text form of an event/],
      ['{"event":"EgressIPDecided","object":"egressip/api"}', /the output of a component/],
      ['{"event.kind":"Synced"}', /fields were flattened/],
      ['apiVersion: v1', /a Kubernetes object/],
      [first.replace('Z"', '123456Z"'), /field "time" was removed or replaced/],
    ] as const) {
      const { code, err } = await askFiles(owner, content);
      assert.match(err, message);
      assert.equal(code, 64);
      assert.match((await askFiles(owner, content, plain(lines))).out, /EgressIP api, on n2/);
    }
  });

  it('takes no text inside an event for an event', async () => {
    const inner = linesOf(lifeOf(['forged'], 24)).join('');
    const outer = JSON.stringify({ ...JSON.parse(lines[0] ?? ''), summary: inner });
    const { err } = await askFiles('forged', `[${outer}]\n${outer.slice(0, -9)}`);
    assert.match(err, /has no event about egressip\/forged/);
  });

  it('sorts more than it keeps in memory', () => {
    const sorter = new Sorter(2_000, 1_000);
    for (const at of range(1_000)) {
      const key = (at * 37) % 1_000;
      sorter.add([key, 0, 0, 0], '→', `${key}`);
    }
    const texts = [...sorter.sorted()].map(({ head, body }) => head + body());
    sorter.close();
    assert.deepEqual(
      texts,
      range(1_000).map((at) => `→${at}`),
    );
  });
});
