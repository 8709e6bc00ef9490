/** A node: its condition, what it has lost, its labels, and what would happen without it. */
import type { TimelineAnswer } from '../wire.ts';
import { type Answered, useAnswer } from './data/answers.ts';
import { isSnapshot, type Model } from './data/model.ts';
import { adding, type Place, type Go } from './data/place.ts';
import { Incidents } from './incidents.tsx';
import { useState } from './preact.ts';
import { Renewing } from './renewing.tsx';
import { useShortNames } from './short-names.ts';
import { type CauseRow, Causes } from './why.tsx';
import { count } from './words.ts';

const MAX_INCIDENTS: number = 5;

interface Props {
  readonly name: string;
  readonly model: Model;
  /** The model as a plan would leave it. */
  readonly planned: Model | undefined;
  readonly place: Place;
  readonly go: Go;
}

/** As `sluice history -o json` prints it. */
interface HistoryRow extends CauseRow {
  readonly object: string;
}

/** As `sluice why node/NAME -o json` prints it. */
interface NodeAnswer {
  /** The first one is the answer, and the others are remarks. */
  readonly sentences?: readonly string[];
}

export function NodeDetails({ name, model, planned, place, go }: Props) {
  const short = useShortNames();
  const node = model.nodes.get(name);
  const object = `node/${name}`;
  const why = useAnswer<NodeAnswer>(node === undefined ? '' : 'why', [
    ['target', object],
    ['sentences', ''],
  ]);
  const history = useAnswer<readonly HistoryRow[]>(isSnapshot(model) ? '' : 'history', [
    ['object', object],
  ]);
  const timeline = useAnswer<TimelineAnswer>(isSnapshot(model) ? '' : 'timeline', [['node', name]]);
  const [head = 'Looking at the node …', ...remarks] = why.answer?.sentences ?? [];
  const plannedLoad = planned && (planned.addresses.get(name)?.length ?? 0);
  const own = (history.answer ?? []).filter((one) => !one.object.startsWith('egressip/'));
  const events = own.slice(-12).toReversed();
  const rows = events.map((one) => {
    const [kind = '', subject = ''] = one.object.split('/');
    return { ...one, kind, name: subject };
  });
  const losses = <Losses timeline={timeline} go={go} />;
  if (node === undefined)
    return (
      <>
        <p class="answer">There is no such node at this time.</p>
        {losses}
      </>
    );
  return (
    <>
      <Renewing isStale={why.isStale || history.isStale || timeline.isStale} />
      {/* The command knows only the nodes that egress IPs or BGP routing use. */}
      <p class="answer">
        {short(why.error === undefined ? head : `${node.condition}; ${why.error}`)}
      </p>
      {[...remarks, ...(node.problems ?? [])].map((text) => (
        <p class="remark">{short(text)}</p>
      ))}
      {plannedLoad !== undefined && (
        <p class="planned-load">
          With the plan it would host {count(plannedLoad, 'address', 'addresses')}.
        </p>
      )}
      {losses}
      <div class="advice">
        <h3>What if …</h3>
        <button type="button" onClick={() => go({ lose: adding(place.lose, `node/${name}`) })}>
          {short(name)} fails?
        </button>
        <LabelForm name={name} place={place} go={go} />
      </div>
      <details>
        <summary>Labels</summary>
        <ul class="labels">
          {Object.entries(node.labels).map(([key, value]) => (
            <li key={key}>
              <code>{value === '' ? key : `${key}=${value}`}</code>{' '}
              <button
                type="button"
                class="quiet"
                aria-label={`What if it loses ${key}?`}
                onClick={() => go({ unlabel: adding(place.unlabel, `node/${name} ${key}`) })}
              >
                lose it?
              </button>
            </li>
          ))}
        </ul>
      </details>
      <Causes causes={rows} title="What happened to it" go={go} />
    </>
  );
}

function Losses({
  timeline,
  go,
}: {
  readonly timeline: Answered<TimelineAnswer>;
  readonly go: Go;
}) {
  const { answer, error } = timeline;
  const { incidents = [], moreIncidents = 0 } = answer ?? {};
  if (error !== undefined) return <p class="bad">What it has lost is unknown: {error}</p>;
  if (incidents.length === 0) return null;
  const more = Math.max(0, incidents.length - MAX_INCIDENTS) + moreIncidents;
  return (
    <>
      <h3>What it has lost</h3>
      <Incidents incidents={incidents.slice(0, MAX_INCIDENTS)} opensFirst go={go} />
      {more > 0 && <p class="note">and {count(more, 'earlier incident')}</p>}
    </>
  );
}

function LabelForm({ name, place, go }: Omit<Props, 'model' | 'planned'>) {
  const [text, setText] = useState('');
  const submit = (event: Event): void => {
    event.preventDefault();
    const label = text.trim();
    const change = `node/${name} ${label.includes('=') ? label : `${label}=`}`;
    if (label !== '') go({ label: adding(place.label, change) });
  };
  return (
    <form class="label" onSubmit={submit}>
      <input
        aria-label="A label that it gets"
        placeholder="key=value"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <button type="submit">label it?</button>
    </form>
  );
}
