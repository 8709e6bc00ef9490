/** Runs one command line and explains any failure in one sentence. */
import { withOldFields } from '../adapters/old-names.ts';
import { runProgram } from '../adapters/command-line.ts';
import { Unanswered } from '../adapters/nats/connection.ts';
import { StaleWriter } from '../core/ports.ts';
import { printable } from '../core/sentences.ts';
import { programOf } from './program.ts';
import { exit, Failure } from './shared/failure.ts';
import { formatIn, writerOf } from './shared/formats.ts';
import { joinNames } from './shared/object-name.ts';
import { guarded, type Terminal } from './shared/terminal.ts';

/** `argv` does not contain the name of the program. Returns the exit code. */
export async function main(argv: readonly string[], screen: Terminal): Promise<number> {
  const { words, format } = formatIn(argv);
  const write = await writerOf(format);
  const extend = (record: object): object => withOldFields(words[0] ?? '', record);
  const terminal = guarded({ ...screen, extend, write: write ?? screen.write });
  try {
    return await runProgram(programOf(terminal), joinNames(words), terminal);
  } catch (error) {
    const { exitCode, message } = failureOf(error);
    terminal.err(`sluice: ${message}\n`);
    return exitCode;
  }
}

function failureOf(error: unknown): { readonly exitCode: number; readonly message: string } {
  if (error instanceof Failure)
    return { exitCode: error.exitCode, message: printable(error.message) };
  if (error instanceof StaleWriter)
    return {
      exitCode: exit.unavailable,
      message: `the event log was replaced while reading (${error.message}). Run the command again`,
    };
  if (error instanceof Unanswered)
    return { exitCode: exit.unavailable, message: `NATS does not answer (${error.message})` };
  // A bug: the stack shows where.
  const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { exitCode: exit.notFine, message };
}
