/** The life of a BGPCloudConfiguration on AWS, in real time. */
import assert from 'node:assert/strict';
import { aws } from '../../servers/clouds/emulated.ts';
import { addressOf, CloudSite } from '../../servers/clouds/site.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { untilTheEnd, upTo, withoutLogin } from './any-cloud.ts';

describe('on AWS, Sluice', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  const site = new CloudSite(aws);
  before(() => site.open({ nodes: 3, requestsLogin: true }));
  after(() => site.stop());

  withoutLogin(site);

  it('goes on by itself once the Secret is there', async () => {
    site.mount(site.cloud.secret);
    await site.says('Available True');
    await site.peered(upTo(3));
  });

  it('lets more nodes forward, without peers for them', async () => {
    const forwards = { forwards: 'true' };
    for (const number of upTo(6, 4)) await site.addNode(number, forwards);
    await site.addNode(7, {});
    await site.apply({ forwardingNodeSelector: forwards });
    const forwarding = () => site.cloud.emulator.interfaces.filter((one) => !one.sourceDestCheck);
    await site.until('six nodes forward', () => forwarding().length >= 6);
    await site.says('Available True');
    assert.deepEqual(
      [forwarding().map(({ address }) => address), new Set(site.cloud.addresses())],
      [upTo(6).map(addressOf), new Set(upTo(3).map(addressOf))],
    );
  });

  it("names a user's peer at the address of a node, leaves it, and serves the others", async () => {
    const region = site.cloud.emulator;
    site.cloud.addPeer(addressOf(8));
    const theirs = region.peers.find(({ address }) => address === addressOf(8));
    assert.ok(theirs);
    for (const number of [8, 9]) await site.addNode(number);
    await site.says(`CloudReconcileFailed: .*${theirs.id}`);
    await site.peered([9]);
    assert.deepEqual(
      region.peers.find(({ id }) => id === theirs.id),
      theirs,
    );
    region.setPeer(theirs.id, { state: 'deleted' });
    await site.configure();
    await site.peered([8]);
  });

  untilTheEnd(site);
});
