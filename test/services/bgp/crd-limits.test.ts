/** Every list, map and text in the custom resources of BGP routing has a limit. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parseYaml } from '../../../adapters/yaml.ts';
import { isObject, property } from '../../../core/json.ts';

const crds = new URL('../../../helm/sluice/crds/', import.meta.url);

/** The paths of what may grow without end. */
function endless(schema: unknown, path: string): readonly string[] {
  const has = (...names: readonly string[]): boolean =>
    names.some((name) => property(schema, name) !== undefined);
  const properties = property(schema, 'properties');
  const below = isObject(properties)
    ? Object.entries(properties).flatMap(([name, one]) => endless(one, `${path}.${name}`))
    : [];
  const values = property(schema, 'additionalProperties');
  const items = property(schema, 'items');
  const type = property(schema, 'type');
  return [
    ...below,
    ...(values === undefined ? [] : endless(values, `${path}.*`)),
    ...(items === undefined ? [] : endless(items, `${path}[]`)),
    ...(type === 'string' && !has('maxLength', 'enum', 'format') ? [path] : []),
    ...(type === 'array' && !has('maxItems') ? [path] : []),
    ...(values !== undefined && !has('maxProperties') ? [path] : []),
  ];
}

describe('the CRD', () => {
  for (const name of ['cudnbgpconfigs', 'cudnbgproutings', 'bgpcloudconfigurations', 'bgproutings'])
    it(`of ${name} limits every list, map and string`, () => {
      const crd = parseYaml(
        readFileSync(new URL(`networking.openshift.io_${name}.yaml`, crds), 'utf8'),
      );
      const [version] = property(property(crd, 'spec'), 'versions') as readonly unknown[];
      const root = property(property(version, 'schema'), 'openAPIV3Schema');
      const { spec, status } = property(root, 'properties') as Record<string, unknown>;
      assert.ok(spec !== undefined && status !== undefined);
      assert.deepEqual([...endless(spec, 'spec'), ...endless(status, 'status')], []);
    });
});
