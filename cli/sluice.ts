#!/usr/bin/env node
/** The program `sluice`: connects `main.ts` to the terminal and to signals. */
import { main } from './main.ts';
import { withProgressLine } from './shared/progress-line.ts';
import { standardOutput } from './shared/standard-output.ts';
import type { Terminal } from './shared/terminal.ts';

const stop = new AbortController();
const { stdout, stderr, env } = process;

// The first Ctrl-C ends the command in an orderly way, the second one kills it.
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

const output = standardOutput();

const terminal: Terminal = {
  ...output,
  err: (text) => void stderr.write(text),
  colours: stdout.isTTY === true && !env['NO_COLOR'] && env['TERM'] !== 'dumb',
  screen: stdout.isTTY === true,
  columns: stdout.isTTY === true ? stdout.columns : undefined,
  env,
  nowMs: Date.now,
  signal: stop.signal,
};

// In a pipe, the line would disturb a pager on the same screen.
const showsProgress = terminal.screen && stderr.isTTY === true && env['TERM'] !== 'dumb';
// A terminal of unknown size has 0 columns.
const screen = showsProgress ? withProgressLine(terminal, () => stderr.columns || 80) : terminal;

const code = await main(process.argv.slice(2), screen);
// `exit` alone would cut off output that a pipe has not taken yet.
await output.flush();
// Not `exitCode`: an abandoned connection attempt would keep the program running.
process.exit(code);
