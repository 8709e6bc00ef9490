/** What is wrong, before everything else. */
import { configTopic } from '../../../core/events/apis.ts';
import type { Go } from './data/place.ts';
import { keyOf, type Model, type Placed, troublesIn } from './data/model.ts';
import { useState } from './preact.ts';
import { age } from '../../shared/time.ts';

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
          <li key={`${on} ${what}`} class={why.length > MOST_BRIEF ? 'long' : ''}>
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
          {all ? 'Show fewer' : `Show all ${rows.length}`}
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

function rowsOf(model: Model): readonly Row[] {
  const { nowhere, late, nodes, sessions } = troublesIn(model);
  return [
    ...nowhere.map(addressRow),
    ...late.map(addressRow),
    ...nodes.map(({ name, condition, probe, zone, downMs }) => ({
      on: `node/${name}`,
      what: name,
      who: zone,
      why: condition === 'unreachable' && probe !== '' ? `unreachable: ${probe}` : condition,
      sinceMs: downMs,
    })),
    ...sessions.map(({ node, address, bgp, state }) => ({
      on: node === '' ? `${configTopic(model.routing?.config ?? {})}/cluster` : `node/${node}`,
      what: address,
      who: node === '' ? 'BGP, no router node' : `BGP session of ${node}`,
      why: state === 'down' ? bgp : state.replace('missing', 'not reported'),
      sinceMs: 0,
    })),
    ...[...model.egressIPs.values()].flatMap(({ name, selectorWarning: why }) =>
      why === undefined
        ? []
        : { on: `egressip/${name}`, what: name, who: 'EgressIP', why, sinceMs: 0 },
    ),
  ];
}
