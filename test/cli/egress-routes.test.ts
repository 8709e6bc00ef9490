/** Egress IPs that a RouteAdvertisements of the administrator advertises over Sluice's sessions. */
import assert from 'node:assert/strict';
import { drainRisks, forecastOf } from '../../analysis/plan.ts';
import { type Problem, problemsOf } from '../../analysis/problems.ts';
import { egressRouteProblems } from '../../analysis/problems/egress-routes.ts';
import { explain } from '../../analysis/why.ts';
import {
  ADVERTISED,
  EGRESS_ASSIGNABLE,
  PRIMARY_UDN,
  ROUTE_ADVERTISEMENTS,
  ZONE,
  type Labels,
} from '../../core/annotations.ts';
import type { Fact } from '../../core/events/fact.ts';
import { egressIP } from '../facts.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, zones3 } from '../services/bgp/givens.ts';
import { node, Scene, seen, where } from './scene.ts';

const ADDRESS = '203.0.113.100';
const assignable = { [EGRESS_ASSIGNABLE]: '' };
const router = { ...assignable, bgp_router: 'true', [ZONE]: 'us-east-1a' };
const loss: Fact = { kind: 'NodeDeleted', name: 'worker-a', uid: 'uid-worker-a' };
const COPY = 'ovnk-generated-x';

const namespace = (labels: Labels): Fact => ({
  kind: 'NamespaceLabelsObserved',
  namespace: { name: 'shop', uid: 'uid-shop', labels },
});

const placedOn = (name: string): Fact =>
  egressIP('web', [ADDRESS], {
    namespaceSelector: where({}),
    podSelector: where({}),
    items: [{ egressIP: ADDRESS, node: name }],
  });

/** The router worker-a advertises the address. The egress node `plain` is no router. */
async function advertised(change: (cluster: BgpBench) => unknown = () => {}): Promise<Scene> {
  const cluster = await BgpBench.ready('a');
  cluster.ovnStopped = true;
  const spec = JSON.stringify({
    advertisements: ['EgressIP'],
    networkSelectors: [{ networkSelectionType: 'DefaultNetwork' }],
    frrConfigurationSelector: { matchLabels: { [ADVERTISED]: 'true' } },
  });
  cluster.put('RouteAdvertisements', 'mine', { spec });
  cluster.put('FRRConfiguration', COPY, {
    annotations: { [ROUTE_ADVERTISEMENTS]: 'mine/cudn-bgp-us-east-1a/worker-a' },
    advertised: { prefixes: [`${ADDRESS}/32`] },
  });
  change(cluster);
  const scene = new Scene();
  for (const { stream, event } of cluster.log) scene.say(stream, event, '');
  return scene.see(
    seen(node('worker-a', 11, router)),
    seen(node('plain', 12, assignable)),
    namespace({}),
    placedOn('worker-a'),
    { kind: 'Synced', kinds: ['nodes', 'egressips'], probing: 'off' },
  );
}

const textOf = (problems: readonly Problem[]): string =>
  problems
    .filter(({ kind, object }) => kind.topic === 'BGP' && object === 'egressip/web')
    .map(({ kind, cause }) => `${kind.severity}: ${cause}`)
    .join('\n');
const status = ({ snapshot, nowMs }: Scene): string => textOf(problemsOf(snapshot, nowMs));
const plan = ({ snapshot, nowMs }: Scene, change: Fact): string =>
  textOf(forecastOf(snapshot, [change], nowMs, true).problems);

describe('an egress IP that is advertised over BGP', () => {
  it('has its route in the explanation', async () => {
    const scene = await advertised();
    const { route } = explain(scene.snapshot, 'web', ADDRESS);
    assert.equal(route?.prefix, `${ADDRESS}/32`);
    assert.deepEqual(route.neighbors.toSorted(), ['10.0.1.183', '10.0.1.47']);
    assert.equal(status(scene), '');
  });

  it('is a problem on a node that is no router, unless its network is not selected', async () => {
    const scene = (await advertised()).see(placedOn('plain'));
    assert.match(status(scene), /^problem: .* plain is no IPv4 router of RouteAdvertisements mine/);
    assert.equal(status(scene.see(namespace({ [PRIMARY_UDN]: '' }))), '');
  });

  it('is a problem if it is in no copy', async () => {
    const scene = await advertised((cluster) => cluster.remove('FRRConfiguration', COPY));
    assert.match(status(scene), /^problem: .* no FRRConfiguration .* for worker-a has it$/);
  });

  it('has the reason for which OVN-Kubernetes refuses the object', async () => {
    const refusal = { type: 'Accepted', status: 'False', reason: 'ConfigurationError' };
    const conditions = [{ ...refusal, message: 'no VRF', observedGeneration: 1, sinceMs: 0 }];
    const scene = await advertised((cluster) =>
      cluster.remove('FRRConfiguration', COPY).put('RouteAdvertisements', 'mine', { conditions }),
    );
    assert.match(status(scene), /mine is not accepted: no VRF$/);
  });

  it('has a remedy that fits that reason', async () => {
    const remedyFor = async (message: string): Promise<string> => {
      const refusal = { type: 'Accepted', status: 'False', reason: 'ConfigurationError', message };
      const conditions = [{ ...refusal, observedGeneration: 1, sinceMs: 0 }];
      const { snapshot } = await advertised((cluster) =>
        cluster.remove('FRRConfiguration', COPY).put('RouteAdvertisements', 'mine', { conditions }),
      );
      return String(egressRouteProblems(snapshot)[0]?.remedy);
    };
    assert.match(await remedyFor('has no VRF matching'), /without a neighbor of its family/);
    assert.equal(
      await remedyFor('EgressIP advertisement is currently not supported for Layer2 networks'),
      'advertise EgressIP only for Layer3 networks and the default one',
    );
  });

  it('is a problem while its node has no session', async () => {
    const scene = await advertised();
    for (const session of scene.snapshot.bgp.sessions.values())
      scene.see({ kind: 'SessionObserved', session: { ...session, bgpStatus: 'Idle' } });
    assert.match(status(scene), /^problem: .* no session of worker-a/);
  });

  it('gets no route from a session in another VRF', async () => {
    const scene = await advertised();
    for (const session of scene.snapshot.bgp.sessions.values())
      scene.see({ kind: 'SessionObserved', session: { ...session, vrf: 'storage' } });
    assert.match(status(scene), /^problem: .* no session of worker-a/);
  });

  it('gets no route from the last reports of a dead FRR', async () => {
    const scene = await advertised((cluster) => cluster.pod('worker-a', false));
    assert.match(status(scene), /^problem: .* worker-a is down, or its FRR is not ready/);
  });

  it('makes plan and drain warn of a move, but only to a node that is no router', async () => {
    const scene = await advertised();
    assert.match(plan(scene, loss), /^problem: .* would have no BGP route: plain is no/);
    assert.match(drainRisks(scene.snapshot, ['worker-a']).join(), /is no router: plain$/);
    scene.see(seen(node('plain', 12, router)));
    assert.equal(plan(scene, loss), '');
    assert.deepEqual(drainRisks(scene.snapshot, ['worker-a']), []);
  });

  it('makes an edit unsafe that restarts the sessions of its node', async () => {
    const config = givenConfig({ zones: zones3.slice(0, 1), holdTime: '9s', generation: 2 });
    const text = plan(await advertised(), { kind: 'BgpConfigObserved', config });
    assert.match(text, /^problem: .* while the sessions of worker-a restart, usually for /);
  });
});
