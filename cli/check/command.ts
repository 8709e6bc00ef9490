/** The options and the help of `sluice check`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { connectionOptions } from '../shared/connection.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const check = (terminal: Terminal): CommandSpec => ({
  name: 'check',
  summary: 'check what Sluice needs, before and after the installation',
  description:
    'Checks Kubernetes, the platform, the CRD of EgressIP, other EgressIP controllers, the ' +
    'admission policy for marks, nodes, and if Sluice is installed its rights, event log, ' +
    'components, versions, clocks and health ports, and whether a range contains addresses of ' +
    'Services or MetalLB. Warns of what slows a failover. It creates only inquiries for frr-k8s, ' +
    'which that deletes at once. ' +
    'Before an installation it prints the helm install that fits the cluster. ' +
    'Exit code 1 when a check finds a problem.',
  operands: [],
  options: [
    {
      flags: '--wait <time>',
      description: 'check again for so long while there is a problem',
      initial: '0s',
    },
    { flags: '--no-events', description: 'do not read the Events of OVN-Kubernetes' },
    output('text', 'json'),
    ...connectionOptions,
  ],
  examples: [
    ['sluice check', 'is everything fine, and what should I do if not?'],
    ['sluice check --wait 2m', 'is the installation complete? For pipelines'],
    ['sluice check --context new-cluster', 'what does this cluster lack for an installation?'],
  ],
  run: async (_, options) => {
    const { check: run } = await import('./check.ts');
    return run(options, terminal);
  },
});
