/** The start of the demo: how long it takes, and the build of the servers that are missing. */
import { toolSources } from '../controlplane/go-module.ts';
import { findTools, toolAtHand } from '../controlplane/tools.ts';
import { heading, note } from './screen.ts';
import { simulatedPart } from './simulated.ts';

/** Resolves when the named tools exist. While any is built, it plays the part that needs none. */
export async function prepareServers(names: readonly string[]): Promise<void> {
  const missing = toolSources.filter(
    ({ name }) => names.includes(name) && toolAtHand(name) === undefined,
  );
  if (missing.length === 0) return console.log('The tour takes about two minutes.');
  const minutes = Math.ceil(missing.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
  console.log(`Go must first build ${missing.map(({ name }) => name).join(', ')}, once.`);
  console.log(`That takes about ${minutes} min on two cores, and the tour two more.`);
  // The lines of the builds would interrupt the simulated part.
  const held: string[] = [];
  let print = (line: string): void => void held.push(line);
  const built = findTools(names, (line) => print(line));
  built.catch(() => {});
  await simulatedPart();
  heading(`Building the servers for the rest of the tour: about ${minutes} min`);
  for (const line of held) note(line);
  print = note;
  await built;
  console.log('');
}
