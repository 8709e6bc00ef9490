/** Commands as the manual prints them, so that the tests run what users copy. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';

/** The first block of code in a file that contains the words. */
export function documentedBlock(file: string, words: string): string {
  const blocks = readFileSync(join(repository, file), 'utf8').matchAll(/```\w*\n([\s\S]*?)```/g);
  const block = [...blocks].map(([, code = '']) => code).find((code) => code.includes(words));
  if (block === undefined) throw new Error(`${file} has no block of code with "${words}"`);
  return block;
}

/** The command of that block that contains them. */
export function documented(file: string, words: string): string {
  const commands = documentedBlock(file, words).split(/(?<!\\)\n/);
  return commands.find((command) => command.includes(words)) ?? '';
}
