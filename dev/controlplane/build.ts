/** Builds one tool from its pinned Go module. */
import { spawn } from 'node:child_process';
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { moduleFolder, RARE_GC, type ToolSource } from './go-module.ts';

/** Receives lines for people who wait. */
export type Progress = (line: string) => void;

export interface BuildOptions {
  readonly version: string;
  /** The file that the program becomes. */
  readonly target: string;
  /** Whether other builds go first where there are too few processors for all. */
  readonly yields: boolean;
  readonly progress: Progress;
}

const reportEveryMs = 20_000;

/**
 * Builds `tool` into the file `target`: written under another name first, so that an interrupted
 * build leaves nothing that looks like a tool. Throws with the output of the compiler.
 */
export async function build(tool: ToolSource, options: BuildOptions): Promise<void> {
  const { target, progress } = options;
  const draft = `${target}.${process.pid}`;
  const startedMs = Date.now();
  const soFar = (): string => `${Math.round((Date.now() - startedMs) / 1000)} s`;
  progress(`building ${tool.name} from source, once: ${tool.seconds} s on two idle processors`);
  const timer = setInterval(() => progress(`building ${tool.name}: ${soFar()}`), reportEveryMs);
  try {
    mkdirSync(dirname(target), { recursive: true });
    await compile(tool, options, draft);
    renameSync(draft, target);
    progress(`built ${tool.name} in ${soFar()}`);
  } finally {
    clearInterval(timer);
    rmSync(draft, { force: true });
  }
}

function compile(tool: ToolSource, options: BuildOptions, output: string): Promise<void> {
  const flags = ['-s -w', ...(tool.linkerFlags?.(options.version) ?? [])].join(' ');
  const jobs = tool.jobs === undefined ? [] : ['-p', String(tool.jobs)];
  const args = [
    'build',
    ...jobs,
    // Debug information takes a tenth of the time, and the linker drops it (-w).
    '-gcflags=all=-dwarf=false',
    '-trimpath',
    '-buildvcs=false',
    '-ldflags',
    flags,
    '-o',
    output,
    tool.package,
  ];
  let errors = '';
  const [command, first] = options.yields ? ['nice', ['-n', '19', 'go']] : ['go', []];
  const child = spawn(command, [...first, ...args], {
    cwd: moduleFolder(tool),
    env: { ...process.env, ...RARE_GC, CGO_ENABLED: '0' },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
  return new Promise((resolve, reject) => {
    child.on('error', (error) => reject(explainedForGo(error)));
    child.on('close', (code) => {
      if (code === 0) return resolve();
      reject(new Error(`go build failed (${code}):\n${errors.split('\n').slice(-30).join('\n')}`));
    });
  });
}

/** The error of a call of `go`, as a sentence if the program is missing. */
export const explainedForGo = (error: NodeJS.ErrnoException): Error =>
  error.code === 'ENOENT' ? new Error('there is no go on PATH (1.27 or later is needed)') : error;
