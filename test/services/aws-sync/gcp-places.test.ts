/** On Google Cloud peers are made only where they can work. */
import assert from 'node:assert/strict';
import { gcpKey } from '../../../core/events/clouds.ts';
import { PLACE, refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { subnetLink } from '../../../dev/emulators/gcp/gcp.ts';
import { gone, message, routerNode } from './cluster.ts';
import { GcpBench, ours } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';

const subnetwork = subnetLink('more');

/** Their names come before those of the first pair. */
function addInterfaces({ gcp }: GcpBench): void {
  const pair = [5, 6].map((n) => ({ name: `a-${n}`, ipRange: `10.1.0.${n}/24`, subnetwork }));
  gcp.interfaces = [...gcp.interfaces, ...pair];
}

function addFarNode(bench: GcpBench): void {
  const machine = bench.gcp.machine('far', '10.1.0.9', 'b', true);
  bench.gcp.alter('far', { networkInterfaces: [{ networkIP: '10.1.0.9', subnetwork }] });
  bench.observe(routerNode('far', machine));
}

/** `key [nodes] neighbors`. */
const groupsOf = (bench: GcpBench): string[] | undefined =>
  bench.last('NeighborsObserved')?.groups.map(({ key, nodes, neighbors }) => {
    return `${key} [${nodes.join()}] ${neighbors.map(({ address }) => address).join()}`;
  });

const refused = ({ gcp }: GcpBench): string[] => gcp.writes.filter((one) => !one.endsWith(' 200'));

const WHOLE = 'routes [] 10.0.0.5,10.0.0.6';
const NEAR = 'routes [worker-1,worker-2] 10.0.0.5,10.0.0.6';

async function ready(): Promise<GcpBench> {
  const bench = new GcpBench(2, true).inherit(2);
  await bench.run(3 * MINUTE);
  assert.deepEqual([bench.phase, groupsOf(bench)], ['Ready', [WHOLE]]);
  bench.gcp.writes.length = 0;
  return bench;
}

describe('the subnets of a Cloud Router', () => {
  it('change nothing while no router node is in them', async () => {
    const bench = await ready();
    addInterfaces(bench);
    await bench.run(5 * MINUTE);
    assert.deepEqual([bench.phase, groupsOf(bench), bench.gcp.writes], ['Ready', [WHOLE], []]);
  });

  it('are groups, which keep their names and nodes', async () => {
    const bench = await ready();
    addInterfaces(bench);
    addFarNode(bench);
    await bench.run(5 * MINUTE);
    const far = 'routes/more [far] 10.1.0.5,10.1.0.6';
    const peers = [...ours(1, 2), ...[2, 3].map((n) => `test-cluster-bgp-10-1-0-9-${n}`)];
    assert.deepEqual([bench.phase, bench.peers, refused(bench)], ['Ready', peers, []]);
    assert.deepEqual(groupsOf(bench), [NEAR, far]);
    bench.gcp.fault = ({ url }) =>
      url.includes('/instances/') ? refusal(503, 'backendError') : undefined;
    bench.restart();
    await bench.run(3 * MINUTE);
    assert.deepEqual([groupsOf(bench), bench.peers], [[NEAR, far], peers]);
    bench.gcp.fault = () => undefined;
    bench.observe(gone('worker-1'), gone('worker-2'));
    await bench.run(3 * MINUTE);
    assert.deepEqual(groupsOf(bench), ['routes/more [] 10.1.0.5,10.1.0.6']);
  });

  it('leave out a node in another subnet, and name it', async () => {
    const bench = await ready();
    addFarNode(bench);
    await bench.run(5 * MINUTE);
    assert.deepEqual([bench.phase, groupsOf(bench), bench.gcp.writes], ['Ready', [NEAR], []]);
    assert.match(message(bench, 'ZonesCovered'), /^far .*has no endpoint in europe-west1\/more/);
  });

  it('do not count against peers that Google has accepted', async () => {
    const bench = await ready();
    bench.gcp.alter('worker-2', { networkInterfaces: [{ networkIP: '10.0.2.2', subnetwork }] });
    await bench.run(5 * MINUTE);
    assert.deepEqual([groupsOf(bench), bench.gcp.writes], [[WHOLE], []]);
  });
});

describe('a spec for Google Cloud', () => {
  it('may name a hub in another project', async () => {
    const hub = 'projects/network/locations/global/hubs/hub';
    const bench = new GcpBench(2, true, { region: gcpKey({ ...PLACE, hub }) });
    bench.gcp.spokes.hub = hub;
    await bench.until('Ready', 6 * MINUTE, () => bench.phase === 'Ready');
    assert.deepEqual([bench.spokes, bench.peers], [['prod-0: worker-1 worker-2'], ours(1, 2)]);
  });

  it('with the ASN of the router is reported, and takes no peer away', async () => {
    const bench = await ready();
    bench.edit({ localASN: 64_512 });
    await bench.run(15 * MINUTE);
    assert.deepEqual([bench.phase, bench.gcp.writes], ['Degraded', []]);
    assert.match(message(bench), /spec\.bgp\.localASN: 64512 is the ASN of the Cloud Router/);
    assert.equal(bench.last('NeighborsObserved')?.groups[0]?.localASN, 65_001);
  });

  for (const nodes of [8, 9])
    it(`with siteToSiteDataTransfer gets a warning from nine nodes on: ${nodes}`, async () => {
      const bench = new GcpBench(nodes, true, { siteToSiteDataTransfer: true }).inherit(nodes);
      await bench.run(5 * MINUTE);
      assert.deepEqual(
        [bench.phase, bench.warnings('SpokesShareASN').length, /own ASN/.test(message(bench))],
        ['Ready', nodes - 8, nodes > 8],
      );
    });
});
