/** Finds the servers for tests and the demo, and downloads or builds missing ones. */
import { accessSync, constants, mkdirSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { build, type BuildOptions, type Progress } from './build.ts';
import { toolCache } from './cache.ts';
import { downloadedPath, isOnCondaForge, tryDownload } from './conda.ts';
import { isInstalled, type ToolSource, toolSources, versionOf } from './go-module.ts';
import { withLock } from './lock.ts';

/** Name to path, such as `etcd`. */
export type Tools = ReadonlyMap<string, string>;

/** What a control plane with the chart's rights needs. */
export const serverTools: readonly string[] = ['kube-apiserver', 'etcd', 'nats-server', 'helm'];

/** From now on, this process and its children take nothing from conda-forge. */
export function usePinnedTools(): void {
  process.env['PINNED'] = '1';
}

export const isPinned = (): boolean => process.env['PINNED'] === '1';

/** The tools that are useful with the programs that `exists` reports. */
export function toolsOfUse(exists: (path: string) => boolean = isInstalled): string[] {
  const ofUse = (tool: ToolSource): boolean =>
    (tool.onRequest !== true || process.env['CI'] !== undefined || isDownloadable(tool)) &&
    (tool.beside === undefined || exists(tool.beside));
  return toolSources.filter(ofUse).map((tool) => tool.name);
}

/**
 * Finds the named tools (all of use when none are named), building what is missing. Tools of one Go
 * module are built one after the other, since they share packages. Modules are built side by side,
 * but the first one has all processors to itself where it can use them: name the slowest first.
 * Looks at `TEST_ASSET_<NAME>`, `KUBEBUILDER_ASSETS/<name>` (the names that envtest knows), then
 * the cache, then conda-forge.
 * Throws an error that says what to do when a tool can be neither found nor built.
 */
export async function findTools(
  names: readonly string[] = toolsOfUse(),
  progress: Progress = toStderr,
): Promise<Tools> {
  const found = new Map(names.map((name) => [name, toolAtHand(name) ?? '']));
  const missing = names.filter((name) => found.get(name) === '').map(sourceOf);
  const downloadable = missing.filter(isDownloadable).map((tool) => tool.name);
  const download = tryDownload(downloadable, progress);
  const chains = [...Map.groupBy(missing, ({ module, after }) => after ?? module).values()];
  const makeAll = async (chain: readonly ToolSource[], yields: boolean): Promise<void> => {
    for (const tool of chain) {
      if (isDownloadable(tool)) await download;
      found.set(tool.name, toolAtHand(tool.name) ?? (await make(tool, progress, yields)));
    }
  };
  const hasLongBuild = downloadable.length === 0;
  await Promise.all(chains.map((chain, index) => makeAll(chain, hasLongBuild && index > 0)));
  return found;
}

export const missingTools = (names: readonly string[]): ToolSource[] =>
  names.filter((name) => toolAtHand(name) === undefined).map(sourceOf);

/** Whether `findTools` tries conda-forge before it builds the tool. */
export function isDownloadable({ name }: ToolSource): boolean {
  if (isPinned() || !isOnCondaForge(name)) return false;
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  return folders.some((folder) => isExecutable(join(folder, 'micromamba')));
}

function sourceOf(name: string): ToolSource {
  const tool = toolSources.find((source) => source.name === name);
  if (tool === undefined) throw new Error(`"${name}" is not a known tool`);
  return tool;
}

/** The path of an existing tool; a build of the pinned version goes before a download. */
export function toolAtHand(name: string): string | undefined {
  const tool = sourceOf(name);
  const downloaded = isPinned() ? undefined : downloadedPath(name);
  const paths = [givenPath(tool, process.env), builtPath(tool), downloaded];
  return paths.find((path) => path && isExecutable(path));
}

const builtPath = (tool: ToolSource): string =>
  join(toolCache(), `${tool.name}-${versionOf(tool)}`, tool.name);

/** Builds a tool, or waits for another run that builds it; its path. */
async function make(tool: ToolSource, progress: Progress, yields: boolean): Promise<string> {
  const path = builtPath(tool);
  mkdirSync(toolCache(), { recursive: true });
  await withLock(`${dirname(path)}.lock`, waitingFor(tool.name, progress), async () => {
    // The process that held the lock has most likely built it.
    if (isExecutable(path)) return;
    await buildOrExplain(tool, { version: versionOf(tool), target: path, yields, progress });
  });
  return path;
}

/** The path that the environment names, or undefined. A named file that is missing is an error. */
export function givenPath(tool: ToolSource, env: NodeJS.ProcessEnv): string | undefined {
  const variable = variableOf(tool);
  const asset = env[variable];
  if (asset) {
    if (!isExecutable(asset)) throw new Error(`${variable}=${asset} is not an executable file`);
    return asset;
  }
  const folders = [
    ...(env['KUBEBUILDER_ASSETS'] ? [env['KUBEBUILDER_ASSETS']] : []),
    ...(tool.fromPath ? (env['PATH'] ?? '').split(delimiter) : []),
  ];
  return folders.map((folder) => join(folder, tool.name)).find(isExecutable);
}

/** The variables that make another checkout use these tools. */
export const variablesFor = (tools: Tools): Record<string, string> =>
  Object.fromEntries([...tools].map(([name, path]) => [variableOf(sourceOf(name)), path]));

const variableOf = (tool: ToolSource): string =>
  `TEST_ASSET_${tool.name.toUpperCase().replaceAll('-', '_')}`;

async function buildOrExplain(tool: ToolSource, options: BuildOptions): Promise<void> {
  try {
    await build(tool, options);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new Error(
      `${tool.name} ${options.version} cannot be built: ${why}\n` +
        `Or set ${variableOf(tool)} to a binary that you have.`,
      { cause: error },
    );
  }
}

/** Reports every 10 s that another run is building. */
function waitingFor(name: string, progress: Progress): (owner: string) => void {
  const began = Date.now();
  let next = 0;
  return (owner) => {
    const seconds = Math.round((Date.now() - began) / 1000);
    if (seconds < next) return;
    next = seconds + 10;
    progress(`waiting for ${name}: the run ${owner} is building it, ${seconds} s`);
  };
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function toStderr(line: string): void {
  process.stderr.write(`${line}\n`);
}
