/** What is wrong, before everything else. */
import type { Block, CauseUpdate, ProblemParts, ProblemRecord, ProblemWithParts } from '../wire.ts';
import { pieces, Sentences, textOf } from './blocks.tsx';
import { useAnswer } from './data/answers.ts';
import type { Go } from './data/place.ts';
import { keyOf, type Model } from './data/model.ts';
import type { PlanAnswer } from './data/plan.ts';
import { useState } from './preact.ts';
import { Renewing } from './renewing.tsx';
import { age } from '../../shared/time.ts';
import { useShortNames } from './short-names.ts';
import { count, titleOf } from './words.ts';

/** More than this are shown when a person asks for them. */
const FEW = 12;
/** Each click shows at most this many more, because the advice of each takes a while. */
const MORE = 108;
/** A longer reason needs more room. */
const MOST_BRIEF = 40;
const MAX_EFFECTS = 100;
/** So few affected addresses are named without a click. */
const MAX_NAMED: number = 3;

const isLong = ({ cause, remedy, offer, explainedAt }: ProblemParts): boolean =>
  explainedAt !== undefined || textOf([...cause, ...remedy, ...offer]).length > MOST_BRIEF;

const onlyCause = (text: string): ProblemParts => ({ cause: [text], remedy: [], offer: [] });

interface Row {
  readonly on: string;
  readonly what: string;
  readonly who: string;
  readonly parts: ProblemParts;
  /** The address for which it has the advice of `sluice why`, as `egressip/NAME/ADDRESS`. */
  readonly unassigned?: string | undefined;
  readonly sinceMs: number;
  readonly isWarning?: boolean;
  readonly group?: Pick<CauseUpdate, 'count' | 'effects'>;
}

/** By `egressip/NAME/ADDRESS`. */
type AdviceAnswer = Readonly<Record<string, readonly Block[]>>;

export function Troubles({ model, go }: { readonly model: Model; readonly go: Go }) {
  return <Cards title="Needs attention" rows={rowsOf(model)} atMs={model.atMs} go={go} />;
}

/** Only what the plan causes. */
export function PlannedTroubles({ plan, go }: { readonly plan: PlanAnswer; readonly go: Go }) {
  const others = plan.problems.filter(({ reason }) => reason !== 'NoNode').map(plannedRow);
  return (
    <Cards title="The plan would cause" isPlan rows={[...others, ...lostRows(plan)]} go={go} />
  );
}

interface CardsProps {
  readonly title: string;
  readonly rows: readonly Row[];
  readonly atMs?: number;
  readonly isPlan?: boolean;
  readonly go: Go;
}

function Cards({ title, rows, atMs = 0, isPlan = false, go }: CardsProps) {
  const [limit, setLimit] = useState(FEW);
  if (rows.length === 0) return null;
  const batches = Map.groupBy(rows.slice(0, limit), (_, index) => Math.floor(index / FEW));
  const isAll = rows.length <= limit;
  const more = `Show ${rows.length <= limit + MORE ? 'all' : 'more of'} ${rows.length}`;
  return (
    <section class={isPlan ? 'troubles foreseen' : 'troubles'} aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {[...batches].map(([number, own]) => (
          <Batch key={number} rows={own} atMs={atMs} go={go} />
        ))}
      </ul>
      {rows.length > FEW && (
        <button type="button" class="more" onClick={() => setLimit(isAll ? FEW : limit + MORE)}>
          {isAll ? 'Show fewer' : more}
        </button>
      )}
    </section>
  );
}

/** As many cards as the server advises on in one answer. */
function Batch({ rows, atMs, go }: Required<Pick<CardsProps, 'rows' | 'atMs' | 'go'>>) {
  const short = useShortNames();
  const keys = rows.flatMap(({ unassigned }) => unassigned ?? []);
  const about = [...keys.map((key) => ['about', key] as const), ['blocks', ''] as const];
  const { answer, isStale } = useAnswer<AdviceAnswer>(keys.length === 0 ? '' : 'advice', about);
  return rows.map((row) => {
    const { on, what, who, parts, unassigned = '', sinceMs, isWarning, group } = row;
    const Head = on === '' ? 'div' : 'button';
    return (
      <li
        key={`${on} ${what} ${textOf(parts.cause)}`}
        class={`${isLong(parts) ? 'long' : ''} ${isWarning ? 'mild' : ''}`}
      >
        <div class="card">
          <Head class="head" onClick={() => on && go({ on })}>
            <span class="sign" aria-hidden="true">
              ▲
            </span>
            <b>{short(what)}</b>
            <span class="who">{short(who)}</span>
            {sinceMs > 0 && <span class="since">{age(Math.max(0, atMs - sinceMs))}</span>}
            <span class="why">{pieces(parts.cause)}</span>
          </Head>
          <ToDo row={row} advice={answer?.[unassigned] ?? []} isStale={isStale} go={go} />
          {parts.offer.length > 0 && <p class="remedy">{pieces(parts.offer)}</p>}
        </div>
        {group && <Effects group={group} go={go} />}
      </li>
    );
  });
}

interface ToDoProps {
  readonly row: Row;
  readonly advice: readonly Block[];
  readonly isStale: boolean | undefined;
  readonly go: Go;
}

