/** `sluice check`: what it finds in a cluster, line by line. */
import assert from 'node:assert/strict';
import {
  bgpFinding,
  clusterFindings,
  platformOf,
  probeFinding,
  routingFeatureFindings,
  type Setup,
} from '../../analysis/check.ts';
import { installFinding, sizeFindings } from '../../cli/check/install.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { wayOf } from '../../core/ways.ts';
import { webhookPath } from '../../services/publisher/report/refusals.ts';

const publisher = 'system:serviceaccount:sluice:sluice-publisher';
const crd = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/egressips.k8s.ovn.org';
const policy =
  '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/' +
  'egressip-mark-annotation-validation';
const manager = '/apis/apps/v1/namespaces/ovn-kubernetes/deployments/ovnkube-control-plane';

const answer = (status: number, body: unknown, message = ''): KubeAnswer => {
  return { status, body, message, retryAfterMs: 0 };
};

const crdWith = (fields: object): KubeAnswer => {
  const openAPIV3Schema = { properties: { spec: { properties: fields } } };
  return answer(200, { spec: { versions: [{ served: true, schema: { openAPIV3Schema } }] } });
};

const node = { metadata: { annotations: { 'k8s.ovn.org/host-cidrs': '[]' } } };

const good: readonly (readonly [string, KubeAnswer])[] = [
  ['/version', answer(200, { gitVersion: 'v1.36.3' })],
  ['/api/v1/nodes?limit=500', answer(200, { items: [node] })],
  [crd, crdWith({ egressNodeSelector: {} })],
  [policy, answer(200, { expression: `user == '${publisher}'` })],
];

type Answer = readonly [string, KubeAnswer];

/** The states by check, after some answers are replaced. */
const statesIn = (setup: Partial<Setup>, ...others: readonly Answer[]): string => {
  const all = { publisher, way: wayOf('ask'), ...setup };
  const found = clusterFindings(new Map([...good, ...others]), all, Date.now());
  const bad = found.filter(({ state }) => state !== 'ok');
  return bad.map(({ check, state }) => `${check}: ${state}`).join();
};
const statesWith = (...others: readonly Answer[]): string => statesIn({}, ...others);

const builtIn: Answer = [
  manager,
  answer(200, { spec: { replicas: 2 }, status: { readyReplicas: 1 } }),
];
const openShift = (type: string, controlPlaneTopology = 'HighlyAvailable'): Answer => [
  '/apis/config.openshift.io/v1/infrastructures/cluster',
  answer(200, { status: { platformStatus: { type }, controlPlaneTopology } }),
];
const admission = '/apis/admissionregistration.k8s.io/v1';
const keepsStatus = ['policies', 'policybindings'].map(
  (kind): Answer => [`${admission}/mutatingadmission${kind}/sluice-keeps-status`, answer(200, {})],
);

describe('sluice check on the features for BGP routing', () => {
  const routings = '/apis/networking.openshift.io/v1beta1/bgproutings?limit=500';
  const withValues = (
    segmentation: string,
    advertisements: string,
    persistent = 'true',
  ): Answer => {
    const env = [
      { name: 'OVN_NETWORK_SEGMENTATION_ENABLE', value: segmentation },
      { name: 'OVN_ROUTE_ADVERTISEMENTS_ENABLE', value: advertisements },
      { name: 'OVN_ENABLE_PERSISTENT_IPS', value: persistent },
    ];
    return [manager, answer(200, { spec: { template: { spec: { containers: [{ env }] } } } })];
  };
  const found = (...answers: readonly Answer[]): string =>
    routingFeatureFindings(new Map(answers))
      .map(({ state, detail, advice }) => `${state}: ${detail}; ${advice}`)
      .join();

  it("warns of upstream's default values, and fails once a routing exists", () => {
    assert.match(found(withValues('', 'false')), /^warning: .* segmentation and route adv/);
    const used: Answer = [routings, answer(200, { items: [{}] })];
    assert.match(
      found(withValues('true', 'false'), used),
      /^problem: .* without route advertisements; .* set global.enableRouteAdvertisements=true in/,
    );
    assert.match(found(withValues('true', 'true'), used), /^ok/);
  });

  it('needs persistent IPs only for the networks that Sluice creates', () => {
    const without = (spec: object): string =>
      found(withValues('true', 'true', 'false'), [routings, answer(200, { items: [{ spec }] })]);
    assert.match(without({ network: {} }), /^problem: .* without persistent IPs/);
    assert.match(without({ networkRef: {} }), /^warning/);
  });

  it('leaves them to Sluice on OpenShift, and claims nothing that it could not read', () => {
    assert.match(found(withValues('', ''), openShift('AWS')), /^ok: Sluice switches them on/);
    assert.match(found([manager, answer(403, {}, 'forbidden')]), /^unknown/);
    assert.equal(found(), '');
  });
});

