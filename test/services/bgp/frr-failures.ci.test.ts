/** A router whose FRR takes no new configuration, judged by what the nodes have loaded. */
import assert from 'node:assert/strict';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, zones3 } from './givens.ts';
import { putNetwork, reference } from './networks.ts';
import { allSessions } from './ovnk.ts';
import { APPLIED, changeNode, edit, goOn, MINUTE, nextHops, routed, silence } from './routed.ts';

const NEW_SUBNET = '10.101.0.0/16';
const MISTYPED_ASN = 65_099;

async function mistype(cluster: BgpBench, letters: Iterable<string>): Promise<BgpBench> {
  for (const letter of letters) cluster.mistypedNodes.add(`worker-${letter}`);
  await cluster.rest();
  return cluster;
}

async function repair(cluster: BgpBench): Promise<void> {
  cluster.mistypedNodes.clear();
  await cluster.rest();
}

async function addRouting(cluster: BgpBench): Promise<void> {
  const routing = givenRouting('new', { subnets: [NEW_SUBNET] });
  await cluster.namespace('app-new', 'new').routing(routing).rest();
}

const nodesWith = (
  cluster: BgpBench,
  test: (session: ReturnType<typeof allSessions>[0]) => boolean,
) =>
  new Set(
    allSessions(cluster)
      .filter(test)
      .map(({ node }) => node),
  ).size;

const advertisers = (cluster: BgpBench): number =>
  nodesWith(cluster, ({ prefixes }) => prefixes.includes(NEW_SUBNET));

/** One peer group, whose routers are worker-0, worker-1 and so on. */
async function oneGroup(routers: number, config: object = {}): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('');
  for (let index = 0; index < routers; index++) {
    const node = `worker-${index}`;
    cluster.addNode(node, 'a').label(node, 'kubernetes.io/hostname', node);
  }
  cluster.config(givenConfig({ zones: zones3.slice(0, 1), ...config }));
  await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

describe('a new routing beside a mistyped raw line', () => {
  it('is Ready only when the routers have loaded it, while an old one stays Ready', async () => {
    const cluster = await mistype(await routed('ab'), 'ab');
    await addRouting(cluster);
    await cluster.pass(10 * MINUTE);
    assert.equal(advertisers(cluster), 0);
    const decisions = cluster.log.flatMap(({ event }) =>
      event.kind === 'BgpRoutingDecided' && event.name === 'new' ? event.phase : [],
    );
    assert.ok(!decisions.includes('Ready'));
    assert.match(
      cluster.message('RouteAdvertisementsCreated', 'new'),
      /FRR on worker-a, worker-b takes no .* lastReloadResult in .* frrnodestate worker-a/,
    );
    assert.deepEqual([cluster.routingState().phase, nextHops(cluster)], ['Ready', 'ab']);
    await repair(cluster);
    assert.deepEqual([cluster.routingState('new').phase, advertisers(cluster)], ['Ready', 2]);
  });

  it('stops being Ready if the failure is reported late', async () => {
    const cluster = await routed('ab');
    await addRouting(cluster);
    await cluster.pass(40_000);
    await mistype(cluster, 'a');
    await cluster.restart().pass(10 * MINUTE);
    assert.equal(cluster.routingState('new').phase, 'Configuring');
    await repair(cluster);
    assert.equal(cluster.routingState('new').phase, 'Ready');
  });

  it('is not Ready with a networkRef either', async () => {
    const cluster = await mistype(await routed('ab'), 'b');
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).pass(10 * MINUTE);
    assert.equal(cluster.routingState('v1beta1/blue').phase, 'Configuring');
    await repair(cluster);
    assert.equal(cluster.routingState('v1beta1/blue').phase, 'Ready');
  });

  it('ignores a node that is no router, and the last report of a router that is down', async () => {
    const cluster = (await routed('ab')).addNode('worker-c', 'c');
    await mistype(cluster, 'bc');
    changeNode(cluster, 'worker-b', { ready: false });
    await addRouting(cluster);
    await cluster.pass(5 * MINUTE);
    assert.equal(cluster.routingState('new').phase, 'Ready');
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });
});

