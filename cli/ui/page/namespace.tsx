/** The EgressIPs of a namespace: the answer of `sluice why namespace/NAME`. */
import { useAnswer } from './data/cluster.ts';
import { keyOf } from './data/model.ts';
import type { Go, Place } from './data/place.ts';
import { useNow } from './now.ts';

interface NamespaceAnswer {
  readonly summary: string;
  readonly fine: boolean;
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
  readonly place: Place;
  readonly go: Go;
}

/** No update of the map tells of a changed label, so it asks again this often. */
const AGAIN_MS = 3_000;

export function NamespaceDetails({ name, place: { atMs }, go }: Props) {
  const nowMs = useNow(AGAIN_MS);
  const at = atMs === undefined ? [] : ([['at', Math.round(atMs)]] as const);
  const { answer, error } = useAnswer<NamespaceAnswer>(
    'why',
    [['target', `namespace/${name}`], ...at],
    atMs ?? nowMs,
  );
  if (error !== undefined) return <p class="warning">{error}</p>;
  if (answer === undefined) return <p class="note">Looking at each EgressIP …</p>;
  const { summary, fine, egressIPs, nearMisses } = answer;
  return (
    <>
      <p class={fine ? 'answer' : 'answer bad'}>{summary}</p>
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
