/** A page of the manual as a transcript: blocks of commands, each with the output that it shows. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { eventually } from '../../dev/controlplane/wait.ts';

export interface Step {
  /** The text since the previous block. */
  readonly prose: string;
  readonly commands: string;
  readonly shown: string;
}

/** A runner adds this to the output of commands that fail. */
export const FAILED = 'failed with status';

/** Each block `sh` whose next block is `text`. */
export function stepsOf(file: string): Step[] {
  const page = readFileSync(join(repository, file), 'utf8');
  const blocks = [...page.matchAll(/([^]*?)^```(\w*)\n([^]*?)^```/gmy)];
  const steps = blocks.flatMap(([, prose = '', kind, commands = ''], index) => {
    const [, , nextKind, shown = ''] = blocks[index + 1] ?? [];
    return kind === 'sh' && nextKind === 'text' ? { prose, commands, shown } : [];
  });
  assert.ok(steps.length > 0, `${file} shows no output`);
  return steps;
}

/** Without times, durations, counts, the widths of columns, and what a newer kubectl adds. */
const timeless = (text: string): string =>
  text
    .replace(/(\d+\/\w+\/\d+ |[\d-]+T)?\d\d:\d\d:\d\d(\.\d+)?/g, 'TIME')
    .replace(/\b(\d+(\.\d+)? ?(ms|s|m))+\b/g, 'DURATION')
    .replace(/seen (\d+) times in \1 /, 'seen N times in N ')
    .replace(/← .*/g, (causes) => causes.replace(/\d+(, \d+)*/g, 'N'))
    .replace(/ deleted from \S+ namespace/, ' deleted')
    .replace(/ +/g, ' ')
    .trim();

/** A line `…` of the page stands for any lines, except that of a failure. */
function fits(printed: string, { commands, shown }: Step): boolean {
  if (printed.includes(FAILED)) return false;
  const lines = timeless(shown).split('\n');
  const text = `${timeless(printed)}\n`;
  // The events of different components may come in either order.
  if (/^sluice (tail|history)/.test(commands))
    return lines.every((line) => line === '…' || text.includes(line));
  const patterns = lines.map((line) =>
    line === '…' ? '(.*\\n)*' : `${line.replace(/[^\w\s]/g, '\\$&')}\\n`,
  );
  return new RegExp(`^${patterns.join('')}$`).test(text);
}

/** A person types more slowly than a change spreads, so what only reads may be repeated. */
const onlyReads = /^(sluice (status|why|nodes|plan|ranges|history|tail)|kubectl (get|.* exec))\b/;

export async function assertPrints(step: Step, run: (commands: string) => Promise<string>) {
  const { commands } = step;
  let printed = await run(commands);
  if (onlyReads.test(commands)) {
    const waiting = { everyMs: 500, detail: () => `:\n${printed}` };
    await eventually('it prints what the page shows', waiting, async () => {
      if (!fits(printed, step)) printed = await run(commands);
      return fits(printed, step);
    });
  }
  assert.ok(fits(printed, step), `${commands} printed:\n${printed}`);
}
