/** Which release of FRR the boxes run: that of this machine, or the one below FRR_ROOT. */
import { lstatSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** A box takes all of /usr from the root, so it must also have the programs beside FRR. */
const REQUIRED_FILES: readonly string[] = [
  ...['zebra', 'bfdd', 'bgpd', 'frr-reload.py'].map((name) => `usr/lib/frr/${name}`),
  ...['vtysh', 'python3', 'bash', 'ip', 'flock', 'setpriv'].map((name) => `usr/bin/${name}`),
];

/** Returns '' without the setting. Throws if the setting names no usable root file system. */
export function frrRootOf(env: NodeJS.ProcessEnv): string {
  const given: string = env['FRR_ROOT'] ?? '';
  if (given === '') return '';
  const root: string = resolve(given);
  const missing: readonly string[] = REQUIRED_FILES.filter((file) => !isPresent(join(root, file)));
  if (missing.length === 0) return root;
  throw new Error(
    `FRR_ROOT must name a root file system with FRR, but ${root} lacks ${missing.join(', ')}`,
  );
}

/** A link is not followed, because its target is a path inside the root. */
function isPresent(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch {
    return false;
  }
}
