/** The laws of a cluster manager that goes and comes. */
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS } from '../../../core/kinds.ts';
import type { Checker } from '../checker.ts';
import { windowMs } from '../plan.ts';
import { readEgressIP } from '../truth.ts';
import { MANAGERS } from '../ways.ts';
import { isService } from './egressips.ts';
import { hasOutrunPublisher } from './pools.ts';

// At any time: no mark is given twice, except in assist, where Sluice has no part in it.

export function noDuplicateMark(): Checker {
  const name = 'anytime-no-duplicate-mark';
  return {
    name,
    onChange: (state, { collection, type, by, before, object }) => {
      if (state.shape.beside === 'assist' || collection !== EGRESSIPS || type !== 'MODIFIED')
        return;
      const [was, is] = [readEgressIP(before ?? object), readEgressIP(object)];
      if (was.mark !== '' || is.mark === '') return;
      const other = state.server
        .list(EGRESSIPS)
        .map(readEgressIP)
        .find((one) => one.uid !== is.uid && one.mark === is.mark);
      if (other === undefined) return;
      if (isService(by) || !hasOutrunPublisher(state, is.uid, state.builtIn?.startedMs ?? 0))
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
