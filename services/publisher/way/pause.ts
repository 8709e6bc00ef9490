/** EgressIPs are written only while no other controller writes them, or a person accepts that. */
import { listOf, parseJson, property, textOf } from '../../../core/json.ts';
import type { Way } from '../../../core/ways.ts';
import { isDoubt, objectionsText } from '../report/objections.ts';
import type { Found, Pause, Objection, Standing } from '../state/standing.ts';

/** The keys in the ConfigMap. */
const ENFORCES = 'enforces';
/** The objections that were confirmed and still exist, the way, and whether writing has stopped. */
const ACCEPTED = 'accepted';

/** Sets the pause by the record and the evidence, and notes what the record lacks. */
export function judge(standing: Standing, way: Way, found: Found): void {
  // Only a person ends this pause, with a setting.
  if (standing.pause?.until === 'confirmation') return;
  const isFirst = standing.found === undefined;
  standing.found = found;
  if (way.needs !== 'no-other-controller') {
    if (isFirst) forgetTakeover(standing);
    standing.pause = pauseOf(standing, found, false);
  } else if (standing.accepted === undefined) takeOver(standing, way, found);
  else update(standing, way, found, standing.pause !== undefined);
}

/** Another controller may take over now, so the next takeover looks again. */
function forgetTakeover(standing: Standing): void {
  const { record } = standing;
  if (hasEnforced(record))
    standing.unsaved = { [ENFORCES]: hasOldCheckpoint(record) ? 'false' : null, [ACCEPTED]: null };
}

/** A confirmation counts once. So does an upgrade from a release that recorded no objections. */
function takeOver(standing: Standing, way: Way, found: Found): void {
  const enforced = hasEnforced(standing.record);
  standing.acceptedText = enforced ? textOf(standing.record[ACCEPTED]) : '';
  const record = parseJson(standing.acceptedText);
  const confirms = way.confirms && property(record, 'way') !== way.name;
  const acceptsAll = confirms || (enforced && record === undefined);
  const mayBegin = found.refusals.length === 0 && (confirms || found.objections.length === 0);
  const before = listOf(property(record, 'objections')).map(textOf);
  const accepted = acceptsAll ? found.objections.map(keyOf) : before;
  standing.accepted = enforced || mayBegin ? accepted : undefined;
  update(standing, way, found, property(record, 'held') === true);
}

/** An accepted objection that ends is forgotten: if it comes back, it is a new one. */
function update(standing: Standing, way: Way, found: Found, wasPaused: boolean): void {
  const { objections } = found;
  if (!objections.some(({ kind }) => kind === 'unread'))
    standing.accepted = standing.accepted?.filter((one) => objections.map(keyOf).includes(one));
  standing.pause = pauseOf(standing, found, wasPaused);
  if (standing.accepted === undefined) return;
  const held = standing.pause !== undefined;
  const text = JSON.stringify({ way: way.name, objections: standing.accepted, held });
  if (text !== standing.acceptedText) standing.unsaved = { [ENFORCES]: 'true', [ACCEPTED]: text };
  standing.acceptedText = text;
}

/** A doubt prolongs a pause, but does not begin one. */
function pauseOf(standing: Standing, found: Found, isPaused: boolean): Pause | undefined {
  const { objections, refusals } = found;
  if (refusals.length > 0) return { until: 'repair', because: refusals.join('; ') };
  if (standing.accepted === undefined && objections.length > 0)
    return { until: 'confirmation', because: objectionsText(objections) };
  const news = unaccepted(standing, objections).filter((one) => isPaused || !isDoubt(one));
  return news.length === 0 ? undefined : { until: 'repair', because: objectionsText(news) };
}

export const unaccepted = (
  { accepted }: Standing,
  objections: readonly Objection[],
): readonly Objection[] => objections.filter((one) => accepted?.includes(keyOf(one)) !== true);

const keyOf = ({ kind, about }: Objection): string => `${kind}/${about}`;

const hasEnforced = (record: Standing['record']): boolean =>
  record[ENFORCES] === 'true' || (hasOldCheckpoint(record) && record[ENFORCES] === undefined);

/** The first release recorded no mode. It wrote its checkpoints, as `marks`, only in `enforce`. */
const hasOldCheckpoint = (record: Standing['record']): boolean =>
  property(parseJson(textOf(record['log'])), 'marks') !== undefined;
