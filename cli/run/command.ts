/** The options and help of `sluice run`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import type { Terminal } from '../shared/terminal.ts';

export const runCommand = (terminal: Terminal): CommandSpec => ({
  name: 'run',
  summary: 'run the components on this machine',
  description:
    'Runs one component, or all, against the cluster of the kubeconfig until Ctrl-C. They take ' +
    'the same environment variables as their pods. Without a component and without NATS_URL, it ' +
    'also starts the nats-server in your PATH, on 127.0.0.1. When one process ends, all end.',
  operands: [['[component]', 'watcher, assigner, aws-sync, bgp or publisher; all without']],
  options: [
    { flags: '--kubeconfig <file>', description: 'the cluster; default: as kubectl finds it' },
    { flags: '--nats-port <port>', description: 'of the local nats-server: 4222, or 0 for any' },
    { flags: '--store <folder>', description: 'keeps the log of the local nats-server' },
  ],
  examples: [
    ['sluice run', 'all components, with a log that is deleted at the end'],
    ['sluice run --store ~/sluice-log', 'keep the log for the next run'],
    ['sluice run assigner', 'one component, with the log at NATS_URL'],
  ],
  run: async ([component], options) => {
    const { run } = await import('./run.ts');
    return run(component, options, terminal);
  },
});
