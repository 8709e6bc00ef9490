/** Which EgressIPs keep no address. Where subnets are zonal, a lost zone always takes some. */
import { familyOf } from '../core/address.ts';
import type { UnassignedAddress } from '../services/assigner/headroom/impact.ts';
import { whyDown } from '../services/assigner/headroom/stops.ts';
import type { State } from '../services/assigner/state/state.ts';
import { compareNames } from './status.ts';

/** An address is replaced only by a working one of the same family. */
export function leftWithoutAddress(
  state: State,
  unassigned: readonly UnassignedAddress[],
): readonly string[] {
  const byEgressIP = Map.groupBy(unassigned, ({ egressIP }) => egressIP);
  const names = [...byEgressIP].flatMap(([name, group]) => {
    const lost = new Set(group.map(({ address }) => address));
    const keptFamilies = [...(state.egressIPs.get(name)?.assignments ?? [])]
      .filter(([address, { node }]) => !lost.has(address) && whyDown(state, node) === '')
      .filter(([address]) => state.cloudConfigs.get(address)?.assigned !== 'False')
      .map(([address]) => familyOf(address));
    return lost.values().every((address) => keptFamilies.includes(familyOf(address))) ? [] : name;
  });
  return names.sort(compareNames);
}
