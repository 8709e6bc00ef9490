/** The life of a BGPCloudConfiguration on Azure, in real time. */
import assert from 'node:assert/strict';
import { forbidden } from '../../../dev/emulators/azure/azure.ts';
import { azure } from '../../servers/clouds/emulated.ts';
import { MACHINES } from '../../servers/clouds/platform.ts';
import { addressOf, CloudSite, OTHER_HOOK } from '../../servers/clouds/site.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { MINUTE, untilTheEnd, upTo, withoutLogin } from './any-cloud.ts';

describe('on Azure, Sluice', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  const site = new CloudSite(azure);
  before(() => site.open({ nodes: 3, requestsLogin: true }));
  after(() => site.stop());

  const writesFor = (number: number): readonly string[] =>
    site.cloud.emulator.writes.filter((one) => one.includes(`-10-0-2-${number} `));
  const stateOf = (number: number): string | undefined =>
    site.cloud.emulator.connections.get(`emulated-bgp-10-0-2-${number}`)?.state;

  withoutLogin(site);

  it('waits for a Route Server that is still being created', async () => {
    site.cloud.emulator.readyMs = Infinity;
    site.mount(site.cloud.secret);
    await site.says('the Route Server is not ready yet');
    assert.deepEqual(site.cloud.addresses(), []);
  });

  it('makes three connections one at a time, minutes for each, and counts them', async () => {
    Object.assign(site.cloud.emulator, { readyMs: 0, writeMs: 141_000 });
    await site.says('Available True', 10 * MINUTE);
    await site.peered(upTo(3));
    assert.deepEqual(
      upTo(3).flatMap((number) => writesFor(number).map((one) => one.replace(/ \S+/, ''))),
      ['PUT 201', 'PUT 201', 'PUT 201'],
    );
    for (const ready of [4, 5])
      assert.match(site.said().join('\n'), new RegExp(`${ready} of 6 peers and interfaces ready`));
  });

  it('writes a connection again that another writer has killed, and is not Ready', async () => {
    const { emulator } = site.cloud;
    emulator.writeMs = 10_000;
    emulator.fault = ({ method, url }) => {
      if (method !== 'PUT' || !url.includes('bgpConnections')) return undefined;
      const atMs = Date.now() + 20_000;
      Object.assign(emulator.connect('firewall', '10.0.9.9'), { state: 'Updating', atMs });
      emulator.fault = () => undefined;
      return undefined;
    };
    await site.addNode(4);
    await site.says(/Available False .*AnotherOperationInProgress/);
    await site.says('Available True');
    assert.equal(stateOf(4), 'Succeeded');
    assert.ok(emulator.connections.delete('firewall'));
  });

  it('follows its write after kill -9, and does not repeat it', async () => {
    site.cloud.emulator.writeMs = 45_000;
    await site.addNode(5);
    await site.until('the write runs', () => stateOf(5) === 'Updating');
    await site.installed.components.get('aws-sync')?.child.restart();
    await site.peered([5]);
    await site.says('Reconciled: 10 of 10');
    assert.equal(writesFor(5).length, 1);
  });

  it('names the missing right for one interface, and serves the others', async () => {
    const { emulator } = site.cloud;
    const right = 'Microsoft.Network/networkInterfaces/write';
    emulator.writeMs = 2_000;
    emulator.fault = ({ method, url }) =>
      method === 'PUT' && url.includes('worker-6-nic') ? forbidden(right) : undefined;
    for (const number of [6, 7]) await site.addNode(number);
    await site.says(`IP forwarding of worker-6: .*${right} is not allowed`);
    await site.peered([7]);
    assert.equal(stateOf(6), undefined);
    emulator.fault = () => undefined;
    await site.peered([6]);
  });

  it('keeps the sessions if BFD is asked for, and says that there is none', async () => {
    const sessions = site.sessions();
    await site.configure({ bgp: { localASN: 65_001, livenessDetection: 'bfd' } });
    await site.says('Azure has no BFD');
    await site.configure();
    site.assertKept(sessions);
  });

  it('withdraws the routes of a deleted Machine first, and lets it go last', async () => {
    site.cloud.emulator.writeMs = 20_000;
    const others = site.sessions().filter((one) => !one.startsWith('worker-1 '));
    const reported = (): boolean =>
      site.system.names('bgpsessionstates').some((name) => name.startsWith('worker-1-'));
    const startMs = Date.now();
    await site.api.delete(`${MACHINES}/worker-1`);
    await site.until('FRR has lost its neighbors', () => !reported());
    console.log(`      withdrawn after ${Date.now() - startMs} ms`);
    assert.notEqual(await site.hooksOf('worker-1'), OTHER_HOOK.name);
    await site.until('it may go', async () => (await site.hooksOf('worker-1')) === OTHER_HOOK.name);
    assert.equal(stateOf(1), undefined);
    await site.api.delete('/api/v1/nodes/worker-1');
    site.assertKept(others);
  });

  it('serves 16 of 17 nodes, and names the limit', async () => {
    site.cloud.emulator.writeMs = 500;
    for (const number of upTo(17, 8)) await site.addNode(number);
    await site.peered(upTo(17, 2), 5 * MINUTE);
    await site.addNode(18);
    await site.says(/peers of worker-18: its endpoints are full \(16 peers each\)/);
    assert.deepEqual(new Set(site.cloud.addresses()), new Set(upTo(17, 2).map(addressOf)));
    await site.api.delete('/api/v1/nodes/worker-18');
    await site.says('Available True');
  });

  untilTheEnd(site);
});
