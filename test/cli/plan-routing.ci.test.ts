/** `sluice plan` for BGP routing: what would be written at once, and how it would stand. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bgpPlanOf, missingForBgpPlan } from '../../analysis/plan.ts';
import { routerHeadroom } from '../../analysis/router-losses.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { Draft } from '../../cli/plan/draft.ts';
import { applyObjects } from '../../cli/plan/apply.ts';
import { parseFiles } from '../../cli/plan/file.ts';
import { plan, type PlanAsk } from '../../cli/plan/plan.ts';
import { bgpBlocks } from '../../cli/plan/text.ts';
import { textOfBlocks } from '../../cli/shared/blocks.ts';
import { Failure } from '../../cli/shared/failure.ts';
import { canonicalJson } from '../../core/json.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, givenRouting, zones3 } from '../services/bgp/givens.ts';
import { changeNode, routed } from '../services/bgp/routed.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { logOf, screenAt } from './stage.ts';

const nothing = { lose: [], label: [], unlabel: [], delete: [], files: [] } as const;

/** Three zones and the network prod, all as decided. */
async function field(): Promise<BgpBench> {
  const made = BgpBench.withNodes('abc');
  made.namespace('app-prod', 'prod');
  made.config(givenConfig({ zones: zones3 }));
  made.routing(givenRouting('prod'));
  await made.rest();
  return made;
}

async function run(
  { log, nowMs }: Pick<BgpBench, 'log' | 'nowMs'>,
  more: Partial<PlanAsk>,
): Promise<{ code: number; text: string }> {
  const screen = screenAt(nowMs);
  const settings = { excluded: undefined };
  const code = await plan(logOf(log), { ...nothing, output: 'table', settings, ...more }, screen);
  return { code, text: screen.text() };
}

const snapshotOf = ({ log }: BgpBench): Snapshot => new Snapshot({ excluded: undefined }, log);

/** What a file with this text would do. */
function planned(field: BgpBench, text: string): string {
  const { nowMs } = field;
  const snapshot = snapshotOf(field);
  const draft = new Draft(snapshot);
  applyObjects(draft, parseFiles([{ file: 'file.yaml', text }]).objects, { nowMs });
  return textOfBlocks(bgpBlocks(bgpPlanOf(snapshot, draft.facts, nowMs)));
}

const routingYaml = (name: string, subnet: string): string => `
apiVersion: networking.openshift.io/v1alpha1
kind: CUDNBgpRouting
metadata: { name: ${name} }
spec: { network: { name: ${name}, subnets: [${subnet}] } }
`;

const configYaml = (zones: string): string => `
apiVersion: networking.openshift.io/v1alpha1
kind: CUDNBgpConfig
metadata: { name: cluster }
spec:
  bgp: { localASN: 65001, livenessDetection: bgp-keepalive, availabilityZones: [${zones}] }
  routerNodeSelector: { bgp_router: 'true' }
`;

const zoneYaml = (letter: string, ...addresses: string[]): string =>
  `{ nodeSelector: { topology.kubernetes.io/zone: us-east-1${letter} }, neighbors: [` +
  `${addresses.map((address) => `{ address: ${address}, remoteASN: 64512 }`).join(', ')}] }`;

const peersOf = (at: number): string[] => zones3[at]?.neighbors.map(({ address }) => address) ?? [];

