/** Each answer of `history ADDRESS --at` is the truth or unknown. With archives it is the truth. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { historyFrom } from '../../../cli/history/archive/read.ts';
import { writeArchive } from '../../../cli/history/archive/write.ts';
import type { HistoryAsk } from '../../../cli/history/at.ts';
import { history } from '../../../cli/history/history.ts';
import { targetOf } from '../../../cli/history/target.ts';
import { Failure } from '../../../cli/shared/failure.ts';
import { tail } from '../../../cli/tail/tail.ts';
import { written } from '../../../cli/support-bundle/log.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { seeded } from '../../../dev/every.ts';
import { range } from '../../bench/measure.ts';
import { seeds } from '../../seeds.ts';
import { askFiles, forms, plain } from '../shipped.ts';
import { screenAt } from '../stage.ts';
import { ADDRESS, DAY_MS, RandomPast, START_MS, type TrueOwner } from './address-past.ts';

interface Answer {
  owners: (TrueOwner & { unknown?: string[]; unknownNamespaces?: string[] })[];
  unknown?: { object?: string }[];
  warnings?: string[];
}

const askAt = (atMs: number | undefined, target = ADDRESS): HistoryAsk => ({
  target: targetOf(target),
  sinceMs: undefined,
  atMs,
  output: 'json',
  settings: { excluded: undefined },
});

async function answerOf(from: RandomPast | string[], atMs: number): Promise<Answer> {
  const screen = screenAt(0, { err: () => {} });
  const ask = askAt(atMs);
  try {
    await (Array.isArray(from) ? historyFrom(from, ask, screen) : history(from.log, ask, screen));
  } catch (error) {
    if (!(error instanceof Failure) || error.exitCode !== 1) throw error;
  }
  return JSON.parse(screen.text() || '{"owners":[]}');
}

/** Returns whether the answer calls anything unknown. */
function assertHonest({ owners, unknown = [] }: Answer, truth: TrueOwner[], about: string) {
  for (const owner of owners) {
    const real = truth.find(({ egressIP }) => egressIP === owner.egressIP);
    assert.equal(owner.node, real?.node, about);
    if (owner.unknown?.includes('namespaces')) continue;
    const certain = real?.namespaces.filter((name) => !owner.unknownNamespaces?.includes(name));
    assert.deepEqual(owner.namespaces, certain, about);
  }
  for (const { egressIP } of truth) {
    const isDoubted = unknown.some(({ object }) => !object || object === `egressip/${egressIP}`);
    assert.ok(isDoubted || owners.some((owner) => owner.egressIP === egressIP), about);
  }
  return unknown.length > 0 || owners.some((owner) => !owner.namespaces || owner.unknownNamespaces);
}

