/** What `sluice status` and `sluice why` say of BGP routing. */
import assert from 'node:assert/strict';
import { adviceOn, routingViews } from '../../analysis/bgp.ts';
import { ClusterDiff } from '../../analysis/diff.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { status } from '../../cli/status/status.ts';
import { why } from '../../cli/why/why.ts';
import { PRIMARY_UDN } from '../../core/annotations.ts';
import { editOf } from '../../core/rollout.ts';
import type { State } from '../../services/bgp/state/state.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, givenRouting, zones3 } from '../services/bgp/givens.ts';
import { Scene } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

async function field(): Promise<BgpBench> {
  const made = BgpBench.withNodes('ab');
  made.config(givenConfig({ zones: zones3.slice(0, 2) }));
  made.namespace('app1', 'prod');
  made.routing(givenRouting());
  await made.rest();
  return made;
}

async function show(made: BgpBench): Promise<{ code: number; text: string }> {
  const screen = screenAt(made.nowMs + 90_000);
  const ask = { output: 'table', watch: false, headers: true, settings, place: 'here' } as const;
  const code = await status(logOf(made.log), ask, screen);
  return { code, text: screen.text() };
}

async function explain(made: BgpBench, target: string): Promise<{ code: number; text: string }> {
  const screen = screenAt(made.nowMs + 90_000);
  const more = { address: undefined, output: 'text', all: false, settings } as const;
  const code = await why(logOf(made.log), { target, ...more }, screen);
  return { code, text: screen.text() };
}

describe('with BGP routing switched off', () => {
  const platform = { kind: 'PlatformObserved', platform: 'None', infrastructureName: '' } as const;

  it('nothing of it is shown, compared or written, until it is switched on', async () => {
    const made = await field();
    made.observe({ ...platform, bgp: 'off' });
    made.namespace('app2', 'late');
    made.routing(givenRouting('late', { subnets: ['10.101.0.0/16'] }));
    await made.rest();
    assert.equal(made.object('ClusterUserDefinedNetwork', 'cluster-udn-late'), undefined);
    assert.deepEqual(new ClusterDiff(made.log).all, []);
    const { code, text } = await show(made);
    assert.equal(code, 0, text);
    assert.doesNotMatch(text, /BGP|prod/);
    await assert.rejects(explain(made, 'cudnbgprouting/prod'), /BGP routing is switched off/);

    await made.observe(platform).rest();
    assert.equal((await explain(made, 'cudnbgprouting/late')).code, 0);
  });
});

describe('a referenced network with the label advertise=true', () => {
  it('gets a remedy from sluice why', async () => {
    const made = await field();
    const network = { topology: 'Layer2', layer2: { role: 'Primary', subnets: ['10.77.0.0/20'] } };
    const spec = JSON.stringify({ network });
    made.put('ClusterUserDefinedNetwork', 'vms', { spec, labels: { advertise: 'true' } });
    await made
      .routing(givenRouting('lent', { api: 'v1beta1', networkRef: 'vms', subnets: [] }))
      .rest();
    const { code, text } = await explain(made, 'bgprouting/lent');
    assert.equal(code, 1);
    assert.match(text, /has the label advertise=true[^]*Give the network another label/);
  });
});

