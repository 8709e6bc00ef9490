/** Neither a quota, a refusal nor a typo costs a working peer, or leaves one behind. */
import assert from 'node:assert/strict';
import { gone, living, message, node, peerCalls, scene, seen, synced } from './cluster.ts';
import { playBgp } from './played-bgp.ts';

const MINUTE = 60_000;

async function running(nodes = 1) {
  const site = scene({ size: { zones: 1, nodes } });
  playBgp(site.bench);
  await site.bench.run(2 * MINUTE);
  return site;
}

describe('the peers of working routers', () => {
  it('stay when another cluster fills the endpoints, also with a new ASN', async () => {
    const site = await running();
    for (const { id, address } of site.made.endpoints)
      for (let host = 200; host < 220; host++)
        site.bench.region.peer(id, address.replace(/\d+$/, String(host)));
    await site.bench.run(5 * MINUTE);
    assert.equal(site.bench.last('AwsDecided')?.phase, 'Ready');
    site.edit({ localASN: 65_002 });
    await site.bench.run(MINUTE);
    assert.match(message(site.bench), /21 peers, with a quota of 20/);
    assert.deepEqual(peerCalls(site), [2, 0]);
  });

  it('stay when localASN is that of the Route Server', async () => {
    const site = await running();
    site.edit({ localASN: site.made.server.asn });
    await site.bench.run(MINUTE);
    assert.match(message(site.bench), /is the ASN of the Route Server/);
    assert.deepEqual(peerCalls(site), [2, 0]);
  });

  it('are not replaced further after AWS has refused a new one', async () => {
    const site = await running();
    site.bench.aws.state.options.peersPerEndpoint = 0;
    site.edit({ localASN: 65_002 });
    await site.bench.run(10 * MINUTE);
    assert.equal(living(site).length, 1);
    assert.match(message(site.bench), /will be replaced .*, but .*limit of 0 peers/);
    const { nodes = [] } = site.bench.last('NeighborsObserved')?.replacements ?? {};
    assert.deepEqual(
      nodes.map(({ state }) => state),
      ['irreplaceable'],
    );
  });
});

describe('a typo in the config', () => {
  it('in a timer lets a new router get its peers', async () => {
    const site = await running();
    site.edit({ problem: 'a typo', problemScope: 'sessions' });
    const subnet = site.made.subnets[0]?.id ?? '';
    site.bench.observe(node('new', site.bench.region.instance({ subnet })));
    await site.bench.run(2 * MINUTE);
    assert.equal(living(site).length, 4);
  });

  for (const problemScope of ['sessions', 'peers'] as const)
    it(`that concerns the ${problemScope} stops no clean-up, also on a new log`, async () => {
      const site = await running(2);
      site.edit({ localASN: 65_002, problem: 'a typo', problemScope });
      site.bench.observe(gone('worker-1'));
      await site.bench.run(15 * MINUTE);
      assert.deepEqual(peerCalls(site), [4, 2]);
      site.bench.forget(...synced, seen({ ...site.config, deleting: true }));
      await site.bench.run(2 * MINUTE);
      assert.deepEqual([living(site), site.bench.last('AwsDecided')?.released], [[], true]);
    });

  it('in the place holds the deletion if the log has lost the peers', async () => {
    const site = await running();
    site.edit({ problem: 'a typo' });
    await site.bench.run(MINUTE);
    const status = { ...site.config.status, aws: site.bench.last('AwsDecided')?.status ?? '' };
    site.bench.forget(...synced, seen({ ...site.config, status, deleting: true }));
    await site.bench.run(MINUTE);
    assert.equal(site.bench.last('AwsDecided')?.released, false);
    assert.match(message(site.bench, 'AWSEndpointsDiscovered'), /a valid spec, or the annotation/);
  });
});
