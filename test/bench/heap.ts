/** What a process keeps. Its RSS would show mostly garbage that Node has not yet collected. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually, MAX_WAIT_MS } from '../../dev/controlplane/wait.ts';
import { costOf } from './measure.ts';

/** Longer than a standby waits for a reading that has stalled. */
const REST_MS: number = 12_000;
/** A process that uses less processor time meanwhile is at rest. */
const RESTING_CPU_MS: number = 300;

export class HeapMeter {
  readonly #folder: string = temporaryFolder();
  /** The processes must start with this. */
  readonly env: NodeJS.ProcessEnv = {
    NODE_OPTIONS: `--expose-gc --import=${import.meta.resolve('./heap-reporter.ts')}`,
    HEAP_REPORTS: this.#folder,
  };

  /** The heap after a collection, once the process is at rest. */
  async megabytesOf(pid: number): Promise<number> {
    await untilAtRest(pid);
    const file = join(this.#folder, String(pid));
    writeFileSync(file, '');
    process.kill(pid, 'SIGUSR2');
    const report = (): string | false => readFileSync(file, 'utf8') || false;
    return Number(await eventually('it reports its heap', { withinMs: MAX_WAIT_MS }, report)) / 1e6;
  }
}

async function untilAtRest(pid: number): Promise<void> {
  let cpuMs = -Infinity;
  await eventually('it is at rest', { withinMs: MAX_WAIT_MS, everyMs: REST_MS }, () => {
    const before = cpuMs;
    cpuMs = costOf(pid).cpuMs;
    return cpuMs - before < RESTING_CPU_MS;
  });
}
