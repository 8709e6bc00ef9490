/** The CRDs of frr-k8s, as released or with a fault of older releases. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseYaml } from '../../../adapters/yaml.ts';
import type { Api, ApiObject } from '../../controlplane/api.ts';
import { eventually } from '../../controlplane/wait.ts';
import { FRR_NAMESPACE, frrNamespace } from '../../emulators/frrk8s/objects.ts';

/**
 * With `int32`, the AS numbers have that format and a maximum beyond it, as in older releases. API
 * servers from 1.36 on then refuse every object that has one (frr-k8s #433, mended in 0.0.25).
 */
export type FrrCrdShape = 'released' | 'int32';

const served = '/apis/frrk8s.metallb.io/v1beta1';

const PLURALS: readonly string[] = [
  'frrconfigurations',
  'bgpsessionstates',
  'frrnodestates',
  'frrk8sconfigurations',
];

/** The kinds of frr-k8s, from the folder of its source. */
export function frrCrds(source: string, shape: FrrCrdShape): ApiObject[] {
  const folder = join(source, 'config', 'crd', 'bases');
  const files = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
  const crds = files.map((file) => parseYaml(readFileSync(join(folder, file), 'utf8')));
  return (shape === 'int32' ? crds.map(narrowed) : crds) as ApiObject[];
}

/** A copy in which each integer with a maximum has the format int32. */
function narrowed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(narrowed);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, narrowed(inner)]);
  const copy: Record<string, unknown> = Object.fromEntries(entries);
  if (typeof copy['maximum'] === 'number' && copy['format'] === 'int64') copy['format'] = 'int32';
  return copy;
}

/**
 * Applies them, and the namespace that they live in; resolves when FRRConfigurations are served.
 */
export async function applyFrrCrds(
  api: Api,
  source: string,
  shape: FrrCrdShape,
  namespace: string = FRR_NAMESPACE,
): Promise<void> {
  for (const crd of frrCrds(source, shape)) await api.apply(crd);
  await api.apply({ ...frrNamespace, metadata: { name: namespace } });
  for (const plural of PLURALS)
    await eventually(`${plural} are served`, async () => {
      return (await api.call('GET', `${served}/${plural}`)).status === 200;
    });
}
