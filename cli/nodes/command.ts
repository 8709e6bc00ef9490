/** The options and the help of `sluice nodes`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions, excludedOption, settingsOf } from '../shared/connection.ts';
import { directOptions, withCurrentAnswers } from '../shared/direct/choice.ts';
import { nameOf } from '../shared/object-name.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const nodes = (terminal: Terminal): CommandSpec => ({
  name: 'nodes',
  summary: 'show the egress nodes: whether they work, and what they host',
  description:
    'Shows the nodes that an EgressIP selects, that have an address, or that are BGP routers: ' +
    'whether they are ready, answer their probes, and are drained, how many addresses they have, ' +
    'and how many BGP sessions are established. Problems come first. Exit code 1 when a node ' +
    'cannot host addresses, a status is not as decided, a session is down, or the log may be ' +
    'out of date.',
  operands: [['[name...]', 'only these nodes']],
  options: [
    { flags: '--problems', description: 'only nodes with a problem' },
    { flags: '--all', description: 'every node, however many there are' },
    output('table', 'json'),
    excludedOption,
    ...directOptions,
    ...connectionOptions,
  ],
  examples: [
    ['sluice nodes', 'all egress nodes'],
    ['sluice nodes --problems', 'those that cannot host addresses'],
    ['sluice why node/worker-1', 'what one of them has, and what happened to it'],
  ],
  run: async (operands, options) => {
    const { nodes: run } = await import('./nodes.ts');
    const ask = {
      names: operands.map((name) => nameOf('node', name)),
      rows: options['all'] === true ? 'all' : options['problems'] === true ? 'problems' : 'brief',
      output: options['output'] === 'json' ? 'json' : 'table',
      settings: settingsOf(options),
    } as const;
    return withCurrentAnswers(options, terminal, (log, to) => run(log, ask, to));
  },
});
