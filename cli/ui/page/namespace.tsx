/** The EgressIPs of a namespace: the answer of `sluice why namespace/NAME`. */
import type { ProblemRecord } from '../wire.ts';
import { Advice } from './command.tsx';
import { useAnswer } from './data/answers.ts';
import { keyOf } from './data/model.ts';
import type { Go } from './data/place.ts';
import { Renewing } from './renewing.tsx';

interface NamespaceAnswer {
  readonly summary: string;
  readonly fine: boolean;
  readonly findings?: readonly ProblemRecord[];
  readonly egressIPs: readonly Serving[];
  readonly nearMisses: readonly { readonly egressIP: string; readonly because: string }[];
}

interface Serving {
  readonly name: string;
  readonly podSelector: string;
  readonly addresses: readonly { readonly address: string; readonly summary: string }[];
}

interface Props {
  readonly name: string;
  readonly go: Go;
}

export function NamespaceDetails({ name, go }: Props) {
  const about = [['target', `namespace/${name}`]] as const;
  const { answer, error, isStale } = useAnswer<NamespaceAnswer>('why', about);
  if (error !== undefined) return <p class="warning">{error}</p>;
  if (answer === undefined) return <p class="note">Looking at each EgressIP …</p>;
  const { summary, fine, egressIPs, nearMisses, findings = [] } = answer;
  return (
    <>
      <Renewing isStale={isStale} />
      <p class={fine ? 'answer' : 'answer bad'}>{summary}</p>
      {findings.map(({ cause, remedy }) => (
        <p class="advice">
          {cause}. <b>To do:</b> <Advice text={remedy} />
        </p>
      ))}
      {nearMisses.length > 0 && <h3>Near misses</h3>}
      <ul class="events">
        {egressIPs.flatMap(({ name: egressIP, podSelector, addresses }) =>
          addresses.map(({ address, summary: state }) => (
            <li key={keyOf(egressIP, address)}>
              <button type="button" onClick={() => go({ on: keyOf(egressIP, address) })}>
                <b>{podSelector}</b>: {state}
              </button>
            </li>
          )),
        )}
        {nearMisses.map(({ egressIP, because }) => (
          <li key={egressIP}>
            <button type="button" onClick={() => go({ on: `egressip/${egressIP}` })}>
              <b>{egressIP}</b> {because}
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}