describe('the history of an address', () => {
  let folder = '';
  before(() => void (folder = temporaryFolder()));
  after(() => removeFolder(folder));

  function save(name: string, content: string | Buffer) {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  }

  const archiveOf = (past: RandomPast, sinceMs?: number) =>
    written(screenAt(past.nowMs), (to) => writeArchive(past.log, sinceMs, to));

  /** Four months, with an archive every 20 days. */
  async function live(seed: number, isRough: boolean) {
    const draw = seeded(seed);
    const past = new RandomPast(draw);
    const rate = draw.one([0.05, 0.5, 1]);
    const maxEvents = isRough ? draw.one([3, 20, 1e6]) : 1e6;
    const archives: string[] = [];
    for (const day of range(120)) {
      if (isRough && draw.next() < 0.01) past.lose(draw.one(['stream', 'log'] as const));
      if (draw.next() < rate) past.change();
      past.wait(DAY_MS, maxEvents);
      const sinceMs = draw.one([undefined, past.nowMs - 21 * DAY_MS]);
      if (day % 20 === 19) archives.push(await archiveOf(past, sinceMs));
    }
    const times = range(12).map(() => Math.floor(START_MS + draw.next() * 120 * DAY_MS));
    return { draw, past, archives, times };
  }

  it('is the truth or unknown, from a log that forgets and from damaged archives', async () => {
    const outcomes = new Set<boolean>();
    // In 51 a new log reaches the sequence of the lost one. In 171 a name returns after a loss.
    for (const seed of new Set([51, 171, ...range(seeds(200, 10))])) {
      const { draw, past, archives, times } = await live(seed, true);
      const damaged = (text: string) =>
        text.replaceAll(/(?<=\n).+/g, (line) => (draw.next() < 0.02 ? line.slice(9) : line));
      const files = archives
        .filter(() => draw.next() < 0.7)
        .map((text, index) => save(`${index}`, damaged(text)));
      for (const atMs of times)
        for (const [name, from] of Object.entries({ past, files })) {
          const about = `seed ${seed}, day ${(atMs - START_MS) / DAY_MS}, from the ${name}`;
          outcomes.add(assertHonest(await answerOf(from, atMs), past.ownersAt(atMs), about));
        }
    }
    assert.equal(outcomes.size, 2);
  });

  it('is the truth from overlapping archives in any order, gzipped or not', async () => {
    for (const seed of range(seeds(100, 5))) {
      const { draw, past, archives, times } = await live(seed, false);
      const files = archives
        .map((text, index) => save(`${index}`, draw.next() < 0.5 ? gzipSync(text) : text))
        .sort(() => draw.next() - 0.5);
      for (const atMs of times) {
        const about = `seed ${seed}, day ${(atMs - START_MS) / DAY_MS}`;
        assert.ok(!assertHonest(await answerOf(files, atMs), past.ownersAt(atMs), about), about);
      }
    }
  });

  it('has each namespace at exactly its times, for any period', async () => {
    type Stay = { namespace: string; egressIP: string; from: string; until: string };
    let found = 0;
    for (const seed of range(seeds(100, 5))) {
      const { archives, past, times } = await live(seed, false);
      const [sinceMs = 0, untilMs = 0] = times.slice(0, 2).sort((a, b) => a - b);
      const words = `${ADDRESS} -o json --since ${sinceMs} --until ${untilMs}`;
      const { served = [] }: { served?: Stay[] } = JSON.parse(
        (await askFiles(words, ...archives)).out || '{}',
      );
      found += served.length;
      const ends = served.flatMap(({ from, until }) => [Date.parse(from), Date.parse(until)]);
      const days = range(120).map((day) => START_MS + day * DAY_MS);
      for (const atMs of [...ends, ...days].flatMap((ms) => [ms - 1, ms])) {
        const isAsked = sinceMs <= atMs && atMs < untilMs;
        const truth = past
          .ownersAt(atMs)
          .filter(({ node }) => isAsked && node !== '')
          .flatMap(({ egressIP, namespaces }) => namespaces.map((one) => `${egressIP} ${one}`));
        const answer = served
          .filter(({ from, until }) => Date.parse(from) <= atMs && atMs < Date.parse(until))
          .map(({ egressIP, namespace }) => `${egressIP} ${namespace}`);
        assert.deepEqual(answer.sort(), truth.sort(), `seed ${seed} at ${atMs}`);
      }
    }
    assert.ok(found > 0);
  });

  const tailOf = (past: RandomPast) => {
    const filter = { services: [], topics: [] };
    const ask = { filter, sinceMs: undefined, follow: false, output: 'json' } as const;
    return written(screenAt(0), (to) => tail(past.log, ask, to));
  };

  /** Twelve days, shipped or in archives with gaps. The log may be lost on the way. */
  async function returned(seed: number, offsetMs = 0) {
    const draw = seeded(seed);
    const past = new RandomPast(draw, START_MS + offsetMs);
    const isShipped = draw.next() < 0.5;
    let text = '';
    for (const day of range(12)) {
      if (day === 4 && draw.next() < 0.4) past.lose(draw.one(['stream', 'log'] as const));
      past.change();
      past.wait(DAY_MS, 1e6);
      const sinceMs = past.nowMs - draw.one([2.5, 5]) * DAY_MS;
      if (day % 4 === 3) text += await (isShipped ? tailOf(past) : archiveOf(past, sinceMs));
    }
    const times = range(3).map(() => Math.floor(START_MS + draw.next() * 12 * DAY_MS));
    return { draw, past, times, lines: [...new Set(text.trimEnd().split('\n'))] };
  }

  /** Repeats some lines, shuffles all, and splits them into files of any form. */
  function scrambled(lines: readonly string[], draw: ReturnType<typeof seeded>) {
    const shuffled = [...lines, ...lines.filter(() => draw.next() < 0.2)]
      .map((line) => ({ line, place: draw.next() }))
      .sort((a, b) => a.place - b.place)
      .map(({ line }) => line);
    const parts = Map.groupBy(shuffled, () => draw.one([0, 1, 2]));
    return [...parts.values()].map((part) => draw.one(Object.values(forms))(part));
  }

  it('is the same from shuffled, repeated, split and wrapped lines', async () => {
    for (const seed of range(seeds(100, 8))) {
      const { draw, lines, times } = await returned(seed);
      const files = scrambled(lines, draw);
      for (const words of [ADDRESS, 'a', `${ADDRESS} --at ${times[0]}`, `a --at ${times[1]}`]) {
        const clean = await askFiles(words, plain(lines));
        assert.doesNotMatch(clean.err, /two clusters|left out|invalid/, `seed ${seed}`);
        assert.deepEqual(await askFiles(words, ...files), clean, `seed ${seed}: ${words}`);
      }
    }
  });

  it('is the truth, unknown or refused with lines removed, or of another cluster', async () => {
    const outcomes = new Set<boolean | string>();
    for (const seed of range(seeds(200, 16))) {
      const { draw, past, lines, times } = await returned(seed);
      const offsetMs = Math.floor((draw.next() - 0.5) * 4 * DAY_MS);
      const changed =
        seed % 2 === 0
          ? lines.filter(() => draw.next() > 0.05)
          : [...lines, ...(await returned(-seed, offsetMs)).lines];
      const files = scrambled(changed, draw);
      for (const atMs of times) {
        const { out, err } = await askFiles(`${ADDRESS} -o json --at ${atMs}`, ...files);
        const answer = JSON.parse(out || '{"owners":[]}');
        if (err.includes('of two clusters')) outcomes.add('refused');
        else outcomes.add(assertHonest(answer, past.ownersAt(atMs), `seed ${seed}: ${err}`));
      }
    }
    assert.equal(outcomes.size, 3);
  });

  async function shipped() {
    const past = new RandomPast(seeded(1));
    for (const _ of range(40)) past.change();
    return { past, text: await tailOf(past) };
  }

  it('is read from the output of tail, as far as that goes', async () => {
    const { past, text } = await shipped();
    const files = [save('shipped', text)];
    const atMs = past.nowMs - 1;
    assert.ok(!assertHonest(await answerOf(files, atMs), past.ownersAt(atMs), 'before its end'));
    const { owners, unknown } = await answerOf(files, past.nowMs + 1);
    assert.deepEqual([owners, unknown], [[], [{ from: new Date(past.nowMs).toISOString() }]]);
    const [ofLog, ofFile] = [screenAt(0), screenAt(0)];
    await history(past.log, askAt(undefined, 'egressip/a'), ofLog);
    await historyFrom(files, askAt(undefined, 'egressip/a'), ofFile);
    const sequencesOf = (output: string) => output.match(/"sequence":\d+/g);
    assert.deepEqual(sequencesOf(ofFile.text()), sequencesOf(ofLog.text()));
  });

  it('names damaged and foreign lines, and refuses a file without events', async () => {
    const { past, text } = await shipped();
    const odd = save('odd', `{"level":"info"}\n{"time\n${'x'.repeat(9e6)}\n${text}`);
    const cut = save('cut', gzipSync(text).subarray(0, -20));
    const { warnings = [] } = await answerOf([odd, cut], past.nowMs);
    assert.deepEqual(warnings.slice(0, 3), [
      `${odd}, line 1 is left out: it is not a Sluice event`,
      `${odd}, line 2 is left out: it is damaged, or is not JSON`,
      `${odd}, line 3 is left out: it has more than 8388608 characters`,
    ]);
    assert.match(warnings[3] ?? '', /cut cannot be read beyond line \d+/);
    await assert.rejects(answerOf([save('yaml', 'kind: Node\n')], 0), /found no event/);
  });

  it('concludes nothing from an empty file', () =>
    assert.rejects(
      historyFrom([save('empty', '')], askAt(undefined), screenAt(0)),
      /is not known/,
    ));
});
