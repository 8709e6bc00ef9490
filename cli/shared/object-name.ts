/** How people name an object or an address: as they type it, or as another program printed it. */
import type { CommandSpec, Options } from '../../adapters/command-line.ts';
import { parseAddress, parseCidr } from '../../core/address.ts';
import { claimOfKey } from '../../core/events/claims.ts';
import { textOf } from '../../core/json.ts';
import { claimsIn, kinds } from '../../core/kinds.ts';
import { shellWord } from '../../core/shell.ts';
import { exit, Failure } from './failure.ts';

export interface ObjectName {
  /** `egressip`: lower case, singular, without its API group. */
  readonly kind: string;
  readonly name: string;
}

/** The spellings of kubectl: `eip`, `egressips`, `egressip.k8s.ovn.org`, `eip.v1.k8s.ovn.org`. */
const spellings: ReadonlyMap<string, string> = spellingsOf({
  BGPCloudConfiguration: 'bgpcc',
  BGPRouting: 'bgpr',
  ClusterUserDefinedNetwork: 'cudn',
  EgressIP: 'eip',
  EgressIPClaim: 'eipc',
  EgressIPRange: 'eipr',
  Namespace: 'ns',
  Node: 'no',
  Pod: 'po',
  RouteAdvertisements: 'ra',
});

function spellingsOf(shortNames: Readonly<Record<string, string>>): Map<string, string> {
  const found = new Map<string, string>();
  for (const [name, { apiVersion, plural }] of Object.entries(kinds)) {
    const [version, group = ''] = apiVersion.split('/').toReversed();
    const kind = name.toLowerCase();
    for (const word of [kind, plural, shortNames[name] ?? kind])
      for (const end of ['', `.${group}`, `.${version}.${group}`]) found.set(word + end, kind);
  }
  return found;
}

/** A kind of another API group stays unknown: `node.config.openshift.io` is not a node. */
export function kindOf(word: string): string {
  const lower = word.toLowerCase();
  const kind = spellings.get(lower) ?? lower.replace(/s$/, '');
  return kind === 'claim' || kind === 'range' ? `egressip${kind}` : kind;
}

/** A name without a kind is of the `usual` one. The kind may be unknown. */
export function parseObjectName(text: string, usual = 'egressip'): ObjectName {
  const slash = text.indexOf('/');
  if (slash < 0) return { kind: usual, name: text };
  const [kind, name] = [kindOf(text.slice(0, slash)), text.slice(slash + 1)];
  return { kind, name: kind === 'egressipclaim' ? name.replace('/', ':') : name };
}

/**
 * The target with the namespace of a claim, and the options for the log. After `claim/NAME`, `-n`
 * is the namespace of the claim, as for kubectl. Throws Failure 64.
 */
export function withNamespace(target: string, options: Options): readonly [string, Options] {
  const { kind, name } = parseObjectName(target);
  if (kind !== 'egressipclaim') return [target, options];
  const isShort = !name.includes(':');
  const key = isShort ? `${textOf(options['namespace'])}:${name}` : name;
  if (/^[a-z0-9][a-z0-9-]{0,62}:[a-z0-9][a-z0-9.-]{0,252}$/.test(key))
    return [`${kind}/${key}`, isShort ? { ...options, namespace: undefined } : options];
  const advice = 'Use claim/NAMESPACE/NAME, or claim/NAME -n NAMESPACE';
  throw new Failure(exit.usage, `"${target}" does not name a claim and its namespace`, advice);
}

/** Of `shop/web`. */
export const claimNamed = (text: string): ReturnType<typeof claimOfKey> =>
  claimOfKey(text.replace('/', ':'));

export const claimPath = (text: string): string =>
  `${claimsIn(claimNamed(text).namespace)}/${claimNamed(text).name}`;

