/** Shows the names of nodes without the domain that all of them have. */
import { createContext, useContext } from './preact.ts';

export const NodeDomain = createContext('');

/** `.eu-west-1.compute.internal`, or ''. A name that is an IP address has no domain. */
export function commonDomain(names: Iterable<string>): string {
  const domains = new Set([...names].map((name) => /\.[a-z].*/.exec(name)?.[0] ?? ''));
  return domains.size === 1 ? [...domains].join('') : '';
}

/** The function takes a name, or a sentence with names. */
export function useShortNames(): (text: string) => string {
  const domain = useContext(NodeDomain);
  return (text) => text.replaceAll(domain, '');
}
