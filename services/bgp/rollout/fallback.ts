/**
 * A stopped router steps in with its old settings when the other routers are down or drained. It
 * keeps them when those return, because the new settings would only fail again.
 */
import { editOf } from '../../../core/rollout.ts';
import { type FrrNeighbor, parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { coverOf } from './cover.ts';
import type { Draft } from './draft.ts';
import { owedNeighbors } from './neighbors.ts';
import { foreignObstacle, obstacleOf, replacesPeers } from './obstacles.ts';
import { inFallback, type Progress } from './progress.ts';
import type { Scene } from './scene.ts';
import { type Target, targetsOf } from './targets.ts';
import { leave, type Outdated } from './turns.ts';

/** Begins and ends the fallbacks that are due, and updates the progress of their nodes. */
export function reviewFallbacks(
  scene: Scene,
  all: readonly Target[],
  progress: Map<string, Progress>,
): void {
  for (const node of scene.nodesInTurn) {
    const router = { node, objects: scene.originsOf(node), targets: targetsOf(all, node) };
    // A partner that is deleted counts as down. An only router waits for its neighbors instead.
    const partner = `partner/${node}`;
    const hadPartner = scene.times.has(partner) || scene.partnersOf(node).length > 0;
    if (hadPartner) scene.times.note(partner);
    if (isRetryDue(scene, router)) {
      leave(scene, router);
      progress.set(node, { state: 'Changing' });
      continue;
    }
    const isStopped = progress.get(node)?.lacks !== undefined;
    if (!isStopped || !hadPartner || !isNeeded(scene, router) || !canFallBack(scene, router))
      continue;
    fallBack(scene, router);
    progress.set(node, inFallback);
  }
}

const lostNeighbors = (scene: Scene, { node, objects }: Outdated): readonly string[] =>
  owedNeighbors(scene, node, objects).filter((peer) => !scene.reaches(node, peer));

/** Whether the cluster, or a neighbor that the node has lost, has no other router in service. */
function isNeeded(scene: Scene, router: Outdated): boolean {
  const { node } = router;
  const isUp = (other: string): boolean =>
    scene.ready.has(other) && !scene.state.drained.has(other);
  // A router that was added with the same mistake is no help.
  const hasOtherSettings = (other: string): boolean =>
    !scene.objectsOf(node).some(({ nodes }) => nodes.has(other));
  const serves = (other: string, hasSession: boolean): boolean =>
    isUp(other) && (hasSession || hasOtherSettings(other));
  if (!scene.partnersOf(node).some((other) => serves(other, scene.pathsOf(other).length > 0)))
    return true;
  return lostNeighbors(scene, router).some((peer) => {
    const others = scene.partnersOf(node, scene.objectsWith(peer));
    return others.length > 0 && !others.some((other) => serves(other, scene.reaches(other, peer)));
  });
}

const neighborsIn = (objects: readonly Draft[]): readonly FrrNeighbor[] =>
  objects.flatMap(({ spec }) => parseFrrSpec(spec).neighbors);

/** The old settings must still have their peers in a cloud, and end no session that works. */
function canFallBack(scene: Scene, router: Outdated): boolean {
  const { node, objects } = router;
  const present = scene.objectsOf(node);
  const hasOldSettings = objects.some((old) => present.some((draft) => draft.conflictsWith(old)));
  if (!hasOldSettings || replacesPeers(scene, router)) return false;
  if (objects.some(({ spec }) => scene.foreign.refuses(node, spec))) return false;
  const old = new Map(neighborsIn(objects).map(({ peer, settings }) => [peer, settings]));
  return neighborsIn(present)
    .filter(({ peer }) => scene.reaches(node, peer))
    .every(({ peer, settings }) => old.get(peer) === settings);
}

function fallBack(scene: Scene, { node, objects }: Outdated): void {
  const tried = scene
    .objectsOf(node)
    .filter((one) => objects.some((old) => old.conflictsWith(one)));
  leave(scene, { node, objects: tried });
  const host = scene.hostOf(node);
  for (const { turns } of objects) {
    const turn = turns.get(host);
    if (turn !== undefined) turns.set(host, { ...turn, role: 'fallback' });
  }
}

/**
 * A neighbor that refuses the old settings may expect the new ones by now. The node tries those
 * once for each such loss, so that it comes to rest if neither work.
 */
function isRetryDue(scene: Scene, router: Outdated): boolean {
  const { node, objects } = router;
  const { times, config } = scene;
  const retried = `retried/${node}/${editOf(config)}`;
  const isBack =
    scene.isInFallback(node) && objects.every(({ observedNodes }) => observedNodes.has(node));
  const isReported = isBack && scene.ready.has(node) && !scene.isRecent(node);
  const hasSession = scene.pathsOf(node).length > 0;
  if (isReported && hasSession && lostNeighbors(scene, router).length === 0) return false;
  if (times.has(retried)) times.note(retried);
  if (!isReported || foreignObstacle(scene, router) || obstacleOf(scene, router)) return false;
  if (hasSession && coverOf(scene, node) !== 'confirmed') return false;
  if (times.has(retried) && isNeeded(scene, router)) return false;
  times.note(retried);
  return true;
}
