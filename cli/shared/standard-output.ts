/** The standard output of the process. A write that fails ends the program with exit code 1. */
import { closeSync, fstatSync, fsyncSync, openSync, readSync, writeSync } from 'node:fs';
import { exit } from './failure.ts';
import type { Terminal } from './terminal.ts';

type Output = Required<Pick<Terminal, 'out' | 'flush' | 'resume' | 'sync'>>;

const STDOUT = 1;

export const standardOutput = (): Output =>
  fstatSync(STDOUT).isFile() ? fileOutput() : streamOutput();

function fail(error: unknown): never {
  const why = error instanceof Error ? error.message : String(error);
  process.stderr.write(`sluice: cannot write the output (${why})\n`);
  process.exit(exit.notFine);
}

function streamOutput(): Output {
  const { stdout } = process;
  let isShipping = false;
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    // A closed pipe is the normal end of `sluice tail | head`.
    if (error.code === 'EPIPE' && !isShipping) process.exit(exit.fine);
    fail(error);
  });
  return {
    out: (text) => void stdout.write(text),
    // After an error the promise stays pending, and the handler above ends the process.
    flush: () => new Promise((resolve) => stdout.write('', (error) => error ?? resolve())),
    resume: () => {
      isShipping = true;
    },
    sync: () => {},
  };
}

/** Node's own stream does not notice when a file takes only a part of a write. */
function fileOutput(): Output {
  let lineEnd = '';
  return {
    out: (text) => {
      const bytes = Buffer.from(lineEnd + text);
      lineEnd = '';
      try {
        for (let done = 0; done < bytes.length;) done += writeSync(STDOUT, bytes, done);
      } catch (error) {
        fail(error);
      }
    },
    flush: () => Promise.resolve(),
    resume: () => {
      lineEnd = endsWithWholeLine() ? '' : '\n';
    },
    sync: () => {
      try {
        fsyncSync(STDOUT);
      } catch (error) {
        fail(error);
      }
    },
  };
}

/** The answer is no for a file that cannot be read back, because an empty line does less harm. */
function endsWithWholeLine(): boolean {
  const { size } = fstatSync(STDOUT);
  if (size === 0) return true;
  try {
    // The shell has opened the file only for writing.
    const file = openSync(`/dev/fd/${STDOUT}`, 'r');
    const last = Buffer.alloc(1);
    readSync(file, last, 0, 1, size - 1);
    closeSync(file);
    return last.toString() === '\n';
  } catch {
    return false;
  }
}
