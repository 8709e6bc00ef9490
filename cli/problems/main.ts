/** Counts the problems that `sluice status` would find. The publisher runs it (ADR 55). */
import { openLog } from '../../adapters/nats/connect.ts';
import { problemRecord, problemsOf } from '../../analysis/problems.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { readSelector } from '../../core/selector.ts';
import { readConfig } from '../../runtime/config/config.ts';
import { logOptionsOf } from '../../runtime/log-options.ts';
import { latestOf } from '../../runtime/log-upkeep.ts';
import type { ProblemCount } from '../../runtime/problem-counts.ts';

// The input ends when the publisher does.
process.stdin.on('end', () => process.exit(1)).resume();

const config = readConfig(process.env);
const log = await openLog({ ...logOptionsOf(config, 'publisher'), makes: false, hasLease: false });
const events = await latestOf(log, new AbortController().signal);
await log.close();

const snapshot = new Snapshot({ excluded: readSelector(config.noHostSubnetNodes) }, events);
const records = problemsOf(snapshot, Date.now()).map(problemRecord);
const counts = new Map<string, ProblemCount>();
for (const { severity, reason, specificReason } of records) {
  const key = `${severity} ${reason} ${specificReason}`;
  const labels = { severity, reason, specific_reason: specificReason };
  counts.set(key, { labels, value: (counts.get(key)?.value ?? 0) + 1 });
}
process.stdout.write(JSON.stringify([...counts.values()]), () => process.exit(0));
