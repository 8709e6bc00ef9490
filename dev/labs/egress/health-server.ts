/**
 * The health server of ovnkube-node, at the management address HOST; at every other address the
 * kernel refuses connections. Prints `checked` after the first health check. Ends with its standard
 * input.
 */
import { HealthAgent } from '../../emulators/health-agent.ts';

const [, , host = ''] = process.argv;
const agent = new HealthAgent({ host });
agent.port = 9107;
await agent.start();
console.log('ready');
const look = setInterval(() => {
  if (agent.checks === 0) return;
  console.log('checked');
  clearInterval(look);
}, 50);
process.stdin.resume().on('end', () => process.exit());
