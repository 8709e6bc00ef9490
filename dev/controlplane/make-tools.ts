/** `make tools`: builds the pinned versions and prints one `name path` line per tool. */
import { toolSources } from './go-module.ts';
import { findTools, usePinnedTools } from './tools.ts';

usePinnedTools();
const all = toolSources.map((tool) => tool.name);
for (const [name, path] of await findTools(all)) console.log(`${name} ${path}`);
