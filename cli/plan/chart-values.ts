/** Guesses from the values in an object of Argo CD or Flux whether its chart makes an EgressIP. */
import { isObject, type JsonObject, listOf, property } from '../../core/json.ts';

/** This also finds `egress_ips`, the parameter `egress.ip`, and `ips:` below `egress:`. */
const EGRESS_IP: RegExp = /egress[-_.:{"'\s]*ips?(?![a-z])|egressip/i;

/** The chart of OVN-Kubernetes has these settings, and makes no EgressIP. */
const OVN_SETTINGS: RegExp = /\b(enableEgressIp|egressIpHealthCheckPort)\b/g;

const namesEgressIP = (text: string): boolean => EGRESS_IP.test(text.replaceAll(OVN_SETTINGS, ''));

export function valuesNameEgressIP(kind: string, object: JsonObject): boolean {
  // Aliases of YAML may repeat a value many times.
  const seen = new Set(inlineValuesOf(kind, object));
  for (const value of seen) {
    if (typeof value === 'string' && namesEgressIP(withoutComments(value))) return true;
    if (isObject(value) && namesOf(value).some(namesEgressIP)) return true;
    if (typeof value === 'object' && value !== null)
      for (const inner of Object.values(value)) seen.add(inner);
  }
  return false;
}

function inlineValuesOf(kind: string, object: unknown): readonly unknown[] {
  const spec = property(object, 'spec');
  if (kind === 'HelmRelease') return [property(spec, 'values')];
  if (kind === 'ApplicationSet') return inlineValuesOf('Application', property(spec, 'template'));
  if (kind !== 'Application') return [];
  const sources = [property(spec, 'source'), ...listOf(property(spec, 'sources'))];
  return sources.flatMap((source) =>
    ['values', 'valuesObject', 'parameters'].map((key) => property(source, 'helm', key)),
  );
}

/** The comments in the values of Sluice's own chart mention EgressIPs. */
const withoutComments = (text: string): string => text.replaceAll(/(^|\s)#.*/g, '');

/** The keys, and the keys of the next level as `egress.ips`. */
const namesOf = (values: JsonObject): readonly string[] =>
  Object.entries(values).flatMap(([key, inner]) => [
    key,
    ...Object.keys(isObject(inner) ? inner : {}).map((next) => `${key}.${next}`),
  ]);
