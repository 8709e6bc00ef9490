/**
 * Tries the writes of a failover as dry runs, so that a rule which would stop them is known before
 * a node dies. A refusal pauses nothing.
 */
import { canonicalAddress } from '../../../core/address.ts';
import { AVOID, EGRESS_ASSIGNABLE } from '../../../core/annotations.ts';
import { hasAvoidLine } from '../../../core/avoid.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import { EGRESSIPS } from '../../../core/kinds.ts';
import { cut } from '../../../core/limits.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { compile } from '../../../core/selector.ts';
import { printable } from '../../../core/sentences.ts';
import type { Metric } from '../../../core/service.ts';
import type { DryRun, DryRunAction, DryRunsDone } from '../reconcile/actions.ts';
import { dryRunOf, mergePatch } from '../reconcile/requests.ts';
import { gauge } from '../state/counters.ts';
import type { CloudConfigTarget } from '../targets/cloudprivateipconfig/target.ts';
import { observeCrd } from '../targets/egressip/apply.ts';
import { itemsIn, sameItems } from '../targets/egressip/items.ts';
import { egressIPRequests } from '../targets/egressip/requests.ts';
import type { EgressIPTarget } from '../targets/egressip/target.ts';
import type { State } from '../targets/kinds.ts';
import { labelWrite } from '../targets/node/step.ts';
import type { NodeTarget } from '../targets/node/target.ts';
import { reportWay } from './report.ts';

/** After dry runs that have passed. Otherwise they follow each look at the evidence. */
const INTERVAL_MS = 180_000;
/** A rule may concern only some objects, so each round takes the next ones. */
const OBJECTS = 8;
const MAX_REFUSAL_LENGTH = 600;

const writesFailovers = (state: State): boolean =>
  state.mayWrite('statuses') || state.mayWrite('labels');

const hasFailover = (state: State): boolean =>
  state.mayWrite('labels')
    ? hostsOf(state).length > 0
    : state.mayWrite('statuses') && state.holders.size > 0;

/** Follows each complete look, so nothing is tried while the API server is away. */
export function scheduleDryRuns(state: State): void {
  const { dryRuns, reported } = state.standing;
  // Until the first round ends, the log counts.
  const refusal = reported?.failoverRefusal;
  dryRuns.refusal = refusal !== undefined && hasFailover(state) ? refusal : undefined;
  dryRuns.isDue = Math.abs(state.nowMs - dryRuns.passedMs) >= INTERVAL_MS;
}

export function dryRunActions(state: State): readonly DryRunAction[] {
  const { dryRuns } = state.standing;
  if (!dryRuns.isDue || dryRuns.isRunning || state.holders.size === 0) return [];
  if (!writesFailovers(state) || state.statusSubresource === undefined) return [];
  dryRuns.isDue = false;
  const runs = state.mayWrite('labels') ? labelRuns(state) : statusRuns(state);
  dryRuns.isRunning = true;
  return [{ kind: 'DryRun', runs }];
}

/** The next objects by name. One that was refused stays the first until it passes. */
function sampleOf<T extends { readonly name: string }>(state: State, all: readonly T[]): T[] {
  const sorted = all.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const start = sorted.findIndex(({ name }) => name >= state.standing.dryRuns.nextName);
  const rotated = [...sorted.slice(Math.max(start, 0)), ...sorted.slice(0, Math.max(start, 0))];
  state.standing.dryRuns.nextName = rotated[OBJECTS]?.name ?? '';
  return rotated.slice(0, OBJECTS);
}

/** Once a selector has the line, each failover also sets `AVOID`. */
const usesAvoid = ({ egressIPs }: State): boolean =>
  egressIPs
    .values()
    .some(
      ({ uid, selector, nodeSelector }) =>
        uid !== '' && selector === 'stored' && nodeSelector && hasAvoidLine(nodeSelector),
    );

/** The nodes that have an address, and that a failover would write to. */
function hostsOf(state: State): readonly NodeTarget[] {
  const items = state.egressIPs.values().flatMap((egressIP) => egressIP.items);
  const hosts = new Set(items.map(({ node }) => node));
  const avoids = usesAvoid(state);
  return [...state.nodes.values()]
    .filter(({ name, uid, isWithheld }) => uid !== '' && hosts.has(name) && !isWithheld)
    .filter(({ known }) => avoids || known.label !== undefined);
}

function labelRuns(state: State): readonly DryRun[] {
  const avoid = usesAvoid(state) ? 'add' : undefined;
  return sampleOf(state, hostsOf(state)).map((node) => labelRun(node, avoid));
}

