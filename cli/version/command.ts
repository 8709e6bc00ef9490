/** `sluice version`: of this program, and of each component that runs. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions, withLog } from '../shared/connection.ts';
import { exit, Failure } from '../shared/failure.ts';
import { output, type Terminal, writeJson } from '../shared/terminal.ts';

export const versionCommand = (terminal: Terminal, client: string): CommandSpec => ({
  name: 'version',
  summary: 'print the version of this program and of each component',
  description:
    'Exit code 1 when a component has another version than this program: its answers may then ' +
    'follow other rules.',
  operands: [],
  options: [
    { flags: '--client', description: 'only of this program; needs no cluster' },
    output('text', 'json'),
    ...connectionOptions,
  ],
  examples: [['sluice version', 'are the program and the components of the same version?']],
  run: async (_, options) => {
    const isJson = options['output'] === 'json';
    if (!isJson) terminal.out(`sluice      ${client}\n`);
    const services =
      options['client'] === true
        ? []
        : await withLog(options, terminal, (log) => log.servicesNow(terminal.signal));
    const components = services.flatMap(({ service, copies }) =>
      copies.map(({ name, version }) => ({ component: service, name, version })),
    );
    if (isJson) writeJson(terminal, { client, components }, 2);
    for (const { component, name, version } of isJson ? [] : components)
      terminal.out(`${component.padEnd(10)}  ${version}  ${name}\n`);
    const others = components.filter(({ version }) => version !== client);
    if (others.length === 0) return exit.fine;
    throw new Failure(
      exit.notFine,
      `not all components have version ${client}; use ${others[0]?.version}`,
    );
  },
});
