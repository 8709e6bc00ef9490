/** `sluice why routeadvertisements/NAME`: each link to the neighbors, and the first broken one. */
import { type Chain, chainsOf, faultsOf, faultText } from '../../analysis/advertisements.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { didYouMean } from '../../core/names.ts';
import { withFullStop } from '../../core/shell.ts';
import {
  paragraphs,
  remedyWords,
  row,
  sentence,
  tableBlocks,
  words,
  writeBlocks,
} from '../shared/blocks.ts';
import { exit, Failure } from '../shared/failure.ts';
import { type Readable, readLatest } from '../shared/read.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';
import type { WhyAsk } from './question.ts';

const NEXT_STEP = 'check that the neighbors accept the routes, and on a cloud its route tables';

/** Exit code 1 if a link is broken. Throws Failure. */
export async function whyAdvertisements(
  log: Readable,
  name: string,
  { output, settings }: WhyAsk,
  terminal: Terminal,
): Promise<number> {
  const snapshot = new Snapshot(settings, await readLatest(log, ['watcher'], terminal.signal));
  const chain = chainNamed(snapshot, name);
  const faults = faultsOf(chain);
  const broken = faults.find(({ state }) => state === 'broken');
  const summary = broken
    ? faultText(chain, broken)
    : `No broken link was found for routeadvertisements/${name}`;
  const remedies = faults.toReversed().map(({ remedy }) => remedy);
  const advice = remedies.length === 0 ? [NEXT_STEP] : remedies;
  const { links } = chain;
  if (output === 'json')
    writeJson(terminal, { kind: 'routeadvertisements', name, summary, links, advice }, 2);
  else {
    const rows = links.map(({ link, state, detail }) => row([link, state, detail]));
    const details = tableBlocks({ heads: ['LINK', 'STATE', 'DETAIL'], rows });
    const steps = advice.map((step) =>
      sentence(words`What to do: ${remedyWords(withFullStop(step))}`, 'advice'),
    );
    const head = sentence(`${summary}.`, broken ? 'bad' : 'answer');
    writeBlocks(terminal, paragraphs([head], details, steps));
  }
  return broken === undefined ? exit.fine : exit.notFine;
}

function chainNamed(snapshot: Snapshot, name: string): Chain {
  if (snapshot.knows('components'))
    throw new Failure(
      exit.usage,
      "Sluice's log does not show what frr-k8s has loaded",
      `Use: sluice why routeadvertisements/${name} --direct`,
    );
  if (!snapshot.knows('routeadvertisements'))
    throw new Failure(
      exit.unavailable,
      'the RouteAdvertisements are unknown',
      'The answer needs: kubectl get routeadvertisements,frrconfigurations -A -o yaml',
    );
  const chains = new Map(chainsOf(snapshot).map((chain) => [chain.name, chain]));
  const chain = chains.get(name);
  if (chain !== undefined) return chain;
  const hint = didYouMean(name, chains.keys());
  throw new Failure(exit.notFine, `there is no RouteAdvertisements "${name}".${hint}`);
}
