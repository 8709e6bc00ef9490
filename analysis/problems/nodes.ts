/** Nodes that cannot host addresses, that are about to go down, or that are hard to probe. */
import { meanings } from '../../core/node-conditions.ts';
import { count } from '../../core/sentences.ts';
import { type Advice, Instruction } from '../../core/shell.ts';
import { impairedNodes, maintenanceOf } from '../nodes.ts';
import type { Snapshot } from '../snapshot.ts';
import { isHostSilent } from '../status.ts';
import { labelReports } from '../why/assist.ts';
import type { Kind, Problem } from './problem.ts';

const kindOf = (reason: string, state: string, more: Partial<Kind> = {}): Kind => ({
  reason,
  severity: 'warning',
  topic: 'NODES',
  headline: (number) => `${count(number, 'node')} ${state}`,
  ...more,
});

const DOWN = kindOf('NodeDown', 'down', {
  disablesNode: true,
  remedy: 'repair or replace the node',
});
const UNUSABLE = kindOf('NodeUnusable', 'not usable', { disablesNode: true });
const UNDECIDED = kindOf('NodeNotConfirmed', 'not confirmed', { disablesNode: true, passes: true });
const CORDONED = kindOf('CordonedWithAddresses', 'cordoned with addresses');
const DRAINING = kindOf('DrainNotFinished', 'not drained yet', {
  remedy: 'wait, or add a node that can take the addresses',
});
const HOST_SILENT = kindOf('HostSilent', 'slow to probe', { topic: 'PROBER' });
const RELABELLED = kindOf('LabelSteered', 'out of service', { topic: 'ASSIST', passes: true });
const LABEL_FAILS = kindOf('LabelFails', 'with the wrong label', {
  topic: 'ASSIST',
  severity: 'problem',
});

const kindsByMeaning = {
  failed: DOWN,
  gone: DOWN,
  unconfirmed: UNDECIDED,
  unusable: UNUSABLE,
  working: UNUSABLE,
} as const;

const about = (kind: Kind, node: string, cause: string, remedy?: Advice): Problem => ({
  kind,
  object: `node/${node}`,
  nodes: [node],
  cause,
  ...(remedy !== undefined && { remedy }),
});

export const nodeProblems = (snapshot: Snapshot): readonly Problem[] => [
  ...conditionProblems(snapshot),
  ...maintenanceProblems(snapshot),
  ...labelReports(snapshot).map(({ node, text, fine, offer }) => ({
    ...about(fine ? RELABELLED : LABEL_FAILS, node, text),
    ...(offer && { offer }),
  })),
];

function conditionProblems(snapshot: Snapshot): readonly Problem[] {
  return impairedNodes(snapshot).map(({ node, condition, problem }) => {
    const kind = kindsByMeaning[meanings[condition].is];
    return { ...about(kind, node, `${node} ${problem}`), root: `node/${node}` };
  });
}

function maintenanceProblems(snapshot: Snapshot): readonly Problem[] {
  return maintenanceOf(snapshot).map(({ node, state, addresses }) => {
    const cause = `${node} is ${state}, but still has ${count(addresses, 'address', 'addresses')}`;
    const remedy = new Instruction(
      'set config.SLUICE_DRAIN_ON=cordon in the chart, or run: ',
      `sluice drain ${node}`,
    );
    return state === 'drained'
      ? about(DRAINING, node, cause)
      : about(CORDONED, node, `${cause}: a cordon moves no address`, remedy);
  });
}

export const probeProblems = (snapshot: Snapshot): readonly Problem[] =>
  [...snapshot.assigner.nodes.keys()]
    .filter((node) => isHostSilent(snapshot, node))
    .map((node) =>
      about(HOST_SILENT, node, `cannot reach the host of ${node}: a failure takes 10 s to detect`),
    );
