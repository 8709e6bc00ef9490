/** What if: the verdict of `sluice plan`, its sentences and its tables. Nothing is written. */
import type { Table } from '../wire.ts';
import { PlainTable, Sentences } from './blocks.tsx';
import type { Answered } from './data/answers.ts';
import { changesOf, type Place, type Go } from './data/place.ts';
import type { PlanAnswer } from './data/plan.ts';
import { useLayoutEffect, useRef, useState } from './preact.ts';
import { Renewing } from './renewing.tsx';

/** A longer list is closed at first, so that the map stays in sight. */
const MAX_OPEN_ROWS: number = 8;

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
  const banner = useRef<HTMLElement>(null);
  // The answer is above the map, which may have been scrolled to a node far below.
  useLayoutEffect(() => {
    document.getElementById('map')?.scrollTo(0, 0);
    banner.current?.scrollIntoView();
  }, [texts.join(), answer === undefined]);
  return (
    <section ref={banner} class="plan" aria-label="What if">
      <p>
        <b>What if {texts.join(' and ').trim()}?</b>{' '}
        <span role="status">{error ?? (answer ? <Verdict plan={answer} /> : 'Computing …')}</span>
      </p>
      <Renewing isStale={isStale} />
      <p class="note">This is a plan. Nothing is changed.</p>
      <button type="button" onClick={() => go(noPlan)}>
        End the plan
      </button>
      <div class="sentences" tabIndex={0}>
        <Sentences blocks={answer?.blocks ?? []} />
      </div>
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

export function PlanTable({ table }: { readonly table: Table }) {
  const [chosen, choose] = useState<boolean | undefined>(undefined);
  const isOpen = chosen ?? table.rows.length <= MAX_OPEN_ROWS;
  return (
    <section class="changes" aria-label={table.title}>
      <button type="button" class="fold" aria-expanded={isOpen} onClick={() => choose(!isOpen)}>
        <b>{table.title}</b>
      </button>
      {isOpen && <PlainTable table={table} />}
    </section>
  );
}