/** The page has a panel for what `sluice why` says, so it links to that in place of the command. */
function ToDo({ row: { parts, unassigned = '', group }, advice, isStale, go }: ToDoProps) {
  const { remedy, explainedAt } = parts;
  const hasRemedy = remedy.length > 0;
  if (!hasRemedy && explainedAt === undefined) return null;
  // A card for several objects must say which one the advice is for.
  const about = group === undefined ? '' : `${unassigned.split('/').slice(2).join('/')}: `;
  return (
    <div class="remedy">
      <b>To do:</b> {pieces(remedy)}
      {advice.length > 0 && `${hasRemedy ? '. ' : ''}${about}`}
      <Sentences blocks={advice} />{' '}
      {explainedAt !== undefined && !hasRemedy && (
        <button type="button" class="link" onClick={() => go({ on: explainedAt })}>
          See why
        </button>
      )}
      {unassigned !== '' && <Renewing isStale={isStale} />}
    </div>
  );
}

function Effects({ group, go }: Required<Pick<Row, 'group'>> & Pick<CardsProps, 'go'>) {
  const short = useShortNames();
  const hasAddress = group.effects.some(({ object }) => object.startsWith('egressip/'));
  const rest = group.count - group.effects.length;
  return (
    <details open={group.count <= MAX_NAMED && hasAddress}>
      <summary>Affected</summary>
      {group.effects.map((effect) => (
        <button type="button" class="quiet" onClick={() => go({ on: linkTo(effect) })}>
          {effect.address} {short(effect.object.split('/')[1] ?? '')}
        </button>
      ))}
      {rest > 0 && ` and ${rest} more`}
    </details>
  );
}

const linkTo = ({ object, address }: CauseUpdate['effects'][number]): string =>
  object.startsWith('egressip/') && address !== undefined ? `${object}/${address}` : object;

/** `sluice why` knows nothing of a plan, so it is no remedy here. */
const plannedRow = ({ parts: { cause, remedy, offer }, ...problem }: ProblemWithParts): Row => ({
  on: problem.object.startsWith('component/') ? '' : linkTo(problem),
  what: subjectOf(problem),
  who: '',
  parts: { cause, remedy, offer },
  sinceMs: 0,
  isWarning: problem.severity === 'warning',
});

const lostRow = ({ egressIP, address, because }: PlanAnswer['addresses'][number]): Row => ({
  on: keyOf(egressIP, address),
  what: address,
  who: `${egressIP}, no node`,
  parts: onlyCause(because),
  sinceMs: 0,
});

function lostRows({ addresses, withoutAddress }: PlanAnswer): readonly Row[] {
  const lost = addresses.filter(({ what }) => what === 'unassigned');
  if (withoutAddress === undefined || lost.length <= FEW) return lost.map(lostRow);
  const names = new Set(withoutAddress);
  return [true, false].flatMap((isLast) => {
    const effects = lost
      .filter(({ egressIP }) => names.has(egressIP) === isLast)
      .map(({ egressIP, address }) => ({ object: `egressip/${egressIP}`, address }));
    if (effects[0] === undefined) return [];
    return {
      on: linkTo(effects[0]),
      what: count(effects.length, 'address', 'addresses'),
      who: 'no node',
      parts: onlyCause(`of EgressIPs that keep ${isLast ? 'no' : 'another'} address`),
      sinceMs: 0,
      isWarning: !isLast,
      group: { count: effects.length, effects: effects.slice(0, MAX_EFFECTS) },
    };
  });
}

const rowsOf = (model: Model): readonly Row[] =>
  model.verdict.causes.map((entry) => {
    const isWarning = entry.severity === 'warning';
    const row = { ...rowOf(model, entry), unassigned: entry.unassigned, isWarning };
    if (entry.count === 0) return row;
    if (entry.address === undefined) return { ...row, group: entry };
    // The first address or session is only an example.
    const what = entry.object.startsWith('egressip/')
      ? count(entry.count, 'address', 'addresses')
      : 'BGP sessions';
    return { ...row, what, who: '', group: entry };
  });

function rowOf({ egressIPs, nodes }: Model, entry: CauseUpdate): Row {
  const { object, address, parts, sinceMs = 0 } = entry;
  const [kind = '', name = ''] = object.split('/');
  const placed = egressIPs.get(name)?.addresses.find((one) => one.address === address);
  if (kind === 'egressip' && placed !== undefined) {
    const { address: what, sinceMs: movedMs } = placed;
    return { on: keyOf(name, what), what, who: name, parts, sinceMs: sinceMs || movedMs };
  }
  const node = kind === 'node' && address === undefined ? nodes.get(name) : undefined;
  return {
    on: kind === 'component' ? '' : object,
    what: address ?? subjectOf(entry),
    who: node?.zone ?? (address === undefined ? '' : name),
    parts,
    sinceMs: sinceMs || (node?.downMs ?? 0),
  };
}

function subjectOf({ object, reason }: ProblemRecord): string {
  // This problem is filed under the watcher, also when NATS is at fault.
  if (reason === 'Unconfirmed') return 'The map is not live';
  const [kind = '', name = ''] = object.split('/');
  return titleOf(kind, name);
}
