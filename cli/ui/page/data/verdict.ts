/** The headline: the server's verdict, unless the server is silent. */
import { clockOf, grouped, momentOf } from '../words.ts';
import { isBeforeLog, type Model } from './model.ts';

export interface Verdict {
  readonly isWell: boolean;
  readonly sentence: string;
}

/** `silentMs` = since when the server has not answered; undefined = it does. */
export function verdictOf(model: Model, silentMs: number | undefined): Verdict {
  const { verdict, addresses, beginsMs, logBeginsMs } = model;
  const source = logBeginsMs < beginsMs ? 'map' : 'log';
  if (silentMs !== undefined)
    return { isWell: false, sentence: `No data since ${clockOf(silentMs)} UTC` };
  if (isBeforeLog(model))
    return { isWell: false, sentence: `The ${source} begins at ${momentOf(beginsMs)} UTC` };
  const { fine, headline, differs = false } = verdict;
  if (!fine || differs)
    return { isWell: fine, sentence: headline.charAt(0).toUpperCase() + headline.slice(1) };
  const all = [...addresses.values()].reduce((sum, { length }) => sum + length, 0);
  const placed =
    all === 0
      ? 'No egress addresses yet'
      : all === 1
        ? 'The address is on its node'
        : `All ${grouped(all)} addresses are on their nodes`;
  return { isWell: true, sentence: headline === '' ? placed : `${placed}; ${headline}` };
}
