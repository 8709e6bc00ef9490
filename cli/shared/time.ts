/** Durations in the style of kubectl (`12s`, `4m`, `3d`, `1h30m`) and points in time. */
import { MAX_SKEW_MS } from '../../core/clock-skew.ts';
import { parseDuration } from '../../core/kube-object.ts';
import { exit, Failure } from './failure.ts';

/** The clocks of components may differ by this much. */
export const SKEW_MS: number = MAX_SKEW_MS;

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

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

/**
 * A duration before `nowMs`, a time of day as the commands print it (`07:03:31`, today or
 * yesterday), or what `parseTime` takes, in milliseconds since 1970. Undefined for anything else.
 */
export function parseSince(text: string, nowMs: number): number | undefined {
  if (/^\d{1,2}:\d{2}/.test(text)) {
    const atMs = parseTime(`${new Date(nowMs + day).toISOString().slice(0, 10)} ${text}`);
    return atMs && atMs - Math.ceil((atMs - nowMs - SKEW_MS) / day) * day;
  }
  // Flow logs have seconds since 1970, and log systems have up to nanoseconds.
  const [, seconds, fraction = ''] = /^@?(\d{10})(\.\d{1,9}|(?:\d{3}){1,3})?$/.exec(text) ?? [];
  const milliseconds = fraction.replace('.', '').padEnd(3, '0').slice(0, 3);
  if (seconds !== undefined) return Number(seconds + milliseconds);
  // A line of a Kubernetes log starts with `I1129 10:14:00.123456`.
  const [, month, date, time] = /^[IWEF](\d\d)(\d\d) (.*)$/.exec(text) ?? [];
  if (time !== undefined) {
    const year = new Date(nowMs).getUTCFullYear();
    const times = [year, year - 1].map((one) => parseTime(`${one}-${month}-${date} ${time}`));
    return times.find((atMs) => atMs !== undefined && atMs <= nowMs + day);
  }
  const durationMs = parseDuration(text);
  return durationMs === undefined ? parseTime(text) : Math.max(0, nowMs - durationMs);
}

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const zoneForm = / ?(?:Z|UTC|GMT|([+-]\d\d):?(\d\d)(?: [-+\w]+)?)/.source;
const clockForm = /(\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?/.source;
const timeForm = new RegExp(`^(\\d{4}-\\d\\d-\\d\\d)(?:[T ]${clockForm}(?:${zoneForm})?)?$`, 'i');

/**
 * A date or a time in milliseconds since 1970; without a zone, UTC. It takes RFC 3339 and what Go,
 * `kubectl describe` and Helm print, but no day that does not exist.
 */
export function parseTime(given: string): number | undefined {
  const dateOf = (year: string, month: string, date: string): string =>
    `${year}-${String(months.indexOf(month) + 1).padStart(2, '0')}-${date.padStart(2, '0')}`;
  const text = given
    .trim()
    .replace(/^(\d{4})\/(\d\d)\/(\d\d)/, '$1-$2-$3')
    .replace(/ m=[+-][\d.]+$/, '')
    .replace(/^\w{3}, (\d\d?) (\w{3}) (\d{4})/, (_, date, month, year) => dateOf(year, month, date))
    .replace(
      /^\w{3} (\w{3}) +(\d\d?) (.+) (\d{4})$/,
      (_, month, date, time, year) => `${dateOf(year, month, date)} ${time}`,
    );
  const [, date, hours = '0', minutes = '00', seconds = '00', part = '', ...zone] =
    timeForm.exec(text) ?? [];
  const local = `${date}T${hours.padStart(2, '0')}:${minutes}:${seconds}`;
  const ms = Date.parse(`${local}${part}${zone[0] ?? '+00'}:${zone[1] ?? '00'}`);
  if (date === undefined || Number.isNaN(ms)) return undefined;
  return new Date(`${date}T00:00:00Z`).toISOString().startsWith(date) ? ms : undefined;
}

/** The same in the query of a URL, where the plus of `+02:00` arrives as a blank. */
export const parseQueryTime = (text: string): number | undefined =>
  parseTime(text.replace(/(?<=:\d\d(?:\.\d+)?) (?=\d\d:?\d\d$)/, '+'));

/** The option `--since` or `--at`; undefined where it is not given. Throws Failure 64. */
export function sinceOf(text: unknown, nowMs: number, option = '--since'): number | undefined {
  if (typeof text !== 'string') return undefined;
  const sinceMs = parseSince(text.trim(), nowMs);
  if (sinceMs === undefined) {
    const forms = '90s, 1h30m, 2d, 10:14, 2026-11-29 or 2026-11-29T10:14:00Z';
    throw new Failure(exit.usage, `invalid time "${text}" for ${option}. Use ${forms}`);
  }
  if (sinceMs <= nowMs + SKEW_MS) return sinceMs;
  const now = `${new Date(nowMs).toISOString().slice(0, 19)}Z`;
  throw new Failure(
    exit.usage,
    `${option} ${text} is in the future: it is ${now} now`,
    'Times are UTC unless they have a zone, such as +02:00',
  );
}

/** The option `--until`. A period that reaches the present has no end, which is Infinity. */
export function untilOf(text: unknown, nowMs: number): number | undefined {
  if (typeof text !== 'string') return undefined;
  const isOpen = text.trim() === 'now' || (parseSince(text.trim(), nowMs) ?? 0) >= nowMs;
  return isOpen ? Infinity : sinceOf(text, nowMs, '--until');
}

/** An option such as `--timeout 90s`. Throws Failure 64. */
export function durationOf(option: string, text: unknown): number {
  const durationMs = parseDuration(String(text));
  if (durationMs !== undefined) return durationMs;
  throw new Failure(exit.usage, `invalid ${option} ${String(text)}; use a form like 90s or 1h30m`);
}
