/** The band of time: how much was wrong, and a handle to go back and to play. */
import type { BandAnswer, Span } from '../wire.ts';
import { CopyButton } from './command.tsx';
import { useAnswer, useLast } from './data/answers.ts';
import { serverNowMs } from './data/clock.ts';
import type { Model } from './data/model.ts';
import { type Go, hashOf, type Place } from './data/place.ts';
import { pure, useEffect, useMemo, useRef, useState } from './preact.ts';
import { useNow } from './now.ts';
import { clockOf, dayOf, momentOf } from './words.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

const lengths: readonly (readonly [name: string, ms: number])[] = [
  ['5 min', 5 * MINUTE_MS],
  ['15 min', 15 * MINUTE_MS],
  ['1 hour', 60 * MINUTE_MS],
  ['6 hours', 360 * MINUTE_MS],
  ['1 day', 1_440 * MINUTE_MS],
  ['7 days', 10_080 * MINUTE_MS],
];

const speeds = [1, 10, 60, 600];

/** The arrow keys go one step. */
const STEPS = 600;

interface Props {
  /** As it was or is, without a plan. */
  readonly model: Model;
  readonly place: Place;
  readonly go: Go;
}

export function Timeline({ model, place, go }: Props) {
  const { atMs, speed } = place;
  const [chosenMs, setLength] = useState<number | undefined>(undefined);
  const [fittingMs, setFitting] = useState<number | undefined>(undefined);
  // While the pointer holds the handle, the band keeps this end.
  const [heldMs, hold] = useState<number | undefined>(undefined);
  const lengthMs = chosenMs ?? fittingMs ?? HOUR_MS;
  // The band moves on in steps, so that the handle does not run away from the pointer.
  const stepMs = lengthMs / STEPS;
  const nowMs = Math.ceil(useNow(Math.min(stepMs, 10_000)) / stepMs) * stepMs;
  const shownMs = atMs === undefined ? nowMs : speed > 0 ? model.atMs : atMs;
  const pastEndMs = usePastEnd(shownMs, nowMs, lengthMs, heldMs !== undefined);
  const fromMs = (heldMs ?? pastEndMs ?? nowMs) - lengthMs;
  const end = pastEndMs === undefined ? [] : [['to', Math.round(pastEndMs)] as const];
  const { answer } = useAnswer<BandAnswer>('band', [['length', lengthMs], ...end]);
  const band = useLast(answer);
  const spans = useMemo(
    () => band && spansFrom(band, fromMs, stepMs, model.live),
    [band, fromMs, stepMs, model.live],
  );
  // A young log would be a sliver of an hour.
  useEffect(() => {
    if (answer === undefined || fittingMs !== undefined) return;
    const [, ms = HOUR_MS] = lengths.find(([, own]) => own > nowMs - answer.firstMs) ?? [];
    setFitting(Math.min(ms, HOUR_MS));
  }, [answer]);
  const choose = (step: number): void => {
    const ms = fromMs + step * stepMs;
    const isNow = pastEndMs === undefined && step === STEPS;
    go(isNow ? { atMs: undefined, speed: 0 } : { atMs: ms, speed: 0 });
  };
  return (
    <footer id="timeline" aria-label="Timeline">
      <Controls
        place={place}
        go={go}
        lengthMs={lengthMs}
        setLength={setLength}
        shownMs={atMs === undefined ? fromMs : shownMs}
        linkOf={() => linkTo({ ...place, atMs: model.live ? serverNowMs() : model.atMs })}
      />
      {!model.live && <p class="shown live past">Past: {momentOf(model.atMs)} UTC</p>}
      <div class="band">
        <Band spans={spans} />
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={atMs === undefined ? 'now' : `${dayOf(shownMs)} ${clockOf(shownMs)} UTC`}
          min={0}
          max={STEPS}
          step={1}
          value={(shownMs - fromMs) / stepMs}
          onPointerDown={() => hold(fromMs + lengthMs)}
          onPointerUp={() => hold(undefined)}
          onPointerCancel={() => hold(undefined)}
          onBlur={() => hold(undefined)}
          onInput={({ currentTarget }) => choose(Number(currentTarget.value))}
        />
        <div class="times" aria-hidden="true">
          {[0, 0.25, 0.5, 0.75, 1].map((part) => (
            <span>{tickOf(fromMs + part * lengthMs, lengthMs)}</span>
          ))}
        </div>
        <p class="key">
          <i /> needs attention <i /> addresses move <i /> Sluice down or silent
        </p>
      </div>
    </footer>
  );
}

/**
 * The end of the band for a time that lies before the present band; undefined = the band ends now.
 * It is centred anew only when the handle has come to rest at an edge.
 */
