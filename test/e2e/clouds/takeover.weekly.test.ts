/** Sluice is installed where bgp-cloud-connector runs. CRDS= names a folder with its own CRDs. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseYaml } from '../../../adapters/yaml.ts';
import { ADVERTISED } from '../../../core/annotations.ts';
import type { ApiObject } from '../../../dev/controlplane/api.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { frrConfiguration } from '../../../dev/emulators/frrk8s/objects.ts';
import { COMPUTE } from '../../../dev/emulators/gcp/conventions.ts';
import { DEPLOYMENT, startSuccessor } from '../../real/bgp/clouds.ts';
import { azure, gcp } from '../../servers/clouds/emulated.ts';
import { addressOf, CloudSite, ROUTER } from '../../servers/clouds/site.ts';
import { theirs } from '../../services/bgp/networks.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { MINUTE, upTo } from './any-cloud.ts';
import { crdFilesOf } from './settings.ts';

const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const names = ['bgpcloudconfigurations', 'bgproutings'].map(
  (plural) => `${CRDS}/${plural}.networking.openshift.io`,
);

/** Without CRDS, ours with a schema that the chart does not have. */
async function installCrds({ api }: CloudSite<unknown>): Promise<void> {
  for (const file of crdFilesOf(process.env)) {
    const { metadata, spec } = parseYaml(readFileSync(file, 'utf8')) as ApiObject;
    const path = `${CRDS}/${metadata.name}`;
    assert.equal((await api.call('PUT', path, { ...(await api.get(path)), spec })).status, 200);
  }
  const path = '/spec/versions/0/schema/openAPIV3Schema/description';
  for (const name of names)
    await api.call(
      'PATCH',
      name,
      [{ op: 'add', path, value: 'theirs' }],
      'application/json-patch+json',
    );
}

const schemasOf = ({ api }: CloudSite<unknown>): Promise<unknown[]> =>
  Promise.all(names.map(async (name) => (await api.get(name)).spec));

/** `leave` makes the cloud as bgp-cloud-connector has it, and returns its FRRConfiguration. */
function beside(site: CloudSite<unknown>, nodes: number, leave: () => object): void {
  let schemas: unknown[];
  let sessions: readonly string[];

  const prepare = async (): Promise<void> => {
    await installCrds(site);
    schemas = await schemasOf(site);
    await startSuccessor(site.api);
    const spec = { nodeSelector: { matchLabels: ROUTER }, ...leave() };
    await site.api.apply({ ...frrConfiguration('bgp-cc-1', spec, { labels: theirs }) });
    await site.apply();
    await site.peered(upTo(nodes));
    sessions = site.sessions();
  };
  before(() => site.open({ nodes, prepare }));
  after(() => site.stop());

  it('uses its CRDs as they are', async () => {
    assert.deepEqual(await schemasOf(site), schemas);
  });

  it('writes nothing while it runs, and names its Deployment', async () => {
    const { installed, system } = site;
    const env = {
      NATS_URL: installed.nats.url,
      NATS_USER: 'sre',
      NATS_PASSWORD: await installed.password('sre'),
      NATS_CA: installed.components.get('bgp')?.env['NATS_CA'] ?? '',
      KUBECONFIG: installed.plane.kubeconfig,
    };
    await sleep(15_000);
    const args = [`${site.programs}/bin/sluice.mjs`, 'status'];
    const { out, err } = await run(process.execPath, args, { env });
    assert.match(out + err, /Deployment openshift-bgp-cloud-connector\/connector/);
    // Sluice's CRD gives each object this status, and the other one gives it none.
    const unwritten = { observedGeneration: 0 };
    const { status = unwritten } = system.get('bgpcloudconfigurations', 'cluster');
    assert.deepEqual([site.cloud.writes(), status], [0, unwritten]);
    assert.deepEqual(system.get('frrconfigurations', 'bgp-cc-1').metadata.labels, theirs);
  });

  it('takes over when it is stopped, and keeps every session', async () => {
    await site.api.delete(DEPLOYMENT);
    await site.says('Available True');
    await sleep(15_000);
    const { labels, generation } = site.system.get('frrconfigurations', 'bgp-cc-1').metadata;
    assert.deepEqual(
      [await site.frrConfigurations(), labels[ADVERTISED], generation],
      [['bgp-cc-1'], 'true', 1],
    );
    site.assertKept(sessions);
  });
}

