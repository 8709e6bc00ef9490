/** The options and the help of `sluice history`. */
import type { CommandSpec, Options } from '../../adapters/command-line.ts';
import { listOf, textOf } from '../../core/json.ts';
import {
  connectionOptions,
  excludedOption,
  settingsOf,
  withCurrentLog,
} from '../shared/connection.ts';
import { exit, Failure } from '../shared/failure.ts';
import { withNamespace } from '../shared/object-name.ts';
import { output, type Terminal } from '../shared/terminal.ts';
import { sinceOf, untilOf } from '../shared/time.ts';
import type { HistoryAsk } from './at.ts';

export const history = (terminal: Terminal): CommandSpec => ({
  name: 'history',
  summary: 'show the incidents, or what happened to one object',
  description:
    'Without a target, lists the incidents of the last day: the addresses and BGP sessions that ' +
    'were hit, by their cause. With a target, prints one line per event of that object and, ' +
    'below each, the events that caused it. With ' +
    '--at, shows its state at that time: what was observed, decided and written, and for an ' +
    'EgressIP or a routed network what "sluice why" would have answered. Of an address: which ' +
    'EgressIP had it when, on which node, and for which namespaces.',
  operands: [
    [
      '[target]',
      'egressip/NAME, an address, namespace/NAME, claim/NAMESPACE/NAME, range/NAME, ' +
        'bgprouting/NAME or node/NAME',
    ],
  ],
  options: [
    { flags: '--since <time>', description: 'start at: 90s, 1h30m, 2d (ago) or a time (UTC)' },
    { flags: '--until <time>', description: 'end before this time; as --since, or now' },
    { flags: '--at <time>', description: 'show the state at this time; same forms as --since' },
    {
      flags: '--from <file...>',
      description: 'read "tail --archive" or "tail -o json" from these files or folders',
    },
    output('text', 'json'),
    excludedOption,
    ...connectionOptions,
  ],
  examples: [
    ['sluice history', 'what happened last night'],
    ['sluice history egressip/prod-web', 'everything that happened to it'],
    ['sluice history node/worker-1 --since 2d', 'what happened to a node in the last two days'],
    ["sluice history egressip/prod-web --at '2026-11-29 10:14'", 'where it was then, and why'],
    ['sluice history 203.0.113.10 --at 07:07', 'whose address it was then'],
    ['sluice history 203.0.113.10 --since 14d --until 7d', 'who had it in that week'],
    ['sluice history 203.0.113.10 --at 2026-03-14 --from *.jsonl.gz', 'the same from archives'],
  ],
  run: async ([word], given) => {
    if (word === undefined) return listIncidents(given, terminal);
    const [operand, options] = withNamespace(word, given);
    const [{ history: run }, { targetOf }] = await Promise.all([
      import('./history.ts'),
      import('./target.ts'),
    ]);
    const nowMs = terminal.nowMs();
    const ask = {
      target: targetOf(operand),
      sinceMs: sinceOf(options['since'], nowMs),
      untilMs: untilOf(options['until'], nowMs),
      atMs: sinceOf(options['at'], nowMs, '--at'),
      output: options['output'] === 'json' ? 'json' : 'text',
      settings: settingsOf(options),
    } as const;
    checkPeriod(ask);
    const files = listOf(options['from']).map(textOf);
    if (files.length > 0) {
      const { historyFrom } = await import('./archive/read.ts');
      return historyFrom(files, ask, terminal);
    }
    return withCurrentLog(options, terminal, (log, to) => run(log, ask, to));
  },
});

function checkPeriod({ sinceMs = -Infinity, untilMs, atMs }: HistoryAsk): void {
  if (untilMs === undefined) return;
  if (atMs !== undefined) throw new Failure(exit.usage, '--until cannot be used with --at');
  if (untilMs <= sinceMs) throw new Failure(exit.usage, '--until must be later than --since');
}

async function listIncidents(options: Options, terminal: Terminal): Promise<number> {
  const misplaced = ['at', 'until'].find((name) => options[name] !== undefined);
  if (misplaced !== undefined)
    throw new Failure(
      exit.usage,
      `--${misplaced} needs a target`,
      'For the incidents, use --since',
    );
  const ask = {
    sinceMs: sinceOf(options['since'], terminal.nowMs()),
    output: options['output'] === 'json' ? 'json' : 'text',
    settings: settingsOf(options),
  } as const;
  const files = listOf(options['from']).map(textOf);
  if (files.length > 0) {
    const { incidentsFrom } = await import('./archive/read.ts');
    return incidentsFrom(files, ask, terminal);
  }
  const { incidentHistory } = await import('./incidents.ts');
  return withCurrentLog(options, terminal, (log, to) => incidentHistory(log, ask, to));
}
