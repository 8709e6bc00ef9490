/** What if: the result of `sluice plan`, drawn on the map. Nothing is written. */
import { lastAddressText } from '../../../core/sentences.ts';
import type { Answered } from './data/cluster.ts';
import { keyOf, type Model, withEgressIPs } from './data/model.ts';
import { changesOf, type Place, type Go } from './data/place.ts';
import { count } from './words.ts';

/** As `sluice plan -o json` prints it. */
export interface PlanAnswer {
  readonly addresses: readonly {
    readonly address: string;
    readonly egressIP: string;
    readonly from: string;
    readonly to: string;
    readonly what: 'moves' | 'placed' | 'released' | 'unassigned' | 'refused';
    readonly because: string;
  }[];
  /** For the loss of a zone: the EgressIPs that would keep no address. */
  readonly withoutAddress?: readonly string[];
  /** The components that would stop; absent = none. */
  readonly stopsSluice?: readonly string[];
  /** The addresses would move only when the lost nodes are NotReady. */
  readonly isolatesProber?: true;
  /** Absent = only Sluice fails over. */
  readonly failover?: 'assisted' | 'built-in' | 'unknown';
  /** Absent where BGP routing is not used. */
  readonly routing?: {
    readonly sessions: readonly { readonly node: string; readonly neighbor: string }[];
    readonly cutOff: readonly string[];
  };
}

/** The cluster as it would be then. */
export function withPlan(model: Model, { addresses: changes }: PlanAnswer): Model {
  const byName = Map.groupBy(changes, ({ egressIP }) => egressIP);
  const planned = new Set(changes.map(({ egressIP, address }) => keyOf(egressIP, address)));
  const put = [...byName].flatMap(([name, own]) => {
    const known = model.egressIPs.get(name);
    if (known === undefined) return [];
    const addresses = known.addresses.map((one) => {
      const change = own.find(({ address }) => address === one.address);
      if (change === undefined) return one;
      const { to: node, from: previous, because: reason } = change;
      return { ...one, node, previous, reason, sinceMs: 0, troubleMs: node === '' ? 1 : 0 };
    });
    return [{ ...known, addresses }];
  });
  return { ...model, ...withEgressIPs(model, put, [], planned) };
}

interface Props {
  readonly plan: Answered<PlanAnswer>;
  readonly place: Place;
  readonly go: Go;
}

export const noPlan = { lose: [], label: [], unlabel: [] };

export function PlanBanner({ plan: { answer, error }, place, go }: Props) {
  const words = { lose: 'is lost', label: 'gets the label', unlabel: 'loses the label' };
  const texts = changesOf(place).map(([what, value]) => {
    const [object = '', ...label] = value.split(' ');
    return `${object.replace('/', ' ')} ${words[what as keyof typeof words]} ${label.join(' ')}`;
  });
  return (
    <section class="plan" aria-label="What if">
      <p>
        <b>What if {texts.join(' and ').trim()}?</b>{' '}
        <span role="status">
          {error ?? (answer === undefined ? 'Computing …' : resultOf(answer))}
        </span>
      </p>
      {answer?.stopsSluice !== undefined && (
        <p class="warning">
          This would also stop Sluice ({answer.stopsSluice.join(', ')}).{' '}
          {answer.failover === undefined ? 'No address moves until it runs again.' : WITHOUT_SLUICE}
        </p>
      )}
      {answer?.isolatesProber === true && (
        <p class="warning">
          The prober would count as isolated.{' '}
          {answer.failover === undefined
            ? 'No address moves until the nodes are NotReady.'
            : WITHOUT_SLUICE}
        </p>
      )}
      <p class="note">This is a plan. Nothing is changed.</p>
      <button type="button" onClick={() => go(noPlan)}>
        End the plan
      </button>
    </section>
  );
}

const WITHOUT_SLUICE: string = 'OVN-Kubernetes fails over without Sluice.';

function resultOf({ addresses, routing, withoutAddress }: PlanAnswer): string {
  const number = (...what: readonly string[]): number =>
    addresses.filter((one) => what.includes(one.what)).length;
  const [moving, placed, nowhere] = [number('moves'), number('placed'), number('unassigned')];
  const parts = [
    moving > 0 && `${count(moving, 'address moves', 'addresses move')}`,
    placed > 0 && `${count(placed, 'address gets a node', 'addresses get a node')}`,
    nowhere > 0 && `${count(nowhere, 'address has', 'addresses have')} no node then`,
  ].filter((part) => part !== false);
  const cost = withoutAddress === undefined ? '' : `${lastAddressText(withoutAddress)} `;
  const moves = parts.length === 0 ? 'No address moves.' : `${cost}${parts.join(', ')}.`;
  if (routing === undefined || routing.sessions.length === 0) return moves;
  const closed = count(routing.sessions.length, 'BGP session closes', 'BGP sessions close');
  const left = routing.cutOff.length === 0 ? '' : `; none is left in ${routing.cutOff.join(', ')}`;
  return `${moves} ${closed}${left}.`;
}