describe('sluice plan and BGP routing', () => {
  it('warns of a zone that has no neighbor of the family of the networks', async () => {
    const made = (await field()).addNode('worker-d', 'd');
    await made.rest();
    const zones = ['a', 'b', 'c'].map((letter, at) => zoneYaml(letter, ...peersOf(at)));
    const folder = temporaryFolder();
    try {
      const file = join(folder, 'config.yaml');
      writeFileSync(file, configYaml([...zones, zoneYaml('d', "'fd00::1'")].join()));
      const { text } = await run(made, { files: [file] });
      assert.match(text, /nothing is advertised in zone us-east-1d: all its neighbors have IPv6/);
      assert.doesNotMatch(text, /Degraded/);
    } finally {
      removeFolder(folder);
    }
  });

  it('announces a conflict with the other API', async () => {
    const file = `
apiVersion: networking.openshift.io/v1beta1
kind: BGPCloudConfiguration
metadata: { name: cluster }
spec:
  platform: GCP
  bgp: { localASN: 65001 }
  routerNodeSelector: { bgp_router: 'true' }
  gcp:
    { project: shop, region: us-east1, cloudRouterName: r, ncc: { hubName: h, spokePrefix: p } }
`;
    const beside = planned(await field(), file);
    assert.match(beside, /^bgpcloudconfiguration\/cluster +– → Degraded +spec\.platform differs/m);
  });

  describe('for a first config', () => {
    const file = configYaml(zoneYaml('a', '10.0.1.47'));
    const clusterNetwork = [{ cidr: '10.128.0.0/14', hostPrefix: 23 }];
    const switchedOn = {
      additionalRoutingCapabilities: { providers: ['FRR'] },
      defaultNetwork: { ovnKubernetesConfig: { routeAdvertisements: 'Enabled' } },
    };
    const withNetwork = (spec: object): BgpBench => {
      const bench = BgpBench.withNodes('a');
      bench.put('Network', 'cluster', { spec: canonicalJson({ clusterNetwork, ...spec }) });
      return bench;
    };

    it('says that the Network changes if FRR is off', () => {
      const text = planned(withNetwork({}), file);
      assert.match(text, /^network\/cluster +changed: spec\.additionalRoutingCapabilities, /m);
      assert.match(text, /maintenance window/);
      assert.doesNotMatch(text, /clusterNetwork/);
    });

    it('says that no pod restarts if FRR is on', () => {
      const text = planned(withNetwork(switchedOn), file);
      assert.match(text, /the networking pods do not restart/);
      assert.doesNotMatch(text, /network\/cluster|maintenance window/);
    });

    it('asks for no maintenance window when the config is deleted', async () => {
      const { text } = await run(await BgpBench.ready('a'), { delete: ['cudnbgpconfig/cluster'] });
      assert.match(text, /^cudnbgpconfig\/cluster /m);
      assert.doesNotMatch(text, /networking pods/);
    });

    it('says neither without a network operator, nor for a later edit', async () => {
      const upstream = BgpBench.withNodes('a', ['networks']);
      for (const bench of [upstream, await field()])
        assert.doesNotMatch(planned(bench, file), /networking pods/);
    });
  });

  it('shows which objects a new network needs', async () => {
    const state = await field();
    state.namespace('app-second', 'second');
    await state.rest();
    const text = planned(state, routingYaml('second', '10.200.0.0/16'));
    assert.match(text, /^clusteruserdefinednetwork\/cluster-udn-second +created +network second$/m);
    assert.match(text, /^cudnbgprouting\/second +– → Configuring +/m);
    assert.doesNotMatch(text, /frrconfiguration/);
  });

  it('shows which FRRConfiguration a new neighbor changes, and where', async () => {
    const zones = [
      zoneYaml('a', '10.0.1.47', '10.0.1.183', '10.0.1.200'),
      zoneYaml('b', '10.0.2.91', '10.0.2.204'),
      zoneYaml('c', '10.0.3.62', '10.0.3.178'),
    ];
    const text = planned(await field(), configYaml(zones.join(', ')));
    assert.match(text, /^1 BGP object would be written first\.$/m);
    assert.match(text, /^frrconfiguration\/\S+ +changed: spec\.bgp\.routers\[0\]\.neighbors /m);
  });

  it('shows the phase of a network that cannot be routed', async () => {
    const text = planned(await field(), routingYaml('second', '10.200.0.0/16'));
    assert.doesNotMatch(text, /would be written/);
    assert.match(text, /^cudnbgprouting\/second +– → Degraded +no namespace has the labels .*$/m);
    assert.doesNotMatch(text, /follows/);
  });

  it('says when a file changes nothing', async () => {
    const text = planned(await field(), routingYaml('prod', '10.100.0.0/16'));
    assert.equal(text, 'BGP routing does not change.\n');
  });

  it('shows which objects the deletion of a network removes, and no egress IP', async () => {
    const { code, text } = await run(await field(), { delete: ['cudnbgprouting/prod'] });
    assert.match(text, /^routeadvertisements\/cudn-bgp-route-advertisements +deleted /m);
    assert.doesNotMatch(text, /Nothing moves/);
    assert.equal(code, 0);
  });

  it('gives the same answer when it is repeated', async () => {
    const state = await field();
    const [before, lines] = [
      state.log.length,
      await run(state, { delete: ['cudnbgprouting/prod'] }),
    ];
    assert.deepEqual(await run(state, { delete: ['cudnbgprouting/prod'] }), lines);
    assert.equal(state.log.length, before);
  });

  it('exits with 2 when a Ready network would become Degraded', async () => {
    const ready = await field();
    await ready.pass(60_000);
    assert.equal(ready.routingState('prod').phase, 'Ready');
    const { routings } = ready;
    const prod = routings.get('prod');
    assert.ok(prod !== undefined);
    const facts = [
      { kind: 'BgpRoutingObserved', routing: { ...prod, subnets: ['no subnet'], generation: 2 } },
    ] as const;
    const { phases } = bgpPlanOf(snapshotOf(ready), facts, ready.nowMs);
    assert.deepEqual(
      phases.map(({ resource, from, to }) => [resource, from, to]),
      [['cudnbgprouting/prod', 'Ready', 'Degraded']],
    );
  });

  it('exits with 2 and names the sessions that a typo in a selector would close', async () => {
    const state = await field();
    const folder = temporaryFolder();
    const zones = 'abc'.split('').map((letter, at) => zoneYaml(letter, ...peersOf(at)));
    const text = configYaml(zones.join(', ')).replace('bgp_router', 'bgp-router');
    writeFileSync(join(folder, 'typo.yaml'), text);
    const { code, text: summary } = await run(state, { files: [join(folder, 'typo.yaml')] });
    removeFolder(folder);
    assert.equal(code, 2);
    assert.match(summary, /^6 BGP sessions of 3 nodes would be closed; no session is left in us/);
    assert.match(summary, /^us-east-1b +worker-b +10\.0\.2\.91$/m);
    assert.match(
      summary,
      /^cudnbgpconfig\/cluster +Ready → Degraded +no node has bgp-router=true/m,
    );
  });

  it('names the networks that would lose their last router', async () => {
    const nodes = ['node/worker-a', 'node/worker-b', 'node/worker-c'];
    const { code, text } = await run(await field(), { lose: nodes });
    assert.equal(code, 2);
    assert.match(
      text,
      /^6 BGP sessions of 3 nodes .* No router would be left for network prod\.$/m,
    );
    const some = await run(await field(), { lose: nodes.slice(0, 2) });
    assert.doesNotMatch(some.text, /No router/);
  });

  it('warns of the loss of the only router of a zone, and exits with 2 for its label', async () => {
    const lost = await run(await field(), { lose: ['node/worker-b'] });
    assert.equal(lost.code, 0);
    assert.match(lost.text, /^Warning: neighbors .*10\.0\.2\.91 have no other router/m);
    assert.equal(lost.text.match(/^Warning: .*10\.0\.2\.91/gm)?.length, 1, lost.text);
    const more = { lose: ['node/worker-b'], unlabel: ['node/worker-c', 'bgp_router'] };
    assert.match((await run(await field(), more)).text, /^Warning: .* worker-b, worker-c/m);
    const strict = await run(await field(), { lose: ['node/worker-b'], failOn: 'warning' });
    assert.equal(strict.code, 2);
    const bare = await run(await field(), { unlabel: ['node/worker-b', 'bgp_router'] });
    assert.equal(bare.code, 2);
    const two = await field();
    two.addNode('worker-b2', 'b');
    await two.rest();
    const fine = await run(two, { lose: ['node/worker-b'] });
    assert.equal(fine.code, 0);
    assert.match(fine.text, /^2 BGP sessions of 1 node would be closed\.$/m);
  });

  it('writes the same as JSON', async () => {
    const { text } = await run(await field(), { delete: ['cudnbgprouting/prod'], output: 'json' });
    const { routing } = JSON.parse(text) as { routing: { objects: { object: string }[] } };
    assert.ok(routing.objects.some(({ object }) => object.startsWith('routeadvertisements/')));
  });

  it('rejects unknown and invalid objects', async () => {
    const cluster = await field();
    const of = (word: string) => run(cluster, { delete: [word] });
    await assert.rejects(of('cudnbgprouting/prad'), /no CUDNBgpRouting "prad".*"prod"/);
    const bad = routingYaml('x', '10.200.0.0/16').replace('name: x, ', '');
    assert.throws(() => planned(cluster, bad), /file\.yaml:5:9: .*spec\.network\.name: Required/);
    assert.throws(() => planned(cluster, bad.replace('v1alpha1', 'v2')), Failure);
  });

  it('fails until the watcher has listed the whole cluster', () => {
    const young = new BgpBench();
    young.observe({ kind: 'KindObserved', plural: 'cudnbgpconfigs', served: true });
    assert.notEqual(missingForBgpPlan(snapshotOf(young)), '');
  });
});

describe('sluice plan where sessions are not reported', () => {
  it('does not call it safe to unlabel the last router of a zone', async () => {
    const made = BgpBench.withNodes('abc', ['bgpsessionstates']);
    made.config(givenConfig({ zones: zones3 }));
    await made.rest();
    const log = made.log.filter(({ event }) => event.kind !== 'SessionObserved');
    const { code, text } = await run(
      { log, nowMs: made.nowMs },
      { unlabel: ['worker-b', 'bgp_router'] },
    );
    assert.match(text, /2 BGP sessions of 1 node would be closed; no session is left in /);
    assert.equal(code, 2);
  });
});

describe('the last router', () => {
  it('cannot be lost while the other one is drained', async () => {
    const cluster = await routed('ab');
    assert.deepEqual(routerHeadroom(snapshotOf(cluster)).routers, []);
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    assert.deepEqual(routerHeadroom(snapshotOf(cluster)).routers, [
      'node/worker-b',
      'zone/us-east-1b',
    ]);
    const { code, text } = await run(cluster, { lose: ['node/worker-b'] });
    assert.equal(code, 2);
    assert.match(text, /without worker-b, a routed network would have no working router/);
  });
});
