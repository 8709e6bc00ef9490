/** The folder of built and installed programs, which all clones on a machine share. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Progress } from './build.ts';
import { withLock } from './lock.ts';

export interface Installation {
  readonly folder: string;
  readonly packages: readonly string[];
}

export function toolCache(env: NodeJS.ProcessEnv = process.env): string {
  return join(env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'sluice', 'tools');
}

/** The stamp is written last, so an interrupted installation has none. */
const stampOf = ({ folder, packages }: Installation): string => join(folder, packages.join());

export const isComplete = (installation: Installation): boolean =>
  existsSync(stampOf(installation));

/** Lets `install` create the folder, unless this run or another has completed it. */
export async function installOnce(
  installation: Installation,
  install: () => Promise<unknown>,
  progress: Progress = console.error,
): Promise<void> {
  const { folder, packages } = installation;
  mkdirSync(dirname(folder), { recursive: true });
  const silently = (): void => undefined;
  await withLock(`${folder}.lock`, silently, async () => {
    if (isComplete(installation)) return;
    progress(`installing ${packages.join(' ')}, once`);
    rmSync(folder, { recursive: true, force: true });
    await install();
    writeFileSync(stampOf(installation), '');
  });
}
