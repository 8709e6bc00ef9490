/** The numbers of EgressIPs for Prometheus, upstream's names beside ours (rule E18). */
import type { Metric } from '../../../../core/service.ts';
import { counter, gauge } from '../../state/counters.ts';
import type { EgressIPState } from './state.ts';

/** Prometheus keeps a series for each address: thousands would cost more than they tell. */
const MOST_ADDRESSES = 1000;

const UPSTREAM = 'ovnkube_clustermanager_';

export function* egressIPMetrics(state: EgressIPState): Generator<Metric> {
  const { placed, moved, unassigned, restored } = state.egressIPCounters;
  yield gauge(`${UPSTREAM}num_egress_ips`, 'Egress IP addresses that have a node.', placed);
  const left = 'How often an address had to leave its node.';
  yield counter(`${UPSTREAM}egress_ips_rebalance_total`, left, moved);
  for (const [reason, value] of unassigned)
    yield gauge('unassigned_addresses', 'Addresses without a node, by reason.', value, { reason });
  yield* addresses(state);
  const undone = 'How often the publisher restored a value that another client had changed.';
  yield counter('conflicting_writes_total', undone, restored);
}

/** The node of each address, first those without one. */
function* addresses({ egressIPs }: EgressIPState): Generator<Metric> {
  const help = 'The node of an egress IP address, or the reason why it has none.';
  let seen = 0;
  const info = (egressip: string, address: string, node: string, reason: string): Metric =>
    gauge('address_info', help, 1, { egressip, address: address.slice(0, 64), node, reason });
  for (const { name, desired } of egressIPs.values())
    for (const { address, reason } of desired?.refusals ?? [])
      if (++seen <= MOST_ADDRESSES) yield info(name, address, '', reason);
  for (const { name, items } of egressIPs.values())
    for (const { egressIP, node } of items)
      if (++seen <= MOST_ADDRESSES) yield info(name, egressIP, node, '');
  const omitted = Math.max(0, seen - MOST_ADDRESSES);
  yield gauge('address_info_omitted', 'Addresses that address_info leaves out.', omitted);
}