describe('sluice status with BGP routing', () => {
  it('has the namespaces that a referenced network selects', async () => {
    const made = await field();
    const network = { topology: 'Layer2', layer2: { role: 'Primary', subnets: ['10.77.0.0/20'] } };
    const spec = JSON.stringify({ network, namespaceSelector: { matchLabels: { has: 'vms' } } });
    made.put('ClusterUserDefinedNetwork', 'vms', { spec });
    await made
      .routing(givenRouting('lent', { api: 'v1beta1', networkRef: 'vms', subnets: [] }))
      .rest();
    const labels = {
      imported: { has: 'vms', [PRIMARY_UDN]: '' },
      plain: { has: 'vms' },
      other: { [PRIMARY_UDN]: '' },
    };
    const scene = new Scene().see(
      ...Object.entries(labels).map(([name, labels]) => ({
        kind: 'NamespaceLabelsObserved' as const,
        namespace: { name, uid: name, labels },
      })),
    );
    const facts = scene.events.filter(({ stream }) => stream === 'watcher');
    const views = routingViews(new Snapshot({ excluded: undefined }, [...made.log, ...facts]));
    assert.deepEqual(views.find(({ name }) => name === 'lent')?.namespaces, ['imported']);
  });

  it('shows zones, neighbors, sessions and routings', async () => {
    const { code, text } = await show(await field());
    assert.equal(code, 0);
    assert.equal(
      text.slice(text.indexOf('BGP')),
      `BGP        Ready for 90s, 4 of 4 sessions established, 1 network
CHECKED    advertisements, BGP sessions; not outside routes, firewalls, real traffic
NEXT       if traffic fails, read the neighbors' route tables

ZONE        NODE      NEIGHBOR    ASN    SESSION      BFD
us-east-1a  worker-a  10.0.1.47   64512  Established  –
us-east-1a  worker-a  10.0.1.183  64512  Established  –
us-east-1b  worker-b  10.0.2.91   64512  Established  –
us-east-1b  worker-b  10.0.2.204  64512  Established  –

ROUTING  NETWORK  SUBNETS        NAMESPACES  SINCE  STATE
prod     prod     10.100.0.0/16  app1        90s    Ready
`,
    );
  });

  it('also shows how AWS sees each session', async () => {
    const made = BgpBench.withNodes('a');
    const aws = {
      ...{ region: 'us-east-1', routeServerIDs: ['rs-1'], adoptionPolicy: 'IfMatches' },
      ...{ sourceDestCheckScope: 'RouterNodes', restoreSourceDestCheck: false },
    };
    made.config(givenConfig({ zones: [], aws }));
    const group = {
      ...{ key: 'us-east-1a', zone: 'us-east-1a', nodes: [], localASN: 65001 },
      neighbors: ['10.0.1.47', '10.0.1.183'].map((address) => ({ address, remoteASN: 64512 })),
      livenessDetection: 'bgp-keepalive',
    };
    made.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups: [group] });
    const endpoint = { state: 'available', subnet: 's-1', zone: 'us-east-1a', because: '' };
    made.observeAws({
      kind: 'RouteServersObserved',
      region: 'us-east-1',
      servers: [
        {
          ...{ id: 'rs-1', state: 'available', asn: 64512, persistRoutes: false },
          endpoints: [
            { ...endpoint, id: 'rse-1', address: '10.0.1.47' },
            { ...endpoint, id: 'rse-2', address: '10.0.1.183' },
          ],
        },
      ],
    });
    const peer = {
      ...{ id: 'rsp-1', address: '10.0.1.10', asn: 65001, liveness: 'bgp-keepalive' },
      ...{ state: 'available', bgp: 'down', bfd: '', owner: 'us', ours: true },
      ...{ node: 'worker-a', because: '' },
    };
    const seen = { kind: 'PeersObserved', region: 'us-east-1', server: 'rs-1' } as const;
    made.observeAws({ ...seen, endpoint: 'rse-1', peers: [peer] });
    await made.rest();
    const { text } = await show(made);
    assert.match(text, /10\.0\.1\.47 +64512 +Established +down +–/);
    assert.match(text, /10\.0\.1\.183 +64512 +Established +no peer +–/);
  });

  it('exits with 1 while a routing is not Ready, and shows the reason', async () => {
    const made = await field();
    made.routing(givenRouting('twin', { network: 'prod', createdMs: made.nowMs + 1 }));
    made.silentPeers.add('10.0.2.91');
    made.pod('worker-a', false);
    await made.rest();
    const { code, text } = await show(made);
    assert.equal(code, 1);
    assert.match(text, /^twin .* Degraded \(DuplicateNetwork\)$/m);
    assert.match(text, /worker-b +10\.0\.2\.91 +64512 +Active/);
    assert.match(text, /worker-a +10\.0\.1\.47 +64512 +unknown \(stale\)/);
    assert.match(text, /1 of 4 sessions established/);
  });

  it('has no part about BGP where BGP routing is not used', async () => {
    const { text } = await show(BgpBench.withNodes('a'));
    assert.doesNotMatch(text, /BGP|bgp|aws-sync/);
  });
});

