/** The hold time of BGP: without BFD, a neighbor keeps the routes of a dead node for this long. */
import { parseDuration } from './kube-object.ts';

/** FRR offers this unless it is given another. The lower offer of both sides counts (RFC 4271). */
export const DEFAULT_HOLD_SECONDS: number = 180;
const MIN_HOLD_SECONDS = 3;
const MAX_HOLD_SECONDS = 65_535;

export const HOLD_TIME_RULE: string = 'whole seconds from 3s to 65535s, such as 9s';

/** The result is undefined if the text is no valid hold time. */
export function holdSecondsOf(text: string): number | undefined {
  if (!/^(\d{1,11}h)?(\d{1,11}m)?(\d{1,11}s)?$/.test(text)) return undefined;
  const seconds = (parseDuration(text) ?? 0) / 1_000;
  return seconds >= MIN_HOLD_SECONDS && seconds <= MAX_HOLD_SECONDS ? seconds : undefined;
}

/** The fields of a neighbor in an FRRConfiguration. frr-k8s accepts only both or none. */
export function timersOf(holdSeconds: number): { holdTime?: string; keepaliveTime?: string } {
  if (holdSeconds === DEFAULT_HOLD_SECONDS) return {};
  return {
    holdTime: goDuration(holdSeconds),
    keepaliveTime: goDuration(keepaliveSecondsOf(holdSeconds)),
  };
}

/** A program in Go writes 90 s back as `1m30s`, which must not look like an edit. */
function goDuration(seconds: number): string {
  const hours = seconds >= 3_600 ? `${Math.floor(seconds / 3_600)}h` : '';
  const minutes = seconds >= 60 ? `${Math.floor(seconds / 60) % 60}m` : '';
  return `${hours}${minutes}${seconds % 60}s`;
}

/** Sluice's keepalive time is always a third of its hold time. */
export function keepaliveSecondsOf(holdSeconds: number): number {
  return Math.floor(holdSeconds / 3);
}
