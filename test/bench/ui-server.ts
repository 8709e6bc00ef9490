/** The large map's server as a process of its own. It answers each message with its CPU time. */
import { serveLargeCluster } from '../cli/ui/large.ts';

process.on('message', () => {
  const { user, system } = process.cpuUsage();
  process.send?.((user + system) / 1_000);
});
process.on('disconnect', () => process.exit());
process.send?.(await serveLargeCluster(new AbortController().signal));
