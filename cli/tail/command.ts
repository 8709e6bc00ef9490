/** The options and the help of `sluice tail`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { warnOf } from '../shared/components.ts';
import { connectionOptions, withLog } from '../shared/connection.ts';
import { output, type Terminal } from '../shared/terminal.ts';
import { sinceOf } from '../shared/time.ts';

export const tail = (terminal: Terminal): CommandSpec => ({
  name: 'tail',
  summary: 'follow the event log: what Sluice observes, decides and does',
  description:
    'Prints one line per event: what Sluice observes, decides and does. Times are UTC. A FILTER ' +
    'is a component (watcher, assigner, bgp, aws-sync, publisher), a kind (egressip, node, ' +
    'bgpcc, bgprouting, frrconfiguration, cudn, bgpsession, peer, …), an address, or ' +
    'KIND/NAME with * and ?. ' +
    'Several filters of the same type are combined with OR, components and kinds with AND.',
  operands: [['[filter...]', 'what to show; default: everything']],
  options: [
    { flags: '--since <time>', description: 'start at: 90s, 1h30m, 2d (ago) or a time (UTC)' },
    { flags: '--no-follow', description: 'print the log and exit; without --since, all of it' },
    output('text', 'json'),
    ...connectionOptions,
  ],
  examples: [
    ['sluice tail', 'everything, from now on'],
    ["sluice tail 'egressip/prod-*' --since 1h", 'some EgressIPs: the last hour, then new events'],
    ['sluice tail 203.0.113.10', 'the events of the EgressIPs that list an address'],
    ['sluice tail assigner node/worker-1', 'the decisions of the assigner about a node'],
    [
      'sluice tail --since 5m --no-follow -o json',
      'the last five minutes, one JSON object per line',
    ],
  ],
  run: async (operands, options) => {
    const [{ tail: run }, { parseFilter }] = await Promise.all([
      import('./tail.ts'),
      import('./filter.ts'),
    ]);
    const filter = parseFilter(operands);
    const sinceMs = sinceOf(options['since'], terminal.nowMs());
    const form = options['output'] === 'json' ? 'json' : 'text';
    const ask = { filter, sinceMs, follow: options['follow'] !== false, output: form } as const;
    return withLog(options, terminal, (log) => {
      // If no component runs, no events will come. The tail does not wait for this check.
      if (ask.follow) void warnOf(log, terminal);
      return run(log, ask, terminal);
    });
  },
});
