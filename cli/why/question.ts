/** What `sluice why` is asked, and which EgressIPs and addresses that means. */
import type { Settings } from '../../analysis/snapshot.ts';
import { didYouMean } from '../../core/names.ts';
import { exit, Failure } from '../shared/failure.ts';
import { addressIn, explainedKinds, parseObjectName } from '../shared/object-name.ts';
import type { Pod } from './pod.ts';

export interface WhyAsk {
  /** Each record of an address also gets the sentences of its text. */
  readonly hasSentences?: boolean;
  readonly target: string;
  readonly address: string | undefined;
  /** The pod that the target names, as the cluster has it. */
  readonly pod?: Pod | undefined;
  readonly output: 'text' | 'json';
  /** Shows every node and every address, however many there are. */
  readonly all: boolean;
  /** The log ends at an earlier time, so there is no next step. */
  readonly isPast?: boolean;
  readonly settings: Settings;
}

export interface Question {
  readonly egressIP: string;
  /** In the order of its spec. */
  readonly addresses: readonly string[];
}

/** The addresses of each existing EgressIP. */
export type Listed = ReadonlyMap<string, readonly string[]>;

/**
 * `egressip/web`, `web`, or `203.0.113.10` for all EgressIPs that list it. Throws Failure when
 * there is no such EgressIP or address.
 */
export function questionsOf(listed: Listed, target: string, address?: string): readonly Question[] {
  const alone = address === undefined ? addressIn(target) : undefined;
  // An EgressIP may have a name that looks like an address with a port.
  if (alone !== undefined && (alone === target || !listed.has(target)))
    return allWith(listed, alone);
  const { kind, name } = parseObjectName(target);
  if (kind !== 'egressip') throw unsupported(target);
  const addresses = listed.get(name);
  if (addresses === undefined) {
    const hint = didYouMean(name, listed.keys());
    throw new Failure(exit.notFine, `there is no EgressIP "${name}".${hint} See: sluice status`);
  }
  if (address === undefined) return [{ egressIP: name, addresses }];
  // A spec may list any text, also one that looks like another spelling of an address.
  const text = addresses.includes(address) ? address : (addressIn(address) ?? address);
  if (addresses.includes(text)) return [{ egressIP: name, addresses: [text] }];
  const others = addresses.length === 0 ? 'it lists none' : `it lists ${addresses.join(', ')}`;
  const hint = didYouMean(text, addresses);
  throw new Failure(exit.notFine, `EgressIP ${name} does not list ${text}; ${others}.${hint}`);
}

function allWith(listed: Listed, address: string): readonly Question[] {
  const names = [...listed.keys()].filter((name) => listed.get(name)?.includes(address));
  if (names.length === 0)
    throw new Failure(exit.notFine, `no EgressIP lists ${address}. See: sluice history ${address}`);
  return names.sort().map((egressIP) => ({ egressIP, addresses: [address] }));
}

/** Needs no log, so it comes before any connection. Throws Failure 64. */
export function checkTarget(target: string, address: string | undefined): void {
  if (addressIn(target) !== undefined) return;
  const { kind, name } = parseObjectName(target);
  if (!explainedKinds.includes(kind) || name === '') throw unsupported(target);
  if (kind !== 'egressip' && address !== undefined)
    throw new Failure(exit.usage, `${target} takes no address; leave out "${address}"`);
}

const unsupported = (target: string): Failure =>
  new Failure(
    exit.usage,
    `"why" does not support "${target}"; use egressip/NAME [ADDRESS], node/NAME, ` +
      'pod/NAMESPACE/NAME, namespace/NAME, claim/NAMESPACE/NAME, range/NAME, ra/NAME, ' +
      'bgprouting/NAME, bgpcc/cluster, cudnbgprouting/NAME or cudnbgpconfig/cluster',
  );
