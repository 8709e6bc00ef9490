/** Gives the lookup of sessions what a log or a dump knows. */
import { SessionLookup } from '../../../core/routing/sessions.ts';
import { frrPodOf, sessionOf } from '../../../services/watcher/objects/project-bgp.ts';
import type { Snapshot } from '../../snapshot.ts';

export function sessionsIn(snapshot: Snapshot): SessionLookup {
  const { bgp: state } = snapshot;
  if (snapshot.knows('components')) return new SessionLookup(state);
  const reports = snapshot.rawObjects('bgpsessionstates')?.map(sessionOf);
  const pods = (snapshot.rawObjects('pods') ?? []).flatMap((pod) => frrPodOf(pod) ?? []);
  const withReadyPod = pods.filter(({ ready }) => ready).map(({ node }) => node);
  // A dump without pods does not show that FRR is dead.
  const nodes = new Set(pods.length === 0 ? state.nodes.keys() : withReadyPod);
  return new SessionLookup(state, {
    reports: reports ?? [],
    areReported: reports !== undefined,
    running: nodes.difference(state.notReady),
  });
}
