/** What is wrong, before everything else. */
import { isConfigTopic } from '../../../core/events/apis.ts';
import type { Go } from './data/place.ts';
import { keyOf, type Model, type Placed } from './data/model.ts';
import { useState } from './preact.ts';
import { age } from '../../shared/time.ts';
import { shownName } from './why.tsx';

/** More than this are shown when a person asks for them. */
const FEW = 12;
/** A longer reason needs more room. */
const MOST_BRIEF = 40;

interface Props {
  readonly model: Model;
  /** A plan is shown, not what is. */
  readonly planned: boolean;
  readonly go: Go;
}

interface Row {
  readonly on: string;
  readonly what: string;
  readonly who: string;
  readonly why: string;
  readonly sinceMs: number;
}

export function Troubles({ model, planned, go }: Props) {
  const [all, setAll] = useState(false);
  const rows = planned ? plannedRows(model) : rowsOf(model);
  if (rows.length === 0) return null;
  const shown = all ? rows.slice(0, 1_000) : rows.slice(0, FEW);
  return (
    <section class="troubles" aria-labelledby="troubles">
      <h2 id="troubles">{planned ? 'Would have no node' : 'Needs attention'}</h2>
      <ul>
        {shown.map(({ on, what, who, why, sinceMs }) => (
          <li key={`${on} ${what} ${why}`} class={why.length > MOST_BRIEF ? 'long' : ''}>
            <button type="button" onClick={() => go({ on })}>
              <span class="sign" aria-hidden="true">
                ▲
              </span>
              <b>{what}</b>
              <span class="who">{who}</span>
              {sinceMs > 0 && <span class="since">{age(Math.max(0, model.atMs - sinceMs))}</span>}
              <span class="why">{why}</span>
            </button>
          </li>
        ))}
      </ul>
      {rows.length > FEW && (
        <button type="button" class="more" onClick={() => setAll(!all)}>
          {all ? 'Show fewer' : `Show all ${planned ? rows.length : model.verdict.count}`}
        </button>
      )}
    </section>
  );
}

const addressRow = ({ egressIP, address, reason, sinceMs }: Placed): Row => ({
  on: keyOf(egressIP, address),
  what: address,
  who: egressIP,
  why: reason,
  sinceMs,
});

/** Only what the plan causes. */
const plannedRows = ({ addresses }: Model): readonly Row[] =>
  (addresses.get('') ?? []).filter(({ planned }) => planned).map(addressRow);

function rowsOf({ verdict, egressIPs, nodes }: Model): readonly Row[] {
  return verdict.problems.map(({ object, address, cause, remedy, sinceMs = 0 }): Row => {
    const [kind = '', name = ''] = object.split('/');
    const placed = egressIPs.get(name)?.addresses.find((one) => one.address === address);
    if (kind === 'egressip' && placed !== undefined) {
      const why = cause.replace(`${address} of ${name}: `, '');
      const { address: what, sinceMs: movedMs } = placed;
      return { on: keyOf(name, what), what, who: name, why, sinceMs: sinceMs || movedMs };
    }
    const node = kind === 'node' && address === undefined ? nodes.get(name) : undefined;
    return {
      on: kind === 'component' ? '' : object,
      what: address ?? (isConfigTopic(kind) ? 'BGP routing' : shownName(kind, name)),
      who: node?.zone ?? (address === undefined ? '' : name),
      // A click shows what `sluice why` says.
      why: remedy.startsWith('see sluice why') ? cause : `${cause}. To do: ${remedy}`,
      sinceMs: sinceMs || (node?.downMs ?? 0),
    };
  });
}
