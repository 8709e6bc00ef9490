/** The options and the help of `sluice diff`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions, checkCurrentLog } from '../shared/connection.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const diff = (terminal: Terminal): CommandSpec => ({
  name: 'diff',
  summary: 'compare what the cluster has with what Sluice would write',
  description:
    'Compares the statuses, marks and CloudPrivateIPConfigs of the cluster, and all objects of ' +
    'BGP routing, with what Sluice would write. In shadow mode this is what enforce mode would ' +
    'change. Exit code 1 when they differ, 3 when they do not but a component is down.',
  operands: [['[what]', 'an EgressIP, bgpcc/NAME or bgprouting/NAME; default: all']],
  options: [output('table', 'json'), ...connectionOptions],
  examples: [
    ['sluice diff', 'everything that differs'],
    ['sluice diff prod-web', 'one EgressIP'],
    ['sluice diff bgprouting/prod', 'one network and the objects created for it'],
    ['sluice diff -o json', 'for scripts'],
  ],
  run: async ([name], options) => {
    const { diff: run } = await import('./diff.ts');
    const form = options['output'] === 'json' ? 'json' : 'table';
    return checkCurrentLog(options, terminal, (log, to) => run(log, { name, output: form }, to));
  },
});
