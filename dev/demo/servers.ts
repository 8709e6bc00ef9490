/** The start of the demo: how long it takes, and the build of the servers that are missing. */
import { isInstalled, type ToolSource, toolSources } from '../controlplane/go-module.ts';
import { findTools, toolAtHand } from '../controlplane/tools.ts';
import { heading, note } from './screen.ts';
import { simulatedPart } from './simulated.ts';

/** Resolves when the named tools exist. While any is built, it plays the part that needs none. */
export async function prepareServers(names: readonly string[]): Promise<void> {
  const missing = missingOf(({ name }) => names.includes(name));
  const routers = missingOf(({ beside }) => beside !== undefined && isInstalled(beside));
  if (missing.length > 0) {
    console.log(`Go must first build ${missing.map(({ name }) => name).join(', ')}, once.`);
    console.log(`That takes ${durationOf(missing)} on two cores.`);
  }
  console.log('The tour on the real servers takes about two minutes.');
  if (routers.length > 0) console.log(`Part 3 builds frr-k8s, once: ${durationOf(routers)} more.`);
  if (missing.length === 0) return;
  // The lines of the builds would interrupt the simulated part.
  const held: string[] = [];
  let print = (line: string): void => void held.push(line);
  const built = findTools(names, (line) => print(line));
  built.catch(() => {});
  await simulatedPart();
  heading(`Building the servers for the rest of the tour: ${durationOf(missing)}`);
  for (const line of held) note(line);
  print = note;
  await built;
  console.log('');
}

const missingOf = (isNeeded: (tool: ToolSource) => boolean): readonly ToolSource[] =>
  toolSources.filter((tool) => isNeeded(tool) && toolAtHand(tool.name) === undefined);

/** A busy machine needs up to twice the time of an idle one. */
function durationOf(tools: readonly ToolSource[]): string {
  const minutes = Math.ceil(tools.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
  return `${minutes} to ${2 * minutes} min`;
}
