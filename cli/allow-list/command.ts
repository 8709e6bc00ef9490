/** The options and the help of `sluice allow-list`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions } from '../shared/connection.ts';
import { directOptions, withAnswers } from '../shared/direct/choice.ts';
import { nameOf } from '../shared/object-name.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const allowList = (terminal: Terminal): CommandSpec => ({
  name: 'allow-list',
  summary: 'list each egress IP with its namespaces, for a firewall',
  description:
    'Lists each address with its EgressIP or claim, its namespaces and its pod selector. An ' +
    'address stays on the list while it has no node. While the state is incomplete, it prints ' +
    'nothing and exits with 69.',
  operands: [['[name...]', 'only these EgressIPs']],
  options: [output('csv', 'json'), ...directOptions, ...connectionOptions],
  examples: [
    ['sluice allow-list', 'all addresses as CSV'],
    ['sluice allow-list --direct -o json', 'as JSON, without Sluice in the cluster'],
  ],
  run: async (operands, options) => {
    const { allowList: run } = await import('./allow-list.ts');
    const ask = {
      names: operands.map((name) => nameOf('egressip', name)),
      output: options['output'] === 'json' ? 'json' : 'csv',
    } as const;
    // The list needs no probes and no history, so objects without a gap earn the exit code 0.
    return withAnswers({ ...options, failOn: 'problem' }, terminal, (log, to) => run(log, ask, to));
  },
});
