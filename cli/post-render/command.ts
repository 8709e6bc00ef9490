/** The options and the help of `sluice post-render`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { exit } from '../shared/failure.ts';
import { readInput } from '../shared/files/input.ts';
import type { Terminal } from '../shared/terminal.ts';

export const postRender = (terminal: Terminal): CommandSpec => ({
  name: 'post-render',
  summary: 'keep a takeover through upgrades of OVN-Kubernetes',
  description:
    'A post-renderer for the Helm chart of OVN-Kubernetes. It reads the manifests from the ' +
    'standard input, switches off the EgressIP controller in the control plane but not on the ' +
    'nodes, and exempts the publisher from the admission policy for marks.',
  operands: [],
  options: [
    {
      flags: '--publisher <user>',
      description: 'the user name of the publisher',
      initial: 'system:serviceaccount:sluice:sluice-publisher',
    },
  ],
  examples: [['sluice post-render < manifests.yaml', 'Helm does this with --post-renderer']],
  run: async (_, options) => {
    const { withoutBuiltIn } = await import('./manifests.ts');
    terminal.out(withoutBuiltIn(await readInput('-'), String(options['publisher'])));
    return exit.fine;
  },
});