describe('the config beside a mistyped raw line', () => {
  it('is Degraded only when frr-k8s has failed again', async () => {
    const cluster = await mistype(await routed('ab'), 'b');
    await cluster.pass(MINUTE);
    assert.equal(cluster.configState().phase, 'Ready');
    await cluster.pass(MINUTE);
    assert.equal(cluster.configState().phase, 'Degraded');
    assert.match(cluster.message(APPLIED), /^FRR on worker-b takes no new configuration/);
    await repair(cluster);
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('gives a router that has long had no session the same time', async () => {
    const cluster = await routed('ab');
    silence(cluster, 1);
    await cluster.rest();
    await cluster.pass(15 * MINUTE);
    await mistype(cluster, 'b');
    await cluster.pass(MINUTE);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
    await cluster.pass(MINUTE);
    assert.equal(cluster.condition(APPLIED), 'False ApplyFailed');
  });

  it('does not call a new neighbor applied', async () => {
    const cluster = await mistype(await routed('a'), 'a');
    const zones = zones3.slice(0, 1).map((zone) => ({
      ...zone,
      neighbors: [...zone.neighbors, { address: '10.0.1.9', remoteASN: 64_512 }],
    }));
    await edit(cluster, { zones });
    assert.equal(cluster.condition(APPLIED), 'False Applying');
  });

  it('gives its first network to the routers that work', async () => {
    const cluster = await mistype(BgpBench.withNodes('ab'), 'a');
    await cluster.config(givenConfig({ zones: zones3.slice(0, 2) })).rest();
    await addRouting(cluster);
    assert.equal(advertisers(cluster), 1);
  });
});

describe('a rollout beside a mistyped raw line', () => {
  const withMistake = (cluster: BgpBench): number =>
    nodesWith(cluster, ({ localAsn }) => localAsn === MISTYPED_ASN);

  async function mistypedTwice(routers: number): Promise<BgpBench> {
    const cluster = await mistype(await oneGroup(routers), '0123');
    cluster.refusedAsns.add(MISTYPED_ASN);
    await edit(cluster, { localASN: MISTYPED_ASN });
    await cluster.pass(60 * MINUTE);
    return cluster;
  }

  it('gives a mistyped ASN to one router, even if the repair is reported late', async () => {
    const cluster = await mistypedTwice(3);
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
    assert.match(cluster.message(APPLIED), /worker-0 has not loaded the new settings/);
    cluster.reportsDelayed = true;
    await repair(cluster);
    await cluster.pass(2 * MINUTE);
    cluster.reportsDelayed = false;
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    assert.deepEqual([withMistake(cluster), nextHops(cluster)], [1, '12']);
    await cluster.pass(30 * MINUTE);
    assert.deepEqual([withMistake(cluster), nextHops(cluster)], [0, '012']);
  });

  it('does not finish with the only router', async () => {
    assert.equal((await mistypedTwice(1)).condition(APPLIED), 'False RolloutStopped');
  });

  it('can be undone before the repair', async () => {
    const cluster = await mistypedTwice(3);
    await edit(cluster, { localASN: 65_001 });
    await cluster.pass(30 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'False ApplyFailed');
    await repair(cluster);
    assert.deepEqual([cluster.condition(APPLIED), nextHops(cluster)], ['True Applied', '012']);
  });

  it('goes on with consent, and is still not called applied', async () => {
    const cluster = await mistypedTwice(3);
    await goOn(cluster);
    await cluster.pass(60 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'False ApplyFailed');
    await repair(cluster);
    assert.equal(withMistake(cluster), 3);
  });

  it('of a hold time stops, and ends by itself after the repair', async () => {
    const cluster = await mistype(await oneGroup(3), '012');
    await edit(cluster, { holdTime: '9s' });
    await cluster.pass(30 * MINUTE);
    assert.match(cluster.message(APPLIED), /stopped: worker-0 has not loaded the new settings/);
    await repair(cluster);
    await cluster.pass(30 * MINUTE);
    assert.equal(
      nodesWith(cluster, ({ holdSeconds }) => holdSeconds === 9),
      3,
    );
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });

  it('of a hold time goes on with consent', async () => {
    const cluster = await mistype(await oneGroup(3), '01');
    await edit(cluster, { holdTime: '9s' });
    await cluster.pass(30 * MINUTE);
    await goOn(cluster);
    await cluster.pass(60 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'False ApplyFailed');
  });

  it('keeps the only router that has loaded a new network', async () => {
    const cluster = await mistype(await oneGroup(2), '1');
    await addRouting(cluster);
    await cluster.pass(10 * MINUTE);
    const counts = new Set<number>();
    const react = cluster.react.bind(cluster);
    cluster.react = () => react().finally(() => counts.add(advertisers(cluster)));
    await edit(cluster, { holdTime: '9s' });
    await cluster.pass(30 * MINUTE);
    assert.deepEqual([...counts], [1]);
    await repair(cluster);
    await cluster.pass(30 * MINUTE);
    assert.deepEqual([cluster.condition(APPLIED), counts.has(0)], ['True Applied', false]);
  });

  it('changes eleven routers of twelve, although the first one fails', async () => {
    const cluster = await mistype(await oneGroup(12), '0');
    await edit(cluster, { localASN: 65_010 });
    await cluster.pass(60 * MINUTE);
    assert.equal(
      nodesWith(cluster, ({ localAsn }) => localAsn === 65_010),
      11,
    );
    assert.match(cluster.message(APPLIED), /^FRR on worker-0 takes no new configuration/);
  });
});

describe('the edit that repairs a failed conversion', () => {
  const assertRepaired = async (cluster: BgpBench, passwordSecret: string): Promise<void> => {
    assert.match(cluster.message(APPLIED), /lastConversionResult/);
    await edit(cluster, { passwordSecret });
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([cluster.configState().phase, nextHops(cluster)], ['Ready', '012']);
    const expected = cluster.secrets.get(passwordSecret);
    assert.equal(
      nodesWith(cluster, ({ password }) => password === expected),
      3,
    );
  };

  it('corrects the name of a Secret in a first config', async () => {
    await assertRepaired(await oneGroup(3, { passwordSecret: 'bgp-l' }), 'bgp-1');
  });

  it('removes the password', async () => {
    await assertRepaired(await oneGroup(3, { passwordSecret: 'bgp-l' }), '');
  });

  it('rotates a password whose old Secret is deleted already', async () => {
    const cluster = await oneGroup(3, { passwordSecret: 'bgp-1' });
    cluster.secrets.delete('bgp-1');
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    await assertRepaired(cluster, 'theirs');
  });
});
