/** How people name an object: `egressip/web`, `eip/web`, `EgressIPs/web`, or `web` alone. */
import { parseAddress } from '../../core/address.ts';

export interface ObjectName {
  /** `egressip`: lower case, singular. */
  readonly kind: string;
  readonly name: string;
}

/** The short names that kubectl accepts, too. */
const shortNames: ReadonlyMap<string, string> = new Map([
  ['bgpcc', 'bgpcloudconfiguration'],
  ['bgpr', 'bgprouting'],
  ['eip', 'egressip'],
  ['no', 'node'],
  ['ns', 'namespace'],
  ['po', 'pod'],
]);

/** A name without a kind is that of an EgressIP. The kind may be unknown. */
export function parseObjectName(text: string): ObjectName {
  const slash = text.indexOf('/');
  if (slash < 0) return { kind: 'egressip', name: text };
  const word = text.slice(0, slash).toLowerCase();
  return { kind: shortNames.get(word) ?? word.replace(/s$/, ''), name: text.slice(slash + 1) };
}

/** What people may write as a word of its own before a name. */
const kindWords =
  /^(egressips?|eip|nodes?|no|(cudn)?bgproutings?|(cudnbgp|cloudprivateip)configs?)$/i;

/** The same, only as the target of `why`: elsewhere these may be names of EgressIPs. */
const whyKindWords = /^(pods?|po|namespaces?|ns|bgpcloudconfigurations?|bgpcc|bgpr)$/i;

/** Options that take objects; the value of any other option stays as it is. */
const takesObjects = /^--(lose|label|unlabel|delete)$/;

/** `why egressip prod-web` as kubectl has it → `why egressip/prod-web`. */
export function joinNames(words: readonly string[]): readonly string[] {
  // Several filters of `sluice tail` are kinds.
  if (words[0] === 'tail') return words;
  const joined: string[] = [];
  for (let index = 0; index < words.length; index += 1) {
    const [before = '', word = '', next = ''] = [words[index - 1], words[index], words[index + 1]];
    const isOperand = index > 0 && (!before.startsWith('-') || takesObjects.test(before));
    const isName = /^[a-z0-9][a-z0-9.-]*$/.test(next) && !kindWords.test(next) && !isAddress(next);
    const isKind = kindWords.test(word) || (before === 'why' && whyKindWords.test(word));
    if (isOperand && isKind && isName) {
      joined.push(`${word}/${next}`);
      index += 1;
    } else joined.push(word);
  }
  return joined;
}

const isAddress = (word: string): boolean => parseAddress(word) !== undefined;