/** The kinds that `sluice why` explains. */
export const explainedKinds: readonly string[] = [
  'egressip',
  'node',
  'pod',
  'namespace',
  'cudnbgprouting',
  'cudnbgpconfig',
  'bgprouting',
  'bgpcloudconfiguration',
  'egressipclaim',
  'egressiprange',
  'routeadvertisements',
];

const titles = { egressip: 'an EgressIP', node: 'a node', egressiprange: 'a range' } as const;

/** The name, for a command that takes only one kind. Throws Failure 64 for any other. */
export function nameOf(wanted: keyof typeof titles, text: string): string {
  const { kind, name } = parseObjectName(text, wanted);
  if (kind === wanted && /^[^/]+$/.test(name)) return name;
  const isExplained =
    (kind !== wanted && explainedKinds.includes(kind)) || addressIn(text) !== undefined;
  const other = isExplained ? `, or see: sluice why ${shellWord(text)}` : '';
  const advice = `Use NAME or ${wanted}/NAME${other}`;
  throw new Failure(exit.usage, `"${text}" is not the name of ${titles[wanted]}`, advice);
}

/** The forms in which `ip`, `ss`, tcpdump and firewalls print an address, mostly with a port. */
const addressForms: readonly RegExp[] = [
  /^(.+)$/,
  /^\[(.+)\](?::\d{1,5})?$/,
  /^([\d.]+):\d{1,5}$/,
  /^(.+)[./]\d{1,5}:?$/,
];

/** The canonical address, or undefined. Throws Failure 64 for a network. */
export function addressIn(pasted: string): string | undefined {
  const text = pasted.replace(/^(address\/|(src|dst)=)/i, '');
  const cidr = parseCidr(text);
  const isHost = cidr?.bits === (cidr?.address.family === 4 ? 32 : 128);
  if (cidr !== undefined && !isHost && cidr.network === `${cidr.address.text}/${cidr.bits}`)
    throw new Failure(exit.usage, `"${pasted}" is a network`, 'Name one address');
  return addressForms
    .map((form) => parseAddress(form.exec(text)?.[1] ?? '')?.text)
    .find((address) => address !== undefined);
}

/** What people may write as a word of its own before a name. */
const kindWords: readonly string[] = [
  'egressip',
  'node',
  'cloudprivateipconfig',
  'cudnbgprouting',
  'cudnbgpconfig',
  'bgprouting',
];

/** Options that take objects; the value of any other option stays as it is. */
const takesObjects = /^--(lose|label|unlabel|delete)$/;

/** `why egressip prod-web` as kubectl has it → `why egressip/prod-web`. */
export function joinNames(
  words: readonly string[],
  commands: readonly CommandSpec[],
): readonly string[] {
  const [command] = words;
  // Several filters of `sluice tail` are kinds.
  if (command === 'tail') return words;
  const options = commands.find(({ name }) => name === command)?.options ?? [];
  const withValue = options.flatMap(({ flags }) => (flags.includes('<') ? flags.split(/,? /) : []));
  // Where several names are allowed, `ns` or `pod` may be that of an EgressIP.
  const hasOneTarget = command === 'why' || command === 'history' || command === 'reach';
  const isKind = (word: string): boolean =>
    kindWords.includes(kindOf(word)) || (hasOneTarget && explainedKinds.includes(kindOf(word)));
  const isName = (word: string): boolean =>
    /^[a-z0-9][a-z0-9.-]*(\/[a-z0-9][a-z0-9.-]*)?$/.test(word) &&
    (hasOneTarget || !(isKind(word) || word.includes('/'))) &&
    addressIn(word) === undefined;
  const joined: string[] = [];
  for (let index = 0; index < words.length; index += 1) {
    const [before = '', word = '', next = ''] = [words[index - 1], words[index], words[index + 1]];
    const isOperand = index > 0 && (!withValue.includes(before) || takesObjects.test(before));
    if (isOperand && isKind(word) && isName(next)) {
      joined.push(`${word}/${next}`);
      index += 1;
    } else joined.push(word);
  }
  return joined;
}
