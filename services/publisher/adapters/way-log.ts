/** Writes to the log of the process when a pause begins or ends, and why a look or a save fails. */
import type { Service } from '../../../core/service.ts';
import type { Logger } from '../../../runtime/logger.ts';
import type { Action, Input } from '../reconcile/actions.ts';
import type { State } from '../targets/kinds.ts';
import { isFinal } from '../way/look.ts';
import { pauseSentence } from '../way/report.ts';

type Publisher = Service<State, Input, Action>;

export function withWayLog(service: Publisher, logger: Pick<Logger, 'info' | 'warn'>): Publisher {
  const last = new Map<string, string>();
  const warnOnce = (sentence: string, because: string): void => {
    if (because !== '' && because !== last.get(sentence)) logger.warn(sentence, { because });
    last.set(sentence, because);
  };
  return {
    ...service,
    observe(state, input) {
      const before = state.standing.pause;
      service.observe(state, input);
      if (input.kind === 'Saved') warnOnce('cannot remember the mode', input.message);
      if (input.kind !== 'Looked') return;
      const failed = input.answers.values().find((answer) => !isFinal(answer));
      warnOnce('cannot look for other controllers yet', failed?.message ?? '');
      const { pause } = state.standing;
      warnOnce('EgressIPs are in shadow mode', pause ? pauseSentence(state.way, pause) : '');
      if (before !== undefined && pause === undefined)
        logger.info('nothing objects to writing now');
    },
  };
}
