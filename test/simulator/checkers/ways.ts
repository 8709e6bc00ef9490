/** The laws of a cluster manager that goes and comes. */
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS } from '../../../core/kinds.ts';
import type { Checker } from '../checker.ts';
import { hasReturns, windowMs } from '../plan.ts';
import { readEgressIP } from '../truth.ts';
import { MANAGERS } from '../ways.ts';
import { isService } from './egressips.ts';

// At any time: no step of Sluice leads to a duplicate mark. The cluster manager also gives one
// without Sluice, to an EgressIP without a status or one that a user has left partly assigned.

export function noDuplicateMark(): Checker {
  const name = 'anytime-no-duplicate-mark';
  /** The uids of EgressIPs that Sluice has made partly assigned. */
  const partial = new Set<string>();
  return {
    name,
    onChange: (state, { collection, type, by, before, object }) => {
      if (!hasReturns(state.plan.seed) || collection !== EGRESSIPS || type !== 'MODIFIED') return;
      const [was, is] = [readEgressIP(before ?? object), readEgressIP(object)];
      const isPartial = (one: typeof is): boolean =>
        one.items.length > 0 && one.items.length !== one.wanted.length;
      if (!isPartial(is)) partial.delete(is.uid);
      else if (isService(by) && !isPartial(was)) partial.add(is.uid);
      if (was.mark !== '' || is.mark === '') return;
      const other = state.server
        .list(EGRESSIPS)
        .map(readEgressIP)
        .find((one) => one.uid !== is.uid && one.mark === is.mark);
      if (other !== undefined && (isService(by) || partial.has(is.uid)))
        state.fail(name, `${by} gives ${is.name} the mark ${is.mark} of ${other.name}`);
    },
  };
}

// At any time: once the other controller has been back for a while, Sluice writes no EgressIP and
// no CloudPrivateIPConfig.

export function stopsForOther(): Checker {
  const name = 'anytime-stops-for-other';
  let returnedMs = Infinity;
  return {
    name,
    onChange: (state, { collection, object, atMs }) => {
      if (collection !== MANAGERS) return;
      if (atMs - returnedMs > windowMs(state.plan)) state.sometimes('the other controller stayed');
      returnedMs = JSON.stringify(object['spec']).includes('"true"') ? atMs : Infinity;
    },
    onServed: (state, by, { method, path }, _, sentMs) => {
      const isOurs = [EGRESSIPS, CLOUD_PRIVATE_IP_CONFIGS].some((one) => path.startsWith(one));
      if (isOurs && isService(by.name) && sentMs - returnedMs > windowMs(state.plan))
        state.fail(name, `${by.name} sends ${method} ${path} beside the other controller`);
    },
  };
}
