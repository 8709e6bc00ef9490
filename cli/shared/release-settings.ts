/** The settings of a release's components: what their pods name, and the ConfigMaps behind that. */
import type { Labels } from '../../core/annotations.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { textsOf } from '../../core/kube-object.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { labelOf, type Release } from './release.ts';

export type Get = (path: string) => Promise<KubeAnswer>;

export interface ComponentSettings {
  /** Without the values of Secrets. */
  readonly env: Labels;
  /** The first ConfigMap of the whole environment, if it could be read. */
  readonly configMap: unknown;
  /** A ConfigMap could not be read, so `env` may lack something. */
  readonly unread: KubeAnswer | undefined;
  /** The path of the ConfigMap with the settings of the probes. */
  readonly probesPath: string | undefined;
}

export const configMapPath = ({ namespace }: Release, name: string): string =>
  `/api/v1/namespaces/${namespace}/configmaps/${encodeURIComponent(name)}`;

/** As the kubelet sets them: a later source counts before an earlier one, and `env` before all. */
export async function settingsOf(
  get: Get,
  release: Release,
  component: string,
): Promise<ComponentSettings> {
  const pod = newestPodOf(release, component);
  const [container] = listOf(property(pod, 'spec', 'containers'));
  const env: Record<string, string> = {};
  let configMap: unknown;
  let unread: KubeAnswer | undefined;
  const read = async (reference: unknown): Promise<unknown> => {
    if (reference === undefined) return undefined;
    const answer = await get(configMapPath(release, textOf(property(reference, 'name'))));
    const mayLack = answer.status === 404 && property(reference, 'optional') === true;
    if (answer.status !== 200 && !mayLack) unread ??= answer;
    return answer.status === 200 ? answer.body : undefined;
  };
  for (const source of listOf(property(container, 'envFrom'))) {
    const found = await read(property(source, 'configMapRef'));
    configMap ??= found;
    for (const [key, value] of Object.entries(textsOf(property(found, 'data'))))
      env[textOf(property(source, 'prefix')) + key] = value;
  }
  for (const variable of listOf(property(container, 'env'))) {
    const reference = property(variable, 'valueFrom', 'configMapKeyRef');
    const value =
      reference === undefined
        ? textOf(property(variable, 'value'))
        : property(await read(reference), 'data', textOf(property(reference, 'key')));
    if (value !== undefined) env[textOf(property(variable, 'name'))] = textOf(value);
  }
  const probes = listOf(property(pod, 'spec', 'volumes'))
    .map((volume) => textOf(property(volume, 'configMap', 'name')))
    .find((name) => name.endsWith('-probes'));
  return { env, configMap, unread, probesPath: probes && configMapPath(release, probes) };
}

/** During a rollout, the newest pod has the settings that will stay. */
function newestPodOf({ pods }: Release, component: string): unknown {
  const createdAt = (pod: unknown): string =>
    textOf(property(pod, 'metadata', 'creationTimestamp'));
  return pods
    .filter((pod) => labelOf(pod, 'component') === component)
    .sort((a, b) => Date.parse(createdAt(a)) - Date.parse(createdAt(b)))
    .at(-1);
}