function labelRun(node: NodeTarget, avoid: 'add' | undefined): DryRun {
  const { name, uid, known } = node;
  const step = {
    verb: 'remove',
    value: known.label,
    avoid,
    uid,
    content: '',
    decision: 0,
  } as const;
  const isStored = (stored: unknown): boolean =>
    property(stored, 'metadata', 'labels', EGRESS_ASSIGNABLE) === undefined &&
    (avoid === undefined || property(stored, 'metadata', 'labels', AVOID) !== undefined);
  const requests = labelWrite(node, step).requests.map(dryRunOf);
  return { name, target: node, requests, isStored };
}

function statusRuns(state: State): readonly DryRun[] {
  const placed = [...state.egressIPs.values()].filter(({ items }) => items.length > 0);
  return sampleOf(state, placed).flatMap((egressIP) => {
    const [first] = egressIP.items;
    if (first === undefined) return [];
    const node = otherNode(state, egressIP);
    const config = state.cloudConfigs.known(first.egressIP);
    const asksCloud = state.mayWrite('cloud') && config?.observed?.owner === egressIP.name;
    const cloud = asksCloud && node !== undefined ? [cloudRun(egressIP, config, node)] : [];
    return [statusRun(state, egressIP, node), ...cloud];
  });
}

/** A rule may look at the node, so it must be one that a failover could choose. */
function otherNode({ nodes }: State, { items, nodeSelector }: EgressIPTarget): string | undefined {
  const selector = compile(nodeSelector);
  const used = new Set(items.map(({ node }) => node));
  return nodes
    .values()
    .find(({ name, uid, labels }) => uid !== '' && !used.has(name) && selector.matches(labels))
    ?.name;
}

/** The first address moves to the node. Without another node, it leaves the status. */
function statusRun(state: State, target: EgressIPTarget, node: string | undefined): DryRun {
  const { name, uid } = target;
  const statusSubresource = state.statusSubresource === true;
  const items = target.items.flatMap((item, index) =>
    index > 0 ? item : node === undefined ? [] : { ...item, node },
  );
  const requests = egressIPRequests(name, uid, { items }, 0, statusSubresource).map(dryRunOf);
  const isIn = (stored: unknown): boolean => sameItems(itemsIn(stored), items);
  // The chart's policy would refuse an address that an edit has just removed.
  const requestsFor = (current: unknown): readonly KubeRequest[] | undefined => {
    const listed = listOf(property(current, 'spec', 'egressIPs'))
      .map(textOf)
      .map(canonicalAddress);
    return items.every(({ egressIP }) => listed.includes(egressIP)) ? requests : undefined;
  };
  const isOutdated = (current: unknown): boolean => requestsFor(current) === undefined;
  const expected = { collection: EGRESSIPS, statusSubresource, isIn };
  return { name, target, requests, requestsFor, isOutdated, expected, isStored: isIn };
}

function cloudRun({ name }: EgressIPTarget, target: CloudConfigTarget, node: string): DryRun {
  const body = { metadata: { uid: target.observed?.uid }, spec: { node } };
  const isStored = (stored: unknown): boolean => property(stored, 'spec', 'node') === node;
  return { name, target, requests: [dryRunOf(mergePatch(target.path, body))], isStored };
}

export function finishDryRuns(state: State, { passed, failed, ...done }: DryRunsDone): void {
  const { dryRuns } = state.standing;
  dryRuns.isRunning = false;
  if (done.statusSubresource !== undefined) observeCrd(state, done.statusSubresource);
  const hadFailed = dryRuns.hasFailed;
  dryRuns.hasFailed = failed !== undefined;
  if (failed === undefined) {
    if (passed === 0) return;
    dryRuns.passedMs = done.atMs;
    dryRuns.isDue = false;
    dryRuns.refusal = undefined;
    return reportWay(state);
  }
  const { run, failing, message } = failed;
  dryRuns.nextName = run.name;
  // One failure may have met a dying replica. The text of an outage stays that of its beginning.
  const isRefused = failing === 'denied' || failing === 'invalid';
  if (!isRefused && (!hadFailed || dryRuns.refusal !== undefined)) return;
  if (!writesFailovers(state)) return;
  dryRuns.refusal = printable(cut(`${run.target.title}: ${message}`, MAX_REFUSAL_LENGTH));
  reportWay(state);
}

export function dryRunMetrics({ standing: { dryRuns } }: State): readonly Metric[] {
  const help = 'Whether a dry run has shown that the API server would not store a failover.';
  return [gauge('failover_refused', help, Number(dryRuns.refusal !== undefined))];
}
