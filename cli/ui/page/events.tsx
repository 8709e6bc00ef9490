/** What happened last, until the time that is shown. */
import type { TimelineAnswer } from '../wire.ts';
import { useAnswer, useLast } from './data/cluster.ts';
import type { Model } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import { useShortNames } from './short-names.ts';
import { placeOfEvent, titleOf } from './why.tsx';
import { clockOf, dayOf } from './words.ts';

interface Props {
  readonly model: Model;
  readonly place: Place;
  readonly go: Go;
}

const signs = { worse: '▲', better: '●', moved: '→', changed: '·' } as const;
const names = { worse: 'worse', better: 'better', moved: 'moved', changed: 'changed' } as const;

export function Events({ model, place, go }: Props) {
  const isPast = place.atMs !== undefined;
  const toMs = isPast ? Math.round(model.atMs) : undefined;
  const query = toMs === undefined ? [] : ([['to', toMs]] as const);
  const { answer } = useAnswer<TimelineAnswer>('timeline', query, isPast ? 0 : model.egressIPs);
  const events = useLast(answer)?.events ?? [];
  const short = useShortNames();
  let day = dayOf(Date.now());
  return (
    <aside class="details" aria-labelledby="events">
      <h2 id="events">{isPast ? `Until ${clockOf(model.atMs)}` : 'What happened'}</h2>
      {events.length === 0 && <p class="note">Nothing yet.</p>}
      <ol class="events">
        {events.slice(0, 80).map(({ atMs, stream, sequence, object, summary, effect }) => {
          const [kind = '', name = ''] = object.split('/');
          const isNewDay = dayOf(atMs) !== day;
          day = dayOf(atMs);
          return (
            <li key={`${stream} ${sequence}`} class={effect}>
              {isNewDay && <p class="day">{day}</p>}
              <button type="button" onClick={() => go(placeOfEvent(kind, name, atMs))}>
                <time dateTime={new Date(atMs).toISOString()}>{clockOf(atMs)}</time>
                <span class="sign" role="img" aria-label={names[effect]}>
                  {signs[effect]}
                </span>
                <b>{short(titleOf(kind, name))}</b> <span>{short(summary)}</span>
              </button>
            </li>
          );
        })}
      </ol>
    </aside>
  );
}
