/** Gives processes the memory limits of their pods. Node derives the size of its heap from them. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = '/sys/fs/cgroup/memory';

export const canLimitMemory = (): boolean => process.getuid?.() === 0 && existsSync(ROOT);

function mibOf(quantity: string): number {
  const [, count, unit] = /^(\d+)(Mi|Gi)$/.exec(quantity) ?? assert.fail(quantity);
  return Number(count) * (unit === 'Gi' ? 1_024 : 1);
}

/** The cgroups lie below that of this process, so its own limit still applies. */
function folderOf(name: string): string {
  const own = /:memory:(.*)/.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '';
  return join(ROOT, own, `sluice-${process.pid}-${name}`);
}

export class MemoryLimits {
  readonly mib = new Map<string, number>();

  /** Returns the words that go before a command, so that it starts within the limit. */
  launcher(name: string, limit: string): readonly string[] {
    const folder = folderOf(name);
    mkdirSync(folder, { recursive: true });
    this.mib.set(name, mibOf(limit));
    writeFileSync(join(folder, 'memory.limit_in_bytes'), `${mibOf(limit)}M`);
    return ['sh', '-c', 'echo $$ >"$0" && exec "$@"', join(folder, 'cgroup.procs')];
  }

  remove(): void {
    for (const name of this.mib.keys()) rmdirSync(folderOf(name));
  }
}
