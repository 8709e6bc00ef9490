/** aws-sync on Azure and Google Cloud: how soon it calls after a new node, and its memory. */
import { setTimeout as sleep } from 'node:timers/promises';
import { NODES } from '../../core/kinds.ts';
import type { EmulatedCloud } from '../../dev/emulators/clouds.ts';
import type { Reply, Request } from '../../dev/emulators/https.ts';
import { azure, gcp } from '../servers/clouds/emulated.ts';
import { CloudSite } from '../servers/clouds/site.ts';
import { costOf, range } from './measure.ts';
import type { Row } from './row.ts';

const ROUNDS = 3;
/** Longer than any pause between the writes for one node. */
const QUIET_MS = 6_000;

type Site = CloudSite<{ fault: (request: Request) => Reply | undefined }>;

export async function benchCloud(name: EmulatedCloud): Promise<readonly Row[]> {
  const site: Site = name === 'azure' ? new CloudSite(azure) : new CloudSite(gcp);
  try {
    await site.open({ nodes: 3 });
    await site.configure();
    const seconds: number[] = [];
    for (const round of range(ROUNDS)) {
      await untilNoWrites(site);
      // Only the last node replaces one, because the old peers are deleted much later.
      if (round === ROUNDS - 1) await site.api.delete(`${NODES}/worker-1`);
      seconds.push(await add(site, round + 11));
    }
    const { peakMb } = costOf(site.installed.components.get('aws-sync')?.child.pid ?? 0);
    const first = `${name}: new node to first call, worst of ${ROUNDS}`;
    return [
      { name: first, value: Math.max(...seconds), unit: 's', limit: 2 },
      { name: `${name}: aws-sync, peak of memory`, value: peakMb, unit: 'MB', limit: 150 },
    ];
  } finally {
    await site.stop();
  }
}

/** Until the first call that reads the instance of the new node, in seconds. */
async function add(site: Site, fresh: number): Promise<number> {
  const { emulator } = site.cloud;
  let calledMs = 0;
  emulator.fault = ({ url }) => {
    if (url.includes(`worker-${fresh}`) || url.includes('/networkInterfaces?'))
      calledMs ||= performance.now();
    return undefined;
  };
  const startMs = performance.now();
  await site.addNode(fresh);
  await site.until('it has a peer', () => site.cloud.addresses().includes(`10.0.2.${fresh}`));
  return (calledMs - startMs) / 1_000;
}

/** A discovery waits for the writes in flight, so those of the last round must have ended. */
async function untilNoWrites(site: Site): Promise<void> {
  await site.until('the cloud gets no more writes', async () => {
    const before = site.cloud.writes();
    await sleep(QUIET_MS + Math.random() * 1_000);
    return site.cloud.writes() === before;
  });
}
