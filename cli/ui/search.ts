/** The search of the page: it finds objects by the names that the commands accept. */
import { Snapshot } from '../../analysis/snapshot.ts';
import { compareNames } from '../../analysis/status.ts';
import { hasNamespaces, namespacesIn } from '../../analysis/why.ts';
import { canonicalAddress, parseAddress } from '../../core/address.ts';
import { ZONE } from '../../core/annotations.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Node } from '../../core/events/fact.ts';
import { topicOf } from '../../core/events/subject.ts';
import { primaryIfaddr } from '../../core/node-annotations.ts';
import { exit, Failure } from '../shared/failure.ts';
import { addressIn, explainedKinds, kindOf, parseObjectName } from '../shared/object-name.ts';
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
  const facts = await readLatest(log, ['watcher'], signal);
  const objects = facts.flatMap(entriesOf);
  const question = questionOf(typed, objects);
  const { kind, text, isAddress, owner } = question;
  const matching = [
    ...objects.filter(({ title, on }) => title.includes(text) || on.split('/')[1]?.includes(text)),
    ...hostEntries(facts).filter(({ title }) => title.includes(text)),
    ...facts.flatMap(({ event }) =>
      event.kind === 'NodeObserved' ? zoneEntry(event.node, text) : [],
    ),
  ];
  // A routed namespace has two facts.
  const unique = new Map(matching.map((one) => [`${one.on} ${one.title}`, one]));
  const found = [...unique.values()]
    .filter(({ on }) => kind === '' || on.startsWith(`${kind}/`))
    .filter(({ title }) => !question.isPod || title === text);
  // `sluice why` also explains an address of pods, and one that a range holds.
  if (isAddress && !objects.some(({ title }) => title === text))
    found.push({ on: `address/${text}`, title: text, detail: 'no EgressIP lists it' });
  const isNamed = ({ title, on }: Found): boolean => {
    if (owner !== '') return on === `egressip/${owner}/${text}`;
    // A name without a kind is that of an EgressIP, as in the commands.
    if (kind === '' && !isAddress) return on === `egressip/${text}`;
    const isHost = isAddress && !/^(egressip|address)\//.test(on);
    return title === text && !(isHost && question.isWhole);
  };
  const rank = (one: Found): number => 2 * rankOf(one.title, text) + (isNamed(one) ? 0 : 1);
  found.sort((a, b) => rank(a) - rank(b) || compareNames(a.title, b.title));
  const [first] = found;
  const isGuess =
    question.isWhole &&
    first !== undefined &&
    !isNamed(first) &&
    (isAddress || first.title !== text);
  const lists = facts.filter(({ event }) => topicOf(event).kind === 'namespacelist');
  return {
    found: found.slice(0, MAX_FOUND),
    more: Math.max(0, found.length - MAX_FOUND),
    ...(isGuess && { isGuess }),
    ...(!knowsNamespaces(lists) && { note: `Namespaces are not searched: ${NO_NAMESPACES}` }),
  };
}

interface Question {
  /** '' = any kind. */
  readonly kind: string;
  readonly text: string;
  readonly isAddress: boolean;
  /** The EgressIP that is named before the address, or ''. */
  readonly owner: string;
  /** It names one object as a command does, and is not only a part of a name. */
  readonly isWhole: boolean;
  /** The map reads no pods, so it explains their namespace, which is the `text`. */
  readonly isPod?: boolean;
}

/** Throws Failure 64 for a network. */
function questionOf(typed: string, objects: readonly Found[]): Question {
  const line = typed.trim().toLowerCase();
  const operands = line.replace(/^sluice why /, '');
  const words = operands.split(/ +/);
  const isCommand = operands !== line;
  const address = addressIn(words.at(-1) ?? '');
  if (address !== undefined) {
    const word = words.at(-2) ?? '';
    const { name } = parseObjectName(word);
    // The word may also be a kind, an option, or a part of a pasted line.
    const isOperand = isCommand && !word.startsWith('-') && !explainedKinds.includes(kindOf(word));
    const isOwner =
      isOperand || name !== word || objects.some(({ on }) => on === `egressip/${name}`);
    const owner = isOwner ? name : '';
    return { kind: '', text: address, isAddress: true, owner, isWhole: isCommand || owner !== '' };
  }
  const [first = '', ...rest] = words.join('/').split('/');
  const kind = rest.length > 0 && explainedKinds.includes(kindOf(first)) ? kindOf(first) : '';
  const name = { isAddress: false, owner: '', isWhole: isCommand || kind !== '' };
  if (kind === 'pod') return { ...name, kind: 'namespace', text: rest[0] ?? '', isPod: true };
  return { ...name, kind, text: (kind === '' ? [first, ...rest] : rest).join('/') };
}

/** The addresses of nodes and of BGP neighbors. */
function hostEntries(facts: readonly StoredEvent[]): readonly Found[] {
  const entry = (address: string, on: string, detail: string): Found => ({
    on,
    title: canonicalAddress(address),
    detail,
  });
  return facts.flatMap(({ event }) => {
    if (event.kind === 'NodeObserved') {
      const { name } = event.node;
      return addressesOf(event.node).map((own) => entry(own, `node/${name}`, `node ${name}`));
    }
    if (event.kind === 'SessionObserved') {
      const { peer, node } = event.session;
      return entry(peer, `node/${node}`, `BGP neighbor of ${node}`);
    }
    if (event.kind !== 'BgpConfigObserved') return [];
    const { kind, name } = topicOf(event);
    const neighbors = event.config.zones.flatMap((zone) => zone.neighbors);
    return neighbors.map(({ address }) => entry(address, `${kind}/${name}`, 'BGP neighbor'));
  });
}

/** A zone has no panel, so the search offers its nodes. */
function zoneEntry({ name, labels }: Node, text: string): Found | [] {
  const zone = labels[ZONE];
  if (zone?.toLowerCase().includes(text.replace(/^zone\//, '')) !== true) return [];
  return { on: `node/${name}`, title: `zone/${zone}`, detail: `node ${name}` };
}

/** Not its host CIDRs, because they may have an egress IP for a while. */
function addressesOf({ internalIPs, externalIPs = [], annotations }: Node): readonly string[] {
  const primary = primaryIfaddr(annotations).value?.cidrs ?? [];
  return [...internalIPs, ...externalIPs, ...primary.map(({ address }) => address.text)];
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