describe('sluice check beside the built-in controller', () => {
  const platform: readonly Answer[] = [
    builtIn,
    [crd, crdWith({})],
    [policy, answer(200, { expression: 'ovnkube-cluster-manager' })],
  ];

  it('accepts its CRD and its policy, except for a takeover', () => {
    for (const way of ['assist', 'pools', 'never'] as const)
      assert.equal(statesIn({ way: wayOf(way) }, ...platform, ...keepsStatus), '', way);
    assert.equal(statesIn({ way: wayOf('confirmed') }, ...platform).match(/problem/g)?.length, 3);
  });

  it("calls each way by the chart's name", () => {
    const detailsIn = (way: 'never' | 'assist'): string =>
      clusterFindings(new Map([...good, ...platform]), { publisher, way: wayOf(way) }, Date.now())
        .map(({ detail }) => detail)
        .join('\n');
    assert.match(detailsIn('never'), /no egressNodeSelector, which bgp-only does not need/);
    assert.match(detailsIn('assist'), /OVN-Kubernetes, which assist needs/);
  });

  it('needs the right to read the webhook of pools only without the policy', () => {
    const pools = { way: wayOf('pools') };
    const forbidden: Answer = [webhookPath, answer(403, {})];
    assert.equal(statesIn(pools, ...platform, ...keepsStatus, forbidden), '');
    assert.equal(statesIn(pools, ...platform, forbidden), 'platform: unknown');
  });

  it('finds a way that cannot work', () => {
    assert.equal(statesIn({ way: wayOf('assist') }), 'other EgressIP controllers: problem');
    assert.equal(statesIn({ way: wayOf('pools') }, builtIn), 'platform: problem');
    const aws = [builtIn, openShift('AWS'), ...keepsStatus];
    assert.equal(statesIn({ way: wayOf('pools') }, ...aws), 'platform: problem');
    assert.equal(
      statesIn({ way: wayOf('confirmed') }, openShift('AWS', 'External')),
      'platform: problem',
    );
  });

  it('fails if that controller has no ready pod, or has let its lease lapse', () => {
    const dead: Answer = [manager, answer(200, { spec: { replicas: 2 }, status: { replicas: 2 } })];
    const lease = (ageMs: number, leaseDurationSeconds = 137): Answer => [
      '/apis/coordination.k8s.io/v1/namespaces/ovn-kubernetes/leases/ovn-kubernetes-master',
      answer(200, {
        spec: { renewTime: new Date(Date.now() - ageMs).toISOString(), leaseDurationSeconds },
      }),
    ];
    const failed = 'other EgressIP controllers: problem';
    assert.equal(statesIn({ way: wayOf('assist') }, dead), failed);
    assert.equal(statesIn({ way: wayOf('assist') }, builtIn, lease(200_000)), failed);
    assert.equal(statesIn({ way: wayOf('assist') }, lease(200_000)), failed);
    assert.equal(statesIn({ way: wayOf('assist') }, builtIn, lease(20_000)), '');
    assert.equal(statesIn({ way: wayOf('assist') }, builtIn, lease(57_000, 1)), '');
    assert.equal(statesIn({ way: wayOf('assist') }, builtIn, lease(80_000, 1)), failed);
    assert.equal(statesIn({ way: wayOf('assist') }, dead, lease(5_000, 1)), failed);
  });

  it('finds a label that is still removed after assist', () => {
    const annotations = {
      ...node.metadata.annotations,
      'sluice.dev/removed-egress-assignable': '',
    };
    const items = [{ metadata: { name: 'a', annotations } }];
    const nodes: Answer = ['/api/v1/nodes?limit=500', answer(200, { items })];
    assert.equal(statesIn({ way: wayOf('assist') }, builtIn, nodes), '');
    assert.equal(statesIn({ way: wayOf('never') }, builtIn, nodes), 'labels of nodes: problem');
    const removed = { way: wayOf('assist'), publisher: '' };
    assert.equal(statesIn(removed, builtIn, nodes), 'labels of nodes: problem');
  });
});

