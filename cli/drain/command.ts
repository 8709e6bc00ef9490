/** The options and the help of `sluice drain`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import { clusterOf } from '../shared/cluster.ts';
import { nameOf } from '../shared/object-name.ts';
import type { Terminal } from '../shared/terminal.ts';
import { durationOf } from '../shared/time.ts';

export const drain = (terminal: Terminal): CommandSpec => ({
  name: 'drain',
  summary: 'move all egress IPs away from a node, for example before a reboot',
  description:
    'Sets the annotation sluice.dev/drain on the node, with your own rights. Its addresses then ' +
    'move to other nodes, one time each; an address that no other node can host stays. With ' +
    '--wait, exit code 0 means that every address has another node and that this node, unless it ' +
    'is dead, no longer lists any; 1 means that the time was over before. ' +
    'In assist it says why a node keeps its label, and fails at once ' +
    'if an address cannot be moved. Only drain and run change the cluster.',
  operands: [['<node>', 'name of the node']],
  options: [
    { flags: '--wait', description: 'wait until every address has left the node' },
    { flags: '--timeout <time>', description: 'how long to wait: 90s, 10m', initial: '5m' },
    { flags: '--undo', description: 'allow addresses on the node again; none moves back' },
    { flags: '--kubeconfig <file>', description: 'the cluster; default: as for kubectl' },
    { flags: '--context <name>', description: 'context of the kubeconfig' },
  ],
  examples: [
    [
      'sluice drain worker-3 --wait && kubectl drain worker-3 ' +
        '--ignore-daemonsets --delete-emptydir-data',
      'then the node can be rebooted',
    ],
    ['sluice drain worker-3 --undo', 'after the maintenance'],
    ['sluice plan --lose node/worker-3', 'see first where the addresses would go'],
  ],
  run: async ([operand = ''], options) => {
    const { drain: run } = await import('./drain.ts');
    const timeoutMs = durationOf('--timeout', options['timeout']);
    const node = nameOf('node', operand);
    const [undo, wait] = [options['undo'] === true, options['wait'] === true];
    const cluster = openCluster(await clusterOf(options));
    try {
      return await run(cluster, { node, undo, wait, timeoutMs }, terminal);
    } finally {
      await cluster.close();
    }
  },
});
