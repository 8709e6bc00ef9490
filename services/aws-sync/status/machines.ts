/** Which Machines get a hook, so that their instance outlives its peers. */
import { RELEASE_MACHINE } from '../../../core/annotations.ts';
import { type Machine, MACHINE_HOOK } from '../../../core/events/machine.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import type { Region } from '../discovery/region.ts';
import { isRouter } from '../discovery/routers.ts';
import type { Mode } from '../discovery/scope.ts';
import type { OutputDraft } from '../output.ts';
import { mayHaveUnknownPeers } from '../plan/change-history.ts';
import { nodeOf, oursIn } from '../plan/delete-peers.ts';
import type { Item } from '../plan/draft.ts';
import { placeOf, type State } from '../state.ts';

/** Returns the hooks that are not as decided. */
export function decideHooks(
  state: State,
  mode: Mode,
  regions: readonly Region[],
  output: OutputDraft,
): readonly Item[] {
  const items: Item[] = [];
  const isKnown = mode.kind !== 'unknown' && state.routing.kinds.has('cudnbgpconfigs');
  for (const machine of state.machines.values()) {
    const { name, uid, hooks, deletingMs } = machine;
    const has = hooks.includes(MACHINE_HOOK.name);
    const isReleased = state.nodes.get(machine.node)?.annotations[RELEASE_MACHINE] === 'true';
    if (!isKnown && !isReleased) continue;
    const hook =
      !isReleased &&
      (needsHook(state, mode, machine) ||
        (has && regions.some((region) => isBlocking(state, region, machine, output))));
    const without = isReleased ? `is released by ${RELEASE_MACHINE}` : 'needs no hook';
    const summary = hook ? 'needs the hook: its peers go first' : without;
    if (has || hook || state.reported.has(`machine/${name}`))
      output.emitIfChanged({ kind: 'MachineDecided', name, uid, hook }, summary);
    if (hook === has || (hook && deletingMs > 0)) continue;
    const because = `the publisher has not ${hook ? 'added' : 'removed'} it yet`;
    items.push({ what: `hook of the Machine ${name}`, state: 'pending', because });
  }
  return items;
}

function needsHook({ nodes }: State, mode: Mode, { node: name, deletingMs }: Machine): boolean {
  const node = nodes.get(name);
  if (mode.kind !== 'keep' || node === undefined || deletingMs > 0) return false;
  return traitsOf(mode.scope.region).hookMs > 0 && isRouter(node, mode.config);
}

/** Whether the node may still have peers there. */
function isBlocking(state: State, region: Region, machine: Machine, output: OutputDraft): boolean {
  const { hookMs } = region.traits;
  const untilMs = machine.deletingMs === 0 ? Infinity : machine.deletingMs + hookMs;
  if (hookMs === 0 || untilMs <= state.nowMs) return false;
  output.wakeBy(untilMs);
  const addresses = state.nodes.get(machine.node)?.internalIPs ?? [];
  const mayBeMade = state.peerChanges
    .values()
    .some(
      ({ change, result, atMs }) =>
        change.node === machine.node &&
        change.change === 'create' &&
        result !== 'refused' &&
        (state.inFlight.has(placeOf(change)) ||
          region.peers.listedMs < atMs + state.settings.times.lagMs),
    );
  return (
    !region.isUpToDate ||
    mayBeMade ||
    mayHaveUnknownPeers(state, region) ||
    oursIn(state, region).some(
      (peer) => addresses.includes(peer.address) || nodeOf(state, peer) === machine.node,
    )
  );
}
