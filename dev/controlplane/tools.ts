/** Finds the servers for tests and the demo, and builds missing ones. */
import { accessSync, constants, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { build, type BuildOptions, type Progress } from './build.ts';
import { isInstalled, type ToolSource, toolSources, versionOf } from './go-module.ts';
import { withLock } from './lock.ts';

/** Name to path, such as `etcd`. */
export type Tools = ReadonlyMap<string, string>;

/** Where built tools are kept: outside the work tree, so that every clone shares them. */
export function toolCache(env: NodeJS.ProcessEnv = process.env): string {
  return join(env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'sluice', 'tools');
}

/** The tools that are useful with the programs that `exists` reports. */
export function toolsOfUse(exists: (path: string) => boolean = isInstalled): string[] {
  const ofUse = ({ beside, onRequest }: ToolSource): boolean =>
    (onRequest !== true || process.env['CI'] !== undefined) &&
    (beside === undefined || exists(beside));
  return toolSources.filter(ofUse).map((tool) => tool.name);
}

/**
 * Finds the named tools (all of use when none are named), building what is missing. Tools of one Go
 * module are built one after the other, since they share packages. Modules are built side by side,
 * but the first one has all processors to itself where it can use them: name the slowest first.
 * Looks at `TEST_ASSET_<NAME>`, `KUBEBUILDER_ASSETS/<name>` (the names that envtest knows), then
 * the cache. Throws an error that says what to do when a tool can be neither found nor built.
 */
export async function findTools(
  names: readonly string[] = toolsOfUse(),
  progress: Progress = toStderr,
): Promise<Tools> {
  const found = new Map(names.map((name) => [name, toolAtHand(name) ?? '']));
  const missing = names.filter((name) => found.get(name) === '').map(sourceOf);
  const chains = [...Map.groupBy(missing, ({ module }) => module).values()];
  const makeAll = async (chain: readonly ToolSource[], yields: boolean): Promise<void> => {
    for (const tool of chain) found.set(tool.name, await make(tool, progress, yields));
  };
  await Promise.all(chains.map((chain, index) => makeAll(chain, index > 0)));
  return found;
}

function sourceOf(name: string): ToolSource {
  const tool = toolSources.find((source) => source.name === name);
  if (tool === undefined) throw new Error(`"${name}" is not a known tool`);
  return tool;
}

/** The path of an existing tool; undefined if it is not built. */
export function toolAtHand(name: string): string | undefined {
  const tool = sourceOf(name);
  return [givenPath(tool, process.env), builtPath(tool)].find((path) => path && isExecutable(path));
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
    progress(`waiting for ${name}: process ${owner} is building it, ${seconds} s`);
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
