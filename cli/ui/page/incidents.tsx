/** One entry for each incident, which opens to the addresses and sessions that it has hit. */
import type { MapIncident } from '../wire.ts';
import { Text } from './blocks.tsx';
import { keyOf } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import { useState } from './preact.ts';
import { useShortNames } from './short-names.ts';
import { clockOf, count, momentOf } from './words.ts';

type HitAddress = MapIncident['addresses'][number];
type HitSession = MapIncident['sessions'][number];

interface Props {
  /** The one with the newest trouble is first. */
  readonly incidents: readonly MapIncident[];
  readonly go: Go;
}

export function Incidents({ incidents, go }: Props) {
  if (incidents.length === 0) return null;
  return (
    <ol class="incidents">
      {incidents.map((incident) => (
        <Entry
          key={`${incident.start} ${incident.cause} ${incident.objects[0]}`}
          incident={incident}
          go={go}
        />
      ))}
    </ol>
  );
}

interface EntryProps {
  readonly incident: MapIncident;
  readonly go: Go;
}

function Entry({ incident, go }: EntryProps) {
  const [isOpen, setOpen] = useState(false);
  const { start, lastStart, end, summary, lastSummary } = incident;
  return (
    <li class={end === undefined ? 'incident ongoing' : 'incident'}>
      <button type="button" class="fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <time dateTime={lastStart}>{momentOf(Date.parse(lastStart))}</time>{' '}
        <span class="outcome">
          {end === undefined ? '▲ ongoing' : `ended ${momentOf(Date.parse(end))}`}
        </span>{' '}
        <span class="summary">
          <Text text={lastSummary ?? summary} />
        </span>{' '}
        {lastSummary !== undefined && (
          <span class="summary note">
            In all, first at {momentOf(Date.parse(start))}: <Text text={summary} />
          </span>
        )}
      </button>
      {isOpen && <Hits incident={incident} go={go} />}
    </li>
  );
}

function Hits({ incident, go }: EntryProps) {
  const short = useShortNames();
  const { addresses, sessions, moreAddresses, moreSessions } = incident;
  const hasTimes = new Set([...addresses, ...sessions].map(({ start }) => start)).size > 1;
  const timeOf = ({ start }: HitAddress | HitSession) =>
    hasTimes && <time dateTime={start}>{clockOf(Date.parse(start))} </time>;
  return (
    <ul class="hits">
      {addresses.map((hit) => (
        <li key={`${hit.egressIP} ${hit.address} ${hit.from} ${hit.start}`}>
          <button type="button" onClick={() => go(placeOfAddress(hit))}>
            <span class="ip">{hit.address}</span> <b>{hit.egressIP}</b>{' '}
            <span class={hit.end === undefined ? 'way bad' : 'way'}>
              {timeOf(hit)}
              <span>{short(hit.from)} →</span> <span>{short(destinationOf(hit))}</span>
            </span>
          </button>
        </li>
      ))}
      {moreAddresses > 0 && <li class="note">and {count(moreAddresses, 'more move')}</li>}
      {sessions.map((hit) => (
        <li key={`${hit.node} ${hit.neighbor} ${hit.vrf} ${hit.start}`}>
          <button
            type="button"
            onClick={() => go({ on: `node/${hit.node}`, atMs: Date.parse(hit.start), speed: 0 })}
          >
            <b>{short(hit.node)}</b> with <span class="ip">{hit.neighbor}</span>
            {hit.vrf !== '' && ` in VRF ${hit.vrf}`}{' '}
            <span class={hit.end === undefined ? 'way bad' : 'way'}>
              {timeOf(hit)}
              {sessionText(hit)}
            </span>
          </button>
        </li>
      ))}
      {moreSessions > 0 && <li class="note">and {count(moreSessions, 'more lost session')}</li>}
    </ul>
  );
}

function destinationOf({ state, from, to }: HitAddress): string {
  const texts: Readonly<Record<HitAddress['state'], string>> = {
    Moved: to,
    Restored: `no node, then ${to === from ? 'back' : to}`,
    Removed: 'no node, then removed from the spec',
    NoNode: 'no node',
    Waiting: 'waits for a new node',
  };
  return texts[state];
}

function sessionText({ state, presumed, end }: HitSession): string {
  const down = presumed ? 'presumed down' : 'reported down';
  if (end === undefined) return `BGP session is ${down}`;
  const ending = state === 'Removed' ? ', and ended at' : ' until';
  return `BGP session was ${down}${ending} ${momentOf(Date.parse(end))}`;
}

/** A move is shown at its beginning, for Play, and a time without a node in its middle. */
function placeOfAddress({ egressIP, address, state, start, end }: HitAddress): Partial<Place> {
  const on = keyOf(egressIP, address);
  if (end === undefined) return { on };
  const [startMs, endMs] = [Date.parse(start), Date.parse(end)];
  return {
    on,
    atMs: state === 'Moved' ? startMs : Math.floor((startMs + endMs) / 2),
    speed: 0,
  };
}
