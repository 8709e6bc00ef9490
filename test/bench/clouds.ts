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

type Site = CloudSite<{ fault: (request: Request) => Reply | undefined }>;

export async function benchCloud(name: EmulatedCloud): Promise<readonly Row[]> {
  const site: Site = name === 'azure' ? new CloudSite(azure) : new CloudSite(gcp);
  try {
    await site.open({ nodes: 3 });
    await site.configure();
    const seconds: number[] = [];
    for (const round of range(ROUNDS)) seconds.push(await replace(site, round + 1, round + 11));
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
async function replace(site: Site, old: number, fresh: number): Promise<number> {
  const { emulator } = site.cloud;
  await sleep(Math.random() * 5_000);
  await site.api.delete(`${NODES}/worker-${old}`);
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
