/** `make test-e2e` passes against `make up` in each way. */
import assert from 'node:assert/strict';
import { makeUp, type Up } from './site.ts';

const nodes = ['worker-1', 'worker-2', 'worker-3', 'worker-4'];
const addresses = ['203.0.113.200', '2001:db8:113::200'];

describe('make test-e2e', () => {
  let up: Up;
  afterEach(() => up.stop());

  it('passes in assist, with the shipped profile as it is', async () => {
    up = await makeUp(['WAY=assist']);
    await up.deleteSample();
    await up.labelRouters('worker-1', 'worker-2');
    const notRun = /no echo server|in assist, OVN-Kubernetes chooses|no commands that stop/;
    const { said, read } = await up.suite.assertPasses(['test-e2e', 'routers'], 9, notRun);
    assert.match(said, /^Context: [^]*stay enabled in Network.operator.openshift.io/);
    assert.match(
      read('summary.txt'),
      /^components +watcher \d[^]*^way +assist$[^]*^Kubernetes +v1/m,
    );
    assert.match(
      read('summary.txt'),
      /^passed +[\d.]+ s +BGP routing: each router has its sessions/m,
    );
    assert.equal(read('junit.xml').match(/<testcase /g)?.length, 19);
    assert.equal(read('junit.xml').match(/<skipped message="[^"]/g)?.length, 10);
  });

  it('passes in a takeover, and measures a failover', async () => {
    up = await makeUp(['WAY=takeover']);
    await up.deleteSample();
    await up.labelRouters('worker-1', 'worker-2');
    const egress = { nodes, addresses, power: up.power() };
    const profile = up.suite.profile({ 'egressip.yaml': egress }, 'routers');
    const { said, read } = await up.suite.assertPasses(['test-e2e', profile], 16, /no echo server/);
    assert.match(read('junit.xml'), /<system-out>on worker-\d [\d.]+ s after power.stop began/);
    const all = said + read('summary.txt') + read('junit.xml');
    for (const secret of ['hunter2', up.suite.env['TOKEN']!]) assert.ok(!all.includes(secret));
  });

  it('passes in pools, with two nodes and the kinds of v1beta1', async () => {
    up = await makeUp(['WAY=pools']);
    await up.deleteSample();
    await up.labelRouters('worker-1');
    const apiVersion = 'networking.openshift.io/v1beta1';
    const peerGroups = [
      { nodeSelector: {}, neighbors: [{ address: '203.0.113.1', remoteASN: 64_512 }] },
    ];
    const bgp = { localASN: 65_001, peerGroups };
    const profile = up.suite.profile({
      'egressip.yaml': { nodes: nodes.slice(0, 2), addresses },
      'cudnbgpconfig.yaml': {
        ...{ apiVersion, kind: 'BGPCloudConfiguration', metadata: { name: 'cluster' } },
        spec: { platform: 'Manual', routerNodeSelector: { bgp_router: 'true' }, bgp },
      },
      'cudnbgprouting.yaml': {
        ...{ apiVersion, kind: 'BGPRouting', metadata: { name: 'prod' } },
        spec: { network: { name: 'prod', subnets: ['10.100.0.0/16'] } },
      },
    });
    await up.suite.assertPasses(['test-e2e', `PROFILE=${profile}`], 15, /no echo|no commands/);
  });
});
