/** Why an address is where it is: the answer of `sluice why`. */
import { isConfigTopic, resourceKinds } from '../../../core/events/apis.ts';
import { textOfClaimKey } from '../../../core/events/claims.ts';
import { Advice } from './command.tsx';
import { useAnswer } from './data/answers.ts';
import { isSnapshot, type Model } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import { Renewing } from './renewing.tsx';
import { useShortNames } from './short-names.ts';
import { clockOf } from './words.ts';

interface NodeRow {
  readonly node: string;
  readonly hosts: boolean;
  readonly verdict: string;
}

export interface CauseRow {
  readonly stream: string;
  readonly sequence: number;
  readonly time?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly summary?: string;
}

/** As `sluice why -o json` prints it. */
interface WhyAnswer {
  readonly summary: string;
  readonly advice: string;
  /** What its text says beside those two and the tables. */
  readonly sentences: readonly string[];
  readonly node: string;
  readonly nodes: readonly NodeRow[];
  readonly causes: readonly CauseRow[];
}

/** The same of BGP routing. */
interface BgpAnswer {
  readonly phase: string;
  readonly advice: readonly string[];
  readonly conditions: readonly {
    readonly type: string;
    readonly status: string;
    readonly reason: string;
    readonly message: string;
  }[];
}

/** The same of a claim or a range. */
interface ClaimAnswer extends Pick<BgpAnswer, 'conditions'> {
  readonly ready: boolean;
  readonly summary: string;
  readonly details: readonly string[];
}

interface Props {
  readonly target: string;
  readonly address: string | undefined;
  readonly model: Model;
  readonly go: Go;
}

export function Why({ target, address, model, go }: Props) {
  const about = address === undefined ? [] : ([['address', address]] as const);
  const { answer, error, isStale } = useAnswer<readonly WhyAnswer[] | BgpAnswer | ClaimAnswer>(
    'why',
    [['target', target], ...about, ['sentences', '']],
  );
  if (error === undefined && answer === undefined)
    return <p class="note">Looking at each node …</p>;
  return (
    <>
      <Renewing isStale={isStale} />
      {answer === undefined ? (
        <p class="warning">{error}</p>
      ) : 'conditions' in answer ? (
        <Conditions answer={answer} />
      ) : (
        answer.map((one) => (
          <Explanation one={isSnapshot(model) ? { ...one, causes: [] } : one} go={go} />
        ))
      )}
    </>
  );
}

function Conditions({ answer }: { readonly answer: BgpAnswer | ClaimAnswer }) {
  const [ready, summary, advice] =
    'phase' in answer
      ? [answer.phase === 'Ready', `is ${answer.phase || 'not decided yet'}.`, answer.advice]
      : [answer.ready, answer.summary, answer.details];
  return (
    <>
      <p class={ready ? 'answer' : 'answer bad'}>{summary}</p>
      {'phase' in answer
        ? advice.map((text) => (
            <p key={text} class="advice">
              <Advice text={text} />
            </p>
          ))
        : advice.length > 0 && <p class="advice">{advice.join(' ')}</p>}
      <h3>Conditions</h3>
      <ul class="events">
        {answer.conditions.map(({ type, status, reason, message }) => (
          <li key={type}>
            <b>{type}</b> {status}, {reason}
            {message !== '' && `: ${message}`}
          </li>
        ))}
      </ul>
    </>
  );
}

function Explanation({ one, go }: { readonly one: WhyAnswer; readonly go: Go }) {
  const { summary, advice, sentences, node, nodes, causes } = one;
  const short = useShortNames();
  return (
    <>
      <p class={node === '' ? 'answer bad' : 'answer'}>{short(summary)}</p>
      {advice !== '' && (
        <p class="advice">
          <Advice text={advice} />
        </p>
      )}
      {sentences.map((text) => (
        <p class="remark">{short(text)}</p>
      ))}
      <Verdicts nodes={nodes} go={go} />
      <Causes causes={causes} title="Because of" go={go} />
    </>
  );
}

/** A verdict names this many nodes. */
const MOST_NAMED = 12;

/** The fewer nodes a verdict has, the more it says. */
function Verdicts({ nodes, go }: { readonly nodes: readonly NodeRow[]; readonly go: Go }) {
  const short = useShortNames();
  if (nodes.length === 0) return null;
  const groups = [...Map.groupBy(nodes, ({ verdict }) => verdict)];
  const rank = ([, own]: (typeof groups)[number]): number =>
    own.some(({ hosts }) => hosts) ? 0 : own.length;
  groups.sort((a, b) => rank(a) - rank(b));
  return (
    <table>
      <caption>Each node</caption>
      <tbody>
        {groups.slice(0, 100).map(([verdict, own]) => (
          <tr key={verdict} class={own.some(({ hosts }) => hosts) ? 'hosts' : ''}>
            <th scope="row">{verdict}</th>
            <td>
              {own.slice(0, MOST_NAMED).map(({ node }) => (
                <button type="button" key={node} onClick={() => go({ on: `node/${node}` })}>
                  {short(node)}
                </button>
              ))}
              {own.length > MOST_NAMED && ` and ${own.length - MOST_NAMED} more`}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

interface CausesProps {
  readonly causes: readonly CauseRow[];
  readonly title: string;
  readonly go: Go;
}

/** A click goes to the time of the event, and to its object. */
export function Causes({ causes, title, go }: CausesProps) {
  if (causes.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <ol class="events">
        {causes.map(({ stream, sequence, time, kind = '', name = '', summary }) => (
          <li key={`${stream} ${sequence}`}>
            {time === undefined ? (
              <p>
                {stream} {sequence}, no longer on the log
              </p>
            ) : (
              <button type="button" onClick={() => go(placeOfEvent(kind, name, Date.parse(time)))}>
                <time dateTime={time}>{clockOf(Date.parse(time))}</time>
                <b>{titleOf(kind, name)}</b> <span>{summary}</span>
              </button>
            )}
          </li>
        ))}
      </ol>
    </>
  );
}

/** On the log, a claim is `NAMESPACE:NAME`. */
export const shownName = (kind: string, name: string): string =>
  kind === 'egressipclaim' ? textOfClaimKey(name) : name;

/** Of the objects that people have not named themselves, the kind is shown too. */
export function titleOf(kind: string, name: string): string {
  if (isConfigTopic(kind)) return 'BGP routing';
  if (['egressip', 'node', 'probe', 'cudnbgprouting', 'bgprouting'].includes(kind)) return name;
  return name === 'cluster' ? kind : `${kind}/${shownName(kind, name)}`;
}

/** The state right after the event, with its object. */
export function placeOfEvent(kind: string, name: string, atMs: number): Partial<Place> {
  const kinds: Partial<Record<string, string>> = { probe: 'node', interface: 'node' };
  const known = [
    'egressip',
    'node',
    'egressipclaim',
    'egressiprange',
    ...Object.keys(resourceKinds),
  ];
  const object = kinds[kind] ?? kind;
  return { atMs, speed: 0, ...(known.includes(object) && { on: `${object}/${name}` }) };
}
