/** `sluice convert` prints twins: the watcher reads the same from both, or the command refuses. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseYaml, parseYamlDocuments } from '../../adapters/yaml.ts';
import { converted } from '../../cli/convert/convert.ts';
import { differingField } from '../../core/events/apis.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { cloudConfigurationOf } from '../../services/watcher/objects/project-beta.ts';
import { configOf } from '../../services/watcher/objects/project-bgp.ts';
import { ask } from './direct/ask.ts';
import { finish, start } from './process.ts';

// oxlint-disable-next-line no-explicit-any -- manifests are passed on as the files have them
type Any = any;

const manifest = (version: string, kind: string, spec: object, metadata: object = {}): Any => ({
  apiVersion: `networking.openshift.io/${version}`,
  kind,
  metadata: { name: 'cluster', ...metadata },
  spec,
});
const routerNodeSelector = { router: 'yes' };
const bgp = { localASN: 65_001 };
const aws = { region: 'us-east-1', routeServerIDs: ['rs-0abc123456789abcd'] };
const alpha = (spec: object, metadata?: object): Any =>
  manifest('v1alpha1', 'CUDNBgpConfig', { routerNodeSelector, bgp, ...spec }, metadata);
const beta = (spec: object, metadata?: object): Any =>
  manifest('v1beta1', 'BGPCloudConfiguration', { routerNodeSelector, bgp, ...spec }, metadata);

const zone = (number: number, length: number): object => ({
  nodeSelector: { rack: `r${number}` },
  neighbors: Array.from({ length }, (_, at) => ({
    address: `10.0.${number}.${at + 1}`,
    remoteASN: 64_512,
  })),
});
const zoned = (...sizes: number[]): Any =>
  alpha({ bgp: { ...bgp, availabilityZones: sizes.map((size, at) => zone(at, size)) } });

const to = (version: 'v1alpha1' | 'v1beta1', object: Any): Any =>
  converted({ kind: object.kind, name: object.metadata.name, object, path: [] }, version);

async function run(objects: readonly object[], ...args: string[]): ReturnType<typeof finish> {
  const child = start(['convert', '-f', '-', ...args], {});
  child.stdin?.end(objects.map((one) => JSON.stringify(one)).join('\n'));
  return await finish(child);
}

describe('sluice convert', () => {
  it('refuses a field that it would drop', () => {
    const neighbors = [{ address: '10.0.0.1', remoteASN: 64_512, sourceIP: '10.0.0.9' }];
    const groups = [{ nodeSelector: { rack: 'a' }, neighbors }];
    const newer = beta({ platform: 'Manual', bgp: { ...bgp, peerGroups: groups } });
    const older = alpha({ bgp: { ...bgp, availabilityZones: groups } });
    assert.throws(() => to('v1alpha1', newer), /peerGroups.neighbors.sourceIP/);
    assert.throws(() => to('v1beta1', older), /availabilityZones.neighbors.sourceIP/);
  });

  it('keeps a label or an annotation without a value empty', () => {
    const given = alpha({ aws }, { labels: { seen: null }, annotations: { note: null } });
    const { labels, annotations } = to('v1beta1', given).metadata;
    assert.deepEqual([labels, annotations], [{ seen: '' }, { note: '' }]);
  });

  it('quotes each text that kubectl would read as a number', async () => {
    const texts = ['08_1', '09_2026', '0X1F', '0B1', '1_e3'];
    const selector = Object.fromEntries(texts.map((text, index) => [`key-${index}`, text]));
    const folder = temporaryFolder();
    const file = join(folder, 'config.json');
    writeFileSync(file, JSON.stringify(alpha({ aws, routerNodeSelector: selector })));
    const { code, out } = await ask(['convert', '-f', file]).finally(() => removeFolder(folder));
    assert.equal(code, 0);
    for (const text of texts) assert.ok(out.includes(`: "${text}"\n`), out);
  });

  it('refuses a file that does not fit into memory', async () => {
    const child = start(['convert', '-f', '-'], { NODE_OPTIONS: '--max-old-space-size=128' });
    child.stdin?.end(`[${'1,'.repeat(2_000_000)}]`);
    const { code, err } = await finish(child);
    assert.equal(code, 64);
    assert.match(err, /may need 763 MiB, more than Node's heap has free; split it/);
  });

  const policies = {
    adoptionPolicy: 'Never',
    sourceDestCheckScope: 'AllNodes',
    restoreSourceDestCheck: true,
  };
  for (const [what, config] of Object.entries({
    'named neighbors': zoned(2, 1),
    'a zone of 17 neighbors': zoned(17, 8),
    '16 zones': zoned(...Array<number>(16).fill(1)),
    AWS: alpha({ aws }),
    'every setting': alpha({
      bgp: { ...bgp, livenessDetection: 'bfd', connectTime: '10s', holdTime: '9s' },
      allowedSubnets: ['10.100.0.0/14', 'fd00::/32'],
      aws: { ...aws, ...policies },
    }),
  }))
    it(`makes a twin of a config with ${what}, and the same config of that`, () => {
      const twin = to('v1beta1', config);
      const seen = cloudConfigurationOf(twin);
      assert.deepEqual(
        [seen.problem, differingField(seen, configOf(config))],
        [undefined, undefined],
      );
      assert.deepEqual(to('v1alpha1', twin), config);
    });

  it('selects every node with a label, because v1beta1 needs one', () => {
    const { spec } = to('v1beta1', alpha({ aws, routerNodeSelector: {} }));
    assert.deepEqual(spec.routerNodeSelector, { 'kubernetes.io/os': 'linux' });
  });

  it('keeps labels and annotations of a dump, but nothing that the server or kubectl wrote', () => {
    const [labels, annotations] = [{ team: 'net' }, { note: 'ours' }];
    const applied = { 'kubectl.kubernetes.io/last-applied-configuration': '{}' };
    const metadata = {
      uid: 'u',
      finalizers: ['a/b'],
      labels,
      annotations: { ...annotations, ...applied },
    };
    const twin = to('v1beta1', { ...alpha({ aws }, metadata), status: { phase: 'Ready' } });
    assert.deepEqual(twin, beta({ platform: 'AWS', aws }, { labels, annotations }));
  });

  const azure = { subscriptionID: 's', resourceGroup: 'g', routeServerName: 'r' };
  const far = {
    nodeSelector: {},
    neighbors: [{ address: '10.0.0.1', remoteASN: 1, ebgpMultiHop: true }],
  };
  const networkRef = { kind: 'ClusterUserDefinedNetwork', name: 'vms' };
  const annotated = (key: string): object =>
    beta({ platform: 'AWS', aws }, { annotations: { [`sluice.dev/${key}`]: 'maybe' } });
  for (const [word, object] of Object.entries({
    'platform Azure': beta({ platform: 'Azure', azure }),
    ebgpMultiHop: beta({ platform: 'Manual', bgp: { ...bgp, peerGroups: [far] } }),
    forwardingNodeSelector: beta({ platform: 'AWS', aws, forwardingNodeSelector: { a: 'b' } }),
    localASN: beta({ platform: 'AWS', aws, bgp: { localASN: 0 } }),
    adoptionPolicy: annotated('adoption-policy'),
    'restore-source-dest-check': annotated('restore-source-dest-check'),
    networkRef: manifest('v1beta1', 'BGPRouting', { networkRef }),
  }))
    it(`refuses the way back, and names ${word}`, () =>
      assert.throws(() => to('v1alpha1', object), { exitCode: 1, message: new RegExp(word) }));

  const network = { name: 'prod', subnets: ['10.100.0.0/16'] };
  const routing = manifest('v1alpha1', 'CUDNBgpRouting', { network });
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' } };

  it('prints documents that kubectl reads the same, and says what it skipped', async () => {
    const { code, out, err } = await run([alpha({ aws }), node, routing]);
    assert.deepEqual([code, err], [0, 'sluice: skipped 1 object of another kind: Node\n']);
    assert.deepEqual(
      parseYamlDocuments(out, { rules: 'kubectl' }).map(({ value }) => value),
      [beta({ platform: 'AWS', aws }), manifest('v1beta1', 'BGPRouting', { network })],
    );
    assert.deepEqual(parseYaml((await run([routing], '--to', 'v1alpha1')).out), routing);
  });

  it('prints nothing for 20 zones, and names the limit', async () => {
    const { code, out, err } = await run([routing, zoned(...Array<number>(20).fill(1))]);
    assert.deepEqual([code, out], [1, '']);
    assert.match(
      err,
      /its zones need 20 peer groups; v1beta1 allows 16 with up to 8 neighbors each/,
    );
  });

  it('fails if there is nothing to convert', async () => {
    const { code, out } = await run([node]);
    assert.deepEqual([code, out], [64, '']);
  });
});
