/** The health server of ovnkube-node, at the address that is the argument. */
import { HealthAgent } from '../../../dev/emulators/health-agent.ts';

const agent = new HealthAgent({ host: process.argv[2] ?? '127.0.0.1' });
agent.port = 9107;
await agent.start();
