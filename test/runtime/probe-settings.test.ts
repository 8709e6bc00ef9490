/** The settings of the probes that an operator changes while the watcher runs. */
import assert from 'node:assert/strict';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '../../core/ports.ts';
import { probeSettings, readProbeSettings } from '../../runtime/config/probe-file.ts';

const usual = {
  deadlineMs: 1000,
  intervalMs: 5000,
  graceMs: 10_000,
  recoveries: 1,
  isolationShare: 50,
};

describe('the file with probe settings', () => {
  it('can be YAML or JSON, with times in seconds', () => {
    const expected = { ...usual, intervalMs: 2500, graceMs: 20_000 };
    assert.deepEqual(readProbeSettings('interval: 2.5\ngrace: 20\n', usual), expected);
    assert.deepEqual(readProbeSettings('{"interval": 2.5, "grace": 20}', usual), expected);
    const all = 'timeout: 0.5\ninterval: 10\ngrace: 30\nrecoveries: 2\nisolationShare: 80';
    assert.deepEqual(readProbeSettings(all, usual), {
      isDeadlineSet: true,
      deadlineMs: 500,
      intervalMs: 10_000,
      graceMs: 30_000,
      recoveries: 2,
      isolationShare: 80,
    });
  });

  it('can be empty, and then changes nothing', () => {
    assert.deepEqual(readProbeSettings('', usual), usual);
    assert.deepEqual(readProbeSettings('# nothing\n', usual), usual);
  });

  for (const [text, why] of [
    ['interval: soon', 'interval must be 0.1 to 3600 seconds'],
    ['timeout: 0', 'timeout must be 0.01 to 60 seconds'],
    ['grace: -1\nrecoveries: 1.5', 'grace must be 0 to 3600 seconds; recoveries must be 1 to 100'],
    ['isolationShare: 101', 'isolationShare must be 1 to 100 percent'],
    ['intervall: 3', 'unknown setting intervall'],
    ['- interval', 'the file must be a map of settings'],
    ['interval: [', 'line 1: '],
  ] as const) {
    it(`is rejected with ${JSON.stringify(text)}`, () => {
      assert.throws(
        () => readProbeSettings(text, usual),
        ({ message }: Error) => message.startsWith(why),
      );
    });
  }

  it('is applied when it changes, and reported if it is invalid', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'sluice-probes-'));
    const path = join(folder, 'probes.yaml');
    const put = (text: string): void => {
      writeFileSync(`${path}.new`, text);
      renameSync(`${path}.new`, path);
    };
    const changes = ['interval: 2', 'interval: 2 # the same', 'interval: x', 'interval: 3', ''];
    const complaints: string[] = [];
    const stop = new AbortController();
    // The file changes each time after it was read.
    const clock: Clock = {
      nowMs: () => 0,
      yieldToEventLoop: () => Promise.resolve(),
      sleep: async () => {
        const next = changes.shift();
        if (next === undefined) stop.abort();
        else put(next);
      },
    };
    const reportFailure = (sentence: string): unknown => complaints.push(sentence);
    const seen: number[] = [];
    try {
      for await (const { intervalMs } of probeSettings(
        path,
        usual,
        clock,
        reportFailure,
        stop.signal,
      ))
        seen.push(intervalMs);
    } finally {
      rmSync(folder, { recursive: true });
    }
    assert.deepEqual(seen, [2000, 3000, 5000]);
    assert.deepEqual(complaints, [
      `${path} is invalid, the previous settings stay in effect: ` +
        'interval must be 0.1 to 3600 seconds',
    ]);
  });
});
