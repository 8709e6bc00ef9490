/** The options and the help of `sluice rebalance`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions } from '../shared/connection.ts';
import type { Terminal } from '../shared/terminal.ts';

export const rebalance = (terminal: Terminal): CommandSpec => ({
  name: 'rebalance',
  summary: 'even out the addresses of each node pool, in assist',
  description:
    'Moves one address after the other to a node that has at least two fewer, which resets its ' +
    'connections. For that it excludes nodes in the selector of the EgressIP for a moment, with ' +
    'your own rights. Exit code 1 when a pool stays uneven, or a selector is not restored.',
  operands: [],
  options: [
    { flags: '--dry-run', description: 'only print the moves' },
    { flags: '-l, --selector <labels>', description: 'only the nodes with these labels' },
    { flags: '--timeout <time>', description: 'how long to wait for each address', initial: '2m' },
    ...connectionOptions,
  ],
  examples: [
    ['sluice rebalance --dry-run', 'what would move?'],
    ['sluice rebalance -l egress-pool=bank', 'even out one pool'],
  ],
  run: async (_, options) => (await import('./rebalance.ts')).rebalance(options, terminal),
});
