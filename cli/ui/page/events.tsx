/** What happened until the time that is shown: the incidents, then the single events. */
import { objectOfTopic } from '../../../core/events/explained.ts';
import type { SluiceOutage, TimelineAnswer, TimelineEvent } from '../wire.ts';
import { Text } from './blocks.tsx';
import { useAnswer, useLast } from './data/answers.ts';
import { serverNowMs } from './data/clock.ts';
import type { Model } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import { Incidents } from './incidents.tsx';
import { useState } from './preact.ts';
import { Renewing } from './renewing.tsx';
import { useShortNames } from './short-names.ts';
import { clockOf, count, dayOf, momentOf, titleOf } from './words.ts';

interface Props {
  readonly model: Model;
  readonly place: Place;
  readonly go: Go;
}

const signs = { worse: '▲', better: '●', moved: '→', changed: '·' } as const;
const names = { worse: 'worse', better: 'better', moved: 'moved', changed: 'changed' } as const;

/** While something is selected it is only hidden, so that its open entries stay open. */
export function Events({ model, place, go }: Props) {
  const isHidden = place.on !== '';
  const { answer, error, isStale } = useAnswer<TimelineAnswer>(isHidden ? '' : 'timeline');
  const shown = useLast(answer);
  const [chosen, choose] = useState<boolean | undefined>(undefined);
  const hasEvents = chosen ?? shown?.incidents.length === 0;
  return (
    <aside class={isHidden ? '' : 'details'} hidden={isHidden} aria-labelledby="events">
      <h2 id="events">
        {place.atMs === undefined ? 'What happened' : `Until ${clockOf(model.atMs)}`}
      </h2>
      <Renewing isStale={isStale} />
      {error !== undefined && <p class="bad">This list is not up to date: {error}</p>}
      {shown !== undefined && model.moment !== undefined && (
        <>
          <Incidents incidents={shown.incidents} go={go} />
          {shown.outages && <Outages outages={shown.outages} go={go} />}
          <p class="note">{coverageOf(shown)}</p>
          <button
            type="button"
            class="fold"
            aria-expanded={hasEvents}
            onClick={() => choose(!hasEvents)}
          >
            Latest events
          </button>
          {hasEvents && <EventList events={shown.events} go={go} />}
        </>
      )}
    </aside>
  );
}

/** A short outage is too narrow on the band to hit it with the handle. */
function Outages({ outages, go }: { readonly outages: readonly SluiceOutage[]; readonly go: Go }) {
  return (
    <ul class="outages" aria-label="Outages of Sluice">
      {outages.map(({ fromMs, untilMs, down }) => (
        <li key={fromMs}>
          <button type="button" onClick={() => go({ atMs: fromMs, speed: 0 })}>
            <time dateTime={new Date(fromMs).toISOString()}>
              {untilMs === undefined
                ? `since ${momentOf(fromMs)}`
                : `${momentOf(fromMs)} to ${momentOf(untilMs)}`}
            </time>{' '}
            {outageText(down, untilMs === undefined)}
          </button>
        </li>
      ))}
    </ul>
  );
}

/** Without NATS nothing is known of Sluice: perhaps only the laptop has lost its connection. */
function outageText(down: readonly string[], goesOn: boolean): string {
  if (down.join() === 'NATS') return `NATS ${goesOn ? 'does' : 'did'} not answer sluice ui`;
  return `Sluice ${goesOn ? 'is' : 'was'} down: ${down.join(', ')}`;
}

function coverageOf(answer: TimelineAnswer): string {
  const gaps = (answer.unwatched ?? []).map(
    ({ fromMs, untilMs }) =>
      `What happened between ${momentOf(fromMs)} and ${momentOf(untilMs)} is unknown: ` +
      'no watcher was recording.',
  );
  return [...gaps, listedText(answer, gaps.length > 0 ? ' in the other times' : '')].join(' ');
}

function listedText(answer: TimelineAnswer, when: string): string {
  const { incidents, moreIncidents, incidentsSinceMs } = answer;
  if (incidentsSinceMs === undefined)
    return 'The map has no complete log of this time, so its incidents are unknown.';
  if (moreIncidents > 0)
    return `The list leaves out ${count(moreIncidents, 'earlier incident')}. See: sluice history`;
  const none = incidents.length === 0 ? 'No incident' : 'No other incident';
  const since = momentOf(incidentsSinceMs);
  return `${none} has begun${when} since ${since}. For earlier ones, see: sluice history`;
}

function EventList({ events, go }: { readonly events: readonly TimelineEvent[]; readonly go: Go }) {
  const short = useShortNames();
  let day = dayOf(serverNowMs());
  return (
    <ol class="events">
      {events.slice(0, 80).map(({ atMs, stream, sequence, object, summary, effect }) => {
        const [kind = '', name = ''] = object.split('/');
        const isNewDay = dayOf(atMs) !== day;
        day = dayOf(atMs);
        return (
          <li key={`${stream} ${sequence}`} class={effect}>
            {isNewDay && <p class="day">{day}</p>}
            <button
              type="button"
              onClick={() => go({ atMs, speed: 0, on: objectOfTopic(kind, name) })}
            >
              <time dateTime={new Date(atMs).toISOString()}>{clockOf(atMs)}</time>
              <span class="sign" role="img" aria-label={names[effect]}>
                {signs[effect]}
              </span>
              <b>{short(titleOf(kind, name))}</b>{' '}
              <span>
                <Text text={summary} />
              </span>
            </button>
          </li>
        );
      })}
    </ol>
  );
}
