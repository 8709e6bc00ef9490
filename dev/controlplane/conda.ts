/** Downloads conda-forge's builds of the tools that take minutes to compile. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import type { Progress } from './build.ts';
import { type Installation, installOnce, isComplete, toolCache } from './cache.ts';
import { reportedVersion } from './versions.ts';

export const CONDA_KUBERNETES = '1.34.3';

/** A download that takes longer has lost most of its advantage over the build. */
const MAX_DOWNLOAD_MS = 180_000;

/** A program in a package. The packages of one folder are downloaded together. */
interface Download {
  readonly folder: string;
  readonly package: string;
  readonly program: string;
}

const usual = (program: string, name: string): Download => ({
  folder: `conda-${CONDA_KUBERNETES}`,
  package: name,
  program,
});

/** By the name of the tool. `tools/prefetch.sh` leaves out their Go modules. */
const downloads: ReadonlyMap<string, Download> = new Map([
  ['kube-apiserver', usual('kube-apiserver', `kubernetes-server=${CONDA_KUBERNETES}`)],
  ['kubectl', usual('kubectl', `kubernetes-client=${CONDA_KUBERNETES}`)],
  ['helm', usual('helm', 'kubernetes-helm=3.19.0')],
  // One folder cannot hold two versions of a package.
  ['helm4', { folder: 'conda-helm4', package: 'kubernetes-helm=4.2.0', program: 'helm' }],
]);

export const isOnCondaForge = (name: string): boolean => downloads.has(name);

const downloadsIn = (folder: string): Download[] =>
  [...downloads.values()].filter((download) => download.folder === folder);

const installationOf = (folder: string): Installation => ({
  folder: join(toolCache(), folder),
  packages: downloadsIn(folder).map((download) => download.package),
});

const pathOf = ({ folder, program }: Download): string => join(toolCache(), folder, 'bin', program);

/** The path of a tool, or undefined if it has not been downloaded. */
export function downloadedPath(name: string): string | undefined {
  const download = downloads.get(name);
  return download && isComplete(installationOf(download.folder)) ? pathOf(download) : undefined;
}

export const micromambaArgs = ({ folder, packages }: Installation): string[] => [
  'create',
  '--yes',
  '--quiet',
  '--override-channels',
  '--channel=conda-forge',
  `--prefix=${folder}`,
  ...packages,
];

/** Downloads the named tools. A failure is only reported, because Go can still build them. */
export async function tryDownload(
  names: readonly string[],
  progress: Progress,
  withinMs: number = MAX_DOWNLOAD_MS,
): Promise<void> {
  for (const folder of new Set(names.flatMap((name) => downloads.get(name)?.folder ?? []))) {
    try {
      await installOnce(installationOf(folder), () => install(folder, withinMs), progress);
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      progress(`the download from conda-forge failed, so Go builds the tools: ${why}`);
    }
  }
}

async function install(folder: string, withinMs: number): Promise<void> {
  // The programs are linked statically, so they need none of their packages' dependencies.
  await micromamba([...micromambaArgs(installationOf(folder)), '--no-deps'], withinMs);
  for (const download of downloadsIn(folder)) {
    const version = await reportedVersion(download.program, pathOf(download));
    if (version === undefined)
      throw new Error(`its ${download.program} does not run on this machine`);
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
