/**
 * frr-k8s neither compares nor merges `enableGracefulRestart`. Each reload takes it from any object
 * of a shared session, and FRR resets the session when it changes.
 */
import { configTopic } from '../../core/events/apis.ts';
import { count, list } from '../../core/sentences.ts';
import { groupsOf } from '../../services/bgp/groups/zones.ts';
import { ForeignObjects } from '../../services/bgp/rollout/foreign.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

const SHARED_GRACEFUL_RESTART: Kind = {
  reason: 'SharedGracefulRestart',
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'warning')} about BGP routing`,
  showsRemedy: true,
  isPerNode: true,
};

export function gracefulRestartProblems({ bgp: state }: Snapshot): readonly Problem[] {
  const { config } = state;
  if (config === undefined || config.deleting) return [];
  const shared = new ForeignObjects(state)
    .sharedWith(groupsOf(state, config) ?? [])
    .filter(({ neighbor }) => neighbor.hasGracefulRestart);
  if (shared.length === 0) return [];
  const objects = [...new Set(shared.map(({ object }) => object))];
  const peers = [...new Set(shared.map(({ neighbor }) => neighbor.peer))];
  return [
    {
      kind: SHARED_GRACEFUL_RESTART,
      object: `${configTopic(config)}/${config.name}`,
      nodes: [...new Set(shared.flatMap(({ nodes }) => nodes))].toSorted(),
      cause:
        `FRRConfiguration ${list(objects)} has enableGracefulRestart for ${list(peers)}, ` +
        'so FRR resets the sessions that Sluice shares with it at random',
      remedy:
        'switch that off for one neighbor after the other, which restarts its sessions ' +
        '(docs/guide/existing-bgp.md#graceful-restart)',
    },
  ];
}
