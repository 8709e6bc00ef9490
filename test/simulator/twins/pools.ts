/** Turns the cluster of a pair of twins into one with OVN-Kubernetes 1.5 and node pools. */
import { draw } from '../draw.ts';
import { type Layout, type Machine, SECONDARY, subnetOf } from './layout.ts';

/** In each range of seeds with twins, those from this offset on have node pools. */
export const POOL_SEED_OFFSET: number = 250_000;

export const hasNodePools = (seed: number): boolean =>
  seed % (2 * POOL_SEED_OFFSET) >= POOL_SEED_OFFSET;

/** Some nodes of a pool also keep the egress label, and some EgressIPs the default selector. */
export function withNodePools(layout: Layout, seed: number): Layout {
  const random = draw(seed, 'node pools');
  const names = random.one([['red'], ['red', 'red', 'blue'], ['red', 'blue']]);
  const labelledShare = random.one([0, 0, 0.5, 1]);
  const machines = layout.machines.map((machine): Machine => {
    if (!machine.roles.includes('egress')) return machine;
    return { ...machine, pool: random.one(names), isOnlyInPool: !random.chance(labelledShare) };
  });
  const pools = layout.egressIPs.map(([first = '']) => {
    const { pool, isOnlyInPool } = random.one(
      machines.filter((one) => canHost(layout, one, first)),
    );
    return !isOnlyInPool && random.chance(0.4) ? undefined : pool;
  });
  return { ...layout, machines, pools };
}

/** The first address of each EgressIP is IPv4. */
function canHost(layout: Layout, { roles, site, hasSecondary }: Machine, address: string): boolean {
  const subnet = Number(address.split('.')[1]);
  const isOnSubnet =
    subnet === SECONDARY ? hasSecondary === true : subnet === subnetOf(layout, site);
  return roles.includes('egress') && isOnSubnet;
}
