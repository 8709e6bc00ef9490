/** Prints tests as sentences, then the failures in full, and last `N passed, N failed`. */
import { inspect } from 'node:util';
import type { NotRun } from './hooks.ts';
import type { Lacking } from './lacks.ts';
import { countLines, failed, type Result, sum } from './runner/result.ts';

interface Suite extends Lacking {
  readonly title: string;
  readonly root: boolean;
  readonly parent?: Suite;
}

interface Test extends Lacking, NotRun {
  readonly title: string;
  readonly duration?: number;
  readonly parent?: Suite;
  fullTitle(): string;
}

interface Runner {
  on(event: 'suite' | 'suite end', listener: (suite: Suite) => void): Runner;
  on(event: 'pass' | 'pending', listener: (test: Test) => void): Runner;
  on(event: 'fail', listener: (test: Test, error: unknown) => void): Runner;
  on(event: 'end', listener: () => void): Runner;
}

interface Options {
  /** A lane of the runner takes the result of its file, and prints no count. */
  readonly reporterOptions?: { readonly onResult?: (result: Result) => void };
}

/** A test that takes longer says how long, in milliseconds. */
const slowMs = 500;
/** How long after the last test the process may still run. */
const lingerMs = 15_000;

/** The reporter of all runs; mocha makes one per run. */
export default class SentenceReporter {
  private depth = 0;
  private passed = 0;
  private notRun = 0;
  private readonly failures: string[] = [];
  private readonly skipped: string[] = [];

  constructor(runner: Runner, options: Options = {}) {
    runner
      .on('suite', (suite) => this.enter(suite))
      .on('suite end', (suite) => {
        if (!suite.root) this.depth -= 1;
      })
      .on('pass', (test) => this.pass(test))
      .on('pending', (test) => this.skip(test))
      .on('fail', (test, error) => this.fail(test, error))
      .on('end', () => this.end(options.reporterOptions?.onResult ?? printCount));
  }

  private line(text: string): void {
    console.log(`${'  '.repeat(this.depth)}${text}`);
  }

  private enter(suite: Suite): void {
    if (suite.root) return;
    this.line(suite.title);
    this.depth += 1;
  }

  private pass(test: Test): void {
    this.passed += 1;
    const took = test.duration ?? 0;
    this.line(`✓ ${test.title}${took > slowMs ? ` (${Math.round(took)} ms)` : ''}`);
  }

  private skip(test: Test): void {
    if (test.afterFailureOf !== undefined) {
      this.notRun += 1;
      return this.line(`- ${test.title} (not run: an earlier step failed)`);
    }
    this.skipped.push(lackOf(test) ?? 'no reason is given');
    this.line(`- ${test.title} (skipped)`);
  }

  private fail(test: Test, error: unknown): void {
    const number = this.failures.push(`${test.fullTitle()}\n${explained(error)}`);
    this.line(`✗ ${test.title} (failure ${number} below)`);
  }

  private end(onResult: (result: Result) => void): void {
    const { passed, failures, skipped, notRun } = this;
    failures.forEach((failure, index) => console.log(`\n${index + 1}) ${failure}`));
    onResult({ passed, failures, skipped, notRun });
  }
}

const lackOf = (one: Test | Suite | undefined): string | undefined =>
  one === undefined ? undefined : (one.lacks ?? lackOf(one.parent));

function printCount(result: Result): void {
  console.log(['', ...countLines(result)].join('\n'));
  exitIfLingering((why) => {
    console.log(['', why, ...countLines(sum([result, failed(why)]))].join('\n'));
  });
}

/** Does not itself keep the process alive: it fires only when something else does. */
export function exitIfLingering(report: (why: string) => void): void {
  setTimeout(() => {
    const active = process.getActiveResourcesInfo().join(', ');
    report(`the tests are over, but something keeps the process alive: ${active}`);
    process.exit(1);
  }, lingerMs).unref();
}

/** The whole story of an error: its stack, then what caused it. */
function explained(error: unknown): string {
  // With --parallel, errors come as plain objects.
  if (!(error instanceof Error)) return typeof error === 'string' ? error : inspect(error);
  const cause = error.cause === undefined ? '' : `\ncaused by ${explained(error.cause)}`;
  return `${error.stack ?? error.message}${cause}`;
}
