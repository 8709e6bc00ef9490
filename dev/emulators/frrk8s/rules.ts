/** What frr-k8s' validating webhook answers to an FRRConfiguration: pure (v0.0.27). */
import { ipv6Groups, parseAddress } from '../../../core/address.ts';
import { compile, type Selector } from '../../../core/selector.ts';
import { convert, type Passwords, withPasswords } from './convert.ts';
import { Unacceptable } from './neighbor.ts';
import type { FrrConfiguration, Labels, NodeSelector } from './objects.ts';

export interface Verdict {
  /** The message of the denial; undefined = admitted. */
  readonly refusal: string | undefined;
  readonly warnings: readonly string[];
}

/** `existing` = the objects of all namespaces; `nodes` = the labels by name. */
export function judge(
  candidate: FrrConfiguration,
  existing: readonly FrrConfiguration[],
  nodes: Readonly<Record<string, Labels>>,
): Verdict {
  const selector = selectorOf(candidate.spec?.nodeSelector);
  if (selector.problem !== undefined) {
    const refusal = `${selector.problem}\nresource contains an invalid NodeSelector`;
    return { refusal, warnings: [] };
  }
  // An object with the same name is taken for an older version of this one, wherever it is.
  const others = existing.filter(({ metadata }) => metadata.name !== candidate.metadata.name);
  const before = existing.find(({ metadata }) => metadata.name === candidate.metadata.name);
  const matching = Object.keys(nodes).filter((node) => selector.matches(nodes[node] ?? {}));
  const warnings = [
    ...(hasDisableMP(candidate) ? [disableMPWarning] : []),
    // A node that does not match today is not looked at, and nor is the object when none does.
    ...(matching.length > 0 && before ? restartWarnings(before, candidate) : []),
  ];
  for (const node of matching.sort()) {
    const labels = nodes[node] ?? {};
    const problem = problemOf([...others.filter((other) => selects(other, labels)), candidate]);
    if (problem === undefined) continue;
    return { refusal: `${problem}\nresource is invalid for node ${node}`, warnings };
  }
  return { refusal: undefined, warnings };
}

export const disableMPWarning =
  'disableMP is deprecated, is ignored and will be removed in a future release';

/** Whether the object is for a node with these labels. */
export const selects = (config: FrrConfiguration, labels: Labels): boolean =>
  selectorOf(config.spec?.nodeSelector).matches(labels);

/** Why frr-k8s cannot make one configuration of these; undefined when it can. */
export function problemOf(configs: readonly FrrConfiguration[]): string | undefined {
  try {
    convert(configs);
    return undefined;
  } catch (error) {
    if (error instanceof Unacceptable) return error.message;
    throw error;
  }
}

/** Absent means every node or object, as an empty one does. */
export function selectorOf({
  matchLabels = {},
  matchExpressions = [],
}: NodeSelector = {}): Selector {
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    return { key, operator, values };
  });
  return compile({ matchLabels, matchExpressions: expressions });
}

const hasDisableMP = ({ spec }: FrrConfiguration): boolean =>
  spec?.bgp?.routers?.some((router) => router.neighbors?.some((n) => n.disableMP)) ?? false;

function restartWarnings(before: FrrConfiguration, now: FrrConfiguration): string[] {
  const neighborsOf = (config: FrrConfiguration) =>
    (config.spec?.bgp?.routers ?? []).flatMap(({ vrf = '', neighbors = [] }) =>
      neighbors.map((n) => ({ key: `${vrf} ${n.asn} ${n.address}`, n })),
    );
  const changed = neighborsOf(now).filter(({ key, n }) =>
    neighborsOf(before).some(
      (old) => old.key === key && !old.n.enableGracefulRestart !== !n.enableGracefulRestart,
    ),
  );
  const warning =
    'Graceful restart configuration changed, it will be available on the next restart';
  return changed.map(() => warning);
}

// Which BGP sessions a node has by the FRRConfigurations that select it: pure.

export interface Session {
  readonly node: string;
  /** The neighbor's address or interface. */
  readonly peer: string;
  /** '' = the default one. */
  readonly vrf: string;
  readonly bfd: boolean;
  readonly localAsn: number;
  /** A number, `internal` or `external`. */
  readonly remoteAsn: string;
  readonly multihop: boolean;
  readonly connectSeconds: number;
  readonly holdSeconds: number;
  readonly password?: string;
  /** What the node advertises to this neighbor. */
  readonly prefixes: readonly string[];
}

/** Undefined where the objects do not go together: the node keeps the configuration it has. */
export function sessionsOf(
  node: string,
  labels: Labels,
  configs: readonly FrrConfiguration[],
  passwords: Passwords = new Map(),
): readonly Session[] | undefined {
  const own = configs.filter((config) => selects(config, labels));
  try {
    own.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
    const routers = convert(own.map((config) => withPasswords(config, passwords)));
    return routers.flatMap(({ vrf, asn, neighbors }) =>
      neighbors.map((neighbor) => ({
        node,
        vrf,
        peer: neighbor.peer,
        bfd: neighbor.bfdProfile !== '',
        localAsn: asn,
        remoteAsn: neighbor.asn,
        multihop: neighbor.multihop,
        connectSeconds: neighbor.connect,
        holdSeconds: neighbor.hold,
        ...(neighbor.password !== '' && { password: neighbor.password }),
        prefixes: advertisedTo(neighbor.peer, vrf, own),
      })),
    );
  } catch (error) {
    if (error instanceof Unacceptable) return undefined;
    throw error;
  }
}

function advertisedTo(
  peer: string,
  vrf: string,
  configs: readonly FrrConfiguration[],
): readonly string[] {
  const routers = configs
    .flatMap(({ spec }) => spec?.bgp?.routers ?? [])
    .filter((router) => (router.vrf ?? '') === vrf);
  const prefixes = routers.flatMap((router) =>
    (router.neighbors ?? [])
      .filter((neighbor) => (neighbor.address || neighbor.interface) === peer)
      .map(({ toAdvertise }) => toAdvertise?.allowed ?? {})
      .flatMap((allowed) => (allowed.mode === 'all' ? router : allowed).prefixes ?? []),
  );
  return [...new Set(prefixes)].sort();
}

export const keyOf = ({ node, peer, vrf }: Session): string => `${node} ${peer} ${vrf}`;

/** A peer as label and status have it: an IPv6 address in full, with hyphens. */
export function peerLabel(peer: string): string {
  const address = parseAddress(peer);
  if (address?.family !== 6) return peer;
  return ipv6Groups(address.value)
    .map((part) => part.toString(16).padStart(4, '0'))
    .join('-');
}
