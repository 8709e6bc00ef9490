/** Reads the settings of the services and of the simulated cluster. */
import { graceOfCount, oldProbeCount } from '../../adapters/old-names.ts';
import { compile, parseSelector } from '../../core/selector.ts';
import { type Settings, usualSettings } from '../../simulation/services.ts';
import type { Place } from './place.ts';
import type { Script } from './script.ts';

type Read = Pick<Script, 'settings' | 'statusSubresource' | 'startMs' | 'platform'>;

const keys = [
  'probes',
  'port',
  'deadline',
  'interval',
  'grace',
  'recoveries',
  'noHostSubnetNodes',
  'drainOn',
  'statusSubresource',
  'start',
  'platform',
];

/** `settings: {probes: tcp, interval: 5s, grace: 10s, …}`; the rest has its defaults. */
export function readSettings(document: Place | undefined): Read {
  const usual: Read = {
    settings: usualSettings,
    statusSubresource: false,
    startMs: undefined,
    platform: '',
  };
  if (document === undefined) return usual;
  document.known('the document of settings', ['settings']);
  const given = document.get('settings');
  const old = oldProbeCount.key;
  const all = given
    .known('settings', given.has(old) ? [...keys, old] : keys)
    .filter(([key]) => key !== old)
    .reduce((read, [key, place]) => ({ ...read, ...setting(read.settings, key, place) }), usual);
  if (!given.has(old) || given.has('grace')) return all;
  const { intervalMs, deadlineMs } = all.settings;
  const graceMs = graceOfCount(given.get(old).count(old), intervalMs, deadlineMs);
  // Such a file knows only the probe of the agent: `reachable: false` is no dead node there.
  return { ...all, settings: { ...all.settings, graceMs, hostPort: 0 } };
}

function setting(settings: Settings, key: string, place: Place): Partial<Read> {
  switch (key) {
    case 'statusSubresource':
      return { statusSubresource: place.flag(key) };
    case 'platform':
      return { platform: place.text(key) };
    case 'start':
      return { startMs: timeOf(place) };
    default:
      return { settings: { ...settings, ...serviceSetting(key, place) } };
  }
}

function serviceSetting(key: string, place: Place): Partial<Settings> {
  switch (key) {
    case 'probes':
      return { probing: probingOf(place) };
    case 'deadline':
      return { deadlineMs: place.duration(key) };
    case 'interval':
      return { intervalMs: place.duration(key) };
    case 'grace':
      return { graceMs: place.duration(key) };
    case 'noHostSubnetNodes':
      return { excluded: selectorAt(place) };
    case 'drainOn':
      return { drainOn: place.items().map((item) => item.text('cordon or the key of a taint')) };
    default:
      return { [key]: place.count(key) };
  }
}

function probingOf(place: Place): Settings['probing'] {
  // YAML 1.1 reads a bare `off` as false.
  if (place.value === false || place.value === 'off') return 'off';
  if (place.value === 'tcp' || place.value === 'grpc') return place.value;
  return place.fail('probes must be off, tcp or grpc');
}

function selectorAt(place: Place): Settings['excluded'] {
  const selector = parseSelector(place.text('a selector'));
  return selector === undefined ? place.fail('invalid label selector') : compile(selector);
}

function timeOf(place: Place): number {
  const atMs = Date.parse(place.text('start'));
  return Number.isNaN(atMs)
    ? place.fail('start must be a time, such as 2026-01-05T10:00:00Z')
    : atMs;
}
