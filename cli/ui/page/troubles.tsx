/** What is wrong, before everything else. */
import { splitAtOffer } from '../../../core/shell.ts';
import type { Block, CauseUpdate, ProblemRecord } from '../wire.ts';
import { Sentences } from './blocks.tsx';
import { Advice } from './command.tsx';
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
/** A longer reason needs more room. */
const MOST_BRIEF = 40;
const MAX_EFFECTS = 100;
/** So few affected addresses are named without a click. */
const MAX_NAMED: number = 3;

const isLong = (text: string): boolean => text.length > MOST_BRIEF;

interface Row {
  readonly on: string;
  readonly what: string;
  readonly who: string;
  readonly why: string;
  /** What `sluice why` advises, and for which address if the card has several. */
  readonly advice?: readonly Block[] | undefined;
  readonly about?: string;
  readonly remedy?: string;
  /** The last clause of the cause, with a command. It may do harm, so it follows the remedy. */
  readonly offer?: string;
  readonly sinceMs: number;
  readonly isWarning?: boolean;
  readonly group?: Pick<CauseUpdate, 'count' | 'effects'>;
}

/** By `egressip/NAME/ADDRESS`. */
type AdviceAnswer = Readonly<Record<string, readonly Block[]>>;

export function Troubles({ model, go }: { readonly model: Model; readonly go: Go }) {
  const keys = model.verdict.causes.slice(0, FEW).flatMap(({ unassigned }) => unassigned ?? []);
  const about = [...keys.map((key) => ['about', key] as const), ['blocks', ''] as const];
  const { answer, isStale } = useAnswer<AdviceAnswer>(keys.length === 0 ? '' : 'advice', about);
  const rows = rowsOf(model, answer ?? {});
  return <Cards title="Needs attention" rows={rows} atMs={model.atMs} isStale={isStale} go={go} />;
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
  readonly isStale?: boolean | undefined;
  readonly go: Go;
}

function Cards({ title, rows, atMs = 0, isPlan = false, isStale, go }: CardsProps) {
  const short = useShortNames();
  const [all, setAll] = useState(false);
  if (rows.length === 0) return null;
  const shown = all ? rows.slice(0, 1_000) : rows.slice(0, FEW);
  return (
    <section class={isPlan ? 'troubles foreseen' : 'troubles'} aria-label={title}>
      <h2>{title}</h2>
      <Renewing isStale={isStale} />
      <ul>
        {shown.map((row) => {
          const { on, what, who, why, remedy = '', offer = '', sinceMs, isWarning, group } = row;
          const Head = on === '' ? 'div' : 'button';
          return (
            <li
              key={`${on} ${what} ${why}`}
              class={`${isLong(why + remedy + offer) ? 'long' : ''} ${isWarning ? 'mild' : ''}`}
            >
              <div class="card">
                <Head class="head" onClick={() => on && go({ on })}>
                  <span class="sign" aria-hidden="true">
                    ▲
                  </span>
                  <b>{short(what)}</b>
                  <span class="who">{short(who)}</span>
                  {sinceMs > 0 && <span class="since">{age(Math.max(0, atMs - sinceMs))}</span>}
                  <span class="why">{short(why)}</span>
                </Head>
                <ToDo row={row} go={go} />
                {offer !== '' && (
                  <p class="remedy">
                    <Advice text={offer} />
                  </p>
                )}
              </div>
              {group && <Effects group={group} go={go} />}
            </li>
          );
        })}
      </ul>
      {rows.length > FEW && (
        <button type="button" class="more" onClick={() => setAll(!all)}>
          {all ? 'Show fewer' : `Show all ${rows.length}`}
        </button>
      )}
    </section>
  );
}

