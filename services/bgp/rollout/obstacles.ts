/** What would keep a node from working with its new settings, and is known before it leaves. */
import { ADVERTISED, ONLY_FAMILY } from '../../../core/annotations.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import { parseJson, property } from '../../../core/json.ts';
import { labelSelectorOf, pick } from '../../../core/kube-object.ts';
import { waysOut } from '../../../core/rollout.ts';
import { hasHiddenPassword } from '../../../core/routing/managed-object.ts';
import { foreignAdvertisements } from '../../../core/routing/ownership.ts';
import { compile } from '../../../core/selector.ts';
import { frrLabels } from '../state/object.ts';
import { hasSettings } from '../groups/zones.ts';
import type { Draft } from './draft.ts';
import { conflictText, isCertain } from './foreign.ts';
import { adoptedPassword } from './passwords.ts';
import { whyMoveIsHeld } from './moves.ts';
import type { Progress } from './progress.ts';
import type { Scene } from './scene.ts';
import type { Target } from './targets.ts';

interface Router {
  readonly node: string;
  readonly objects: readonly Draft[];
  readonly targets: readonly Target[];
}

/** A peer in a cloud has a fixed ASN, and on AWS a fixed liveness detection. */
export const replacesPeers = ({ config }: Scene, { objects, targets }: Router): boolean =>
  config.aws !== undefined &&
  objects.some((draft) => targets.some(({ group }) => !hasSettings(group, draft)));

/** Undefined = nothing stands in the way. */
export function obstacleOf(scene: Scene, router: Router): Progress | undefined {
  const because =
    inlinePassword(router) ??
    adoptedPassword(scene, router.node, router.targets) ??
    lostAdvertisements(scene, router);
  if (because !== undefined) return { state: 'Blocked', because };
  return pendingTrial(router) ?? obstacleInCloud(scene, router);
}

/** The publisher reports the field that the API server does not store. */
function pendingTrial({ targets }: Router): Progress | undefined {
  const pending = targets
    .flatMap(({ isOnTrial, destination }) => (isOnTrial && destination) || [])
    .find((draft) => draft.observed === undefined || draft.conflictsWith(draft.observed));
  return pending && { state: 'Queued', because: `until ${pending.name} has its settings` };
}

function obstacleInCloud(scene: Scene, router: Router): Progress | undefined {
  const { node } = router;
  // A turn would end the sessions with the old Route Server for good.
  if (router.objects.some(({ peers }) => whyMoveIsHeld(scene, peers))) return { state: 'Held' };
  // An undo must not wait for aws-sync.
  const isFree = scene.turnOf(node) !== undefined || !scene.ready.has(node);
  if (isFree) return undefined;
  if (hasFormerServer(scene, router))
    return { state: 'Queued', because: 'until aws-sync has checked the new Route Server' };
  if (!replacesPeers(scene, router)) return undefined;
  const peers = scene.replacementOf(node);
  const generation = scene.state.neighbors?.replacements?.generation;
  if (peers === undefined || generation !== scene.config.generation)
    return { state: 'Queued', because: 'until aws-sync has checked its peers' };
  if (peers.state !== 'irreplaceable') return undefined;
  return { state: 'Blocked', because: `the peers of ${node} cannot be replaced: ${peers.because}` };
}

/** aws-sync still offers neighbors of a server that the config lacks, so it may yet hold a move. */
function hasFormerServer({ state, config: { aws } }: Scene, { targets }: Router): boolean {
  if (aws === undefined || traitsOf(aws.region).cloud !== 'aws') return false;
  const offered = (state.routeServers.get(aws.region) ?? []).filter(({ endpoints }) =>
    endpoints.some(({ address }) => targets.some(({ peers }) => peers.has(address))),
  );
  return offered.some(({ id }) => !aws.routeServerIDs.includes(id));
}

/** The log lacks the password, so each write of that object would take it from all nodes. */
function inlinePassword({ objects }: Router): string | undefined {
  const found = objects.find(({ spec }) => hasHiddenPassword(spec));
  return found && `${found.name} has a password in its spec; use passwordSecret there`;
}

/** A conflict that is not certain passes with consent, or if the node has it already. */
export function foreignObstacle(
  scene: Scene,
  { node, objects, targets }: Router,
): Progress | undefined {
  const { foreign, config, consent } = scene;
  const present = objects.flatMap(({ spec }) => foreign.conflicts(node, spec)).map(conflictText);
  const conflicts = targets.flatMap(({ spec }) => foreign.conflicts(node, spec));
  const doubts =
    consent === 'none' ? conflicts.filter((one) => !present.includes(conflictText(one))) : [];
  const conflict = conflicts.find(isCertain) ?? doubts[0];
  if (conflict === undefined) return undefined;
  const remedy = scene.remedies.remedyFor(conflict);
  const override = isCertain(conflict) ? '' : `; ${waysOut(config, false)}`;
  return {
    state: 'Blocked',
    because: `${conflictText(conflict)}; ${remedy}${override}`,
    hasConflict: true,
  };
}

/** A temporary object has only the labels of Sluice. */
function lostAdvertisements({ state }: Scene, { objects, targets }: Router): string | undefined {
  if (targets.every(({ nodes }) => nodes.size === 1)) return undefined;
  const other = foreignAdvertisements(state).find(({ spec }) => {
    const selector = compile(
      labelSelectorOf(property(parseJson(spec), 'frrConfigurationSelector')),
    );
    return objects
      .map(({ observed }) => observed?.labels ?? frrLabels)
      .filter((labels) => selector.matches(labels))
      .some((labels) => !selector.matches({ ...frrLabels, ...pick(labels, [ONLY_FAMILY]) }));
  });
  const remedy = `let its frrConfigurationSelector match ${ADVERTISED}: "true"`;
  return other && `RouteAdvertisements ${other.name} would lose its routes meanwhile; ${remedy}`;
}
