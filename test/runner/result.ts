/** What came of some tests, and the last lines of a run. */

export interface Result {
  readonly passed: number;
  /** Each begins with the title of the test, then has the cause, then any log. */
  readonly failures: readonly string[];
  /** For each skipped test, what the machine lacks. */
  readonly skipped: readonly string[];
  /** Steps of a story that were left out after an earlier step had failed. */
  readonly notRun: number;
}

const nothing: Result = { passed: 0, failures: [], skipped: [], notRun: 0 };
export const passed: Result = { ...nothing, passed: 1 };
export const failed = (failure: string): Result => ({ ...nothing, failures: [failure] });

export const sum = (results: readonly Result[]): Result => ({
  passed: results.reduce((all, one) => all + one.passed, 0),
  failures: results.flatMap((one) => one.failures),
  skipped: results.flatMap((one) => one.skipped),
  notRun: results.reduce((all, one) => all + one.notRun, 0),
});

/** For a run that must skip nothing: one failure for each reason. */
export function withoutSkips(result: Result): Result {
  const failures = reasonsOf(result).map((line) => `this run may skip nothing, but ${line}`);
  return { ...result, failures: [...result.failures, ...failures] };
}

const reasonsOf = ({ skipped }: Result): string[] =>
  [...Map.groupBy(skipped, (why) => why)].map(([why, { length }]) => `${length} skipped: ${why}`);

/** The last line is always `N passed, N failed`. */
export function countLines(result: Result): string[] {
  const { failures, skipped, notRun } = result;
  return [
    ...reasonsOf(result).map((line) => `  ${line}`),
    ...(notRun === 0 ? [] : [`${notRun} not run, because an earlier step failed`]),
    `${skipped.length} skipped`,
    `${result.passed} passed, ${failures.length} failed`,
  ];
}

/** The start of each failure: the end of a long log must name them. */
export function failureLines({ failures }: Result): string[] {
  const startOf = (failure: string, index: number): string[] =>
    `${index + 1}) ${failure}`
      .split('\n')
      .slice(0, 8)
      .map((line) => line.slice(0, 300));
  return failures.length === 0 ? [] : ['Failed:', ...failures.flatMap(startOf)];
}

export interface PhaseTime {
  readonly phase: string;
  readonly ms: number;
}

/** The whole duration comes first, because a phase with the name "real time" looks like it. */
export function durationLine(totalMs: number, phases: readonly PhaseTime[]): string {
  const total = `The run took ${secondsOf(totalMs)} s`;
  if (phases.length < 2) return `${total}.`;
  const parts = phases.map(({ phase, ms }) => `"${phase}" ${secondsOf(ms)} s`);
  return `${total}. Its phases: ${parts.join(', ')}.`;
}

const secondsOf = (ms: number): string => (ms / 1_000).toFixed(1);

export const secondsSince = (begunMs: number): string => secondsOf(performance.now() - begunMs);
