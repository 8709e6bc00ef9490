/** The options and the help of `sluice status`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions, excludedOption, settingsOf } from '../shared/connection.ts';
import {
  directOptions,
  failOnOption,
  readingEvents,
  withWholeAnswers,
} from '../shared/direct/choice.ts';
import { addressIn, nameOf } from '../shared/object-name.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const status = (terminal: Terminal): CommandSpec => ({
  name: 'status',
  summary: 'show what is wrong, and where each egress IP is',
  description:
    'Shows problems first: of the components, of egress IPs and of BGP routing. What is fine is ' +
    'listed if it is little, and counted otherwise. Exit code 1 when a component is down, an ' +
    'address is not on its node, or routing is not Ready.',
  operands: [['[name...]', 'only these EgressIPs']],
  options: [
    { flags: '--problems', description: 'only rows with a problem' },
    { flags: '--all', description: 'every row, however many there are' },
    { flags: '--node <name>', description: 'only the addresses of this node' },
    output('table', 'wide', 'json'),
    { flags: '-w, --watch', description: 'refresh whenever something changes' },
    { flags: '--no-headers', description: 'only the address rows, separated by tabs' },
    failOnOption,
    excludedOption,
    ...directOptions,
    ...connectionOptions,
  ],
  examples: [
    ['sluice status', 'what is wrong'],
    ['sluice status --direct', 'the same without Sluice in the cluster'],
    ['sluice status prod-web', 'one EgressIP'],
    ['sluice status --node worker-1', 'the addresses of a node'],
    ['sluice status -o wide', 'with selectors, marks, reasons and versions'],
    ['sluice status --watch', 'refresh whenever something changes'],
    [`sluice status --no-headers | awk -F '\\t' '$3 == "-"'`, 'the addresses without a node'],
  ],
  run: async (operands, options) => {
    const { status: run } = await import('./status.ts');
    const node = options['node'];
    const ask = {
      output: options['output'] as 'table' | 'wide' | 'json',
      rows: options['all'] === true ? 'all' : options['problems'] === true ? 'problems' : 'brief',
      names: operands.map((name) =>
        nameOf('egressip', name.includes('/') ? (addressIn(name) ?? name) : name),
      ),
      node: typeof node === 'string' ? nameOf('node', node) : undefined,
      watch: options['watch'] === true,
      headers: options['headers'] !== false,
      settings: settingsOf(options),
      failOn: options['failOn'] as 'problem' | 'warning' | undefined,
    } as const;
    return withWholeAnswers(readingEvents(options), terminal, (log, to, place) =>
      run(log, { ...ask, place }, to),
    );
  },
});
