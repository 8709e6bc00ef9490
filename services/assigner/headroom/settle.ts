/** Lets the assigner decide and the cluster follow its decisions, until nothing changes. */
import { parseAddress } from '../../../core/address.ts';
import { assert } from '../../../core/assert.ts';
import { cloudName } from '../../../core/cloud-private-ip.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import type { CloudPrivateIPConfig, Fact } from '../../../core/events/fact.ts';
import { managementAddresses } from '../../../core/node-annotations.ts';
import { apply } from '../apply.ts';
import { decide, isComplete } from '../decide.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/** `EGRESSIP ADDRESS` → why the address left its node, half a sentence. */
export type Reasons = ReadonlyMap<string, string>;

interface Settled {
  /** How many events the assigner had to write before anything followed from them. */
  readonly events: number;
  readonly reasons: Reasons;
}

/** Work in steps of some milliseconds: other work can run between them. */
export type Steps<T> = Generator<void, T, void>;

/** Runs all steps at once. */
export function finish<T>(steps: Steps<T>): T {
  for (;;) {
    const result = steps.next();
    if (result.done === true) return result.value;
  }
}

/** A fact that was not observed, to try out its consequences: newer than every other event. */
export function supposed(event: Fact, atMs = 0): StoredEvent {
  const sequence = Number.MAX_SAFE_INTEGER;
  return { stream: 'watcher', sequence, atMs, causes: [], summary: '', event };
}

/** How often the assigner and the cluster take turns at most; a probe or an EgressIP needs two. */
const MAX_ROUNDS = 100;
/** Facts applied in one step. */
const PER_STEP = 200;

export function* settle(state: State): Steps<Settled> {
  const reasons = new Map<string, string>();
  const events = yield* decideAll(state, reasons);
  if (state.follows) {
    state.predict();
    yield* decideAll(state, reasons);
  }
  for (let round = 0; ; round++) {
    const facts = reactionOf(state);
    yield;
    if (facts.length === 0) return { events, reasons };
    assert(round < MAX_ROUNDS, 'a cluster that follows its decisions comes to rest');
    for (const [index, fact] of facts.entries()) {
      if (index % PER_STEP === PER_STEP - 1) yield;
      apply(state, supposed(fact));
    }
    yield* decideAll(state, reasons);
  }
}

function* decideAll(state: State, reasons: Map<string, string>): Steps<number> {
  let events = 0;
  for (let more = isComplete(state); more;) {
    noteReasons(state, reasons);
    const output = decide(state);
    events += output.events.length;
    more = output.more;
    yield;
  }
  return events;
}

/** Between checking and emitting, the EgressIPs know why they lost their addresses. */
function noteReasons({ cycle }: State, reasons: Map<string, string>): void {
  const { toCheck, toEmit, moved, step } = cycle;
  const isChecked = step === undefined && toCheck.size === 0;
  for (const { name, evictions } of isChecked ? toEmit : moved)
    for (const [address, { because }] of evictions) reasons.set(`${name} ${address}`, because);
}

/**
 * The facts that follow if all goes well; none once the cluster is at rest. Nodes answer their
 * first probe, and the cloud assigns every address for which it has capacity. A
 * CloudPrivateIPConfig that has failed stays failed.
 */
function reactionOf(state: State): readonly Fact[] {
  return [...probeResults(state), ...(state.cloud ? cloudResults(state) : [])];
}

function probeResults(state: State): readonly Fact[] {
  if (state.probing === 'off' || state.probing === undefined) return [];
  const groups = [...state.groups];
  const isSelected = ({ labels }: NodeState): boolean =>
    groups.some(({ selector }) => selector.matches(labels));
  return [...state.nodes.values()].flatMap((node): readonly Fact[] => {
    const { name, uid, probed } = node;
    const isProbed = canBeProbed(node) && isSelected(node);
    if (isProbed === (probed !== undefined)) return [];
    if (!isProbed) return [{ kind: 'ReachabilityForgotten', name }];
    const because = 'expected to answer';
    return [{ kind: 'ReachabilityObserved', name, uid, reachable: true, because }];
  });
}

/** The watcher probes nodes that are Ready, if a selector matches them (rule E19). */
const canBeProbed = (node: NodeState): boolean =>
  node.exists &&
  !node.excluded &&
  node.ready &&
  managementAddresses(node.observed?.annotations ?? {}).value !== undefined;

function cloudResults(state: State): readonly Fact[] {
  const facts: Fact[] = [];
  for (const egressIP of state.egressIPs.values())
    for (const [address, { node }] of egressIP.assignments)
      facts.push(...assignedByCloud(state, egressIP, address, node));
  for (const [address, { owner, name, uid }] of state.cloudConfigs)
    if (owner !== '' && state.assigneeOf(address) === undefined)
      facts.push({ kind: 'CloudPrivateIPConfigDeleted', name, uid });
  return facts;
}

/** The CloudPrivateIPConfig is created or moved, unless it belongs to somebody else. */
function assignedByCloud(
  state: State,
  { name: owner }: EgressIPState,
  text: string,
  node: string,
): readonly Fact[] {
  const before = state.cloudConfigs.get(text);
  const address = parseAddress(text);
  if (address === undefined || before?.owner === '') return [];
  const isRequested = before?.node === node && before.owner === owner && !before.deleting;
  if (isRequested && (before.statusNode === node || before.assigned === 'False')) return [];
  const config: CloudPrivateIPConfig = {
    name: before?.name ?? cloudName(address),
    uid: before?.uid ?? `planned-${text}`,
    owner,
    node,
    statusNode: node,
    assigned: 'True',
    message: '',
    sinceMs: 0,
    deleting: false,
  };
  return [{ kind: 'CloudPrivateIPConfigObserved', config }];
}
