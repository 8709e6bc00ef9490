/** The search of the page: it finds objects by the names that the commands accept. */
import { Snapshot } from '../../analysis/snapshot.ts';
import { compareNames } from '../../analysis/status.ts';
import { hasNamespaces, namespacesIn } from '../../analysis/why.ts';
import { parseAddress } from '../../core/address.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { exit, Failure } from '../shared/failure.ts';
import { addressIn, explainedKinds, kindOf } from '../shared/object-name.ts';
import { type Readable, readLatest } from '../shared/read.ts';
import type { Found, SearchAnswer } from './wire.ts';

const MAX_FOUND: number = 12;
const NO_NAMESPACES: string = 'the source of this map has no list of namespaces';

/** Those whose name contains the text; first those that begin with it. Throws Failure 69. */
export async function findNamespaces(
  log: Readable,
  text: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const list = await readLatest(log, ['watcher'], signal, 'namespacelist.cluster');
  if (!knowsNamespaces(list)) throw new Failure(exit.unavailable, NO_NAMESPACES);
  const all = namespacesIn(await readLatest(log, ['watcher'], signal, 'namespacelabels.*'));
  const names = all.map(({ name }) => name).filter((name) => name.includes(text));
  return names
    .sort((a, b) => rankOf(a, text) - rankOf(b, text) || compareNames(a, b))
    .slice(0, MAX_FOUND);
}

const knowsNamespaces = (facts: readonly StoredEvent[]): boolean =>
  hasNamespaces(new Snapshot({ excluded: undefined }, facts));

const rankOf = (name: string, text: string): number =>
  name === text ? 0 : name.startsWith(text) ? 1 : name.includes(text) ? 2 : 3;

export async function search(
  log: Readable,
  typed: string,
  signal: AbortSignal,
): Promise<SearchAnswer> {
  const { kind, text, isAddress } = questionOf(typed);
  const facts = await readLatest(log, ['watcher'], signal);
  const ofKind = facts
    .flatMap(entriesOf)
    .filter(({ on }) => kind === '' || on.startsWith(`${kind}/`));
  const found = ofKind.filter(
    ({ title, on }) => title.includes(text) || on.split('/')[1]?.includes(text),
  );
  // `sluice why` also explains an address of pods, and one that a range holds.
  if (isAddress && !found.some(({ title }) => title === text))
    found.push({ on: `address/${text}`, title: text, detail: 'no EgressIP lists it' });
  // A name without a kind is that of an EgressIP, as in the commands.
  const rank = ({ title, on }: Found): number =>
    2 * rankOf(title, text) + (on === `egressip/${text}` ? 0 : 1);
  found.sort((a, b) => rank(a) - rank(b) || compareNames(a.title, b.title));
  const lists = facts.filter(({ event }) => topicOf(event).kind === 'namespacelist');
  return {
    found: found.slice(0, MAX_FOUND),
    more: Math.max(0, found.length - MAX_FOUND),
    ...(!knowsNamespaces(lists) && { note: `Namespaces are not searched: ${NO_NAMESPACES}` }),
  };
}

/** `kind` is '' for any kind. Throws Failure 64 for a network. */
function questionOf(typed: string): { kind: string; text: string; isAddress: boolean } {
  const words = typed
    .trim()
    .toLowerCase()
    .replace(/^sluice why /, '')
    .split(/ +/);
  const address = addressIn(words.at(-1) ?? '');
  if (address !== undefined) return { kind: '', text: address, isAddress: true };
  const [first = '', ...rest] = words.join('/').split('/');
  const kind = rest.length > 0 && explainedKinds.includes(kindOf(first)) ? kindOf(first) : '';
  // The map reads no pods, so it explains their namespace.
  if (kind === 'pod') return { kind: 'namespace', text: rest[0] ?? '', isAddress: false };
  return { kind, text: (kind === '' ? [first, ...rest] : rest).join('/'), isAddress: false };
}

function entriesOf({ event }: StoredEvent): readonly Found[] {
  const { kind: topic, name } = topicOf(event);
  const kind = topic === 'namespacelabels' ? 'namespace' : topic;
  if (!event.kind.endsWith('Observed') || !explainedKinds.includes(kind)) return [];
  const on = `${kind}/${name}`;
  const own = { on, title: name.replace(':', '/'), detail: kind.replace(/^egressip(?=.)/, '') };
  if (event.kind !== 'EgressIPObserved') return [own];
  const { addresses, items } = event.egressIP;
  const nodes = new Map(items.map(({ egressIP, node }) => [egressIP, node]));
  const entries = addresses.map((listed) => {
    const title = parseAddress(listed)?.text ?? listed;
    const node = nodes.get(title) ?? nodes.get(listed);
    return {
      on: `${on}/${title}`,
      title,
      detail: `${name}, ${node ? `on ${node}` : 'without a node'}`,
    };
  });
  return [own, ...entries];
}
