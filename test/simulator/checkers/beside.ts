/** The laws of working beside the built-in controller. */
import { same } from '../../../core/json.ts';
import { mergePatch } from '../../../simulation/patch.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Change } from '../api-server.ts';
import type { Checker } from '../checker.ts';
import { ASSIGNABLE, nodeNames } from '../objects.ts';
import { windowMs } from '../plan.ts';
import type { Simulation } from '../simulation.ts';
import { pastOf, readEgressIP, readNode, type SeenNode } from '../truth.ts';
import { isService } from './egressips.ts';
import { answers } from './probes.ts';

const hasLabel = ({ labels }: SeenNode): boolean => Object.hasOwn(labels, ASSIGNABLE);
const read = (object: KubeObject): SeenNode => readNode(object, false);

/** What Sluice has done to the label in this change. */
function steeringIn(change: Change): 'removed' | 'added' | undefined {
  const { collection, type, by, before, object } = change;
  if (collection !== NODES || type !== 'MODIFIED' || !before || !isService(by)) return undefined;
  const [had, has] = [hasLabel(read(before)), hasLabel(read(object))];
  if (had === has) return undefined;
  return has ? 'added' : 'removed';
}

/** Each version of the node that Sluice may still take for the current one. */
const recent = ({ server, scheduler, plan }: Simulation, name: string): readonly SeenNode[] =>
  pastOf(server.history, NODES, name, scheduler.nowMs - windowMs(plan)).flatMap(({ object }) =>
    object === undefined ? [] : read(object),
  );

// At any time: marks are the cluster manager's, and with assist all but one annotation is.

const withoutReminder = (object: unknown): unknown =>
  mergePatch(object, {
    metadata: { resourceVersion: null, annotations: { 'sluice.dev/retry': null } },
  });

export const leavesBuiltIn = (): Checker => ({
  name: 'anytime-leaves-built-in',
  onChange: (state, { collection, by, before, object }) => {
    const { beside } = state.shape;
    if (beside === undefined || collection !== EGRESSIPS || !isService(by)) return;
    const { name, mark } = readEgressIP(object);
    if (beside === 'assist' && same(withoutReminder(before), withoutReminder(object)))
      return state.sometimes('the built-in controller was made to try again');
    if (beside === 'assist') state.fail('anytime-leaves-built-in', `${by} writes ${name}`);
    else if (before === undefined || readEgressIP(before).mark !== mark)
      state.fail('anytime-leaves-built-in', `${by} gives ${name} the mark ${mark}`);
    else state.sometimes('Sluice wrote a status beside the built-in controller');
  },
});

// At any time: a label is removed only for a reason, and never the last one that can be used.

export function lastLabelStays(): Checker {
  const name = 'anytime-last-label-stays';
  /** Since when a node is known to be silent. */
  const silentMs = new Map<string, number>();
  const look = (state: Simulation): void => {
    for (const node of nodeNames)
      if (answers(state, node)) silentMs.delete(node);
      else if (!silentMs.has(node)) silentMs.set(node, state.scheduler.nowMs);
  };
  return {
    name,
    onAppend: look,
    onChange: (state, change) => {
      look(state);
      if (steeringIn(change) !== 'removed') return;
      state.sometimes('a label was removed');
      const own = change.object.metadata.name;
      const sinceMs = state.scheduler.nowMs - windowMs(state.plan);
      const isUsable = (node: SeenNode): boolean => node.ready && node.networks.length > 0;
      const hasReason =
        (state.ports.failedMs.get(own) ?? -Infinity) >= sinceMs ||
        recent(state, own).some((node) => node.drained || !isUsable(node));
      if (!hasReason) state.fail(name, `${own} works, and loses its label`);
      const others = nodeNames.filter((node) => node !== own);
      const hasAnother = others.some(
        (node) =>
          (silentMs.get(node) ?? Infinity) >= sinceMs &&
          recent(state, node).some((one) => hasLabel(one) && isUsable(one)),
      );
      if (!hasAnother) state.fail(name, `${own} loses its label, and no other node is usable`);
      // Only a change by another client can surprise the publisher.
      const isSurprised = state.server.history.some(
        ({ collection, by, atMs }) => collection === NODES && !isService(by) && atMs >= sinceMs,
      );
      if (!isSurprised && !state.server.list(NODES).map(read).some(hasLabel))
        state.fail(name, `${own} loses the last label`);
    },
  };
}

// At any time: only a node that its administrator labelled gets the label. Eventually each one
// that works has it, and a drained one has it if no other node can take its place.

export function labelsAsIntended(): Checker {
  const name = 'labels-as-intended';
  /** The uids of the nodes that should have the label. */
  const intended = new Set<string>();
  const missing = (state: Simulation): readonly string[] => {
    const nodes = state.server.list(NODES).map(read);
    const working = nodes.filter(
      (node) => node.ready && node.networks.length > 0 && answers(state, node.name),
    );
    const isReplaced = working.some(hasLabel);
    return working
      .filter((node) => intended.has(node.uid) && !(node.drained && isReplaced))
      .filter((node) => !hasLabel(node) || node.hasRecord)
      .map((node) => `${node.name} works, and has not got its label back`);
  };
  return {
    name,
    onChange: (state, change) => {
      if (change.collection !== NODES) return;
      const node = read(change.object);
      if (isService(change.by)) {
        if (steeringIn(change) !== 'added') return;
        state.sometimes('a label was restored');
        if (!intended.has(node.uid)) state.fail(name, `${node.name} had no label, and gets one`);
      } else if (hasLabel(node)) intended.add(node.uid);
      else if (!node.hasRecord) intended.delete(node.uid);
    },
    eventually: missing,
    finally: missing,
  };
}
