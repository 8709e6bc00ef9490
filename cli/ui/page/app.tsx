/** The whole page: headline, trouble, map, details and timeline. */
import { Here } from './blocks.tsx';
import { ShownMoment, useAnswer } from './data/answers.ts';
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
import { useEffect, useMemo, useState } from './preact.ts';
import { Routing, RoutingSummary } from './routing.tsx';
import { commonDomain, NodeDomain } from './short-names.ts';
import { Timeline } from './timeline.tsx';
import { PlannedTroubles, Troubles } from './troubles.tsx';
import { useNow } from './now.ts';
import { momentOf } from './words.ts';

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
      // Dragging the time would fill the history of the browser.
      const isNew = after.on !== before.on || isPlan(after) !== isPlan(before);
      if (hash !== location.hash)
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
  const tickMs = useNow(place.speed > 0 ? 1_000 : 3_600_000);
  useEffect(() => {
    if (place.speed > 0 && !live) history.replaceState(null, '', hashOf({ ...place, atMs }));
  }, [tickMs]);
}

export function App() {
  const [place, go] = usePlace();
  const [futureMs, setFuture] = useState<number | undefined>(undefined);
  const { model: last, outage } = useCluster(place, (askedMs) => {
    setFuture(askedMs);
    go({ atMs: undefined, speed: 0 });
  });
  const model = useCurrent(last);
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
          <div class="page">
            <Headline {...parts} outage={outage} futureMs={futureMs} />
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

function BeforeLog({ model: { beginsMs }, go }: Props) {
  return (
    <main id="map" tabIndex={-1}>
      <p>
        The map knows nothing about this time. If Sluice ran then, start <code>sluice ui</code> with
        a longer <code>--past</code>.{' '}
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
