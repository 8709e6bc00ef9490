/** A run of `tail --cursor-file --no-follow` ends, so that cron can start the next one. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { follow } from '../../cli/tail/follow.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { logOf, screenAt } from './stage.ts';

describe('tail with a cursor file and --no-follow', () => {
  it('ends if a shorter history replaces the one that it reads', async () => {
    const states = [
      { created: 'old', first: 1, last: 500, maxAgeMs: Infinity, stalled: [] },
      { created: 'new', first: 0, last: 0, maxAgeMs: Infinity, stalled: [] },
    ];
    const history = {
      state: async () => states.shift() ?? assert.fail('it waits for the end of the old history'),
      page: async () => [],
      positionAt: async () => undefined,
    };
    const folder = temporaryFolder();
    const cursorFile = join(folder, 'cursor');
    const filter = { services: [], topics: [] };
    const ask = { filter, sinceMs: undefined, follow: false, output: 'json', cursorFile } as const;
    const screen = screenAt(0);
    try {
      assert.equal(await follow({ ...logOf([]), history }, ask, screen), 0);
      assert.match(screen.text(), /gap: the history was replaced/);
    } finally {
      removeFolder(folder);
    }
  });
});
