/** A tmpfs in a mount namespace of its own, which a test can fill and enlarge. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { childMark, rememberChild } from '../../../dev/controlplane/leftovers.ts';

export interface SmallDisk {
  /** The arguments of `nsenter` for a program that sees the disk. */
  readonly enter: readonly string[];
  fill(): void;
  enlarge(): void;
  remove(): void;
}

const isRoot = process.getuid?.() === 0;

const mounting = (folder: string): string[] => [
  ...(isRoot ? ['--mount'] : ['--mount', '--map-root-user']),
  'sh',
  '-c',
  'mount -t tmpfs -o size=8m small "$0" && echo mounted && exec cat',
  folder,
];

/** Why this machine allows no such disk; '' if it does. */
export function smallDiskRefusal(): string {
  const { status, stderr, error } = spawnSync('unshare', mounting(tmpdir()), { encoding: 'utf8' });
  return status === 0 ? '' : `no tmpfs in a namespace: ${error?.message ?? stderr}`;
}

export async function mountSmallDisk(folder: string): Promise<SmallDisk> {
  const holder = spawn('unshare', mounting(folder), { env: { ...process.env, ...childMark } });
  rememberChild(holder);
  await once(holder.stdout, 'data');
  const asUser = isRoot ? [] : ['-U', '--preserve-credentials'];
  const enter = ['-t', String(holder.pid), '-m', ...asUser];
  const inside = (script: string): void =>
    void execFileSync('nsenter', [...enter, 'sh', '-c', script, folder], { stdio: 'pipe' });
  return {
    enter,
    fill: () => inside('! head -c 8M /dev/zero > "$0/filler"'),
    enlarge: () => inside('mount --options-mode ignore -o remount,size=32m "$0"'),
    remove: () => void holder.stdin.end(),
  };
}