function usePastEnd(
  shownMs: number,
  nowMs: number,
  lengthMs: number,
  isHeld: boolean,
): number | undefined {
  const band = useRef<{ readonly endMs: number; readonly lengthMs: number } | undefined>(undefined);
  const { endMs = 0, lengthMs: lastLengthMs } = band.current ?? {};
  const isInside = lastLengthMs === lengthMs && shownMs > endMs - lengthMs && shownMs < endMs;
  if (!isHeld && !isInside)
    band.current =
      shownMs < nowMs - lengthMs ? { endMs: shownMs + lengthMs / 2, lengthMs } : undefined;
  return band.current?.endMs;
}

interface ControlsProps {
  readonly place: Place;
  readonly go: Go;
  /** The time that is shown, or where playing begins. */
  readonly shownMs: number;
  readonly lengthMs: number;
  readonly setLength: (ms: number) => void;
  readonly linkOf: () => string;
}

function Controls({ place: { speed }, go, shownMs, lengthMs, setLength, linkOf }: ControlsProps) {
  const [rate, setRate] = useState(10);
  const isPlaying = speed > 0;
  const changeRate = (next: number): void => {
    setRate(next);
    if (isPlaying) go({ atMs: shownMs, speed: next });
  };
  return (
    <div class="controls">
      <button
        type="button"
        class="play"
        onClick={() => go({ atMs: shownMs, speed: isPlaying ? 0 : rate })}
      >
        <span aria-hidden="true">{isPlaying ? '❚❚' : '▶'}</span> {isPlaying ? 'Pause' : 'Play'}
      </button>
      <label>
        <span class="hidden">Speed</span>
        <select value={rate} onChange={(event) => changeRate(Number(event.currentTarget.value))}>
          {speeds.map((one) => (
            <option value={one}>{one}×</option>
          ))}
        </select>
      </label>
      <label>
        <span class="hidden">Length of the timeline</span>
        <select
          value={lengthMs}
          onChange={({ currentTarget }) => setLength(Number(currentTarget.value))}
        >
          {lengths.map(([name, ms]) => (
            <option value={ms}>{name}</option>
          ))}
        </select>
      </label>
      <CopyButton title="Copy link" textOf={linkOf} />
    </div>
  );
}

const linkTo = (place: Place): string => new URL(hashOf(place), location.href).href;

const EMPTY: Span = { fromMs: 0, unassigned: 0, nodesDown: 0, sessionsDown: 0, moves: 0 };

/** Moves the band on without a question: while the page is live, no news means no change. */
function spansFrom(band: BandAnswer, fromMs: number, stepMs: number, isLive: boolean): Span[] {
  const spanMs = (band.toMs - band.fromMs) / band.spans.length;
  const later = isLive ? band.last : EMPTY;
  return Array.from({ length: STEPS }, (_, step) => {
    const index = Math.round((fromMs + step * stepMs - band.fromMs) / spanMs);
    return band.spans[index] ?? (index < 0 ? EMPTY : later);
  });
}

const HEIGHT = 40;

/** Trouble as an area, moves as ticks below it, and outages of Sluice as columns behind it. */
const Band = pure(({ spans = [] }: { readonly spans?: readonly Span[] | undefined }) => {
  const troubleOf = ({ unassigned, nodesDown, sessionsDown }: Span): number =>
    unassigned + nodesDown + sessionsDown;
  const most = Math.max(4, ...spans.map(troubleOf));
  // Beside a large outage, one address must not become a hairline.
  const shareOf = (trouble: number): number => (trouble === 0 ? 0 : 0.25 + (0.75 * trouble) / most);
  const steps = spans.map((span, index) => {
    const height = HEIGHT - shareOf(troubleOf(span)) * (HEIGHT - 6);
    return `L${index} ${height}L${index + 1} ${height}`;
  });
  const moves = spans.flatMap((span, index) =>
    span.moves > 0 ? [`M${index + 0.5} ${HEIGHT + 3}v7`] : [],
  );
  const downs = spans.flatMap((span, index) =>
    span.sluiceDown ? [`M${index} 0h1v${HEIGHT + 12}h-1Z`] : [],
  );
  return (
    <svg
      viewBox={`0 0 ${spans.length || 1} ${HEIGHT + 12}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {downs.length > 0 && <path class="down" d={downs.join('')} />}
      <path class="area" d={`M0 ${HEIGHT}${steps.join('')}L${spans.length} ${HEIGHT}Z`} />
      <path class="moves" d={moves.join('')} />
    </svg>
  );
});

/** The label of a time on the axis: the day on a long timeline, the second on a short one. */
function tickOf(atMs: number, lengthMs: number): string {
  if (lengthMs > 1_440 * MINUTE_MS) return new Date(atMs).toISOString().slice(5, 10);
  return lengthMs < 60 * MINUTE_MS ? clockOf(atMs) : clockOf(atMs).slice(0, 5);
}
