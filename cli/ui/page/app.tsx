/** The whole page: headline, trouble, map, details and timeline. */
import { useAnswer, useCluster } from './data/cluster.ts';
import { isSnapshot, type Model } from './data/model.ts';
import { Details } from './details.tsx';
import { Events } from './events.tsx';
import { useReturningFocus } from './focus.ts';
import { Headline } from './headline.tsx';
import { ClusterMap } from './map.tsx';
import { changesOf, hashOf, isPlan, type Go, type Place, placeOf } from './data/place.ts';
import { type PlanAnswer, PlanBanner, withPlan } from './plan.tsx';
import { useEffect, useMemo, useState } from './preact.ts';
import { Routing, RoutingSummary } from './routing.tsx';
import { commonDomain, NodeDomain } from './short-names.ts';
import { Timeline } from './timeline.tsx';
import { Troubles } from './troubles.tsx';
import { useNow } from './now.ts';

function usePlace(): readonly [Place, Go] {
  const [place, setPlace] = useState(() => placeOf(location.hash));
  useEffect(() => {
    const read = (): void => setPlace(placeOf(location.hash));
    addEventListener('popstate', read);
    return () => removeEventListener('popstate', read);
  }, []);
  const go = (to: Partial<Place>): void =>
    setPlace((before) => {
      const after = { ...before, ...to };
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
  return useMemo(() => {
    const isOld = model.live && !isSnapshot(model) && model.atMs > 0 && model.atMs < nowMs;
    return isOld ? { ...model, atMs: nowMs } : model;
  }, [model, nowMs]);
}

export function App() {
  const [place, go] = usePlace();
  const { model: last, silentMs } = useCluster(place, () => go({ atMs: undefined, speed: 0 }));
  const model = useCurrent(last);
  const planned = isPlan(place);
  const { atMs } = place;
  const at = atMs === undefined ? [] : ([['at', Math.round(atMs)]] as const);
  // A plan follows the cluster: each change may change its result.
  const plan = useAnswer<PlanAnswer>(
    planned ? 'plan' : '',
    [...changesOf(place), ...at],
    planned ? model.egressIPs : 0,
  );
  const shown = useMemo(
    () => (planned && plan.answer !== undefined ? withPlan(model, plan.answer) : model),
    [model, planned, plan.answer],
  );
  useEffect(() => {
    const close = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') go({ on: '' });
    };
    addEventListener('keydown', close);
    return () => removeEventListener('keydown', close);
  }, []);
  useReturningFocus(place.on !== '');
  const domain = useMemo(() => commonDomain(model.nodes.keys()), [model.nodes]);
  const hasHistory = !isSnapshot(model);
  return (
    <NodeDomain.Provider value={domain}>
      <div class={planned ? 'page planning' : 'page'}>
        <Headline model={model} silentMs={silentMs} place={place} go={go} />
        {planned && <PlanBanner plan={plan} place={place} go={go} />}
        <main id="map" tabIndex={-1}>
          {!planned && <RoutingSummary routing={model.routing} />}
          <Troubles
            model={shown}
            planned={planned}
            withoutAddress={plan.answer?.withoutAddress}
            go={go}
          />
          <ClusterMap model={shown} place={place} go={go} />
          <Routing routing={shown.routing} plan={planned ? plan.answer : undefined} go={go} />
        </main>
        {hasHistory && <Events model={model} place={place} go={go} />}
        {place.on !== '' && <Details model={shown} place={place} go={go} />}
        {hasHistory && <Timeline model={model} place={place} go={go} />}
      </div>
    </NodeDomain.Provider>
  );
}
