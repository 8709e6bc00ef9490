/** `sluice support-bundle`: everything that helps, nothing that is nobody's business. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterPieces } from '../../cli/support-bundle/cluster.ts';
import { redact, redactText } from '../../cli/support-bundle/redact.ts';
import { type Piece, supportBundle } from '../../cli/support-bundle/support-bundle.ts';
import { azureKey, placeText } from '../../core/events/clouds.ts';
import { token } from '../../core/events/subject.ts';
import { screenAt } from './stage.ts';

const APP = 'app.kubernetes.io/';

const piece = (name: string, text: string): Piece => ({
  name,
  about: `about ${name}`,
  read: () => Promise.resolve(text),
});

describe('a support bundle', () => {
  let folder = '';
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'sluice-bundle-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const file = (): string => join(folder, 'bundle.tar.gz');
  const tar = (...args: string[]): string => {
    const { stdout, stderr, status } = spawnSync('tar', [...args, '-f', file(), '-C', folder]);
    assert.equal(status, 0, String(stderr));
    return String(stdout);
  };

  it('is a .tar.gz that only its owner can read', async () => {
    const pieces = [piece('status.txt', 'ü'.repeat(700)), piece('objects/nodes.json', '')];
    const screen = screenAt(1_700_000_000_000);
    assert.equal(await supportBundle(pieces, { file: file(), dryRun: false }, screen), 0);
    assert.match(tar('-tvz'), /-rw------- .* 1400 2023-11-1\d .*sluice\/status\.txt\n/);
    tar('-xz');
    assert.equal(readFileSync(join(folder, 'sluice/status.txt'), 'utf8'), 'ü'.repeat(700));
    assert.equal(statSync(file()).mode & 0o777, 0o600);
  });

  it('keeps a name of more than 100 characters whole', async () => {
    const name = `pods/${'x'.repeat(120)}.log`;
    await supportBundle([piece(name, 'a')], { file: file(), dryRun: false }, screenAt(0));
    assert.equal(tar('-tz'), `sluice/${name}\n`);
  });

  it('lists what is missing and why, and is created anyway', async () => {
    const lost = { ...piece('log.jsonl', ''), read: () => Promise.reject(new Error('no server')) };
    const screen = screenAt(0);
    const ask = { file: file(), dryRun: false };
    assert.equal(await supportBundle([lost, piece('a', 'b')], ask, screen), 1);
    assert.match(screen.text(), /log\.jsonl … missing: no server\na … 1 kB\n/);
    tar('-xz');
    const missing = readFileSync(join(folder, 'sluice/missing.txt'), 'utf8');
    assert.equal(missing, 'log.jsonl: no server\n');
  });

  it('lists its content with --dry-run', async () => {
    const screen = screenAt(0);
    const ask = { file: file(), dryRun: true };
    assert.equal(await supportBundle([piece('a', 'b')], ask, screen), 0);
    assert.match(screen.text(), /^a +about a\n$/);
    assert.throws(() => statSync(file()));
  });

  it('never overwrites a file', async () => {
    const ask = { file: file(), dryRun: false };
    await supportBundle([piece('a', 'b')], ask, screenAt(0));
    await assert.rejects(supportBundle([piece('a', 'b')], ask, screenAt(0)), /EEXIST/);
  });

  it('reads no Secret, each container, and frr-k8s in the namespace of the settings', async () => {
    const envFrom = [{ configMapRef: { name: 'settings' } }];
    const pod = (name: string, component: string, containers: string[], crashed = '') => ({
      metadata: {
        name,
        labels:
          component === '' ? {} : { [`${APP}part-of`]: 'sluice', [`${APP}component`]: component },
      },
      spec: { containers: containers.map((one) => ({ name: one, envFrom })) },
      status: { containerStatuses: [{ name: crashed, lastState: { terminated: {} } }] },
    });
    const manager = 'namespaces/openshift-ovn-kubernetes';
    const bodies: Readonly<Record<string, object>> = {
      'sluice/configmaps/settings': { data: { SLUICE_FRR_NAMESPACE: 'frr' } },
      'sluice/pods': {
        items: [pod('w', 'watcher', ['watcher'], 'watcher'), pod('n', 'nats', ['nats', 'reload'])],
      },
      [`${manager}/deployments/`]: { spec: { selector: { matchLabels: { app: 'cp' } } } },
      [`${manager}/pods?labelSelector=app%3Dcp`]: {
        items: [pod('m', '', ['proxy', 'manager'], 'manager')],
      },
    };
    const get = async (path: string) => {
      const [, body] = Object.entries(bodies).find(([part]) => path.includes(part)) ?? [];
      return { status: body === undefined ? 404 : 200, body, message: '', retryAfterMs: 0 };
    };
    const pieces = await clusterPieces({ get }, 'sluice', new AbortController().signal);
    assert.ok(pieces.every(({ about }) => !about.includes('secrets')));
    assert.ok(pieces.some(({ about }) => about.endsWith('/namespaces/frr/frrconfigurations')));
    assert.ok(pieces.some(({ about }) => about.endsWith('/w:8080/proxy/metrics')));
    assert.ok(pieces.some(({ about }) => /m\/log\?container=manager&.*previous=true$/.test(about)));
    assert.deepEqual(
      pieces.map(({ name }) => name).filter((name) => !name.startsWith('objects/')),
      [
        ...['metrics.txt', 'readyz.txt', 'log', 'previous.log'].map((end) => `pods/w.${end}`),
        ...['pods/n.log', 'pods/n.reload.log'],
        ...['log', 'manager.log', 'manager.previous.log'].map(
          (end) => `openshift-ovn-kubernetes/m.${end}`,
        ),
      ],
    );
  });

  it('has no value of an added variable, and nothing of other programs', async () => {
    const env = [
      { name: 'OTEL_EXPORTER_OTLP_HEADERS', value: 'x-honeycomb-team=hunter2' },
      { name: 'https_proxy', value: 'me:hunter2@proxy:3128' },
      { name: 'NATS_NKEY_SEED', value: 'hunter2' },
      { name: 'SLUICE_COMMON_ANNOTATIONS', value: '{"note":"hunter2"}' },
      { name: 'SLUICE_PROBE_TIMEOUT', value: '7' },
    ];
    const own = { name: 'sluice-watcher', labels: { [`${APP}part-of`]: 'sluice' } };
    const spec = { containers: [{ name: 'watcher', env }] };
    const other = {
      metadata: { name: 'sluice-exporter' },
      spec: { containers: [{ name: 'exporter', args: ['--login', 'hunter2'] }] },
      data: { 'exporter.ini': 'login hunter2' },
    };
    const data = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    const lists: Readonly<Record<string, readonly object[]>> = {
      'sluice/deployments': [{ spec: { template: { metadata: own, spec } } }, other],
      'sluice/statefulsets': [other],
      'sluice/pods': [{ metadata: own, spec }, other],
      'sluice/configmaps': [{ metadata: { name: 'sluice-config' }, data }, other],
      'frr-k8s/pods': [other],
    };
    const get = async (path: string) => {
      const [, items] = Object.entries(lists).find(([end]) => path.endsWith(end)) ?? [];
      return { status: items ? 200 : 404, body: { items }, message: '', retryAfterMs: 0 };
    };
    const pieces = await clusterPieces({ get }, 'sluice', new AbortController().signal);
    const objects = pieces.filter(({ name }) => name.startsWith('objects/'));
    assert.equal(new Set(objects.map(({ name }) => name)).size, objects.length);
    const text = (await Promise.all(objects.map(({ read }) => read()))).join();
    assert.doesNotMatch(text, /hunter2|exporter/);
    assert.equal(text.match(/OTEL_EXPORTER_OTLP_HEADERS/g)?.length, 3);
    assert.equal(text.match(/SLUICE_PROBE_TIMEOUT\W+(value\W+)?7/g)?.length, 3);
  });

  it('has the subscription of Azure in none of its forms', () => {
    const subscription = '0b1f6471-1bf0-4dda-aec3-cb9272f09590';
    const key = azureKey({ subscription, resourceGroup: 'net', routeServer: 'rs' });
    const spec = { azure: { subscriptionID: subscription.toUpperCase() } };
    const forms = [
      spec,
      JSON.stringify(JSON.stringify(spec)),
      key,
      token(key),
      placeText(key),
      `azure:///subscriptions/${subscription}/resourceGroups/net`,
      encodeURIComponent(`/subscriptions/${subscription}`),
      `The subscription '${subscription}' could not be found.`,
    ];
    assert.doesNotMatch(JSON.stringify(redact(forms)), /0b1f6471|cb9272f09590/i);
  });

  describe('asks for a log', () => {
    const reset = 'read tcp 192.0.2.1:44192->192.0.2.11:10250: read: connection reset by peer';
    let asked = 0;
    const logAfter = async (failures: readonly string[]) => {
      asked = 0;
      const items = [{ metadata: { name: 'n' }, spec: { containers: [{ name: 'nats' }] } }];
      const get = async (path: string) => {
        const answer = { status: 200, body: { items }, message: '', retryAfterMs: 0 };
        if (!path.includes('/log?')) return { ...answer, status: /pods/.test(path) ? 200 : 404 };
        const message = failures[asked++];
        return message ? { ...answer, status: 500, message } : { ...answer, body: 'started' };
      };
      const pieces = await clusterPieces({ get }, 'sluice', new AbortController().signal);
      return pieces.find(({ name }) => name === 'pods/n.log')?.read();
    };

    it('again if the node has restarted since the last request', async () => {
      assert.equal(await logAfter([reset]), 'started');
    });

    it('at most four times', async () => {
      await assert.rejects(logAfter(Array(9).fill(reset)), /connection reset/);
      assert.equal(asked, 4);
    });

    it('only once if the node is down', async () => {
      await assert.rejects(logAfter(['connect: no route to host']), /no route/);
      assert.equal(asked, 1);
    });
  });

  const texts: readonly (readonly [string, string])[] = [
    ['nats://bgp:hunter2@nats:4222', 'nats://[redacted]@nats:4222'],
    ['authorization: Bearer abcdefgh12', 'authorization: Bearer [redacted]'],
    ['password=hunter2, next', 'password=[redacted], next'],
    ['"token":"abc"', '"token":"[redacted]"'],
    ['arn:aws:iam::123456789012:role/x', 'arn:aws:iam::[account]:role/x'],
    ['AKIAABCDEFGHIJKLMNOP', '[redacted]'],
    ['eyJhbGciOi.eyJzdWIi.c2ln', '[redacted]'],
    ['11111111-2222-3333-4444-123456789012', '11111111-2222-3333-4444-123456789012'],
    ['at 1700000000000 ms', 'at 1700000000000 ms'],
  ];
  for (const [text, expected] of texts)
    it(`has ${JSON.stringify(text)} as ${JSON.stringify(expected)}`, () => {
      assert.equal(redactText(text), expected);
    });

  it('has objects without secrets and private annotations', () => {
    const drain = { 'sluice.dev/drain': 'true' };
    const object = {
      metadata: { name: 'a', managedFields: [{}], annotations: { note: 'call Bob', ...drain } },
      spec: {
        neighbors: [{ address: '10.0.0.1', password: 'hunter2', passwordSecret: { name: 's' } }],
        env: [
          { name: 'NATS_PASSWORD', value: 'hunter2' },
          { name: 'NATS_USER', value: 'bgp' },
        ],
        automountServiceAccountToken: true,
      },
    };
    assert.deepEqual(redact(object), {
      metadata: { name: 'a', annotations: drain },
      spec: {
        neighbors: [{ address: '10.0.0.1', password: '[redacted]', passwordSecret: { name: 's' } }],
        env: [
          { name: 'NATS_PASSWORD', value: '[redacted]' },
          { name: 'NATS_USER', value: 'bgp' },
        ],
        automountServiceAccountToken: true,
      },
    });
  });
});
