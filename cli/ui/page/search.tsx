/** The search field and its results. */
import type { SearchAnswer } from '../wire.ts';
import { useAnswer } from './data/answers.ts';
import type { Go } from './data/place.ts';
import { useEffect, useRef, useState } from './preact.ts';
import { grouped } from './words.ts';

const steps: Partial<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };

export function Search({ go }: { readonly go: Go }) {
  const form = useRef<HTMLFormElement>(null);
  const [text, setText] = useState('');
  const [isOpen, setOpen] = useState(false);
  const [isSubmitted, setSubmitted] = useState(false);
  const wanted = text.trim();
  const path = wanted === '' ? '' : 'search';
  const { answer, error } = useAnswer<SearchAnswer>(path, [['text', wanted]]);
  const isWaiting = answer === undefined && error === undefined;
  const { found = [], more = 0, isGuess, note = error } = answer ?? {};
  const choose = (on: string): void => {
    setText('');
    go({ on });
  };
  // Enter waits for the answer.
  useEffect(() => {
    if (!isSubmitted || isWaiting) return;
    setSubmitted(false);
    if (found[0] !== undefined && !isGuess) choose(found[0].on);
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
    if (event.key === 'Escape' && text !== '') {
      // The panel stays open.
      event.stopPropagation();
      form.current?.querySelector('input')?.focus();
      setText('');
    }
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
        aria-label="Find an address, an EgressIP, a node, a zone or a namespace"
        placeholder="Address, node or namespace"
        value={text}
        onInput={({ currentTarget }) => {
          setSubmitted(false);
          setText(currentTarget.value);
        }}
      />
      {isOpen && wanted !== '' && (
        <ul>
          {isGuess && <li class="none">Nothing has exactly this name. These are similar:</li>}
          {found.map(({ on, title, detail }) => (
            <li key={`${on} ${title}`}>
              <button type="button" onClick={() => choose(on)}>
                <b>{title}</b> {detail}
              </button>
            </li>
          ))}
          {more > 0 && <li class="none">and {grouped(more)} more; type more of the name</li>}
          {note !== undefined && <li class="none">{note}</li>}
          {found.length === 0 && error === undefined && (
            <li class="none">{isWaiting ? 'Searching …' : 'Nothing found'}</li>
          )}
        </ul>
      )}
    </form>
  );
}
