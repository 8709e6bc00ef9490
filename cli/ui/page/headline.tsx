/** The first line: whether all is well, and which time is shown. */
import { useAnswer } from './data/cluster.ts';
import { compareNames, isSnapshot, keyOf, type Model } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import { verdictOf } from './data/verdict.ts';
import { useEffect, useState } from './preact.ts';
import { useNow } from './now.ts';
import { clockOf, dayOf } from './words.ts';

interface Props {
  readonly model: Model;
  /** Since when the server has been silent; undefined = it answers. */
  readonly silentMs: number | undefined;
  readonly place: Place;
  readonly go: Go;
}

export function Headline({ model, silentMs, place, go }: Props) {
  const { warnings, note } = model.components;
  const isPast = place.atMs !== undefined;
  const { isWell, sentence } = verdictOf(model, isPast ? undefined : silentMs);
  const isCalm = isWell || (model.verdict.unprobed === true && silentMs === undefined);
  useEffect(() => {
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
      </div>
      <Search model={model} go={go} />
      {!isSnapshot(model) && <Clock model={model} silentMs={silentMs} place={place} go={go} />}
      {silentMs !== undefined && (
        <p class="warning">The server does not answer. The page shows what was known before.</p>
      )}
      {!isPast &&
        warnings.map((text) =>
          text === note ? <Note text={text} /> : <p class="warning">{text}</p>,
        )}
    </header>
  );
}

/** The list of unknown kinds is long, so it opens on demand. */
function Note({ text }: { readonly text: string }) {
  const [start, ...rest] = text.split(/ (?=Also unknown)/);
  if (rest.length === 0) return <p class="note">{text}</p>;
  return (
    <details class="note">
      <summary>{start} Some objects are unknown.</summary>
      {rest}
    </details>
  );
}

/** The address of the page stays as it is. */
function focusTimeline(event: Event): void {
  event.preventDefault();
  document.querySelector<HTMLElement>('#timeline input')?.focus();
}

function Clock({ model, silentMs, place, go }: Props) {
  const nowMs = useNow(1_000);
  const isLive = place.atMs === undefined;
  const isCurrent = silentMs === undefined && model.components.unconfirmed === undefined;
  const shownMs = isLive ? (silentMs ?? nowMs) : model.atMs || (place.atMs ?? 0);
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

const MOST_FOUND = 12;

function Search({ model, go }: Pick<Props, 'model' | 'go'>) {
  const [text, setText] = useState('');
  const wanted = text.trim().toLowerCase();
  const at = model.live ? [] : ([['at', Math.round(model.atMs)]] as const);
  const path = wanted === '' ? '' : 'namespaces';
  const { answer: namespaces = [] } = useAnswer<readonly string[]>(path, [['text', wanted], ...at]);
  const found = wanted === '' ? [] : find(model, namespaces, wanted);
  const choose = (on: string): void => {
    setText('');
    go({ on });
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (found[0] !== undefined) choose(found[0].on);
  };
  return (
    <form class="search" role="search" onSubmit={submit}>
      <input
        type="search"
        aria-label="Find an address, an EgressIP, a node or a namespace"
        placeholder="Find an address, node or namespace"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      {text.trim() !== '' && (
        <ul>
          {found.map(({ on, title, detail }) => (
            <li key={on}>
              <button type="button" onClick={() => choose(on)}>
                <b>{title}</b> {detail}
              </button>
            </li>
          ))}
          {found.length === 0 && <li class="none">Nothing found</li>}
        </ul>
      )}
    </form>
  );
}

interface Found {
  readonly on: string;
  readonly title: string;
  readonly detail: string;
}

function find(
  { nodes, egressIPs }: Model,
  namespaces: readonly string[],
  text: string,
): readonly Found[] {
  const found: Found[] = [];
  for (const name of nodes.keys())
    if (name.includes(text)) found.push({ on: `node/${name}`, title: name, detail: 'node' });
  for (const { name, addresses } of egressIPs.values())
    for (const { address, node } of addresses)
      if (address.toLowerCase().includes(text) || name.includes(text)) {
        const detail = `${name}, ${node === '' ? 'without a node' : `on ${node}`}`;
        found.push({ on: keyOf(name, address), title: address, detail });
      }
  for (const name of namespaces)
    found.push({ on: `namespace/${name}`, title: name, detail: 'namespace' });
  const rank = ({ title }: Found): number => (title.toLowerCase().startsWith(text) ? 0 : 1);
  return found
    .sort((a, b) => rank(a) - rank(b) || compareNames(a.title, b.title))
    .slice(0, MOST_FOUND);
}
