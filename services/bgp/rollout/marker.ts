/**
 * What a zone had before its turn. It is a label of the zone's FRRConfiguration until the turn
 * ends, so that a rollout stays stopped after the loss of the log.
 */
import { canonicalJson } from '../../../core/json.ts';
import { hashOf } from '../../../core/names.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { selectorOf } from '../../../core/routing/node-choice.ts';

export interface Marker {
  /** The address families in which it had a session. */
  readonly families: readonly number[];
  /** The `revisionOf` its spec, by which an undo is recognized. */
  readonly revision: string;
}

export function revisionOf(spec: string): string {
  const sessions = Object.fromEntries(
    parseFrrSpec(spec).neighbors.map(({ peer, settings, hasBfd }) => [peer, { settings, hasBfd }]),
  );
  return hashOf(canonicalJson([sessions, selectorOf(spec)])).toString(16);
}

/** Such as `5f3a09c1.IPv4.IPv6`. */
export const markerText = ({ revision, families }: Marker): string =>
  [revision, ...families.map((family) => `IPv${family}`)].join('.');

export function parseMarker(text: string | undefined): Marker | undefined {
  const [revision = '', ...names] = text?.split('.') ?? [];
  if (!/^[\da-f]{1,8}$/.test(revision)) return undefined;
  return { revision, families: [4, 6].filter((family) => names.includes(`IPv${family}`)) };
}
