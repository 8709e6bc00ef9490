/** The options and the help of `sluice reach`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { output, type Terminal } from '../shared/terminal.ts';

export const IMAGE: string = 'docker.io/curlimages/curl:8.16.0';

export const reach = (terminal: Terminal): CommandSpec => ({
  name: 'reach',
  summary: 'ask a server outside which source address it sees',
  description:
    'Starts a short-lived pod that the EgressIP selects, with your own rights. It asks the echo ' +
    'server on new connections, ten times a second. Sluice need not be installed. Exit code 0 ' +
    'only when every address was seen and nothing else happened, 3 when nothing answered, else 1.',
  operands: [['<target>', 'namespace/NAME, egressip/NAME, NAME or claim/NAMESPACE/NAME']],
  options: [
    { flags: '--echo <url...>', description: 'answers with the source address; one for a family' },
    { flags: '--duration <time>', description: 'keep asking, at most for 1h', initial: '0s' },
    { flags: '--image <name>', description: 'an image with sh and curl', initial: IMAGE },
    { flags: '--node <name>', description: 'node of the pod; default: one without egress IPs' },
    { flags: '--timeout <time>', description: 'how long the pod may take to start', initial: '2m' },
    { flags: '--dry-run', description: 'only print the manifest' },
    output('text', 'json'),
    { flags: '-n, --namespace <name>', description: 'namespace of the pod' },
    { flags: '--kubeconfig <file>', description: 'the cluster; default: as for kubectl' },
    { flags: '--context <name>', description: 'context of the kubeconfig' },
    { flags: '--as <user>', description: 'user to impersonate' },
  ],
  examples: [
    ['sluice reach namespace/shop --echo http://198.51.100.10/', 'does the address work?'],
    ['sluice reach claim/shop/web --echo URL --duration 2m', 'what does a move cost?'],
  ],
  run: async ([target = ''], options) =>
    (await import('./reach.ts')).reach(target, options, terminal),
});
