/** How long the neighbors keep sending to a dead router node, by the settings that FRR has now. */
import { settings } from '../core/events/apis.ts';
import { traitsOf } from '../core/events/clouds.ts';
import { parseFrrSpec } from '../core/routing/frr-spec.ts';
import { ownFrrConfigurations } from '../core/routing/ownership.ts';
import { list } from '../core/sentences.ts';
import { type Finding, ok } from './check.ts';
import type { Snapshot } from './snapshot.ts';

/** A longer hold time gets a warning. Sluice itself chooses this one on Azure. */
const MAX_FINE_SECONDS = 30;

export function livenessFindings({ bgp: state }: Snapshot): readonly Finding[] {
  const check = 'loss of a router';
  const { config } = state;
  const neighbors = ownFrrConfigurations(state).flatMap(({ spec }) => parseFrrSpec(spec).neighbors);
  if (config === undefined || neighbors.length === 0) return [];
  const bfdDown = new Set(
    [...state.sessions.values()]
      .filter(({ bgpStatus, bfdStatus }) => bgpStatus === 'Established' && bfdStatus === 'Down')
      .map(({ peer }) => peer),
  );
  const slow = neighbors.filter(({ peer, hasBfd }) => !hasBfd || bfdDown.has(peer));
  if (slow.length === 0) return [ok(check, 'with BFD, its routes are gone in about a second')];
  const seconds = Math.max(...slow.map(({ holdSeconds }) => holdSeconds));
  const cost =
    `a dead router node loses its share of the traffic for up to ${seconds} s, ` +
    'or longer if the neighbor has long-lived graceful restart';
  const hasBfd = config.aws === undefined || traitsOf(config.aws.region).hasBfd;
  const silent = slow.filter((neighbor) => neighbor.hasBfd).map(({ address }) => address);
  if (hasBfd && silent.length > 0) {
    const detail = `BFD with ${list([...new Set(silent)])} is down, so ${cost}`;
    return [{ check, state: 'warning', detail, advice: 'enable BFD there, and allow UDP 3784' }];
  }
  const detail = `without BFD, ${cost}`;
  if (seconds <= MAX_FINE_SECONDS) return [ok(check, detail)];
  const field = config.api ? `the annotation ${settings.holdTime}` : 'spec.bgp.holdTime';
  const bfd = hasBfd ? ', or to 90s beside spec.bgp.livenessDetection: bfd' : '';
  const advice = `set ${field} to 9s${bfd}; that restarts the sessions (docs/guide/bgp.md)`;
  return [{ check, state: 'warning', detail, advice }];
}
