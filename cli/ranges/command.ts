/** The options and the help of `sluice ranges`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { textOf } from '../../core/json.ts';
import { connectionOptions, excludedOption, settingsOf } from '../shared/connection.ts';
import { checkCurrentAnswers, directOptions } from '../shared/direct/choice.ts';
import { nameOf } from '../shared/object-name.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const ranges = (terminal: Terminal): CommandSpec => ({
  name: 'ranges',
  summary: 'show the used, held and free addresses of each range',
  description:
    'Shows each EgressIPRange, and who has which of its addresses. Free addresses are shown as ' +
    'blocks. Exit code 1 when a range is not Ready, claims are off, or the watcher is down, and ' +
    '3 when another component is down.',
  operands: [['[name...]', 'only these ranges']],
  options: [
    {
      flags: '--state <state>',
      description: 'only such addresses; claimed = exactly those of claims',
      choices: ['used', 'held', 'free', 'claimed'],
    },
    { flags: '--all', description: 'every row of the table, however many there are' },
    output('table', 'json', 'csv'),
    excludedOption,
    ...directOptions,
    ...connectionOptions,
  ],
  examples: [
    ['sluice ranges', 'all ranges and their addresses'],
    ['sluice ranges dmz --state claimed -o csv', 'a list for a firewall'],
  ],
  run: async (operands, options) => {
    const { ranges: run } = await import('./ranges.ts');
    const ask = {
      names: operands.map((name) => nameOf('egressiprange', name)),
      state: textOf(options['state']),
      all: options['all'] === true,
      output: textOf(options['output']),
      settings: settingsOf(options),
    };
    return checkCurrentAnswers(options, terminal, (log, to) => run(log, ask, to));
  },
});
