/** The files of a support bundle from the event log: the status and recent events. */
import type { Settings } from '../../analysis/snapshot.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import type { Terminal } from '../shared/terminal.ts';
import { status } from '../status/status.ts';
import { tail } from '../tail/tail.ts';
import { redact, redactText } from './redact.ts';
import type { Piece } from './support-bundle.ts';

/** Each file opens the log again, so that one failure does not affect the others. */
export function logPieces(
  withLog: (group: (log: NatsLog) => Promise<number>) => Promise<number>,
  sinceMs: number,
  settings: Settings,
  terminal: Terminal,
): readonly Piece[] {
  const statusAsk = { watch: false, headers: true, settings, place: 'log' } as const;
  const filter = { services: [], topics: [] };
  const fromLog = (command: (log: NatsLog, to: Terminal) => Promise<number>): Promise<string> =>
    written(terminal, (to) => withLog((log) => command(log, to)));
  return [
    {
      name: 'status.txt',
      about: 'the components and all addresses',
      read: async () =>
        redactText(
          await fromLog((log, to) =>
            status(log, { ...statusAsk, output: 'wide', rows: 'all' }, to),
          ),
        ),
    },
    {
      name: 'log.jsonl',
      about: `the log since ${new Date(sinceMs).toISOString()}, one JSON object per line`,
      read: async () => {
        const ask = { filter, sinceMs, follow: false, output: 'json' } as const;
        return redactLines(await fromLog((log, to) => tail(log, ask, to)));
      },
    },
  ];
}

const redactLines = (text: string): string =>
  text.replaceAll(/^.+$/gm, (line) => JSON.stringify(redact(JSON.parse(line))));

/** What a command prints. */
export async function written(
  terminal: Terminal,
  command: (to: Terminal) => Promise<number>,
): Promise<string> {
  const parts: string[] = [];
  const out = (text: string): void => void parts.push(text);
  await command({ ...terminal, colours: false, screen: false, columns: undefined, out });
  return parts.join('');
}
