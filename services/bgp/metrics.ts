/** The metrics of BGP routing. */
import type { Phase } from '../../core/events/bgp.ts';
import { possiblyRunningNodes } from '../../core/routing/sessions.ts';
import type { Metric } from '../../core/service.ts';
import { wasExcused } from './conditions/down-zones.ts';
import { sessionsOf } from './conditions/sessions.ts';
import { groupsOf } from './groups/zones.ts';
import type { State } from './state/state.ts';

const phases: readonly Phase[] = ['Pending', 'Configuring', 'Ready', 'Degraded'];

export function bgpMetrics(state: State): readonly Metric[] {
  return [...sessionMetrics(state), ...routingMetrics(state)];
}

function sessionMetrics(state: State): readonly Metric[] {
  const config = state.config;
  const groups = (config && groupsOf(state, config)) ?? [];
  // A silent router may be only hidden, and a dead one is NotReady before an alert would fire.
  const running = possiblyRunningNodes(state);
  return sessionsOf(state, groups, running).flatMap(({ title, sessions, kept }) => {
    const gauge = (name: string, help: string, value: number): Metric => ({
      name,
      help,
      kind: 'gauge',
      value,
      labels: { zone: title },
    });
    const established = sessions.filter((session) => session.state === 'established').length;
    const closing = kept ? sessions.length : 0;
    return [
      gauge('bgp_sessions_desired', 'BGP sessions that should be established.', sessions.length),
      ...(state.isServed('bgpsessionstates')
        ? [gauge('bgp_sessions_established', 'BGP sessions that are established.', established)]
        : []),
      gauge('bgp_sessions_closing', 'BGP sessions of nodes no longer selected.', closing),
      gauge(
        'bgp_zone_excused',
        '1 while a zone may lack sessions: its routers are drained, booting or in their turn.',
        Number(wasExcused(state, title)),
      ),
    ];
  });
}

function routingMetrics(state: State): readonly Metric[] {
  const decided = [...state.routingsDecided.values()];
  const byPhase = phases.map(
    (phase): Metric => ({
      name: 'bgp_routings',
      help: 'Routings of both APIs, by phase.',
      kind: 'gauge',
      value: decided.filter((one) => one.phase === phase).length,
      labels: { phase },
    }),
  );
  const value = decided.filter(({ ownsNetwork }) => ownsNetwork).length;
  const help = 'Networks that belong to a routing.';
  return [...byPhase, { name: 'bgp_owned_networks', help, kind: 'gauge', value }];
}
