/** What if: the verdict of `sluice plan`, and each address that it changes. Nothing is written. */
import type { Answered } from './data/answers.ts';
import { keyOf } from './data/model.ts';
import { changesOf, type Place, type Go } from './data/place.ts';
import type { PlanAnswer } from './data/plan.ts';
import { useState } from './preact.ts';
import { Renewing } from './renewing.tsx';
import { useShortNames } from './short-names.ts';
import { count, grouped } from './words.ts';

/** A longer list is closed at first, so that the map stays in sight. */
const MAX_OPEN_ROWS: number = 8;
/** So many rows are drawn at first, and each time more. */
const PAGE: number = 500;

interface Props {
  readonly plan: Answered<PlanAnswer>;
  readonly place: Place;
  readonly go: Go;
}

const noPlan = { lose: [], label: [], unlabel: [] };

export function PlanBanner({ plan: { answer, error, isStale }, place, go }: Props) {
  const words = { lose: 'is lost', label: 'gets the label', unlabel: 'loses the label' };
  const texts = changesOf(place).map(([what, value]) => {
    const [object = '', ...label] = value.split(' ');
    return `${object.replace('/', ' ')} ${words[what as keyof typeof words]} ${label.join(' ')}`;
  });
  return (
    <section class="plan" aria-label="What if">
      <p>
        <b>What if {texts.join(' and ').trim()}?</b>{' '}
        <span role="status">{error ?? (answer ? <Verdict plan={answer} /> : 'Computing …')}</span>
      </p>
      <Renewing isStale={isStale} />
      <p class="note">This is a plan. Nothing is changed.</p>
      <button type="button" onClick={() => go(noPlan)}>
        End the plan
      </button>
      {answer !== undefined && <Sentences plan={answer} />}
    </section>
  );
}

/** These are the exit codes 0, 2 and 3 of the command. */
function Verdict({ plan: { safe, problems } }: { readonly plan: PlanAnswer }) {
  if (safe) return <b class="verdict">Safe</b>;
  const isUnsafe = problems.some(({ severity }) => severity === 'problem');
  return (
    <b class={isUnsafe ? 'verdict unsafe' : 'verdict mild'}>
      {isUnsafe ? 'Not safe' : 'Not confirmed'}
    </b>
  );
}

function Sentences({ plan: { sentences, notes = [] } }: { readonly plan: PlanAnswer }) {
  const short = useShortNames();
  return (
    <ul class="sentences" tabIndex={0}>
      {sentences.map((text) => (
        <li>{short(text)}</li>
      ))}
      {notes.map((text) => (
        <li class="mild">Warning: {short(text)}</li>
      ))}
    </ul>
  );
}

/** The table of the command. */
export function PlannedMoves({ plan, go }: { readonly plan: PlanAnswer; readonly go: Go }) {
  const short = useShortNames();
  const { addresses } = plan;
  const [chosen, choose] = useState<boolean | undefined>(undefined);
  const [shown, setShown] = useState(PAGE);
  if (addresses.length === 0) return null;
  const isOpen = chosen ?? addresses.length <= MAX_OPEN_ROWS;
  return (
    <section class="changes" aria-label="Planned changes">
      <button type="button" class="fold" aria-expanded={isOpen} onClick={() => choose(!isOpen)}>
        <b>{count(addresses.length, 'address', 'addresses')} would change</b>
      </button>
      {isOpen && (
        <table>
          <thead>
            <tr>
              {['Address', 'EgressIP', 'From', 'To', 'Because'].map((head) => (
                <th scope="col">{head}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {addresses.slice(0, shown).map(({ address, egressIP, from, to, because }) => (
              <tr key={keyOf(egressIP, address)}>
                <td>
                  <button
                    type="button"
                    class="ip"
                    onClick={() => go({ on: keyOf(egressIP, address) })}
                  >
                    {address}
                  </button>
                </td>
                <td>{egressIP}</td>
                <td>{short(from) || 'no node'}</td>
                <td class={to === '' ? 'bad' : ''}>{short(to) || 'no node'}</td>
                <td>{short(because)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {isOpen && addresses.length > shown && (
        <button type="button" class="more" onClick={() => setShown(shown + PAGE)}>
          Show more of {grouped(addresses.length)}
        </button>
      )}
    </section>
  );
}
