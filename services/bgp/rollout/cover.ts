/** Whether the other routers carry the networks while one is without its sessions. */
import { MAX_RELOAD_MS } from '../../../core/rollout.ts';
import { covers, coversAt, type Path, stayingPaths } from '../../../core/routing/paths.ts';
import { sharedNeighbors } from './neighbors.ts';
import { familiesOf, type Scene } from './scene.ts';

/**
 * `reported`: others have the paths, but their reports or routes may be too new. `expected`: they
 * may get them without help.
 */
export type Cover = 'confirmed' | 'reported' | 'expected' | 'none';

/** Returns the paths of Ready nodes that neither this cycle nor aws-sync is ending. */
export const workingPaths = (scene: Scene): readonly Path[] =>
  scene.paths.filter(
    ({ node, source, isWithdrawn }) =>
      scene.ready.has(node) &&
      !isWithdrawn &&
      scene.draftNamed(source)?.nodes.has(node) === true &&
      scene.replacementOf(node)?.state !== 'changing',
  );

/** The neighbor has the routes of a confirmed path, even after a slow reload. */
export const isConfirmed = ({ state }: Scene, path: Path): boolean =>
  state.hasReached(Math.max(path.confirmedMs, path.trustedMs, path.copiedMs + MAX_RELOAD_MS));

/** Returns the address families in which another node has a neighbor. */
function familiesBeside(scene: Scene, node: string): ReadonlySet<number> {
  const host = scene.hostOf(node);
  const shared = scene.drafts.filter(
    ({ nodes, turns }) => nodes.size > +nodes.has(node) || turns.size > +turns.has(host),
  );
  return familiesOf(shared);
}

/** The paths that may give cover. They hold until a step changes a draft. */
interface Candidates {
  readonly all: readonly Path[];
  /** Their routers are not in a turn. */
  readonly atRest: readonly Path[];
}

export function coverCandidates(scene: Scene): Candidates {
  // A consent lets the edit pass routers that have not loaded it.
  const counts = (path: Path): boolean => !path.mayLackSettings || scene.consent !== 'none';
  const all = stayingPaths(workingPaths(scene)).filter(counts);
  return { all, atRest: all.filter(({ node }) => scene.turnOf(node) === undefined) };
}

export function coverOf(
  scene: Scene,
  node: string,
  candidates: Candidates = coverCandidates(scene),
): Cover {
  const shared = familiesBeside(scene, node);
  const own = scene.pathsOf(node);
  const needed = own.filter(({ family, prefixes }) => prefixes.size > 0 || shared.has(family));
  // Its own reports and copies may be late, so the others also need what it is about to have.
  const awaited = scene.isRecent(node) ? [...familiesOf(scene.objectsOf(node))] : [];
  const neighbors = sharedNeighbors(scene, node);
  const suffices = (paths: readonly Path[]): boolean =>
    paths.length > 0 &&
    covers(paths, needed) &&
    neighbors.every((peer) => coversAt(peer, paths, own)) &&
    awaited.every((one) => !shared.has(one) || paths.some(({ family }) => family === one));
  // Routers that all load nothing must not wait for each other, because the edit may repair them.
  const isFailing = scene.state.frrFailures.has(node);
  const isOther = (path: Path): boolean => path.node !== node && (isFailing || !path.mayLackRoutes);
  // Two stopped routers that each have a neighbor left must not wait for each other in an undo.
  const mayBeInTurn = scene.turnOf(node) !== undefined && scene.config.aws === undefined;
  const usable = mayBeInTurn ? candidates.all : candidates.atRest;
  if (suffices(usable.filter((path) => isOther(path) && isConfirmed(scene, path))))
    return 'confirmed';
  if (suffices(candidates.all.filter(isOther))) return 'reported';
  const routers = scene.drafts.flatMap(({ nodes }) => [...nodes]);
  const isExpected = (other: string): boolean =>
    scene.isRecent(other) ||
    scene.mayRouteUnheard(other) ||
    neighbors.some((peer) => scene.awaitsAnswer(other, peer));
  return routers.some(isExpected) ? 'expected' : 'none';
}

/** Whether no other node has a path left in one of these families. A drained one would step in. */
export function hasLostCover(scene: Scene, node: string, families: readonly number[]): boolean {
  const others = workingPaths(scene).filter((path) => path.node !== node);
  const shared = familiesBeside(scene, node);
  const isLost = (family: number): boolean =>
    others.length === 0 || (shared.has(family) && !others.some((path) => path.family === family));
  return families.some(isLost);
}
