/** The options and the help of `sluice verify`. */
import { sleep } from '../../adapters/clock.ts';
import type { CommandSpec } from '../../adapters/command-line.ts';
import {
  connectionOptions,
  excludedOption,
  readingCluster,
  settingsOf,
  checkCurrentLog,
} from '../shared/connection.ts';
import { output, type Terminal } from '../shared/terminal.ts';
import { sinceOf } from '../shared/time.ts';

export const verify = (terminal: Terminal): CommandSpec => ({
  name: 'verify',
  summary: 'check every decision, write and status against the event log',
  description:
    'Replays the event log with the rules of this version and compares every decision, and ' +
    'every write with its decision. Then compares the objects that Sluice writes with the ' +
    'latest decisions: EgressIPs, CloudPrivateIPConfigs, BGP configs, routings and ' +
    'the objects created for them. AWS is not called: its resources are checked as aws-sync ' +
    'last saw them. Exit code 1 when problems are found, 3 ' +
    'when none are found but a component is down.',
  operands: [],
  options: [
    { flags: '--since <time>', description: 'start at: 90s, 1h30m, 2d (ago) or a time (UTC)' },
    {
      flags: '--live',
      description: 'read the objects from the cluster; default: as the watcher last saw them',
    },
    output('text', 'json'),
    excludedOption,
    ...connectionOptions,
  ],
  examples: [
    ['sluice verify', 'the whole event log'],
    ['sluice verify --since 1d', 'the last day'],
    ['sluice verify --live -o json', 'compare with the objects in the cluster, for scripts'],
  ],
  run: async (_, options) => {
    const { verify: run } = await import('./verify.ts');
    const cluster = async () => {
      const { listedIn } = await import('./cluster.ts');
      return listedIn(options, terminal.signal);
    };
    // Beside a server, a kubeconfig is named for its objects.
    const hasBoth = options['kubeconfig'] && (options['server'] || terminal.env['NATS_URL']);
    const ask = {
      sinceMs: sinceOf(options['since'], terminal.nowMs()),
      output: options['output'] === 'json' ? 'json' : 'text',
      settings: settingsOf(options),
      cluster: options['live'] === true || hasBoth ? cluster : undefined,
      pause: (ms: number) => sleep(ms, terminal.signal),
    } as const;
    return checkCurrentLog(readingCluster(options), terminal, (log, to) => run(log, ask, to));
  },
});
