/** The options and the help of `sluice ui`. */
import type { CommandSpec, Options } from '../../adapters/command-line.ts';
import { connectionOptions, excludedOption, settingsOf } from '../shared/connection.ts';
import { directOptions, withAnswers } from '../shared/direct/choice.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Terminal } from '../shared/terminal.ts';
import { durationOf } from '../shared/time.ts';

/** Always the same, so that links to the page work for others who run it. */
const PORT = 7171;

export const ui = (terminal: Terminal): CommandSpec => ({
  name: 'ui',
  summary: 'show a live map and a timeline in the browser',
  description:
    'Serves a map on this machine: which node hosts which address, what is wrong, and why; what ' +
    'happened before, and what a change would do. It only reads, and nobody else can open it.',
  operands: [],
  options: [
    { flags: '--port <number>', description: `port on this machine (default: ${PORT} if free)` },
    { flags: '--past <duration>', description: 'how far the timeline goes back', initial: '7d' },
    { flags: '--no-browser', description: 'only print the address of the map' },
    {
      flags: '--no-token',
      description: 'everybody who can connect to the port may read; for a pod with port-forwarding',
    },
    excludedOption,
    ...directOptions,
    ...connectionOptions,
  ],
  examples: [
    ['sluice ui', 'open the map'],
    ['sluice ui --no-browser --port 8080', 'print its address'],
  ],
  run: async (_, options) => {
    const [{ ui: run }, { browserFor }] = await Promise.all([
      import('./ui.ts'),
      import('./browser.ts'),
    ]);
    const pastMs = durationOf('--past', options['past']);
    const ask = {
      settings: settingsOf(options),
      pastMs,
      ...portOf(options),
      needsToken: options['token'] !== false,
      open: options['browser'] === false ? undefined : browserFor(terminal),
    };
    // It ends with Ctrl-C, whatever is unknown.
    await withAnswers(options, terminal, (log, to) => run(log, ask, to));
    return exit.fine;
  },
});

function portOf({ port }: Options): { readonly port: number; readonly exactPort: boolean } {
  if (port === undefined) return { port: PORT, exactPort: false };
  if (/^\d{1,5}$/.test(String(port)) && Number(port) < 65_536)
    return { port: Number(port), exactPort: true };
  throw new Failure(exit.usage, `invalid port "${String(port)}"`);
}
