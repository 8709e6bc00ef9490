/** Finds an address, a node or a namespace. */
import { useAnswer } from './data/answers.ts';
import { compareNames, keyOf, type Model } from './data/model.ts';
import type { Go } from './data/place.ts';
import { useEffect, useRef, useState } from './preact.ts';

const MOST_FOUND = 12;

const steps: Partial<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };

export function Search({ model, go }: { readonly model: Model; readonly go: Go }) {
  const form = useRef<HTMLFormElement>(null);
  const [text, setText] = useState('');
  const [isOpen, setOpen] = useState(false);
  const [isSubmitted, setSubmitted] = useState(false);
  const wanted = text.trim().toLowerCase();
  const path = wanted === '' ? '' : 'namespaces';
  const { answer, error } = useAnswer<readonly string[]>(path, [['text', wanted]]);
  const isWaiting = answer === undefined && error === undefined;
  const found = wanted === '' ? [] : find(model, answer ?? [], wanted);
  const choose = (on: string): void => {
    setText('');
    go({ on });
  };
  // Only the server knows the namespaces, and one of them may be the best result.
  useEffect(() => {
    if (!isSubmitted || isWaiting) return;
    setSubmitted(false);
    if (found[0] !== undefined) choose(found[0].on);
  }, [isSubmitted, isWaiting]);
  useEffect(() => {
    const follow = ({ target }: Event): void =>
      setOpen(form.current?.contains(target as Node) === true);
    const stop = new AbortController();
    for (const type of ['pointerdown', 'focusin', 'input'])
      addEventListener(type, follow, { signal: stop.signal });
    return () => stop.abort();
  }, []);
  const submit = (event: Event): void => {
    event.preventDefault();
    setSubmitted(wanted !== '');
  };
  const move = (event: KeyboardEvent): void => {
    const step = steps[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const all = [...(form.current?.querySelectorAll<HTMLElement>('input, button') ?? [])];
    all[all.indexOf(event.target as HTMLElement) + step]?.focus();
  };
  return (
    <form class="search" role="search" ref={form} onSubmit={submit} onKeyDown={move}>
      <input
        type="search"
        aria-label="Find an address, an EgressIP, a node or a namespace"
        placeholder="Address, node or namespace"
        value={text}
        onInput={({ currentTarget }) => {
          setSubmitted(false);
          setText(currentTarget.value);
        }}
      />
      {isOpen && wanted !== '' && (
        <ul>
          {found.map(({ on, title, detail }) => (
            <li key={on}>
              <button type="button" onClick={() => choose(on)}>
                <b>{title}</b> {detail}
              </button>
            </li>
          ))}
          {error !== undefined && <li class="none">Namespaces are not searched: {error}</li>}
          {found.length === 0 && error === undefined && (
            <li class="none">{isWaiting ? 'Searching …' : 'Nothing found'}</li>
          )}
        </ul>
      )}
    </form>
  );
}

interface Found {
  readonly on: string;
  readonly title: string;
  readonly detail: string;
}

function find(
  { nodes, egressIPs }: Model,
  namespaces: readonly string[],
  text: string,
): readonly Found[] {
  const found: Found[] = [];
  for (const name of nodes.keys())
    if (name.includes(text)) found.push({ on: `node/${name}`, title: name, detail: 'node' });
  for (const { name, addresses } of egressIPs.values())
    for (const { address, node } of addresses)
      if (address.toLowerCase().includes(text) || name.includes(text)) {
        const detail = `${name}, ${node === '' ? 'without a node' : `on ${node}`}`;
        found.push({ on: keyOf(name, address), title: address, detail });
      }
  for (const name of namespaces)
    found.push({ on: `namespace/${name}`, title: name, detail: 'namespace' });
  const rank = ({ title }: Found): number =>
    title.toLowerCase() === text ? 0 : title.toLowerCase().startsWith(text) ? 1 : 2;
  return found
    .sort((a, b) => rank(a) - rank(b) || compareNames(a.title, b.title))
    .slice(0, MOST_FOUND);
}