describe('sluice check before an installation', () => {
  const frr = (...namespaces: readonly string[]): Answer => [
    '/api/v1/pods?labelSelector=app%3Dfrr-k8s&fieldSelector=spec.hostNetwork%3Dtrue&limit=1',
    answer(200, { items: namespaces.map((namespace) => ({ metadata: { namespace } })) }),
  ];
  const mutates: Answer = [
    admission,
    answer(200, { resources: [{ name: 'mutatingadmissionpolicies' }] }),
  ];
  const advice = (...found: readonly Answer[]): readonly (string | undefined)[] => {
    const answers = new Map(found);
    const { detail, command } = installFinding(platformOf(answers, Date.now()), answers);
    return [detail.replace(/ \(docs.*/, ''), command?.replace(/.*=IMAGE ?/, '')];
  };

  it('chooses assist on OpenShift, and offers pools only outside clouds', () => {
    const flags = '--set way=assist';
    assert.deepEqual(advice(openShift('AWS', 'External'), mutates, frr()), ['assist fits', flags]);
    assert.deepEqual(advice(openShift('BareMetal'), builtIn, mutates, frr('openshift-frr-k8s')), [
      'assist fits; for node pools, choose pools',
      `${flags} --set awsSync.enabled=false`,
    ]);
  });

  it('finds the namespace of frr-k8s and the networks of upstream', () => {
    const data = { net_cidr: '10.244.0.0/16/24,fd00:10::/48; reboot', svc_cidr: '10.96.0.0/16' };
    const config = '/api/v1/namespaces/ovn-kubernetes/configmaps/ovn-config';
    assert.deepEqual(advice(builtIn, frr('frr-k8s-system'), [config, answer(200, { data })]), [
      'assist fits; for node pools, choose pools with poolsWebhook.enabled (two more pods; while ' +
        'both are down, no EgressIP can be created, and one without a mark keeps the cluster ' +
        'manager from starting) or a takeover',
      '--set way=assist --set config.SLUICE_FRR_NAMESPACE=frr-k8s-system ' +
        '--set-literal config.SLUICE_CLUSTER_CIDRS=10.244.0.0/16,fd00:10::/48,10.96.0.0/16',
    ]);
  });

  it('offers the small size only for assist, and says what it gives up', () => {
    const offers = (...found: readonly Answer[]): readonly string[] =>
      sizeFindings(platformOf(new Map(found), Date.now())).map(({ detail }) => detail);
    assert.match(offers(builtIn).join(), /--set size=small .* history is lost.* three minutes/);
    assert.deepEqual([...offers(frr()), ...offers([manager, answer(403, {})])], []);
  });

  it('lets Sluice assign where nothing else does, and does not guess', () => {
    assert.equal(advice(frr())[1], '--set bgp.enabled=false');
    assert.deepEqual(advice([manager, answer(403, {})]), ['cannot tell which way fits', undefined]);
  });
});

describe('sluice check', () => {
  it('finds nothing in a cluster that has everything', () => {
    assert.equal(statesWith(), '');
  });

  it('finds an old version, a CRD without the selector, and another controller', () => {
    const old = answer(200, { gitVersion: 'v1.29.1' });
    assert.equal(statesWith(['/version', old]), 'Kubernetes version: problem');
    assert.equal(statesWith([crd, crdWith({})]), 'CRD of EgressIP: problem');
    assert.equal(statesWith([crd, answer(404, {})]), 'CRD of EgressIP: problem');
    const running = answer(200, { spec: { replicas: 2 }, status: { replicas: 2 } });
    assert.equal(statesWith([manager, running]), 'other EgressIP controllers: problem');
  });

  it('finds a policy that stops the publisher, and nodes without OVN-Kubernetes', () => {
    const upstream = answer(200, { expression: 'ovnkube-cluster-manager' });
    assert.equal(statesWith([policy, upstream]), 'admission policy for marks: problem');
    assert.equal(statesWith([policy, answer(404, {})]), 'admission policy for marks: problem');
    const bare = answer(200, { items: [{ metadata: {} }] });
    assert.equal(statesWith(['/api/v1/nodes?limit=500', bare]), 'nodes of OVN-Kubernetes: problem');
  });

  it('does not call something fine that it may not read', () => {
    const refused = answer(403, {}, 'forbidden');
    assert.equal(statesWith([crd, refused]), 'CRD of EgressIP: unknown');
    assert.equal(statesWith([manager, refused]), 'other EgressIP controllers: unknown');
    assert.equal(statesWith([manager, answer(500, {})]), 'other EgressIP controllers: unknown');
  });

  it('names a CRD of BGP routing that is missing', () => {
    const served = answer(200, { resources: [{ name: 'cudnbgpconfigs' }] });
    const found = bgpFinding(new Map([['/apis/networking.openshift.io/v1alpha1', served]]));
    assert.deepEqual([found.state, found.detail], ['problem', 'not installed: cudnbgproutings']);
  });

  it('calls the health ports fine only if nodes answer', () => {
    const kind = 'ReachabilityObserved';
    const probed = { kind, name: 'worker-1', uid: '1', reachable: true, because: '' } as const;
    const isolated = { kind: 'ProberObserved', isolated: true, because: '' } as const;
    assert.equal(probeFinding([probed]).state, 'ok');
    assert.equal(probeFinding([]).state, 'unknown');
    assert.equal(probeFinding([{ ...probed, onlyRouter: true }]).state, 'unknown');
    assert.equal(probeFinding([{ ...probed, reachable: false }]).state, 'problem');
    assert.equal(probeFinding([probed, isolated]).state, 'problem');
    assert.match(probeFinding([{ ...probed, hostSilent: true }]).advice, /host port of worker-1/);
  });
});
