/** A long read shows its progress on a screen, and leaves nothing of it behind. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { withProgressLine } from '../../cli/shared/progress-line.ts';
import { ReadProgress } from '../../cli/shared/read-progress.ts';
import type { Readable } from '../../cli/shared/read.ts';
import { forever } from '../adapters/nats-words.ts';
import { screenAt } from './stage.ts';

const ERASE: string = '\r\x1b[K';

/** Three messages arrive at once, and the read lasts until the test ends it. */
function reading(follow: boolean): { shown: string[]; finish: () => Promise<unknown> } {
  const [shown, last] = [new Array<string>(), Promise.withResolvers<void>()];
  const log: Readable = {
    async *read({ onProgress }) {
      for (const _ of [1, 2, 3]) onProgress?.();
      await last.promise;
      yield* [];
    },
  };
  const watched = new ReadProgress((text) => shown.push(text)).watching(log);
  const reads = watched.read({ streams: ['watcher'], from: 'all', follow }, forever);
  const end = reads[Symbol.asyncIterator]().next();
  const finish = (): Promise<unknown> => {
    last.resolve();
    return end;
  };
  return { shown, finish };
}

describe('the progress of a read', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setInterval'] }));
  afterEach(() => mock.timers.reset());

  it('appears after two seconds, and goes when the read has ended', async () => {
    const { shown, finish } = reading(false);
    mock.timers.tick(1_999);
    assert.equal(shown.length, 0);
    mock.timers.tick(1);
    await finish();
    mock.timers.tick(750);
    assert.deepEqual(shown, ['Reading the event log: 3 events in 2 s', '']);
  });

  it('never appears for a read that follows the log', async () => {
    const { shown, finish } = reading(true);
    mock.timers.tick(60_000);
    await finish();
    assert.deepEqual(shown, []);
  });

  it('fits on one row, makes way for output, and spares an unfinished line', () => {
    let text = '';
    const write = (more: string): void => void (text += more);
    const { out, progress } = withProgressLine({ ...screenAt(0), out: write, err: write }, () => 5);
    progress?.('Reading');
    out('half');
    progress?.('Reading');
    out(' a line\n');
    progress?.('');
    assert.equal(text, `${ERASE}Read${ERASE}half a line\n`);
  });
});
