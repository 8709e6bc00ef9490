/** The whole page: headline, trouble, map, details and timeline. */
import { Here } from './blocks.tsx';
import { ShownMoment, useAnswer, useLasting } from './data/answers.ts';
import { useCluster } from './data/cluster.ts';
import { isBeforeLog, isSnapshot, type Model } from './data/model.ts';
import { Details } from './details.tsx';
import { Events } from './events.tsx';
import { useReturningFocus } from './focus.ts';
import { Headline } from './headline.tsx';
import { Headroom } from './headroom.tsx';
import { ClusterMap } from './map.tsx';
import { changesOf, hashOf, isPlan, type Go, type Place, placeOf } from './data/place.ts';
import { type PlanAnswer, withPlan } from './data/plan.ts';
import { PlanBanner, PlanTable } from './plan.tsx';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from './preact.ts';
import { Routing, RoutingSummary } from './routing.tsx';
import { commonDomain, NodeDomain } from './short-names.ts';
import { Timeline } from './timeline.tsx';
import { PlannedTroubles, Troubles } from './troubles.tsx';
import { useNow } from './now.ts';
import { momentOf } from './words.ts';

/** Only the first step into the past counts, or dragging would fill the browser's history. */
function isOtherView(before: Place, after: Place): boolean {
  const leavesPast = before.atMs !== undefined && before.speed === 0 && after.atMs === undefined;
  const entersPast = before.atMs === undefined && after.atMs !== undefined;
  return entersPast || leavesPast || after.on !== before.on || isPlan(after) !== isPlan(before);
}

function usePlace(): readonly [Place, Go] {
  const [place, setPlace] = useState(() => placeOf(location.hash));
  useEffect(() => {
    const read = (): void => setPlace(placeOf(location.hash));
    addEventListener('popstate', read);
    return () => removeEventListener('popstate', read);
  }, []);
  const go = (to: Partial<Place>): void =>
    setPlace((before) => {
      const after = { ...before, ...('on' in to && { all: false }), unreadable: '', ...to };
      const hash = hashOf(after);
      // Back returns to where a playback began.
      const startsPlaying = before.speed === 0 && after.speed > 0;
      const isNew = startsPlaying || isOtherView(before, after);
      if (hash !== location.hash || startsPlaying)
        history[isNew ? 'pushState' : 'replaceState'](null, '', hash || location.pathname);
      return after;
    });
  return [place, go];
}

/** What waits for too long becomes trouble, although no event says so. */
function useCurrent(model: Model): Model {
  const nowMs = useNow(5_000);
  const isOld = model.live && !isSnapshot(model) && model.atMs > 0 && model.atMs < nowMs;
  return isOld ? { ...model, atMs: nowMs } : model;
}

/** During playback the address bar follows the clock. Browsers limit how often it may change. */
function usePlayedAddress(place: Place, { atMs, live }: Model): void {
  const playedMs = useRef<number | undefined>(undefined);
  playedMs.current = live ? undefined : atMs;
  useLayoutEffect(() => {
    if (place.speed === 0) return undefined;
    const timer = setInterval(() => {
      const played = { ...place, atMs: playedMs.current ?? place.atMs };
      history.replaceState(null, '', hashOf(played));
    }, 1_000);
    const stop = (): void => {
      clearInterval(timer);
      removeEventListener('popstate', stop);
    };
    // After Back, the address belongs to another view, even before that is drawn.
    addEventListener('popstate', stop);
    return stop;
  }, [place]);
}

export function App() {
  const [place, go] = usePlace();
  const [futureMs, setFuture] = useState<number | undefined>(undefined);
  const {
    model: last,
    outage,
    isBehind,
  } = useCluster(place, (askedMs) => {
    // Back must not return to a time that leads here again.
    const present = hashOf({ ...place, atMs: undefined }) || location.pathname;
    if (askedMs !== undefined) history.replaceState(null, '', present);
    setFuture(askedMs);
    go({ atMs: undefined, speed: 0 });
  });
  const model = useCurrent(last);
  const isLongBehind = useLasting(isBehind);
  usePlayedAddress(place, model);
  useEffect(() => {
    const close = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') go({ on: '' });
    };
    addEventListener('keydown', close);
    return () => removeEventListener('keydown', close);
  }, []);
  useReturningFocus(place.on !== '');
  const domain = useMemo(() => commonDomain(model.nodes.keys()), [model.nodes]);
  const parts = { model, place, go };
  return (
    <NodeDomain.Provider value={domain}>
      <ShownMoment.Provider value={model.moment}>
        <Here.Provider value={{ atMs: model.atMs, on: place.on, go }}>
          <div class={isLongBehind ? 'page behind' : 'page'}>
            <Headline {...parts} outage={outage} futureMs={futureMs} isBehind={isLongBehind} />
            <Cluster {...parts} />
          </div>
        </Here.Provider>
      </ShownMoment.Provider>
    </NodeDomain.Provider>
  );
}

interface Props {
  readonly model: Model;
  readonly place: Place;
  readonly go: Go;
}

function BeforeLog({ model: { atMs, beginsMs, logBeginsMs }, go }: Props) {
  return (
    <main id="map" tabIndex={-1}>
      <p>
        {atMs < logBeginsMs ? (
          'The log has nothing from this time.'
        ) : (
          <>
            The map has not read this time. Start <code>sluice ui</code> with a longer{' '}
            <code>--past</code>.
          </>
        )}{' '}
        <button type="button" onClick={() => go({ atMs: beginsMs, speed: 0 })}>
          Go to {momentOf(beginsMs)}
        </button>
      </p>
    </main>
  );
}

function Cluster({ model, place, go }: Props) {
  const parts = { model, place, go };
  const isKnown = !isBeforeLog(model);
  const planned = isKnown && isPlan(place);
  const plan = useAnswer<PlanAnswer>(planned ? 'plan' : '', [...changesOf(place), ['blocks', '']]);
  const { answer } = plan;
  const shown = useMemo(() => answer && withPlan(model, answer), [model.moment, answer]);
  return (
    <>
      {planned && <PlanBanner plan={plan} place={place} go={go} />}
      {isKnown ? (
        <main id="map" tabIndex={-1}>
          {!planned && (
            <div class="summaries">
              <RoutingSummary routing={model.routing} />
              <Headroom />
            </div>
          )}
          {answer && <PlannedTroubles plan={answer} go={go} />}
          {answer?.blocks.map((block) => block.kind === 'table' && <PlanTable table={block} />)}
          <Troubles model={model} go={go} />
          <ClusterMap {...parts} planned={shown} />
          <Routing routing={model.routing} plan={answer} go={go} />
        </main>
      ) : (
        <BeforeLog {...parts} />
      )}
      {isKnown && !isSnapshot(model) && <Events {...parts} />}
      <div class="dock">
        {isKnown && place.on !== '' && <Details {...parts} planned={shown} />}
        {!isSnapshot(model) && <Timeline {...parts} />}
      </div>
    </>
  );
}
