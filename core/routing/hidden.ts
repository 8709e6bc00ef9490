/**
 * Keeps the passwords of FRR out of the log and out of all output. FRR accepts abbreviations, and
 * quotes mistyped lines in its errors, so only text of a known form is shown.
 */
import type { Event } from '../events/event.ts';
import { canonicalJson, isObject, parseJson } from '../json.ts';

/** It is the same for each value, because a digest would let a reader test guesses. */
export const HIDDEN: string = '(hidden)';

/** Whether a spec of the log lacks something, so that it must not be written to the cluster. */
export const hasHiddenText = (spec: string): boolean =>
  ['password', 'rawConfig'].some((field) => spec.includes(`"${field}":"${HIDDEN}"`));

/** These are the lines of `connectedCheckOff`. */
const ownRawLine = /^ *(router bgp \d+|neighbor [\da-fA-F.:]+ disable-connected-check)?$/;

/** These lines of a running configuration have no place for a secret. */
const routingLines: readonly RegExp[] = [
  /^(!|end|exit|exit-address-family|exit-vrf|bfd|)$/,
  /^(frr version|router bgp|vrf|address-family|network|import vrf|(no )?bgp) /,
  /^(route-map|match|set|on-match|(ip|ipv6) prefix-list \S+ seq) /,
  /^(profile|detect-multiplier|(receive|transmit)-interval) /,
  /^neighbor \S+ (remote-as|interface|port|timers|bfd|update-source|route-map|allowas-in)\b/,
  /^neighbor \S+ (activate|ebgp-multihop|disable-connected-check|graceful-restart)\b/,
];

const shownLine = (line: string): string =>
  routingLines.some((form) => form.test(line.trim())) ? line : HIDDEN;

/** What may be shown of a field of an FRRConfiguration or an FRRNodeState. */
export function shownText(field: string, text: string): string {
  if (text === '') return text;
  switch (field) {
    case 'password':
      return HIDDEN;
    case 'rawConfig':
      return text.split('\n').every((line) => ownRawLine.test(line)) ? text : HIDDEN;
    case 'runningConfig':
      return text.split('\n').map(shownLine).join('\n');
    case 'lastReloadResult':
      return text === 'success' ? text : HIDDEN;
    case 'lastConversionResult':
      return withoutPasswordCommands(text);
    default:
      return text;
  }
}

/** This is a precaution for messages that are not known to quote the configuration. */
export const withoutPasswordCommands = (text: string): string =>
  text.replace(/\b(neighbor +\S+ +password) .*/g, `$1 ${HIDDEN}`);

/** Returns the spec of an FRRConfiguration as the log may have it. */
export function withoutPasswords(value: unknown, field: string = ''): unknown {
  if (typeof value === 'string') return shownText(field, value);
  if (Array.isArray(value)) return value.map((item) => withoutPasswords(item));
  if (!isObject(value) || field === 'nodeSelector') return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [key, withoutPasswords(inner, key)]),
  );
}

/** Until 0.7.0, these events had the raw configuration of any FRRConfiguration. */
export function withoutRawText(event: Event): Event {
  switch (event.kind) {
    case 'ObjectObserved':
      return { ...event, observed: { ...event.observed, spec: shownSpec(event.observed.spec) } };
    case 'ObjectDecided':
      return { ...event, spec: shownSpec(event.spec) };
    case 'ObjectPublished':
      return { ...event, accepted: shownSpec(event.accepted) };
    default:
      return event;
  }
}

function shownSpec(text: string): string {
  const spec = text.includes('"raw":{') ? parseJson(text) : undefined;
  return spec === undefined ? text : canonicalJson(withoutPasswords(spec));
}
