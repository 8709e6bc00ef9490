/** Many nodes and addresses in two networks. */
import { node, seen } from '../../facts.ts';

const range = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);

export const addresses = (count: number): string[] =>
  range(count).map((at) => `10.${at % 2}.${100 + (at >> 8)}.${at & 255}`);

/** Nodes of two networks, so that addresses compete in more than one way. */
export function nodesOfTwoNetworks(count: number): ReturnType<typeof seen>[] {
  return range(count).map((at) => {
    const base = node(`n${at}`, 1);
    const [ipv4, second] = [0, 1].map((net) => `10.${net}.${at >> 8}.${at & 255}/16`);
    const annotations = {
      ...base.annotations,
      'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4, ipv6: '' }),
      'k8s.ovn.org/host-cidrs': JSON.stringify(at % 3 === 0 ? [ipv4] : [ipv4, second]),
    };
    return seen({ ...base, annotations });
  });
}
