/** The first line: whether all is well, and which time is shown. */
import { useLasting } from './data/answers.ts';
import { isBeforeLog, isSnapshot, type Model } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import type { Outage } from './data/server.ts';
import { verdictOf } from './data/verdict.ts';
import { useLayoutEffect } from './preact.ts';
import { useNow } from './now.ts';
import { Renewing } from './renewing.tsx';
import { Search } from './search.tsx';
import { clockOf, dayOf, momentOf } from './words.ts';

interface Props {
  readonly model: Model;
  /** Undefined = the server answers. */
  readonly outage: Outage | undefined;
  /** The time of a link that has not come yet. */
  readonly futureMs?: number | undefined;
  /** For a while, the map has not followed to the time that was chosen. */
  readonly isBehind?: boolean;
  readonly place: Place;
  readonly go: Go;
}

const REFUSED: string =
  'sluice ui was started again, and has a new token. Open the address that it has printed; ' +
  'this page then continues too.';
const SILENT: string = 'The server does not answer.';
const OLD: string = ' The page shows what was known before.';

export function Headline({ model, outage, futureMs, isBehind, place, go }: Props) {
  const { warnings, note, noteParts } = model.components;
  const isPast = place.atMs !== undefined;
  const silentMs = isPast && model.moment !== undefined ? undefined : outage?.sinceMs;
  const { isWell, sentence } = verdictOf(model, silentMs);
  const { unprobed, unasked } = model.verdict;
  const isUnjudged = unprobed || unasked || isBeforeLog(model);
  const isCalm = isWell || (isUnjudged && silentMs === undefined);
  const isStale = useLasting(model.verdict.stale === true);
  const silent = model.moment === undefined ? SILENT : SILENT + OLD;
  useLayoutEffect(() => {
    document.title = `${isCalm ? '' : '▲ '}${sentence} · Sluice`;
  }, [sentence]);
  return (
    <header class={isCalm ? 'well' : 'trouble'}>
      {!isSnapshot(model) && (
        <a class="skip" href="#timeline" onClick={focusTimeline}>
          Skip to the timeline
        </a>
      )}
      <div class="state">
        <p class="name">Sluice</p>
        <h1 aria-live="polite">
          <span aria-hidden="true">{isWell ? '●' : isCalm ? '○' : '▲'}</span> {sentence}
        </h1>
        <Renewing isStale={isStale || isBehind} />
      </div>
      <Search go={go} />
      {!isSnapshot(model) && <Clock model={model} outage={outage} place={place} go={go} />}
      {outage !== undefined && <p class="warning outage">{outage.isRefused ? REFUSED : silent}</p>}
      {futureMs !== undefined && !isPast && (
        <p class="note">{momentOf(futureMs)} UTC has not come yet, so this is the present.</p>
      )}
      {place.unreadable !== '' && (
        <p class="warning">The time "{place.unreadable}" cannot be read, so this is the present.</p>
      )}
      {!isBeforeLog(model) &&
        warnings.map((text) =>
          text === note && noteParts !== undefined ? (
            <FoldedNote parts={noteParts} />
          ) : (
            <p class={text === note || unasked ? 'note' : 'warning'}>{text}</p>
          ),
        )}
    </header>
  );
}

/** The list of unknown kinds is long, so it opens on demand. */
function FoldedNote({ parts: [opening, list] }: { readonly parts: readonly [string, string] }) {
  return (
    <details class="note">
      <summary>{opening} Some objects are unknown.</summary>
      {list}
    </details>
  );
}

/** The address of the page stays as it is. */
function focusTimeline(event: Event): void {
  event.preventDefault();
  document.querySelector<HTMLElement>('#timeline input')?.focus();
}

function Clock({ model, outage, place, go }: Props) {
  const nowMs = useNow(1_000);
  const isLive = place.atMs === undefined;
  const isCurrent = model.live && !outage && model.components.unconfirmed === undefined;
  const shownMs = model.live ? nowMs : model.atMs;
  return (
    <div class="clock">
      <time dateTime={new Date(shownMs).toISOString()}>
        <span class="day">{dayOf(shownMs)}</span> {clockOf(shownMs)} <abbr>UTC</abbr>
      </time>
      {isLive ? (
        <span class={isCurrent ? 'live' : 'live past'}>{isCurrent ? 'Live' : 'Not live'}</span>
      ) : (
        <button type="button" class="live past" onClick={() => go({ atMs: undefined, speed: 0 })}>
          Past · back to live
        </button>
      )}
    </div>
  );
}
