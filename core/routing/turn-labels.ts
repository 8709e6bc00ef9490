/**
 * A turn is a label on the FRRConfiguration that its node has left. So the progress of a rollout,
 * and its stop, outlast the event log (ADR 28).
 */
import { familyOf } from '../address.ts';
import { type Labels, TURN_PREFIX } from '../annotations.ts';
import { hashOf } from '../names.ts';
import type { RoutingFacts } from './facts.ts';
import { decidedOn, ownFrrConfigurations } from './ownership.ts';

export interface Turn {
  /** This is the `editOf` the config for which the node has left. */
  readonly edit: string;
  /** The node had sessions in these address families, and must get them back. */
  readonly families: readonly number[];
  /** It also had these neighbors, as `neighborCodes`. Undefined = the label does not say which. */
  readonly neighbors?: readonly string[] | undefined;
  /**
   * Without a role, the object has the settings from before the turn. `tried`: it has later ones.
   * `fallback`: the stopped node has returned to it.
   */
  readonly role?: Role | undefined;
}

const roles = ['tried', 'fallback'] as const;
type Role = (typeof roles)[number];

/** The value of a label has 63 characters at most, so it holds short hashes of few addresses. */
const CODE_LENGTH: number = 4;
const MAX_NEIGHBORS: number = 8;

const codeOf = (peer: string): string =>
  hashOf(peer).toString(36).padStart(CODE_LENGTH, '0').slice(-CODE_LENGTH);

/** Adds the peers to the neighbors of an open turn. Undefined = they do not fit, or are unknown. */
export function neighborCodes(
  peers: readonly string[],
  open: Turn | undefined,
): readonly string[] | undefined {
  if (open?.families.length && open.neighbors === undefined) return undefined;
  const codes = new Set([...(open?.neighbors ?? []), ...peers.map(codeOf)]);
  return codes.size > 0 && codes.size <= MAX_NEIGHBORS ? [...codes].toSorted() : undefined;
}

/** Whether the node had a session with the peer, or may have had one. */
export const hadNeighbor = ({ families, neighbors }: Turn, peer: string): boolean =>
  neighbors?.includes(codeOf(peer)) ?? families.includes(familyOf(peer));

export const isTurnLabel = (key: string): boolean => key.startsWith(TURN_PREFIX);

export const turnLabels = (turns: ReadonlyMap<string, Turn>): Labels =>
  Object.fromEntries([...turns].map(([host, turn]) => [`${TURN_PREFIX}${host}`, textOf(turn)]));

/** A value looks like `5f3a09c1.IPv4.IPv6.n-0k3fz81a.tried`. */
function textOf({ edit, families, neighbors, role }: Turn): string {
  const parts = [edit, ...families.map((family) => `IPv${family}`)];
  if (neighbors !== undefined) parts.push(`n-${neighbors.join('')}`);
  if (role !== undefined) parts.push(role);
  return parts.join('.');
}

function parseTurn(text: string): Turn {
  const [edit = '', ...parts] = text.split('.');
  const codes = parts.find((part) => part.startsWith('n-'))?.slice('n-'.length);
  return {
    edit,
    families: [4, 6].filter((family) => parts.includes(`IPv${family}`)),
    neighbors: codes?.match(new RegExp(`[\\da-z]{${CODE_LENGTH}}`, 'g')) ?? undefined,
    role: roles.find((role) => parts.includes(role)),
  };
}

/** Returns the turns by host name. */
export function turnsOn({ labels }: { readonly labels: Labels }): Map<string, Turn> {
  const own = Object.entries(labels).filter(([key]) => isTurnLabel(key));
  return new Map(own.map(([key, text]) => [key.slice(TURN_PREFIX.length), parseTurn(text)]));
}

/** Returns the hosts whose turn is observed or decided. A router in its fallback is at rest. */
export function hostsInTurn(facts: RoutingFacts): ReadonlySet<string> {
  const own = ownFrrConfigurations(facts);
  const observed = own.flatMap((object) => [...turnsOn(object)]);
  const decided = own.flatMap((one) => [...turnsOn(decidedOn(facts, one.object, one.name) ?? one)]);
  const hosts = new Set([...observed, ...decided].map(([host]) => host));
  for (const [host, { role }] of decided) if (role === 'fallback') hosts.delete(host);
  return hosts;
}
