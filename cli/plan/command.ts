/** The options and the help of `sluice plan`. */
import type { CommandSpec, Options } from '../../adapters/command-line.ts';
import { connectionOptions, excludedOption, settingsOf } from '../shared/connection.ts';
import { checkCurrentAnswers, directOptions, failOnOption } from '../shared/direct/choice.ts';
import { exit, Failure } from '../shared/failure.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const plan = (terminal: Terminal): CommandSpec => ({
  name: 'plan',
  summary: 'show which addresses a change would move or leave without a node',
  description:
    'Computes from the live event log which addresses a change would move, where to and why. ' +
    'Nothing is written. Exit code 2 when an address would lose its node, so that a script can ' +
    'stop there. Options can be repeated and combined. Files are read as by kubectl apply; ' +
    'kinds that Sluice does not use are skipped. For BGP objects it lists what would be created, ' +
    'changed or deleted first.',
  operands: [],
  options: [
    { flags: '--lose <what...>', description: 'a node, or zone/NAME for all of its nodes' },
    { flags: '--label <words...>', description: 'NODE KEY=VALUE: the node gets the label' },
    { flags: '--unlabel <words...>', description: 'NODE KEY: the node loses the label' },
    {
      flags: '-f, --file <file...>',
      description: 'apply the objects of a file or folder, or - for stdin',
    },
    { flags: '-R, --recursive', description: 'with -f: also the folders in a folder' },
    {
      flags: '--delete <what...>',
      description:
        'egressip/, node/, range/, claim/NAMESPACE/, cudnbgprouting/, cudnbgpconfig/, ' +
        'bgprouting/ or bgpcc/NAME',
    },
    output('table', 'json'),
    failOnOption,
    excludedOption,
    ...directOptions,
    ...connectionOptions,
  ],
  examples: [
    ['sluice plan --lose worker-3', 'can the node be rebooted?'],
    ['sluice plan --lose zone/eu-1b', 'what if a whole zone fails?'],
    ['sluice plan --label worker-4 tier=production', 'which addresses would move there?'],
    ['sluice plan -f egressips.yaml -o json', 'what would kubectl apply do?'],
    ['sluice plan --delete bgprouting/prod', 'what would be withdrawn?'],
    [
      'sluice plan --lose worker-3 && kubectl drain worker-3 ' +
        '--ignore-daemonsets --delete-emptydir-data',
      'only if every address finds a node',
    ],
  ],
  run: (_, options) => runPlan(options, terminal),
});

async function runPlan(options: Options, terminal: Terminal): Promise<number> {
  const { plan: run, requireChange } = await import('./plan.ts');
  const { liveReader } = await import('./live.ts');
  const ask = {
    lose: words(options, 'lose'),
    label: words(options, 'label'),
    unlabel: words(options, 'unlabel'),
    delete: words(options, 'delete'),
    files: words(options, 'file'),
    recursive: options['recursive'] === true,
    readLive: liveReader(options, terminal.signal),
    output: options['output'] === 'json' ? 'json' : 'table',
    settings: settingsOf(options),
    failOn: options['failOn'] as 'problem' | 'warning' | undefined,
  } as const;
  requireChange(ask);
  if (ask.files.includes('-') && words(options, 'from').includes('-'))
    throw new Failure(exit.usage, '-f and --from cannot both read -', 'Save one of them as a file');
  return checkCurrentAnswers({ ...options, readsAhead: true }, terminal, (log, to) =>
    run(log, ask, to),
  );
}

function words(options: Options, name: string): readonly string[] {
  const value = options[name];
  return Array.isArray(value) ? value.map(String) : [];
}
