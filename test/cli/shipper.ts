/** Runs `tail --cursor-file --no-follow` on a history without a server. */
import { standardOutput } from '../../cli/shared/standard-output.ts';
import { follow } from '../../cli/tail/follow.ts';
import { logOf, screenAt } from './stage.ts';
import type { Terminal } from '../../cli/shared/terminal.ts';

export function ship(
  cursorFile: string,
  count: number,
  output: Partial<Terminal> = standardOutput(),
): Promise<number> {
  const entries = Array.from({ length: count }, (_, at) => {
    const origin = { stream: 'watcher', sequence: at + 1 } as const;
    const event = { kind: 'EgressIPDeleted', name: 'web', uid: 'web' } as const;
    const read = { ...origin, event, atMs: at, causes: [], summary: 'is gone', subject: '' };
    return { position: at + 1, id: `${at}`, origin, read };
  });
  const history = {
    state: async () => ({ created: 'a', first: 1, last: count, maxAgeMs: Infinity, stalled: [] }),
    page: async (position: number) => entries.slice(position - 1),
    positionAt: async () => undefined,
  };
  const filter = { services: [], topics: [] };
  const ask = { filter, sinceMs: undefined, follow: false, output: 'json', cursorFile } as const;
  return follow({ ...logOf([]), history }, ask, screenAt(0, output));
}
