/** A node: its condition, what it has lost, its labels, and what would happen without it. */
import { useAnswer, useLast } from './data/cluster.ts';
import { isSnapshot, type Model } from './data/model.ts';
import { adding, type Place, type Go } from './data/place.ts';
import { useTimeline } from './data/timeline.ts';
import { Incidents } from './incidents.tsx';
import { useState } from './preact.ts';
import { useShortNames } from './short-names.ts';
import { type CauseRow, Causes } from './why.tsx';
import { count } from './words.ts';

const MAX_INCIDENTS: number = 5;

interface Props {
  readonly name: string;
  readonly model: Model;
  readonly place: Place;
  readonly go: Go;
}

/** As `sluice history -o json` prints it. */
interface HistoryRow extends CauseRow {
  readonly object: string;
}

export function NodeDetails({ name, model, place, go }: Props) {
  const short = useShortNames();
  const node = model.nodes.get(name);
  const addresses = [...model.addresses.values()]
    .flat()
    .filter((one) => one.node === name || one.statusNode === name);
  const at = place.atMs === undefined ? [] : ([['at', Math.round(place.atMs)]] as const);
  const { answer = [] } = useAnswer<readonly HistoryRow[]>(
    isSnapshot(model) ? '' : 'history',
    [['object', `node/${name}`], ...at],
    node,
  );
  const own = answer.filter(({ object }) => !object.startsWith('egressip/'));
  const events = own.slice(-12).toReversed();
  const rows = events.map((one) => {
    const [kind, object] = one.object.split('/');
    return { ...one, kind: kind ?? '', name: object ?? '' };
  });
  const losses = !isSnapshot(model) && <Losses name={name} model={model} place={place} go={go} />;
  if (node === undefined)
    return (
      <>
        <p class="answer">There is no such node at this time.</p>
        {losses}
      </>
    );
  return (
    <>
      <p class="answer">
        {node.condition}
        {node.probe !== '' && `: ${node.probe}`}
        {node.drainReason !== '' && `, draining`}
        {node.cordoned && ', cordoned'}. It hosts {addresses.length || 'no'}{' '}
        {addresses.length === 1 ? 'address' : 'addresses'}.
        {node.problems !== undefined && ` ${node.problems.join('; ')}.`}
        {node.label !== undefined && ` ${node.label.text}.`}
      </p>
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

function Losses({ name, model, place, go }: Props) {
  const { answer, error } = useTimeline(model, place, [['node', name]]);
  const { incidents = [], moreIncidents = 0 } = useLast(answer) ?? {};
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

function LabelForm({ name, place, go }: Omit<Props, 'model'>) {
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
