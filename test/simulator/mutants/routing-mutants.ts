/** Known bugs of routing by BGP, of the seed's weak points and of our own. */
import { type Mutant, patch } from './mutant.ts';

/** The publisher checks this, too, so the patch changes both. */
const heedless = patch(
  'services/publisher/targets/bgp-status/step.ts',
  ' && !objects.hasLeftovers(resource.title)',
  '',
);

export const routingMutants: readonly Mutant[] = [
  {
    name: 'a rollout takes the report of an old session for a new one',
    from: 'Sluice: beside the real frr-k8s',
    world: 'rollouts',
    needs: 'mistyped edit',
    patches: [
      patch('services/bgp/state/standing.ts', 'isSettled: readMs >= loadedMs', 'isSettled: true'),
      patch('services/bgp/rollout/progress.ts', 'isFirst && upMs <', 'false && upMs <'),
      patch('services/bgp/rollout/cover.ts', 'copiedMs + MAX_RELOAD_MS', 'copiedMs'),
      // The wait for the end of the old sessions prevents this, too.
      patch('services/bgp/rollout/closure.ts', 'if (hasMovedOn ||', 'if (true ||'),
    ],
  },
  {
    name: 'a rollout lets an undo wait for the reports on the mistake',
    from: 'Sluice: beside the real frr-k8s',
    world: 'rollouts',
    needs: 'edit undone',
    patches: [
      patch(
        'services/bgp/rollout/turns.ts',
        'const obstacle = obstacleOf(scene, router);',
        "const obstacle = scene.isRecent(node) ? { state: 'Queued' } : obstacleOf(scene, router);",
      ),
    ],
  },
  {
    name: 'a rollout changes all routers of a peer group together',
    from: 'Sluice 0.6.0',
    world: 'rollouts',
    patches: [patch('services/bgp/rollout/turns.ts', 'this.#waitOf(router)', 'undefined')],
  },
  {
    name: 'aws-sync deletes peers whose sessions FRR still needs',
    seed: 5_000_040,
    from: 'Sluice 0.5.0',
    world: 'rollouts',
    patches: [patch('services/aws-sync/plan/deletion-check.ts', "purpose !== 'unwanted'", 'true')],
  },
  {
    name: 'the quota takes the peers of working routers',
    seed: 5_000_256,
    from: 'Sluice 0.5.0',
    world: 'rollouts',
    needs: 'other cluster grows',
    patches: [
      patch('services/aws-sync/plan/desired-peers.ts', 'Math.max(peered.size,', 'Math.max(0,'),
      // The check of each deletion prevents this, too.
      patch('services/aws-sync/plan/deletion-check.ts', "purpose !== 'unwanted'", 'true'),
    ],
  },
  {
    name: 'a routing is Ready as long as any session exists',
    seed: 5_000_003,
    from: 'Sluice 0.5.0',
    world: 'rollouts',
    needs: 'sessions cut',
    patches: [
      patch(
        'services/bgp/conditions/paths.ts',
        '(hasSessions && coverage.expected.length === 0)',
        'hasSessions',
      ),
    ],
  },
  {
    name: 'a new hold time is written to sessions that stay open',
    from: 'Sluice: beside the real FRR',
    world: 'rollouts',
    needs: 'correct edit',
    patches: [patch('services/bgp/rollout/closure.ts', 'if (hasMovedOn ||', 'if (true ||')],
  },
  {
    name: 'a drain withdraws the last router',
    from: 'rule B6',
    world: 'rollouts',
    needs: 'router drained',
    patches: [
      patch(
        'services/bgp/routers/router-drain.ts',
        '.filter((node) => verdicts.get(node)?.isSafe)',
        '',
      ),
    ],
  },
  {
    name: 'a CUDNBgpRouting writes the network that belongs to another',
    from: 'rule B7',
    world: 'routed',
    patches: [
      patch(
        'services/bgp/conditions/routing.ts',
        'if (owner !== undefined && idOf(owner) !== idOf(routing))',
        'if (routing.name === "")',
      ),
    ],
  },
  {
    name: 'the finalizer is removed before the network is deleted',
    from: 'rule B13',
    world: 'routed',
    seed: 5,
    patches: [
      patch(
        'services/bgp/conditions/routing.ts',
        'cudnDeletion(ours)], finalizer: true, desired',
        'cudnDeletion(ours)], finalizer: false, desired',
      ),
      heedless,
    ],
  },
  {
    name: 'shared objects outlive the last CUDNBgpRouting that needs them',
    from: 'rule B10',
    world: 'routed',
    patches: [
      patch(
        'services/bgp/networks/route-advertisements.ts',
        'return exists ? absent(',
        'return exists && hasLiveRouting ? absent(',
      ),
    ],
  },
  {
    name: 'the CUDNBgpConfig is deleted before its FRRConfigurations',
    from: 'rule B13',
    world: 'routed',
    seed: 5,
    needs: 'routing taken down',
    patches: [
      patch(
        'services/bgp/conditions/routing.ts',
        'if (remaining.length > 0) {',
        'if (remaining.length < 0) {',
      ),
      heedless,
    ],
  },
  {
    name: 'the CUDNBgpConfig is deleted before its Route Server peers',
    from: 'rule B13',
    world: 'aws',
    seed: 42,
    needs: 'routing taken down',
    patches: [
      patch(
        'services/bgp/conditions/routing.ts',
        'if (isReleased) return undefined;',
        'if (true) return undefined;',
      ),
      patch(
        'services/publisher/targets/bgp-status/step.ts',
        'return currentAws === undefined ? observed?.aws !== true : currentAws.released;',
        'return currentAws === undefined || observed?.aws !== undefined;',
      ),
    ],
  },
  {
    name: 'a create request without an answer is sent again',
    from: 'rule A4',
    world: 'aws',
    seed: 95,
    needs: 'AWS reply lost after the change',
    patches: [
      patch(
        'services/aws-sync/plan/change-history.ts',
        'return region.peers.listedMs >= seenMs ? retryAtMs(state, entry) : Infinity;',
        "return entry.result === 'unknown' || region.peers.listedMs >= seenMs ? 0 : Infinity;",
      ),
    ],
  },
  {
    name: 'an outdated list of peers is trusted',
    from: 'rule A4',
    world: 'aws',
    patches: [patch('services/aws-sync/actions.ts', 'lagMs: 30_000', 'lagMs: 0')],
  },
  {
    name: 'a Route Server peer that is no longer needed is not deleted',
    from: 'rule A5',
    world: 'aws',
    patches: [
      patch(
        'services/aws-sync/plan/delete-peers.ts',
        'if (dueMs > state.nowMs) {',
        'if (dueMs > 0) {',
      ),
    ],
  },
  {
    name: 'a peer that was created and deleted between two lists is assumed to exist',
    from: 'Sluice: seed 87 of the simulation',
    world: 'routed',
    needs: 'every routing deleted',
    seed: 21,
    patches: [
      patch(
        'services/publisher/targets/bgp-object/step.ts',
        'observed.uid === deletedUid && observedUid',
        'observed.uid === "" && observedUid',
      ),
      patch(
        'services/publisher/reconcile/engine.ts',
        '  if (hasLearned && !target.isObserved) expectFact(state, target, done.atMs);\n',
        '',
      ),
      patch(
        'services/watcher/objects/cache.ts',
        'if (this.kind.written === true && known',
        'if (this.listed === undefined && known',
      ),
    ],
  },
];
