/** The chart, both jobs and the command line work on the oldest versions that the manual names. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import { readToEnd } from '../../cli/shared/read.ts';
import { CONFIGS, ROUTINGS } from '../../core/kinds.ts';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../dev/cluster/bgp-system.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { type Ran, run } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { installOldest, installOldestNats, oldestVersions } from '../../dev/controlplane/oldest.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { startNatsServer } from '../adapters/nats-server.ts';
import { forever } from '../adapters/nats-words.ts';
import { nodeAt, sees } from '../bench/cluster.ts';
import { appendTo, plain } from '../bench/long-log.ts';
import { range } from '../bench/measure.ts';
import { openSite, type Site } from '../chart/site.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { TIMEOUT_MS } from '../seeds.ts';

describe('the oldest supported nats-server', function () {
  this.timeout(TIMEOUT_MS * 1.5);

  it('answers reads of the history while it copies a bulk load', async () => {
    const server = await startNatsServer(undefined, await installOldestNats());
    const log = await openLog({ servers: [server.url], name: 'test' });
    const facts = range(500).map((index) => plain(sees(nodeAt(index))));
    const history = { streams: ['history'], from: 'all' } as const;
    try {
      for (const _ of range(36)) await appendTo(log, 'watcher', facts);
      let copied = 0;
      while (copied < 18_000) {
        copied = 0;
        for await (const _ of readToEnd(log, history, forever)) copied++;
      }
      assert.equal(copied, 18_000);
    } finally {
      await log.close();
      await server.stop();
    }
  });
});

describe('the oldest supported versions', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  const environment: NodeJS.ProcessEnv = { ...process.env };
  let folder = '';
  let node = '';
  let site: Site;
  let system: BgpSystem;

  before(async function () {
    if (spawnSync('micromamba', ['--version']).status !== 0)
      return lacks(this, 'install micromamba');
    const tools = await installOldest();
    node = tools.node;
    process.env['TEST_ASSET_KUBE_APISERVER'] = tools['kube-apiserver'];
    process.env['TEST_ASSET_HELM'] = tools.helm;
    process.env['TEST_ASSET_NATS_SERVER'] = tools['nats-server'];
    folder = temporaryFolder();
    site = await openSite(folder, { crd: 'none', platform: 'all' });
    system = new BgpSystem(site.installed.plane);
  });

  after(async () => {
    await site?.installed.removePods();
    await system?.stop();
    if (folder !== '') removeFolder(folder);
    for (const name of Object.keys(process.env))
      if (!(name in environment)) delete process.env[name];
    Object.assign(process.env, environment);
  });

  it('are those of the manual', async () => {
    const manual = readFileSync(join(repository, 'docs/install/install.md'), 'utf8');
    for (const [tool, version] of Object.entries(oldestVersions)) {
      const named = tool === 'nats-server' ? version : version.replace(/\.\d+$/, '');
      assert.ok(manual.includes(`${named} or newer`), version);
    }
    const { minor } = await site.api.get('/version');
    assert.equal(parseInt(minor, 10), Number(oldestVersions['kube-apiserver'].split('.')[1]));
  });

  it('install the chart with its CRDs and the policies of assist and a takeover', async () => {
    const assist = { way: 'assist', 'config.SLUICE_EGRESS_NODES': 'pool=egress' };
    const { status, err } = await site.installed.upgrade({ ...assist, 'claims.enabled': true });
    assert.equal(status, 0, err);
    await system.startDoubles(undefined, true, true);
    await site.upgrade({ way: 'takeover', 'claims.enabled': true });
    const log = readFileSync(site.installed.nats.child.logFile, 'utf8');
    assert.ok(log.includes(oldestVersions['nats-server']));
  });

  it('refuse invalid addresses', async () => {
    const subnet = await site.api.call('POST', ROUTINGS, routing('bad', 'bad', '10.100.0.1/16'));
    assert.match(subnet.body.message, /canonical form/);
    const text = JSON.stringify(config()).replace(/"address":"[^"]*"/, '"address":"10.0.1.256"');
    const neighbor = await site.api.call('POST', CONFIGS, JSON.parse(text));
    assert.match(neighbor.body.message, /must be an IP address/);
  });

  it('assign an egress IP', () => site.assign());

  it('route a network', async () => {
    await system.create(namespace('app-prod', 'prod'));
    await system.create(config());
    await system.untilPhase('cudnbgpconfigs', 'cluster', 'Ready');
    await system.create(routing('cudn1', 'prod', '10.100.0.0/16'));
    await system.untilPhase('cudnbgproutings', 'cudn1', 'Ready');
  });

  it('let the publisher write raw configuration only for an address', async () => {
    const { kubeconfig, folder: files } = site.installed.plane;
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const [name = ''] = system.names('frrconfigurations');
    const where = [
      '-n',
      system.get('frrconfigurations', name).metadata.namespace,
      `--cache-dir=${files}`,
    ];
    const patch = (address: string): Promise<Ran> => {
      const line = `neighbor ${address} disable-connected-check`;
      const rawConfig = `      router bgp 65001\n       ${line}\n`;
      const routers = [{ asn: 65_001, neighbors: [{ address, asn: 65_002 }] }];
      const body = JSON.stringify({ spec: { bgp: { routers }, raw: { priority: 20, rawConfig } } });
      const how = [
        '--as=system:serviceaccount:sluice:sluice-publisher',
        '--dry-run=server',
        '--type=merge',
      ];
      return run(kubectl, ['patch', 'frrconfiguration', name, ...where, ...how, '-p', body], {
        env: { KUBECONFIG: kubeconfig },
      });
    };
    assert.equal((await patch('10.0.1.9')).err, '');
    assert.match((await patch('10.0.1.9 shutdown')).err, /ValidatingAdmissionPolicy.*raw/);
  });

  it('answer on the command line', async () => {
    await site.untilAtRest();
    const archive = join(folder, 'archive.jsonl');
    writeFileSync(archive, (await site.sluice('tail --archive', node)).out);
    const answers: Readonly<Record<string, RegExp>> = {
      status: /all on their nodes/,
      'why web': /worker-1/,
      'why web --direct': /worker-1/,
      'why cudnbgprouting/cudn1': /Ready/,
      'plan --lose node/worker-1': /10\.0\.7\.1/,
      'history 10.0.7.1': /worker-1/,
      [`history 10.0.7.1 --from ${archive}`]: /worker-1/,
      'verify -o json': /"findings": ?\[\]/,
      check: /ok +event log/,
    };
    for (const [question, answer] of Object.entries(answers)) {
      const { out, err } = await site.sluice(question, node);
      assert.match(out, answer, `${question}: ${out}${err}`);
    }
  });
});
