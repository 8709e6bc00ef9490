/** A misspelt annotation is named. Sluice's own keys never are. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unknownKeysIn } from '../../../core/unknown-keys.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { egressIP, withDump } from './aws-dump.ts';
import { node, objectOf, said, webNamespace } from './hand-written.ts';

const OPENSHIFT = 'networking.openshift.io';
const bgp = { localASN: 65_001, peerGroups: [] };
const web = egressIP('web', { '192.0.2.50': 'n1' });
const cluster = [
  node(1),
  webNamespace,
  web,
  objectOf('sluice.dev/v1alpha1', 'EgressIPRange', 'lab'),
];

function annotated(object: object, ...keys: string[]) {
  const { metadata } = object as { metadata: { annotations?: object } };
  const added = Object.fromEntries(keys.map((key) => [`sluice.dev/${key}`, 'true']));
  const annotations = { ...metadata.annotations, ...added };
  return { ...object, metadata: { ...metadata, annotations } };
}

async function warningsOn(objects: readonly object[], line = 'status') {
  const { out, err } = await said(objects, `${line} -o json`);
  const { problems } = JSON.parse(out || assert.fail(err));
  return problems
    .filter(({ reason }: { reason: string }) => reason === 'UnknownAnnotation')
    .map(({ cause, remedy }: { cause: string; remedy: string }) => `${cause}; ${remedy}`);
}

const range = objectOf('sluice.dev/v1alpha1', 'EgressIPRange', 'dmz', {
  spec: { groups: [{ name: 'a', addresses: ['192.0.2.64/28'] }], namespaceSelector: {} },
});
const claim = objectOf(
  'sluice.dev/v1alpha1',
  'EgressIPClaim',
  'shop',
  { spec: { range: 'dmz' } },
  { namespace: 'web' },
);
const config = (apiVersion: string, kind: string) =>
  objectOf(`${OPENSHIFT}/${apiVersion}`, kind, 'cluster', { spec: { platform: 'Manual', bgp } });
const routing = (apiVersion: string, kind: string) =>
  objectOf(`${OPENSHIFT}/${apiVersion}`, kind, 'blue', {
    spec: { network: { name: 'blue', subnets: ['10.100.0.0/16'] } },
  });

describe('an unknown annotation', () => {
  const cases = [
    ['node/n2', node(2), 'drian', /to sluice.dev\/drain$/],
    ['egressip/db', egressIP('db', { '192.0.2.51': 'n1' }), 'perfer', /to sluice.dev\/prefer$/],
    ['egressiprange/dmz', range, 'end-all-hold', /to sluice.dev\/end-all-held$/],
    ['egressipclaim/web/shop', claim, 'x', /remove it/],
    ['cudnbgpconfig/cluster', config('v1alpha1', 'CUDNBgpConfig'), 'accept-prefix', /prefixes$/],
    [
      'bgpcloudconfiguration/cluster',
      config('v1beta1', 'BGPCloudConfiguration'),
      'holdTime',
      /to sluice.dev\/hold-time$/,
    ],
    ['cudnbgprouting/blue', routing('v1alpha1', 'CUDNBgpRouting'), 'x', /; remove it$/],
    ['bgprouting/blue', routing('v1beta1', 'BGPRouting'), 'x', /; remove it$/],
  ] as const;
  for (const [name, object, key, remedy] of cases)
    it(`is named on ${name}`, async () => {
      const [warning, ...others] = await warningsOn([...cluster, annotated(object, key)]);
      assert.ok(warning.startsWith(`${name} has the annotation sluice.dev/${key},`), warning);
      assert.match(warning, remedy);
      assert.deepEqual(others, []);
    });

  it('fails only the plan that brings it, and only with --fail-on warning', async () => {
    const misspelt = annotated(web, 'perfer');
    const codeOf = (objects: readonly object[], level: string) =>
      withDump([misspelt], async (path) => {
        const { code } = await said(objects, `plan --fail-on ${level} -f ${path}`);
        return code;
      });
    assert.equal(await codeOf(cluster, 'warning'), 2);
    assert.equal(await codeOf(cluster, 'problem'), 0);
    assert.equal(await codeOf([node(1), webNamespace, misspelt], 'warning'), 0);
  });

  it('is one of at most five on an object', async () => {
    const keys = Array.from({ length: 500 }, (_, index) => `key-${index}`);
    assert.equal((await warningsOn([...cluster, annotated(node(2), ...keys)])).length, 5);
  });

  it('is no key that the source or the chart has', () => {
    const patterns = [
      '{core,services,analysis,cli,adapters}/**/*.ts',
      'helm/sluice/templates/**/*.*',
    ];
    const files = globSync(patterns, { cwd: repository, exclude: ['cli/ui/gen/**'] });
    const keys = files.flatMap(
      (file) =>
        readFileSync(join(repository, file), 'utf8').match(
          /(?<![\w./])sluice\.dev\/(?!v1alpha1)[\w.-]*\w/g,
        ) ?? [],
    );
    assert.ok(keys.length > 30);
    const isUnknown = (key: string) => unknownKeysIn({ annotations: { [key]: '' } }).unknownKeys;
    assert.deepEqual([...new Set(keys)].filter(isUnknown), []);
  });
});
