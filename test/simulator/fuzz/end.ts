/** The final state as lines to compare: the reports on each object, and what was created. */
import {
  ADVERTISEMENTS,
  CONFIGS,
  CUDNS,
  EGRESSIPS,
  FRR_CONFIGURATIONS,
  ROUTINGS,
} from '../../../core/kinds.ts';
import { assignedNodesOf, specOf, statusOf } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration: number;
}

export interface Refused {
  readonly address: string;
  readonly reason: string;
  readonly node: string;
  readonly egressIP: string;
}

/** The last decision on an EgressIP, as the log has it. */
export function decisionOn(
  state: Simulation,
  name: string,
): { readonly placed: readonly string[]; readonly refused: readonly Refused[] } | undefined {
  for (const { event } of state.log.latest('assigner'))
    if (event.kind === 'EgressIPDecided' && event.name === name)
      return { placed: event.placements.map(({ address }) => address), refused: event.refusals };
  return undefined;
}

/** A consent names the uid and the generation of the config, which a new cluster does not share. */
const withoutEditId = (message: string): string =>
  message.replace(/(continue-rollout=(?:last-path|continue)-)[0-9a-f]+/, '$1EDIT');

/** Object → its lines; created objects are under `made`. */
export function endOf(state: Simulation): ReadonlyMap<string, readonly string[]> {
  const { server } = state;
  const resources = [CONFIGS, ROUTINGS].flatMap((kind) => server.list(kind));
  const ends = resources.map(({ metadata, ...rest }) => {
    const { phase, conditions = [] } = statusOf({ metadata, ...rest });
    const reported = (conditions as readonly Condition[]).map(
      ({ type, status, reason, message }) =>
        `${type} ${status} ${reason}: ${withoutEditId(message)}`,
    );
    return [metadata.name, [String(phase), ...reported.toSorted()]] as const;
  });
  const homes = server.list(EGRESSIPS).map(({ metadata: { name } }) => {
    return [name, egressIPLines(state, name)] as const;
  });
  return new Map<string, readonly string[]>([...ends, ...homes, ['made', madeLines(state)]]);
}

/** Which of several addresses of one EgressIP found no node is chance: they are counted. */
function egressIPLines(state: Simulation, name: string): readonly string[] {
  const { placed, refused } = decisionOn(state, name) ?? { placed: [], refused: [] };
  const words = refused.map(({ address, reason, egressIP }) =>
    reason === 'NeedsAnotherNode' ? reason : `${reason} ${address} ${egressIP}`,
  );
  return [`${placed.length} placed`, ...words.toSorted()];
}

const madeLines = (state: Simulation): readonly string[] =>
  [FRR_CONFIGURATIONS, CUDNS, ADVERTISEMENTS]
    .flatMap((kind) => assignedNodesOf(state, kind))
    .map((one) => `${one.metadata.name} ${JSON.stringify(specOf(one))}`);

/** The differences between two final states. */
export function differences(
  a: ReadonlyMap<string, readonly string[]>,
  b: ReadonlyMap<string, readonly string[]>,
): readonly string[] {
  return [...new Set([...a.keys(), ...b.keys()])].toSorted().flatMap((name) => {
    const [left, right] = [a.get(name) ?? [], b.get(name) ?? []];
    if (JSON.stringify(left) === JSON.stringify(right)) return [];
    return [
      ...left.filter((line) => !right.includes(line)).map((line) => `${name}: only here: ${line}`),
      ...right.filter((line) => !left.includes(line)).map((line) => `${name}: only anew: ${line}`),
    ];
  });
}
