/** Downloads conda-forge's builds of the tools that take minutes to compile. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import type { Progress } from './build.ts';
import { type Installation, installOnce, isComplete, toolCache } from './cache.ts';
import { reportedVersion } from './versions.ts';

export const CONDA_KUBERNETES = '1.34.3';

/** A download that takes longer has lost most of its advantage over the build. */
const MAX_DOWNLOAD_MS = 180_000;

/** The package of each tool. `tools/prefetch.sh` leaves out their Go modules. */
export const condaPackages: ReadonlyMap<string, string> = new Map([
  ['kube-apiserver', `kubernetes-server=${CONDA_KUBERNETES}`],
  ['kubectl', `kubernetes-client=${CONDA_KUBERNETES}`],
  ['helm', 'kubernetes-helm=3.19.0'],
]);

const installation = (): Installation => ({
  folder: join(toolCache(), `conda-${CONDA_KUBERNETES}`),
  packages: [...condaPackages.values()],
});

const pathOf = (name: string): string => join(installation().folder, 'bin', name);

/** The path of a tool, or undefined if it has not been downloaded. */
export const downloadedPath = (name: string): string | undefined =>
  condaPackages.has(name) && isComplete(installation()) ? pathOf(name) : undefined;

export const micromambaArgs = ({ folder, packages }: Installation): string[] => [
  'create',
  '--yes',
  '--quiet',
  '--override-channels',
  '--channel=conda-forge',
  `--prefix=${folder}`,
  ...packages,
];

/** Downloads all packages. A failure is only reported, because Go can still build the tools. */
export async function tryDownload(
  progress: Progress,
  withinMs: number = MAX_DOWNLOAD_MS,
): Promise<void> {
  const install = async (): Promise<void> => {
    // The programs are linked statically, so they need none of their packages' dependencies.
    await micromamba([...micromambaArgs(installation()), '--no-deps'], withinMs);
    for (const name of condaPackages.keys()) {
      const version = await reportedVersion(name, pathOf(name));
      if (version === undefined) throw new Error(`its ${name} does not run on this machine`);
    }
  };
  try {
    await installOnce(installation(), install, progress);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    progress(`the download from conda-forge failed, so Go builds the tools: ${why}`);
  }
}

function micromamba(args: readonly string[], withinMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    execFile('micromamba', args, { timeout: withinMs, killSignal: 'SIGKILL' }, (error, _, err) => {
      if (error === null) return resolve();
      const late = `micromamba did not end within ${withinMs / 1_000} s`;
      reject(new Error(error.killed ? late : err.trim() || error.message));
    });
  });
}
