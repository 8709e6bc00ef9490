/** The start of the demo: how long it takes, and the build of the servers that are missing. */
import { isInstalled, type ToolSource, toolSources } from '../controlplane/go-module.ts';
import { machineObstacle } from '../controlplane/machine.ts';
import { findTools, isDownloadable, missingTools, type Tools } from '../controlplane/tools.ts';
import { heading, note } from './screen.ts';
import { simulatedPart } from './simulated.ts';

/** Resolves when the named tools exist. While any is built, it plays the part that needs none. */
export async function prepareServers(names: readonly string[]): Promise<Tools> {
  const obstacle = await machineObstacle(names);
  if (obstacle !== undefined) throw new Error(obstacle);
  const missing = missingTools(names);
  const toDownload = missing.filter(isDownloadable);
  const toBuild = missing.filter((tool) => !isDownloadable(tool));
  const besideFrr = toolSources.filter(({ beside }) => beside !== undefined && isInstalled(beside));
  const routers = missingTools(besideFrr.map(({ name }) => name));
  if (toDownload.length > 0) console.log(`micromamba downloads ${namesOf(toDownload)}, once.`);
  if (toBuild.length > 0) {
    console.log(`Go must first build ${namesOf(toBuild)}, once.`);
    console.log(`That takes ${durationOf(toBuild)} on two cores.`);
  }
  console.log('The tour on the real servers takes about two minutes.');
  if (routers.length > 0)
    console.log(`The BGP part builds frr-k8s, once: ${durationOf(routers)} more.`);
  if (missing.length === 0) return findTools(names);
  // The lines of the builds would interrupt the simulated part.
  const held: string[] = [];
  let print = (line: string): void => void held.push(line);
  const built = findTools(names, (line) => print(line));
  built.catch(() => {});
  await simulatedPart();
  heading('Preparing the servers for the rest of the tour');
  for (const line of held) note(line);
  print = note;
  const tools = await built;
  console.log('');
  return tools;
}

const namesOf = (tools: readonly ToolSource[]): string => tools.map(({ name }) => name).join(', ');

/** A busy machine needs up to twice the time of an idle one. */
function durationOf(tools: readonly ToolSource[]): string {
  const minutes = Math.ceil(tools.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
  return `${minutes} to ${2 * minutes} min`;
}