const routerOf = (asn: number, addresses: readonly string[], more: object = {}): object => ({
  routers: [
    {
      asn: 65_001,
      neighbors: addresses.map((address) => ({
        address,
        asn,
        disableMP: true,
        toReceive: { allowed: { mode: 'all' } },
        ...more,
      })),
    },
  ],
});

describe('beside bgp-cloud-connector on Azure, Sluice', function () {
  const site = new CloudSite(azure);

  beside(site, 6, () => {
    for (const number of upTo(6)) {
      site.cloud.emulator.machine(`worker-${number}`, addressOf(number), '1', true);
      site.cloud.emulator.connect(`emulated-bgp-10-0-2-${number}`, addressOf(number));
    }
    return { bgp: routerOf(65_515, ['10.0.1.4', '10.0.1.5'], { ebgpMultiHop: true }) };
  });

  it('has written nothing to Azure', () => assert.deepEqual(site.cloud.emulator.writes, []));
});

describe('beside bgp-cloud-connector on Google Cloud, Sluice', function () {
  this.timeout(TIMEOUT_MS * 2);
  const site = new CloudSite(gcp);
  const neighbors = ['10.0.0.5', '10.0.0.6'];

  const memberOf = (number: number) => ({
    virtualMachine: `${COMPUTE}/zones/europe-west1-b/instances/worker-${number}`,
    ipAddress: addressOf(number),
  });
  const peersOf = (number: number) =>
    neighbors.map((ipAddress, index) => ({
      enableIpv4: true,
      name: `emulated-bgp-10-0-2-${number}-${index}`,
      interfaceName: `if-${index}`,
      ipAddress,
      peerAsn: 65_001,
      peerIpAddress: addressOf(number),
      routerApplianceInstance: memberOf(number).virtualMachine,
    }));

  beside(site, 7, () => {
    const { emulator } = site.cloud;
    for (const number of upTo(7))
      emulator.machine(`worker-${number}`, addressOf(number), 'b', true);
    emulator.spokes.add('prod-0', upTo(7).map(memberOf));
    emulator.peers = upTo(7).flatMap(peersOf);
    const lines = neighbors.map((one) => `       neighbor ${one} disable-connected-check\n`);
    const raw = { priority: 20, rawConfig: `      router bgp 65001\n${lines.join('')}` };
    return { bgp: routerOf(64_512, neighbors), raw };
  });

  it('has only labelled the spoke', () => {
    assert.deepEqual(site.cloud.emulator.writes, ['PATCH spokes/prod-0 200']);
  });

  it('adds a node as the other would, and stands back when that starts again', async () => {
    const { emulator } = site.cloud;
    await site.addNode(8);
    await site.peered(upTo(8));
    await site.says('Available True');
    const sessions = site.sessions();
    // Google adds it to each peer that is written.
    const peers = emulator.peers.map((peer) =>
      Object.fromEntries(Object.entries(peer).filter(([field]) => field !== 'bfd')),
    );
    assert.deepEqual(
      [new Set(peers), [...emulator.spokes.all.keys()]],
      [new Set(upTo(8).flatMap(peersOf)), ['prod-0']],
    );
    await startSuccessor(site.api);
    await sleep(5_000);
    const writes = site.cloud.writes();
    await site.addNode(9);
    await sleep(20_000);
    assert.equal(site.cloud.writes(), writes);
    site.assertKept(sessions);
    await site.api.delete(DEPLOYMENT);
  });

  it('then serves 64 nodes, and names the limit and the one left out', async () => {
    for (const number of upTo(64, 10)) await site.addNode(number);
    await site.peered(upTo(64), 15 * MINUTE);
    await site.addNode(65);
    await site.says(/peers of worker-65: its endpoints are full \(64 peers each\)/);
    assert.equal(site.cloud.emulator.peers.length, 128);
  });
});
