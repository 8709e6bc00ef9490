#!/usr/bin/env node
/** The program `sluice`: connects `main.ts` to the terminal and to signals. */
import { main } from './main.ts';
import type { Terminal } from './shared/terminal.ts';

const stop = new AbortController();
const { stdout, stderr, env } = process;

// A closed pipe is not an error: `sluice tail | head`.
stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1));
// The first Ctrl-C ends the command in an orderly way, the second one kills it.
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

// After an error it stays pending, and the handler above ends the process.
const flush = (): Promise<void> =>
  new Promise((resolve) => stdout.write('', (error) => error ?? resolve()));

const terminal: Terminal = {
  flush,
  out: (text) => void stdout.write(text),
  err: (text) => void stderr.write(text),
  colours: stdout.isTTY === true && !env['NO_COLOR'] && env['TERM'] !== 'dumb',
  screen: stdout.isTTY === true,
  columns: stdout.isTTY === true ? stdout.columns : undefined,
  env,
  nowMs: Date.now,
  signal: stop.signal,
};

const code = await main(process.argv.slice(2), terminal);
// `exit` alone would cut off output that a pipe has not taken yet.
await flush();
// Not `exitCode`: an abandoned connection attempt would keep the program running.
process.exit(code);
