/** Turns source/destination checks off on routers, less often if something turns them on again. */
import type { CloudInstance } from '../../../core/cloud-port.ts';
import type { InterfaceChange } from '../../../core/events/aws.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Node } from '../../../core/events/fact.ts';
import { configuredRouters } from '../../../core/routing/ownership.ts';
import { count } from '../../../core/sentences.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import { asksForForwarding } from '../../../core/routing/forwarding.ts';
import type { Region } from '../discovery/region.ts';
import type { Mode } from '../discovery/scope.ts';
import type { State } from '../state.ts';
import type { Draft } from './draft.ts';
import { failureText, reportedFailure, retryAtMs } from './retries.ts';

const MINUTE_MS = 60_000;
/** How long to wait before the check is turned off again, by the number of reverts. */
const revertWaitsMs = [0, 1, 5, 15, 60].map((minutes) => minutes * MINUTE_MS);
/** After this time without a revert, counting starts again. */
const FORGET_REVERTS_MS = 24 * 60 * MINUTE_MS;
/** More reverts than this are reported as a failure. */
const TOLERATED_REVERTS = 2;

export function planSourceDestChecks(state: State, mode: Mode, region: Region, draft: Draft): void {
  const checks = region.traits.cloud === 'aws' ? 'source/destination checks' : 'IP forwarding';
  if (region.instancesFailure !== undefined)
    draft.fail(checks, failureText(region.instancesFailure));
  // A former router attracts traffic as long as it keeps its sessions.
  const routers = configuredRouters(state.routing);
  const known = [...state.instances].filter(([, id]) => region.instances.has(id));
  for (const [name, id] of known.toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const node = state.nodes.get(name);
    const instance = region.instances.get(id);
    if (node === undefined || instance?.interface === undefined) continue;
    if (instance.interface === '' || instance.state === 'terminated') continue;
    if (mode.kind === 'keep' && asksForForwarding(mode.config, mode.scope, node.labels))
      turnOff(state, region, node, instance, draft);
    else if (mode.kind === 'clean' || (mode.kind === 'keep' && !routers.has(name)))
      restore(state, mode.config, node, instance, draft);
  }
}

/** Whether the node may get a new peer, with which it attracts traffic. */
export function mayAttract({ instances, traits }: Region, instance: string): boolean {
  const check = instances.get(instance)?.sourceDestCheck;
  return traits.forwardsFirst ? check === 'off' : check !== 'on';
}

const titleOf = (node: string, region: string): string =>
  `${traitsOf(region).cloud === 'aws' ? 'source/destination check' : 'IP forwarding'} of ${node}`;

/** A response without the field does not mean that the check is off (rule A8). */
function turnOff(
  state: State,
  region: Region,
  node: Node,
  instance: CloudInstance,
  draft: Draft,
): void {
  const what = titleOf(node.name, region.name);
  if (instance.sourceDestCheck === 'off') return draft.ok(what);
  const last = state.interfaceChanges.get(node.name);
  const isSame = last?.change.interface === instance.interface;
  const failure = isSame ? reportedFailure(last) : '';
  if (instance.isChanging && failure !== '') return draft.fail(what, failure);
  if (instance.isChanging) return draft.wait(what, 'a write of its interface has not ended');
  const wasOff = isSame && last.result === 'done' && last.change.sourceDestCheck === 'off';
  const isOld = last !== undefined && state.nowMs - last.atMs >= FORGET_REVERTS_MS;
  const before = isSame && !isOld ? last.change.reverts : 0;
  const reverts = wasOff && !isOld ? before + 1 : before;
  const dueMs = last === undefined || !isSame ? 0 : dueOf(state, region, last, wasOff, reverts);
  const [wanted, other] = region.traits.cloud === 'aws' ? ['off', 'on'] : ['on', 'off'];
  const undone =
    instance.sourceDestCheck === ''
      ? `${region.traits.name} does not report it as ${wanted}`
      : `it was turned ${other} again outside Sluice`;
  const because = wasOff
    ? `${undone}, ${count(reverts, 'time')} so far`
    : `it must be ${wanted} on router nodes`;
  if (failure !== '') draft.fail(what, failure, dueMs);
  else if (wasOff && reverts > TOLERATED_REVERTS) draft.fail(what, because, dueMs);
  else draft.wait(what, because, dueMs);
  if (dueMs > state.nowMs || state.inFlight.has(node.name)) return;
  const change = changeOf(node, region.name, instance, 'off', reverts);
  draft.steps.push({ kind: 'check', change, because });
}

type Last = NonNullable<ReturnType<State['interfaceChanges']['get']>>;

function dueOf(state: State, region: Region, last: Last, wasOff: boolean, reverts: number): number {
  const dueMs = retryAtMs(state, last);
  if (last.result === 'refused') return dueMs;
  if (last.result === 'open' || last.result === 'unknown')
    return region.snapshotMs > last.atMs ? dueMs : Infinity;
  const goneMs = Math.max(dueMs, last.atMs + state.settings.times.retryMs);
  if (last.result === 'gone') return region.snapshotMs > last.atMs ? goneMs : Infinity;
  if (!wasOff) return 0;
  // A list from before the change does not show its result.
  if (region.snapshotMs <= last.atMs) return Infinity;
  return last.atMs + (revertWaitsMs[Math.min(reverts - 1, revertWaitsMs.length - 1)] ?? 0);
}

/** Turns a check on again only if we turned it off, and only if the spec asks for it. */
function restore(
  state: State,
  config: BgpConfig,
  node: Node,
  instance: CloudInstance,
  draft: Draft,
): void {
  const last = state.interfaceChanges.get(node.name);
  if (config.aws?.restoreSourceDestCheck !== true || last === undefined) return;
  const { change, result } = last;
  if (change.interface !== instance.interface || change.sourceDestCheck !== 'off') {
    if (change.sourceDestCheck === 'on' && result !== 'done')
      retryRestore(state, node, instance, last, draft);
    return;
  }
  if (result !== 'done') return;
  const because = 'the node no longer needs it off';
  draft.wait(titleOf(node.name, change.region), because);
  if (state.inFlight.has(node.name)) return;
  const step = changeOf(node, change.region, instance, 'on', 0);
  draft.steps.push({ kind: 'check', change: step, because });
}

function retryRestore(
  state: State,
  node: Node,
  instance: CloudInstance,
  last: Last,
  draft: Draft,
): void {
  if (last.result === 'gone' || last.change.interface !== instance.interface) return;
  const dueMs = Math.max(last.atMs + state.settings.times.retryMs, retryAtMs(state, last));
  const what = titleOf(node.name, last.change.region);
  const failure = reportedFailure(last);
  if (failure === '') draft.wait(what, last.message || 'it will be turned on again', dueMs);
  else draft.fail(what, failure, dueMs);
  if (dueMs > state.nowMs || state.inFlight.has(node.name)) return;
  const change = changeOf(node, last.change.region, instance, 'on', 0);
  draft.steps.push({ kind: 'check', change, because: 'the node no longer needs it off' });
}

const changeOf = (
  node: Node,
  region: string,
  { id, interface: eni }: CloudInstance,
  sourceDestCheck: string,
  reverts: number,
): InterfaceChange => ({
  node: node.name,
  uid: node.uid,
  region,
  instance: id,
  interface: eni,
  sourceDestCheck,
  reverts,
});
