/** Durations in the style of kubectl (`12s`, `4m`, `3d`, `1h30m`) and points in time. */
import { exit, Failure } from './failure.ts';

/** The clocks of components may differ by this much. */
export const SKEW_MS = 60_000;

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

const units: Readonly<Record<string, number>> = { ms: 1, s: second, m: minute, h: hour, d: day };

/** Like `HumanDuration` of apimachinery: two units where one would be too coarse. */
export function age(ms: number): string {
  if (ms < second) return '0s';
  if (ms < 2 * minute) return `${Math.floor(ms / second)}s`;
  if (ms < 10 * minute) return pair(ms, minute, 'm', second, 's');
  if (ms < 3 * hour) return `${Math.floor(ms / minute)}m`;
  if (ms < 8 * hour) return pair(ms, hour, 'h', minute, 'm');
  if (ms < 2 * day) return `${Math.floor(ms / hour)}h`;
  if (ms < 8 * day) return pair(ms, day, 'd', hour, 'h');
  if (ms < 2 * 365 * day) return `${Math.floor(ms / day)}d`;
  return pair(ms, 365 * day, 'y', day, 'd');
}

function pair(ms: number, big: number, bigName: string, small: number, smallName: string): string {
  const rest = Math.floor((ms % big) / small);
  return `${Math.floor(ms / big)}${bigName}${rest === 0 ? '' : `${rest}${smallName}`}`;
}

/** `90s`, `1h30m` or `2d` in milliseconds; undefined for anything else. */
export function parseDuration(text: string): number | undefined {
  if (!/^(\d+(\.\d+)?(ms|[smhd]))+$/.test(text)) return undefined;
  let sum = 0;
  for (const [, number, unit] of text.matchAll(/(\d+(?:\.\d+)?)(ms|[smhd])/g))
    sum += Number(number) * (units[unit ?? ''] ?? 0);
  return sum;
}

/**
 * A duration before `nowMs`, a time of day as the commands print it (`07:03:31`, today or
 * yesterday), or a time in the format of RFC 3339, in milliseconds since 1970. Undefined for
 * anything else.
 */
export function parseSince(text: string, nowMs: number): number | undefined {
  if (/^\d{2}:\d{2}(:\d{2}(\.\d+)?)?$/.test(text)) {
    const atMs = parseSince(`${new Date(nowMs).toISOString().slice(0, 10)}T${text}Z`, nowMs);
    return atMs === undefined || atMs <= nowMs + SKEW_MS ? atMs : atMs - day;
  }
  const durationMs = parseDuration(text);
  return durationMs === undefined ? parseTime(text) : Math.max(0, nowMs - durationMs);
}

/** A date or a time in the format of RFC 3339, in milliseconds since 1970; without a zone, UTC. */
export function parseTime(text: string): number | undefined {
  if (!/^\d{4}-\d{2}-\d{2}([T ]\d{2}:\d{2}(:\d{2}(\.\d+)?)?(Z|[+-]\d{2}:?\d{2})?)?$/.test(text))
    return undefined;
  const zoned = /(Z|[+-]\d{2}:?\d{2})$/.test(text)
    ? text
    : `${text}${text.includes(':') ? 'Z' : ''}`;
  const ms = Date.parse(zoned.replace(' ', 'T'));
  return Number.isNaN(ms) ? undefined : ms;
}

/** The option `--since` or `--at`; undefined where it is not given. Throws Failure 64. */
export function sinceOf(text: unknown, nowMs: number, option = '--since'): number | undefined {
  if (typeof text !== 'string') return undefined;
  const sinceMs = parseSince(text, nowMs);
  if (sinceMs !== undefined) return sinceMs;
  const forms = '90s, 1h30m, 2d, 10:14, 2026-11-29 or 2026-11-29T10:14:00Z';
  throw new Failure(exit.usage, `invalid time "${text}" for ${option}. Use ${forms}`);
}

/** An option such as `--timeout 90s`. Throws Failure 64. */
export function durationOf(option: string, text: unknown): number {
  const durationMs = parseDuration(String(text));
  if (durationMs !== undefined) return durationMs;
  throw new Failure(exit.usage, `invalid ${option} ${String(text)}; use a form like 90s or 1h30m`);
}
