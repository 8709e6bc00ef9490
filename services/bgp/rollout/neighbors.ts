/** Neighbors need not exchange routes, so a rollout judges each of them by its own sessions. */
import { hasOwnTables } from '../../../core/rollout.ts';
import { hadNeighbor } from '../../../core/routing/turn-labels.ts';
import type { Draft } from './draft.ts';
import { peersIn, type Scene } from './scene.ts';
import { outdatedObjects, type Target } from './targets.ts';

const readyPartners = (scene: Scene, node: string, peer: string): readonly string[] =>
  scene.partnersOf(node, scene.objectsWith(peer)).filter((other) => scene.ready.has(other));

/** Whether the router has a session with the peer, or frr-k8s may yet report one. */
const mayReach = (scene: Scene, node: string, peer: string): boolean =>
  scene.reaches(node, peer) || scene.isRecent(node);

/** Returns the node's neighbors that have a second working router, and so must keep a route. */
export function sharedNeighbors(scene: Scene, node: string): readonly string[] {
  if (!hasOwnTables(scene.config)) return [];
  const own = scene.pathsOf(node);
  const isWithdrawn = own.length > 0 && own.every((path) => path.isDrained && !path.prefixes.size);
  if (isWithdrawn) return [];
  const works = (other: string, peer: string): boolean => {
    const turn = scene.turnOf(other);
    if (turn !== undefined && hadNeighbor(turn, peer)) return true;
    if (!scene.reaches(node, peer)) return scene.reaches(other, peer);
    return mayReach(scene, other, peer) || scene.awaitsAnswer(other, peer);
  };
  return [...peersIn(scene.objectsOf(node))]
    .filter((peer) => mayReach(scene, node, peer))
    .filter((peer) => readyPartners(scene, node, peer).some((other) => works(other, peer)));
}

/** Of the peers that stay beside a removed one, returns those that may be meant to replace it. */
export const replacements = ({ state }: Scene, peers: ReadonlySet<string>): readonly string[] =>
  [...peers].filter((peer) => !state.reports.hasGoneDown(peer));

/** Returns the neighbors in these objects that the turn of the node must bring back. */
export function owedNeighbors(
  scene: Scene,
  node: string,
  objects: readonly Draft[],
): readonly string[] {
  const turn = scene.turnOf(node);
  if (turn === undefined || !hasOwnTables(scene.config)) return [];
  const peers = peersIn(objects);
  const had = [...peers].filter((peer) => hadNeighbor(turn, peer));
  // Where the label has no list, the other routers show which neighbors work.
  if (turn.neighbors === undefined)
    return had.filter((peer) => readyPartners(scene, node, peer).length > 0);
  const former = peersIn(scene.originsOf(node));
  const hasLostOne = [...former.difference(peers)].some((peer) => hadNeighbor(turn, peer));
  return hasLostOne ? [...had, ...peers.difference(former)] : had;
}

/** Whether the edit has not reached the router, which therefore cannot have its mistake. */
export const isUnchanged = (scene: Scene, targets: readonly Target[], node: string): boolean =>
  outdatedObjects(scene, targets, node).length > 0;

/** Whether other routers have this neighbor too, and none of them reaches it. */
export function isDownForAll(
  scene: Scene,
  targets: readonly Target[],
  node: string,
  peer: string,
): boolean {
  const others = readyPartners(scene, node, peer).filter((one) => scene.turnOf(one) === undefined);
  if (others.some((other) => mayReach(scene, other, peer))) return false;
  // A router with the same new settings may lack the neighbor for the same mistake.
  return others.some((other) => isUnchanged(scene, targets, other) || scene.hasOldSettings(node));
}
