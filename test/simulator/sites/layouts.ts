/** Random clusters with sites or racks, VLANs, dual stack, Windows workers, or a cloud. */
import type { Draw } from '../draw.ts';
import {
  addressIn,
  type Layout,
  type Machine,
  namesOf,
  type Role,
  SECONDARY,
  subnetOf,
} from '../twins/layout.ts';

/** Each entry has the number of egress nodes in each site. */
const sizes: readonly (readonly number[])[] = [
  [0, 1],
  [0, 2],
  [1, 1],
  [1, 2],
  [2, 2],
  [2, 2],
  [2, 3],
  [1, 1, 1],
  [2, 2, 2],
  [3, 3],
];

export function shuffled<T>(random: Draw, items: readonly T[]): readonly T[] {
  const ranked = items.map((item) => ({ item, rank: random.next() }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
}

export function layoutOf(random: Draw): Layout {
  const hasCloud = random.chance(0.15);
  const machines = machinesOf(random, !hasCloud && random.chance(0.3));
  const network = { isRouted: hasCloud || random.chance(0.6), isDualStack: random.chance(0.2) };
  const control = namesOf(machines, 'control');
  const linux = machines.filter(({ roles }) => !roles.includes('windows')).map(({ name }) => name);
  const preferred = shuffled(random, random.one([linux, control]));
  return {
    machines,
    ...network,
    egressIPs: egressIPsOf(random, machines, network),
    isBalanced: random.chance(0.7),
    sluiceNodes: preferred.slice(0, random.one([1, 3, 3])),
    managerNode: random.one(control),
    drainsOnCordon: random.chance(0.3),
    ...(hasCloud && { cloudCallMs: random.one([3_000, 10_000]) }),
  };
}

function machinesOf(random: Draw, hasVlan: boolean): readonly Machine[] {
  const machines: Machine[] = [];
  const add = (site: number, ...roles: readonly Role[]): void => {
    const host = machines.length + 1;
    const name = `${roles[0] ?? 'worker'}-${'abc'[site]}${host}`;
    const hasSecondary = hasVlan && roles.includes('egress') && random.chance(0.6);
    machines.push({ name, site, host, roles, hasSecondary });
  };
  const isCompact = random.chance(0.1);
  if (isCompact) for (const site of [0, 1, 2]) add(site, 'egress', 'control');
  else {
    for (const [site, size] of random.one(sizes).entries())
      for (let count = 0; count < size; count++) add(site, 'egress');
    const isSpread = random.chance(0.4);
    for (const site of [0, 1, 2]) add(isSpread ? site : 0, 'control');
    for (const site of [0, 1]) add(site);
  }
  if (random.chance(0.15)) add(0, 'windows');
  return machines;
}

/** Some have as many addresses as there are nodes for them, and some have one in each site. */
function egressIPsOf(
  random: Draw,
  machines: readonly Machine[],
  network: Pick<Layout, 'isRouted' | 'isDualStack'>,
): Layout['egressIPs'] {
  const egress = machines.filter(({ roles }) => roles.includes('egress'));
  const primary = egress.map(({ site }) => subnetOf(network, site));
  const secondary = egress.filter(({ hasSecondary }) => hasSecondary).map(() => SECONDARY);
  return Array.from({ length: random.between(1, 4) }, (_, index) => {
    const subnet = random.one([...primary, ...secondary, ...secondary]);
    const room = [...primary, ...secondary].filter((one) => one === subnet);
    const chosen = random.one([[subnet], [subnet], room.slice(0, 2), room, [...new Set(primary)]]);
    const hasBoth = network.isDualStack && subnet !== SECONDARY && random.chance(0.7);
    return chosen.map((one, at) =>
      addressIn(one, 100 + 10 * index + at, hasBoth && at % 2 === 1 ? 6 : 4),
    );
  });
}