describe('a typo in routerNodeSelector', () => {
  const routerNodeSelector = { 'bgp-router': 'true' };
  const mistyped = givenConfig({ zones: zones3.slice(0, 2), routerNodeSelector, generation: 2 });
  const typo = async (): Promise<BgpBench> => {
    const made = await field();
    made.config(mistyped);
    await made.rest();
    return made;
  };

  it('is shown by sluice status, which exits with 1', async () => {
    const { code, text } = await show(await typo());
    assert.equal(code, 1);
    assert.match(text, /^BGP +Degraded for \w+ \(NoRouterNodes\), 4 of 4 sessions established, /m);
  });

  it('is explained by sluice why, with the label that is missing', async () => {
    const { code, text } = await explain(await typo(), 'cudnbgpconfig/cluster');
    assert.equal(code, 1);
    assert.match(
      text,
      /^What to do: .*kubectl label node worker-a bgp-router=true \S+=us-east-1a --overwrite && /m,
    );
  });

  it('shows zones without a node once the sessions are closed', async () => {
    const made = await typo();
    const annotations = { 'sluice.dev/continue-rollout': `last-path-${editOf(mistyped)}` };
    made.config({ ...mistyped, annotations });
    await made.pass(600_000);
    const { text } = await show(made);
    assert.match(text, /0 of 4 sessions established; 1 of 1 network not Ready/);
    assert.match(text, /^us-east-1a +– +10\.0\.1\.47 +64512 +no router node +–$/m);
  });
});

describe('sluice why cudnbgprouting/NAME', () => {
  it('shows each condition, and what to do about it', async () => {
    const made = await field();
    made.routing(givenRouting('twin', { network: 'prod', createdMs: made.nowMs + 1 }));
    await made.rest();
    const { code, text } = await explain(made, 'cudnbgprouting/twin');
    assert.equal(code, 1);
    assert.match(text, /^cudnbgprouting\/twin is Degraded for 90s \(DuplicateNetwork\): network /m);
    assert.match(text, /cluster-udn-prod, in app1, owned by CUDNBgpRouting prod\.$/m);
    assert.match(text, /^CUDNCreated +False +DuplicateNetwork +network "prod" already belongs to/m);
    assert.match(text, /^What to do: Delete one of the two/m);
    assert.match(text, /^Because of:\n {2}bgp \d+ /m);
  });

  it('exits with 0 when it is Ready, and also explains a CUDNBgpConfig', async () => {
    assert.equal((await explain(await field(), 'cudnbgprouting/prod')).code, 0);
    const { code, text } = await explain(await field(), 'cudnbgpconfig/cluster');
    assert.equal(code, 0);
    assert.match(text, /^SessionsEstablished +True +Established +4 sessions established$/m);
    assert.doesNotMatch(text, /CUDNBgpRouting/, 'nobody asked for routings');
  });

  const openShift = { frrNamespace: 'openshift-frr-k8s', isUpstream: false };

  it('gives advice that fits the namespace of frr-k8s and the platform', () => {
    const advice = (reason: string, cluster: typeof openShift): string =>
      String(adviceOn({ type: 'Any', status: 'False', reason, message: '' }, cluster as State));
    const upstream = { frrNamespace: 'frr', isUpstream: true };
    assert.match(advice('WaitingForFRR', upstream), /set SLUICE_FRR_NAMESPACE\..*-n frr get pods/);
    assert.match(advice('SessionsDown', upstream), /-n frr exec/);
    assert.match(advice('PatchFailed', upstream), /^Enable route advertisements/);
    assert.match(advice('PatchFailed', openShift), /^Check that Network\.operator/);
  });

  it('gives advice on problems with AWS, also on conditions that are bad when True', () => {
    const advice = (type: string, status: 'True' | 'False', reason: string): string =>
      String(adviceOn({ type, status, reason, message: '' }, openShift as State));
    assert.match(advice('NodeInventoryComplete', 'False', 'NodesIncomplete'), /providerID/);
    assert.match(advice('CleanupBlocked', 'True', 'AWSReconcileFailed'), /IAM role/);
    assert.equal(advice('ZonesCovered', 'True', 'Covered'), '');
  });

  it('suggests a similar name for an unknown one', async () => {
    await assert.rejects(explain(await field(), 'cudnbgprouting/prd'), /Did you mean "prod"\?/);
    await assert.rejects(explain(await field(), 'cudnbgpconfig/mine'), /no CUDNBgpConfig "mine"/);
  });
});
