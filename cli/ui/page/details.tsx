/** The column beside the map: what is selected. */
import { isConfigTopic } from '../../../core/events/apis.ts';
import type { Model } from './data/model.ts';
import { NamespaceDetails } from './namespace.tsx';
import { NodeDetails } from './node-details.tsx';
import type { Go, Place } from './data/place.ts';
import { useEffect, useRef } from './preact.ts';
import { useShortNames } from './short-names.ts';
import { shownName, Why } from './why.tsx';

interface Props {
  readonly model: Model;
  readonly place: Place;
  readonly go: Go;
}

export function Details({ model, place, go }: Props) {
  const { on } = place;
  const [kind = '', name = '', address] = on.split('/');
  const short = useShortNames();
  const title = useRef<HTMLHeadingElement>(null);
  // Who chose something with the keyboard goes on reading there.
  useEffect(() => {
    title.current?.focus({ preventScroll: innerWidth > 900 });
  }, [on]);
  return (
    <aside class="details chosen" aria-labelledby="chosen">
      <div class="bar">
        <h2 id="chosen" ref={title} tabIndex={-1}>
          {address ?? (isConfigTopic(kind) ? 'BGP routing' : short(shownName(kind, name)))}
        </h2>
        <button type="button" onClick={() => go({ on: '' })}>
          Close
        </button>
      </div>
      {kind === 'node' ? (
        <NodeDetails key={name} name={name} model={model} place={place} go={go} />
      ) : kind === 'namespace' ? (
        <NamespaceDetails name={name} place={place} go={go} />
      ) : (
        <Why target={`${kind}/${name}`} address={address} model={model} place={place} go={go} />
      )}
    </aside>
  );
}
