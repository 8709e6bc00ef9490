/** What is wrong, before everything else. */
import { isConfigTopic } from '../../../core/events/apis.ts';
import { splitAtOffer } from '../../../core/shell.ts';
import type { CauseUpdate } from '../wire.ts';
import { Advice } from './command.tsx';
import type { Go } from './data/place.ts';
import { keyOf, type Model, type Placed } from './data/model.ts';
import { useState } from './preact.ts';
import { age } from '../../shared/time.ts';
import { shownName } from './why.tsx';
import { useShortNames } from './short-names.ts';
import { count } from './words.ts';

/** More than this are shown when a person asks for them. */
const FEW = 12;
/** A longer reason needs more room. */
const MOST_BRIEF = 40;
const MAX_EFFECTS = 100;

const isLong = (text: string): boolean => text.length > MOST_BRIEF;

interface Props {
  readonly model: Model;
  /** A plan is shown, not what is. */
  readonly planned: boolean;
  /** For the loss of a zone: the EgressIPs that would keep no address. */
  readonly withoutAddress: readonly string[] | undefined;
  readonly go: Go;
}

interface Row {
  readonly on: string;
  readonly what: string;
  readonly who: string;
  readonly why: string;
  readonly remedy?: string;
  /** The last clause of the cause, with a command. It may do harm, so it follows the remedy. */
  readonly offer?: string;
  readonly sinceMs: number;
  readonly isWarning?: boolean;
  readonly group?: Pick<CauseUpdate, 'count' | 'effects'>;
}

export function Troubles({ model, planned, withoutAddress, go }: Props) {
  const short = useShortNames();
  const [all, setAll] = useState(false);
  const rows = planned ? plannedRows(model, withoutAddress) : rowsOf(model);
  if (rows.length === 0) return null;
  const shown = all ? rows.slice(0, 1_000) : rows.slice(0, FEW);
  return (
    <section class="troubles" aria-labelledby="troubles">
      <h2 id="troubles">{planned ? 'Would have no node' : 'Needs attention'}</h2>
      <ul>
        {shown.map(({ on, what, who, why, remedy = '', offer = '', sinceMs, isWarning, group }) => (
          <li
            key={`${on} ${what} ${why}`}
            class={`${isLong(why + remedy + offer) ? 'long' : ''} ${isWarning ? 'mild' : ''}`}
          >
            <div class="card">
              <button type="button" onClick={() => go({ on })}>
                <span class="sign" aria-hidden="true">
                  ▲
                </span>
                <b>{short(what)}</b>
                <span class="who">{short(who)}</span>
                {sinceMs > 0 && <span class="since">{age(Math.max(0, model.atMs - sinceMs))}</span>}
                <span class="why">{short(why)}</span>
              </button>
              {remedy !== '' && (
                <p class="remedy">
                  <b>To do:</b> <Advice text={remedy} />
                </p>
              )}
              {offer !== '' && (
                <p class="remedy">
                  <Advice text={offer} />
                </p>
              )}
            </div>
            {group && <Effects group={group} go={go} />}
          </li>
        ))}
      </ul>
      {rows.length > FEW && (
        <button type="button" class="more" onClick={() => setAll(!all)}>
          {all ? 'Show fewer' : `Show all ${rows.length}`}
        </button>
      )}
    </section>
  );
}

function Effects({ group, go }: Required<Pick<Row, 'group'>> & Pick<Props, 'go'>) {
  const short = useShortNames();
  const rest = group.count - group.effects.length;
  return (
    <details>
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

const addressRow = ({ egressIP, address, reason, sinceMs }: Placed): Row => ({
  on: keyOf(egressIP, address),
  what: address,
  who: egressIP,
  why: reason,
  sinceMs,
});

/** Only what the plan causes. */
function plannedRows(
  { addresses }: Model,
  withoutAddress: Props['withoutAddress'],
): readonly Row[] {
  const lost = (addresses.get('') ?? []).filter(({ planned }) => planned);
  if (withoutAddress === undefined || lost.length <= FEW) return lost.map(addressRow);
  const names = new Set(withoutAddress);
  return [true, false].flatMap((isLast) => {
    const effects = lost
      .filter(({ egressIP }) => names.has(egressIP) === isLast)
      .map(({ egressIP, address }) => ({ object: `egressip/${egressIP}`, address }));
    if (effects[0] === undefined) return [];
    return {
      on: linkTo(effects[0]),
      what: count(effects.length, 'address', 'addresses'),
      who: '',
      why: `of EgressIPs that keep ${isLast ? 'no' : 'another'} address`,
      sinceMs: 0,
      isWarning: !isLast,
      group: { count: effects.length, effects: effects.slice(0, MAX_EFFECTS) },
    };
  });
}

const rowsOf = (model: Model): readonly Row[] =>
  model.verdict.causes.map((entry) => {
    const row = { ...rowOf(model, entry), isWarning: entry.severity === 'warning' };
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
    what: address ?? titleOf(entry),
    who: node?.zone ?? (address === undefined ? '' : name),
    why: cause,
    ...advice,
    sinceMs: sinceMs || (node?.downMs ?? 0),
  };
}

function titleOf({ object, reason }: CauseUpdate): string {
  // This problem is filed under the watcher, also when NATS is at fault.
  if (reason === 'Unconfirmed') return 'The map is not live';
  const [kind = '', name = ''] = object.split('/');
  return isConfigTopic(kind) ? 'BGP routing' : shownName(kind, name);
}

function sentencesOf({
  object,
  cause,
  remedy,
}: CauseUpdate): Pick<Row, 'why' | 'remedy' | 'offer'> {
  // The cause of an EgressIP or a claim may end with a tenant's text, which is never a command.
  const [why, offer] = object.startsWith('egressip') ? [cause, ''] : splitAtOffer(cause);
  return {
    why,
    offer,
    // A click shows what `sluice why` says.
    remedy: remedy.startsWith('see sluice why') ? '' : remedy,
  };
}
