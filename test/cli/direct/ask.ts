/** Runs a command line of `sluice` in this process: on files, a log or a cluster. */
import { once } from 'node:events';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import tar from 'tar-stream';
import type { OpenCluster } from '../../../adapters/kubernetes/cluster.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import { main } from '../../../cli/main.ts';
import type { Answering } from '../../../cli/shared/components.ts';
import type { Terminal } from '../../../cli/shared/terminal.ts';
import { screenAt } from '../stage.ts';

export interface Said {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** What a command line reads in the place of servers. */
export interface Given extends Partial<Omit<Terminal, 'log' | 'cluster' | 'nowMs'>> {
  /** For each command that reads the event log, such as `logOf(scene.events)`. */
  readonly log?: Answering;
  /** For `drain`, and for the Kubernetes Events beside the log. It needs only what they call. */
  readonly cluster?: Partial<OpenCluster>;
  /** A function is a clock that runs. */
  readonly nowMs?: number | (() => number);
}

/** A number alone is the time. */
export async function ask(words: readonly string[], given: Given | number = {}): Promise<Said> {
  const all: Given = typeof given === 'number' ? { nowMs: given } : given;
  const { log, cluster, nowMs = Date.now(), ...rest } = all;
  const errors: string[] = [];
  const screen = screenAt(0, {
    err: (text) => void errors.push(text),
    nowMs: typeof nowMs === 'number' ? () => nowMs : nowMs,
    log: log as NatsLog | undefined,
    cluster: cluster && ({ close: async () => {}, ...cluster } as OpenCluster),
    ...rest,
  });
  const code = await main(words, screen);
  return { code, out: screen.text(), err: errors.join('') };
}

export const dumpOf = (name: string): string =>
  join(import.meta.dirname, `../../field-reports/dumps/${name}.yaml`);

/** One entry of a tar.gz, as members of a gzip file. `mib` is a multiple of 8. */
export async function zerosIn(name: string, mib: number): Promise<readonly Buffer[]> {
  const pack = tar.pack();
  pack.entry({ name, size: mib * 2 ** 20 }).write('x');
  const [header] = await once(pack, 'data');
  const zeros = gzipSync(Buffer.alloc(8 * 2 ** 20));
  return [gzipSync(header.subarray(0, 512)), ...Array<Buffer>(mib / 8).fill(zeros)];
}
