/** Whether any one node or zone can be lost: the lines HEADROOM of `sluice status`. */
import type { StatusLine } from '../wire.ts';
import { useAnswer } from './data/answers.ts';
import { Renewing } from './renewing.tsx';
import { useShortNames } from './short-names.ts';

export function Headroom() {
  const short = useShortNames();
  const { answer = [], error, isStale } = useAnswer<readonly StatusLine[]>('headroom');
  if (error === undefined && answer.length === 0) return null;
  return (
    <section class="headroom" aria-label="Headroom">
      <b>Headroom</b>
      {error !== undefined && <p class="mild">unknown: {error}</p>}
      {answer.map(({ text, state }) => (
        <p key={text} class={state === 'warning' ? 'mild' : ''}>
          {short(text)}
        </p>
      ))}
      <Renewing isStale={isStale} />
    </section>
  );
}