/** The page has a panel for what `sluice why` says, so it links to that in place of the command. */
function ToDo({ row, go }: { readonly row: Row; readonly go: Go }) {
  const { advice = [], about = '', remedy = '' } = row;
  const [reference = '', target] = /(?:^|; )see sluice why (\S+).*$/s.exec(remedy) ?? [];
  const action = remedy.slice(0, remedy.length - reference.length);
  if (remedy === '') return null;
  return (
    <div class="remedy">
      <b>To do:</b> <Advice text={action} />
      {advice.length > 0 && `${action === '' ? '' : '. '}${about}`}
      <Sentences blocks={advice} />{' '}
      {target !== undefined && action === '' && (
        <button
          type="button"
          class="link"
          onClick={() => go({ on: target.includes('/') ? target : row.on })}
        >
          See why
        </button>
      )}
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
const plannedRow = (problem: ProblemRecord): Row => ({
  on: problem.object.startsWith('component/') ? '' : linkTo(problem),
  what: subjectOf(problem),
  who: '',
  why: problem.cause,
  remedy: problem.remedy.startsWith('see sluice why') ? '' : problem.remedy,
  sinceMs: 0,
  isWarning: problem.severity === 'warning',
});

const lostRow = ({ egressIP, address, because }: PlanAnswer['addresses'][number]): Row => ({
  on: keyOf(egressIP, address),
  what: address,
  who: `${egressIP}, no node`,
  why: because,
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
      why: `of EgressIPs that keep ${isLast ? 'no' : 'another'} address`,
      sinceMs: 0,
      isWarning: !isLast,
      group: { count: effects.length, effects: effects.slice(0, MAX_EFFECTS) },
    };
  });
}

const rowsOf = (model: Model, advice: AdviceAnswer): readonly Row[] =>
  model.verdict.causes.map((entry) => {
    const isWarning = entry.severity === 'warning';
    const { unassigned = '' } = entry;
    // A card for several objects must say which one the advice is for.
    const about = entry.count === 0 ? '' : `${unassigned.split('/').slice(2).join('/')}: `;
    const row = { ...rowOf(model, entry), advice: advice[unassigned], about, isWarning };
    if (entry.count === 0) return row;
    if (entry.address === undefined) return { ...row, group: entry };
    // The first address or session is only an example.
    const what = entry.object.startsWith('egressip/')
      ? count(entry.count, 'address', 'addresses')
      : 'BGP sessions';
    return { ...row, what, who: '', group: entry };
  });

function rowOf({ egressIPs, nodes }: Model, entry: CauseUpdate): Row {
  const { object, address, sinceMs = 0 } = entry;
  const { why: cause, ...advice } = sentencesOf(entry);
  const [kind = '', name = ''] = object.split('/');
  const placed = egressIPs.get(name)?.addresses.find((one) => one.address === address);
  if (kind === 'egressip' && placed !== undefined) {
    const why = cause.replace(`${address} of ${name}: `, '');
    const { address: what, sinceMs: movedMs } = placed;
    return { on: keyOf(name, what), what, who: name, why, ...advice, sinceMs: sinceMs || movedMs };
  }
  const node = kind === 'node' && address === undefined ? nodes.get(name) : undefined;
  return {
    on: kind === 'component' ? '' : object,
    what: address ?? subjectOf(entry),
    who: node?.zone ?? (address === undefined ? '' : name),
    why: cause,
    ...advice,
    sinceMs: sinceMs || (node?.downMs ?? 0),
  };
}

function subjectOf({ object, reason }: ProblemRecord): string {
  // This problem is filed under the watcher, also when NATS is at fault.
  if (reason === 'Unconfirmed') return 'The map is not live';
  const [kind = '', name = ''] = object.split('/');
  return titleOf(kind, name);
}

function sentencesOf({
  object,
  cause,
  remedy,
}: CauseUpdate): Pick<Row, 'why' | 'remedy' | 'offer'> {
  // The cause of an EgressIP or a claim may end with a tenant's text, which is never a command.
  const [why, offer] = object.startsWith('egressip') ? [cause, ''] : splitAtOffer(cause);
  return { why, offer, remedy };
}
