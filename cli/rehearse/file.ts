/** `sluice rehearse FILE`. */
import { exit } from '../shared/failure.ts';
import { readInputs } from '../shared/files/input.ts';
import type { Terminal } from '../shared/terminal.ts';
import { rehearse } from './rehearse.ts';

/** Exit code 0 when every expectation is met, else 1. Throws Failure 64 when it cannot be read. */
export async function rehearseFile(
  file: string,
  terminal: Terminal,
  recursive = false,
): Promise<number> {
  const inputs = await readInputs(file, recursive);
  const warn = (note: string): void => terminal.err(`WARNING  ${note}\n`);
  const print = (line: string): void => terminal.out(`${line}\n`);
  const { failed } = await rehearse(inputs, { file, print, warn });
  return failed === 0 ? exit.fine : exit.notFine;
}
