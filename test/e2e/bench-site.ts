/** What the parts of the bench on real kubelets share. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Addresses } from './addresses.ts';
import type { Cluster } from './cluster/cluster.ts';
import { untilHealthy } from './release.ts';

export interface Site {
  readonly name: string;
  readonly cluster: Cluster;
  readonly addresses: Addresses;
}

/** Sluice moves its leaders some time after all is healthy. */
const restMs = 15_000;

export async function rest({ cluster, addresses }: Site): Promise<void> {
  await untilHealthy(cluster);
  await addresses.cover();
  // The random part spreads the cuts over the interval of the probes.
  await sleep(restMs + Math.random() * 1_000);
}

export function countFaults({ addresses }: Site, ...lost: readonly string[]): number {
  const faults = addresses.faults(...lost);
  for (const fault of faults) console.log(`  WRONG ${fault}`);
  return faults.length;
}
