/** `make test-e2e` cannot harm a cluster by mistake. Each test judges by the API server. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseYaml } from '../../../adapters/yaml.ts';
import { DRAIN, REMOVED_LABEL } from '../../../core/annotations.ts';
import {
  ADVERTISEMENTS,
  CONFIGS,
  FRR_CONFIGURATIONS,
  FRR_PODS,
  NAMESPACES,
  NODES,
} from '../../../core/kinds.ts';
import type { ApiObject } from '../../../dev/controlplane/api.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { frrConfiguration } from '../../../dev/emulators/frrk8s/objects.ts';
import { steps } from '../../hooks.ts';
import { makeUp, manifests, type Suite, type Up } from './site.ts';

const shipped = (file: string) => readFileSync(join(manifests, 'routers', file), 'utf8');
const nodes = ['worker-1', 'worker-2', 'worker-3', 'worker-4'];
const egress = { nodes, addresses: ['203.0.113.200'] };

describe('make test-e2e on a cluster that it must not harm', () => {
  let up: Up;
  let suite: Suite;
  before(async () => {
    up = await makeUp(['WAY=assist']);
    ({ suite } = up);
    await up.labelRouters('worker-1', 'worker-2');
  });
  after(() => up?.stop());
  steps();

  async function assertRefuses(words: readonly string[], why: RegExp, env = {}) {
    const before = await suite.state();
    const { code, said, folder } = await suite.run(words, env);
    assert.match(said, why);
    assert.deepEqual([code, folder, await suite.state()], [2, '', before]);
  }

  const untilAsMany = ({ length }: readonly string[]) =>
    eventually('no object is left', async () => (await suite.state()).names.length === length);

  const untilAnnotated = (key: string) =>
    eventually(`a node has ${key}`, { everyMs: 20 }, async () =>
      JSON.stringify(await suite.api.get(NODES)).includes(`"${key}":`),
    );

  it('refuses an EgressIP that it did not make', async () => {
    await assertRefuses(['test-e2e', 'routers'], /EgressIP shop.*only for test clusters/);
    await up.deleteSample();
  });

  it('refuses a BGP config that it did not make', async () => {
    const before = await suite.state();
    const config = shipped('cudnbgpconfig.yaml').replace('bgp_router: "true"', 'other: "true"');
    await suite.api.apply(parseYaml(config) as ApiObject);
    const { said } = await suite.run(['test-e2e', suite.profile({ 'egressip.yaml': egress })]);
    assert.match(said, /^Nothing was changed: .* has CUDNBgpConfig cluster/);
    await suite.api.delete(`${CONFIGS}/cluster`);
    await untilAsMany(before.names);
  });

  it('needs the name of the context without a terminal', async () => {
    const asked = new RegExp(`^Context: [^]*agree with CONTEXT=${await suite.context()}`);
    await assertRefuses(['test-e2e', 'routers'], asked, { CONTEXT: '' });
    await assertRefuses(
      ['test-e2e', 'routers', 'CONTEXT=prod'],
      /CONTEXT is prod, but the current/,
    );
  });

  it('asks on a terminal, and goes on only after yes', async () => {
    const before = await suite.state();
    const profile = suite.profile({ 'egressip.yaml': egress });
    for (const [answer, result] of [
      ['y', /the answer was not yes/],
      ['yes', /1 passed, 0 failed/],
    ] as const) {
      const run = await suite.start(['test-e2e', profile], { CONTEXT: '' }, [
        'script',
        '/dev/null',
        '-qec',
      ]);
      await run.untilSaid(/Type yes/);
      assert.deepEqual(await suite.state(), before);
      run.child.stdin?.write(`${answer}\n`);
      assert.match((await run.ended).said, result);
    }
  });

  it('refuses a profile that does not fit the cluster, with its file and field', async () => {
    const config = shipped('cudnbgpconfig.yaml');
    const cases = [
      ['cudnbgpconfig.yaml', config.replace('localASN', 'localAsn'), 'spec.bgp.localAsn'],
      ['cudnbgpconfig.yaml', config.replace('65001', '0'), 'spec.bgp.localASN'],
      ['cudnbgpconfig.yaml', config.replace('{ bgp_router', '{ typo'), 'spec.routerNodeSelector'],
      ['egressip.yaml', { ...egress, nodes: [...nodes, 'typo'] }, 'nodes: .* no node typo'],
      ['egressip.yaml', { ...egress, nodes: nodes.slice(1) }, 'nodes: add worker-1'],
      ['egressip.yaml', { ...egress, addresses: ['203.0.113.12'] }, 'addresses: .* worker-2'],
      ['egressip.yaml', { ...egress, addresses: ['192.0.2.9'] }, 'addresses: none of the nodes'],
    ] as const;
    for (const [file, content, field] of cases) {
      const profile = suite.profile({ [file]: content }, 'routers');
      await assertRefuses(['test-e2e', profile], new RegExp(`${file}: .*${field}`));
    }
  });

  it("refuses a network that somebody's namespace would join", async () => {
    const label = (value: string | null) =>
      suite.api.patch(`${NAMESPACES}/default`, { metadata: { labels: { 'cluster-udn': value } } });
    await label('e2e');
    await assertRefuses(['test-e2e', 'routers'], /spec.network.name: namespace default uses it/);
    await label(null);
  });

  it('refuses BGP routing beside RouteAdvertisements that Sluice did not make', async () => {
    const networkSelector = { matchLabels: { advertise: 'true' } };
    const networks = {
      networkSelectionType: 'ClusterUserDefinedNetworks',
      clusterUserDefinedNetworkSelector: { networkSelector },
    };
    await suite.api.apply({
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'RouteAdvertisements',
      metadata: { name: 'by-hand' },
      spec: {
        advertisements: ['PodNetwork'],
        nodeSelector: {},
        frrConfigurationSelector: {},
        networkSelectors: [networks],
      },
    });
    await assertRefuses(['test-e2e', 'routers'], /RouteAdvertisements by-hand, which Sluice did/);
    const { said } = await suite.run(['test-e2e', suite.profile({ 'egressip.yaml': egress })]);
    assert.match(said, /^1 passed, 0 failed/m);
    await suite.api.delete(`${ADVERTISEMENTS}/by-hand`);
  });

  it('builds no other target that is named as its profile', () =>
    assertRefuses(['test-e2e', 'demo'], /one profile and no other target/));

  it('does nothing when mocha loads its files', async () => {
    const before = await suite.state();
    const env = {
      ...process.env,
      ...suite.env,
      CONTEXT: await suite.context(),
      PROFILE: 'routers',
    };
    const mocha = [
      join(repository, 'node_modules/mocha/bin/mocha.js'),
      '--no-config',
      'test/e2e/suite/*.ts',
    ];
    const said = execFileSync(process.execPath, mocha, { cwd: repository, env }).toString();
    assert.match(said, /0 passing/);
    assert.deepEqual(await suite.state(), before);
  });

  it('spares the FRR of a foreign FRRConfiguration, and leaves nothing after Ctrl-C', async () => {
    const nodeSelector = { matchLabels: { 'kubernetes.io/hostname': 'worker-1' } };
    await suite.api.apply(frrConfiguration('theirs', { nodeSelector }) as ApiObject);
    const uidOn = async (node: string) =>
      (await suite.api.get(`${FRR_PODS}/frr-k8s-${node}`)).metadata.uid;
    const [shared, alone] = [await uidOn('worker-1'), await uidOn('worker-2')];
    const before = await suite.state();
    const run = await suite.start(['test-e2e', 'routers']);
    await run.untilSaid(/^passed .*restart of FRR/m);
    run.signal('SIGINT');
    const { said, folder } = await run.ended;
    assert.match(said, /the pods of FRR on worker-2\n[^]*on 1 of 2 routers[^]*it was interrupted/);
    assert.equal(await uidOn('worker-1'), shared);
    assert.notEqual(await uidOn('worker-2'), alone);
    // frr-k8s removes its reports a moment after the config has gone.
    await untilAsMany(before.names);
    assert.deepEqual(await suite.state(), before);
    assert.ok(existsSync(join(folder, 'junit.xml')));
    await suite.api.delete(`${FRR_CONFIGURATIONS}/theirs`);
  });

  for (const signal of ['SIGINT', 'SIGKILL'] as const)
    it(`restores a drained node after ${signal}, or the next run does`, async () => {
      const unlabel = { metadata: { labels: { 'k8s.ovn.org/egress-assignable': null } } };
      await suite.api.patch(`${NODES}/worker-4`, unlabel);
      const before = await suite.state();
      const profile = suite.profile({ 'egressip.yaml': { ...egress, power: up.power() } });
      const run = await suite.start(['test-e2e', profile]);
      await untilAnnotated(signal === 'SIGINT' ? DRAIN : REMOVED_LABEL);
      run.signal(signal);
      await run.ended;
      if (signal === 'SIGKILL') {
        assert.notDeepEqual(await suite.state(), before);
        const { said } = await suite.run(['test-e2e', suite.profile({ 'egressip.yaml': egress })]);
        assert.match(said, /remove what an earlier run left: EgressIP sluice-e2e-blue[^]*0 failed/);
      }
      assert.deepEqual(await suite.state(), before);
    });

  it('says what it expected, makes a support bundle and cleans up, after a failure', async () => {
    const before = await suite.state();
    const profile = suite.profile({ 'egressip.yaml': egress });
    const { code, said, folder } = await up.frozen('publisher', () =>
      suite.run(['test-e2e', profile, 'TIMEOUT=8']),
    );
    assert.match(
      said,
      /FAILED .* drain\n +Expected 203.0.113.200 on worker-.* but found it on worker/,
    );
    assert.match(readFileSync(join(folder, 'junit.xml'), 'utf8'), /<failure message="Expected 203/);
    const bundle = execFileSync('tar', ['-xzOf', join(folder, 'support-bundle.tar.gz')], {
      maxBuffer: 1e8,
    }).toString();
    assert.ok(bundle.includes('sluice-e2e-blue') && !bundle.includes(suite.env['TOKEN']!));
    assert.deepEqual([code, await suite.state()], [2, before]);
  });
});

describe('make test-e2e where nothing can run', () => {
  it('fails, and says why', async () => {
    const up = await makeUp(['WAY=bgp-only']);
    try {
      await up.deleteSample();
      const { code, said } = await up.suite.run([
        'test-e2e',
        up.suite.profile({ 'egressip.yaml': egress }),
      ]);
      assert.match(
        said,
        /Sluice runs only for BGP routing[^]*Expected at least one, but none could/,
      );
      assert.equal(code, 2);
    } finally {
      await up.stop();
    }
  });
});
