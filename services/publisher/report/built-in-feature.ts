/** Whether the cluster manager has a feature, by default its EgressIP controller. */
import { listOf, property, textOf } from '../../../core/json.ts';

/** Upstream and OpenShift mount the configuration here. */
const USUAL_FILE = '/run/ovnkube-config/ovnkube.conf';

/** A feature by its variable in upstream's script, and by the name of its flag and setting. */
export interface Feature {
  readonly variable: string;
  readonly flag: string;
}

const EGRESS_IP: Feature = { variable: 'OVN_EGRESSIP_ENABLE', flag: 'enable-egress-ip' };

const flagOf = ({ flag }: Feature): RegExp => new RegExp(`--?${flag}(?:=(\\S*))?(?![\\w-])`, 'g');
const settingOf = ({ flag }: Feature): RegExp =>
  new RegExp(`^[ \\t]*${flag}[ \\t]*(?:=([^#;\\n]*))?(?:[#;].*)?\\r?$`, 'gim');

/** The ConfigMap of this name in the namespace of the pod; undefined if it was not read. */
type ConfigMaps = (name: string) => unknown;

/**
 * The feature is on if the variable of upstream's script, the flag or the file says so: a flag that
 * equals its default does not override the file. What cannot be read counts as on.
 */
export function isSwitchedOff(
  pod: unknown,
  configMaps: ConfigMaps,
  feature: Feature = EGRESS_IP,
): boolean {
  const said = listOf(property(pod, 'containers')).flatMap((container) =>
    switchesOf(container, pod, configMaps, feature),
  );
  return said.length > 0 && !said.includes(true);
}

function switchesOf(
  container: unknown,
  pod: unknown,
  configMaps: ConfigMaps,
  feature: Feature,
): readonly boolean[] {
  const words = [property(container, 'command'), property(container, 'args')].flatMap(listOf);
  const command = words.map(textOf).join(' ');
  const variables = listOf(property(container, 'env'))
    .filter((one) => property(one, 'name') === feature.variable)
    .map((one) => property(one, 'valueFrom') !== undefined || property(one, 'value') === 'true');
  const said = [...variables, ...valuesOf(command, flagOf(feature))];
  const [, named] = /--config-file[= ]+["']?([^\s"']+)/.exec(command) ?? [];
  // Another container, such as a proxy, may have a file of its own.
  if (said.length === 0 && (named === undefined || !command.includes('ovnkube'))) return [];
  const volume = volumeOf(named ?? USUAL_FILE, container, pod);
  if (volume === undefined && named === undefined) return said;
  const configMap = configMaps(textOf(property(volume, 'configMap', 'name')));
  if (configMap === undefined) return [true];
  const files = Object.values(property(configMap, 'data') ?? {}).map(textOf);
  return [...said, valuesOf(files.join('\n'), settingOf(feature)).includes(true)];
}

/** Without a value, a flag or a setting is on. */
const valuesOf = (text: string, pattern: RegExp): readonly boolean[] =>
  [...text.matchAll(pattern)].map(([, value = '']) => !/^[\s"']*(false|0|no|off)\b/i.test(value));

function volumeOf(file: string, container: unknown, pod: unknown): unknown {
  const mount = listOf(property(container, 'volumeMounts')).find((one) =>
    `${file}/`.startsWith(textOf(property(one, 'mountPath')).replace(/\/?$/, '/')),
  );
  if (mount === undefined) return undefined;
  const volumes = listOf(property(pod, 'volumes'));
  return volumes.find((one) => property(one, 'name') === property(mount, 'name'));
}
