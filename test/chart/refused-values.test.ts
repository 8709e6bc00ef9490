/** A value works, or is refused by its name. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { helm3, type Values } from '../../dev/controlplane/helm.ts';

const allPods: Values = { way: 'takeover', 'ui.enabled': true, 'nats.tls.existingSecret': 'own' };

/** Each entry takes 1,000 bytes as JSON, which compression hardly shortens. */
const annotations = (entries: number): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Array.from({ length: entries }, (_, index) => [
      `k${index + 10}`,
      hash('shake128', String(index), { outputLength: 741, outputEncoding: 'base64' }),
    ]),
  );

const refused: readonly (readonly [path: string, value: unknown, more?: Values])[] = [
  ['nats.goMemoryLimit', '900Mi'],
  ['nats.goMemoryLimit', '1.5GiB'],
  ['nats.storage.maxFileStore', '7.5GB'],
  ['nats.storage.maxFileStore', '2GB', { 'nats.history.maxSize': '2GB' }],
  ['nats.storage.size', '30GB'],
  ['nats.storage.size', '1Gi', { 'nats.history.maxSize': '1GB' }],
  ['nats.history.maxSize', '7GB'],
  ['nats.history.maxSize', '12GB', { 'nats.storage.maxFileStore': '16GB' }],
  ['image.repository', 'registry.example:5000/sluice:1'],
  ['nats.image.repository', `nats@sha256:${'0'.repeat(64)}`],
  ['nats.image.tag', ''],
  ['nats.url', 'tls://nats.example:70000', { 'nats.enabled': false }],
  ['podLabels', { 'app.kubernetes.io/part-of': 'network' }],
  ['podLabels', { team: 'two words' }],
  ['commonLabels', { 'app.kubernetes.io/name': 'egress' }],
  ['commonAnnotations', { 'helm.sh/hook': 'test' }],
  ['commonAnnotations', { 'k8s.ovn.org/egressip-mark': '50000' }],
  ['commonAnnotations', { note: 'x'.repeat(1_001) }],
  ['commonAnnotations', annotations(26)],
  ['metrics.tls.clientSecret', 'scraper'],
  ['enabeld', true],
];

describe('the chart', () => {
  for (const [path, value, more] of refused)
    it(`refuses ${path}=${JSON.stringify(value).slice(0, 80)} by name`, async () => {
      const { status, err } = await (await helm3()).template({ [path]: value, ...more });
      assert.notEqual(status, 0);
      // Helm separates the parts of a path with dots or slashes, depending on its version.
      assert.match(err, new RegExp(path));
    });

  for (const [path, size, expected] of [
    ['nats.storage.maxFileStore', '2GB', ['1536MB']],
    ['nats.storage.maxFileStore', '1GB', []],
    ['nats.storage.size', '1Gi', ['768MB']],
  ] as const)
    it(`fits only a new history to ${path}=${size}`, async () => {
      const all = await (await helm3()).objects({ [path]: size });
      const [{ env }] = all.one('Deployment', 'sluice-publisher').spec.template.spec.containers;
      assert.deepEqual(
        env.filter(({ name }: { name: string }) => name.startsWith('SLUICE_HISTORY')),
        expected.map((value) => ({ name: 'SLUICE_HISTORY_INITIAL_SIZE', value })),
      );
    });

  it('fits the Secret of a release with the largest commonAnnotations', async () => {
    const values = { ...allPods, 'crds.managed': 'own', commonAnnotations: annotations(25) };
    const { status, out, err } = await (await helm3()).template(values);
    assert.equal(status, 0, err);
    // The Secret holds 1 MiB. The files of the chart take less than a quarter of that.
    assert.ok(gzipSync(JSON.stringify(out)).toString('base64').length < 0.75 * 2 ** 20);
  });

  it('opens the port of each address of your own NATS', async () => {
    const url = 'tls://192.0.2.7,tls://nats1,tls://[2001:db8::9],tls://[2001:db8::9]:4300';
    const all = await (await helm3()).objects({ 'nats.enabled': false, 'nats.url': url });
    const ports = [4222, 4222, 4222, 4300].map((port) => ({ protocol: 'TCP', port }));
    assert.ok(JSON.stringify(all.of('NetworkPolicy')).includes(JSON.stringify(ports)));
  });

  it('gives each object metadata, and each pod a class and a limit, as a subchart', async () => {
    const limited = ['watcher', 'assigner', 'publisher', 'bgp', 'awsSync', 'nats', 'ui'];
    const all = await (await helm3()).objects({
      ...allPods,
      ...Object.fromEntries(limited.map((name) => [`${name}.resources.limits.cpu`, 2])),
      way: 'pools',
      'poolsWebhook.enabled': true,
      'poolsWebhook.tls.issuer': 'openshift',
      'claims.enabled': true,
      'crds.managed': 'all',
      'config.SLUICE_MACHINE_API': 'openshift',
      'awsSync.credentialsRequest': 'aws',
      'prometheusRule.enabled': true,
      'dashboard.enabled': true,
      'poolsWebhook.resources.limits.cpu': 2,
      enabled: true,
      'nats.history.maxSize': '6GB',
      'helperResources.limits.cpu': 2,
      serviceMonitor: { enabled: true, labels: { tier: 'metrics' } },
      commonLabels: { team: 'network', tier: 'any' },
      commonAnnotations: { ticket: 'CHG1', mesh: 'on' },
      priorityClassName: 'network',
      podLabels: { tier: 'pod' },
      podAnnotations: { mesh: 'off' },
    });
    const common = { labels: { team: 'network' }, annotations: { ticket: 'CHG1' } };
    for (const { kind, metadata } of all.all)
      assert.partialDeepStrictEqual(metadata, common, `${kind} ${metadata.name}`);
    const pods = ['Deployment', 'StatefulSet', 'Job', 'Pod']
      .flatMap((kind) => all.names(kind).map((name) => all.one(kind, name)))
      .map((object) => object.spec.template ?? object);
    assert.ok(pods.length > 8);
    for (const { metadata, spec } of pods) {
      const labels = { team: 'network', tier: 'pod' };
      const annotations = { ticket: 'CHG1', mesh: 'off' };
      assert.partialDeepStrictEqual(metadata, { labels, annotations });
      assert.equal(spec.priorityClassName, 'network');
      for (const { name, resources } of spec.containers) {
        assert.equal(resources.limits.cpu, 2, name);
        assert.ok(resources.limits.memory, name);
      }
    }
  });
});
