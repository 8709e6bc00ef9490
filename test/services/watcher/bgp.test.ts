/** The facts of the watcher about BGP routing. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import { BGP_ROUTINGS, CLOUD_CONFIGURATIONS, FRR_NODE_STATES } from '../../../core/kinds.ts';
import { gone, listed, noProbes, notServed, put, Watched } from './bench.ts';
import {
  ADVERTISEMENTS,
  BORN,
  conditions,
  configObject,
  CONFIGS,
  CUDNS,
  FRR_CONFIGURATIONS,
  FRR_PODS,
  NAMESPACES,
  NETWORKS,
  object,
  podObject,
  routingObject,
  ROUTINGS,
  SESSIONS,
} from './bgp-objects.ts';

const watched = (): Watched => new Watched({ ...noProbes, platform: 'None' });
/** A deletion is reported only when it is known that the object has no twin. */
const withBothApis = (): Watched =>
  watched().observe(
    ...[CONFIGS, ROUTINGS, CLOUD_CONFIGURATIONS, BGP_ROUTINGS].map((one) => listed(one, [])),
  );
const factOn = (one: Watched, topic: string): Fact | undefined => one.log.get(topic);
const bornMs = Date.parse(BORN);
const seenConditions = ['A', 'B'].map((type) => ({
  type,
  status: type === 'A' ? 'True' : 'False',
  reason: 'Because',
  message: 'so it is',
  observedGeneration: 3,
  sinceMs: bornMs,
}));

describe('the watcher', () => {
  it('reports a complete CUDNBgpConfig with its status', () => {
    const annotations = { 'networking.openshift.io/orphan-aws-resources': 'true', other: 'no' };
    const finalizers = ['z', 'a'];
    const one = watched().observe(listed(CONFIGS, [configObject({}, { annotations, finalizers })]));
    assert.deepEqual(factOn(one, 'cudnbgpconfig/cluster'), {
      kind: 'BgpConfigObserved',
      config: {
        name: 'cluster',
        uid: 'uid-cluster',
        createdMs: bornMs,
        generation: 3,
        deleting: false,
        finalizers,
        annotations: { 'networking.openshift.io/orphan-aws-resources': 'true' },
        localASN: 65_001,
        livenessDetection: 'bfd',
        connectTime: '10s',
        zones: [
          {
            nodeSelector: { zone: 'a' },
            neighbors: [{ address: '10.0.1.47', remoteASN: 64_512 }],
          },
        ],
        routerNodeSelector: { bgp_router: 'true' },
        allowedSubnets: ['10.64.0.0/10'],
        aws: undefined,
        status: {
          phase: 'Ready',
          observedGeneration: 3,
          aws: '{"routeServers":[]}',
          conditions: seenConditions,
        },
      },
    });
  });

  it('completes the defaults of spec.aws', () => {
    const aws = { region: 'us-east-1', routeServerIDs: ['rs-1'] };
    const one = watched().observe(listed(CONFIGS, [configObject({ aws })]));
    const fact = factOn(one, 'cudnbgpconfig/cluster');
    assert.deepEqual(fact?.kind === 'BgpConfigObserved' && fact.config.aws, {
      ...aws,
      adoptionPolicy: 'IfMatches',
      sourceDestCheckScope: 'RouterNodes',
      restoreSourceDestCheck: false,
    });
  });

  it('reports a CUDNBgpRouting, its deletion and its end', () => {
    const one = withBothApis().observe(listed(ROUTINGS, [routingObject()]));
    const fact = factOn(one, 'cudnbgprouting/cudn1');
    assert.deepEqual(
      fact?.kind === 'BgpRoutingObserved' && [fact.routing.network, fact.routing.subnets],
      [...['prod', ['10.100.0.0/16']]],
    );
    one.observe(put(ROUTINGS, routingObject({ deletionTimestamp: BORN })));
    one.observe(gone(ROUTINGS, 'cudn1', 'uid-cudn1'));
    assert.deepEqual(
      one.sentences.filter((sentence) => sentence.startsWith('cudnbgprouting/')),
      [
        'cudnbgprouting/cudn1 appeared: network prod, 10.100.0.0/16',
        'cudnbgprouting/cudn1 is being deleted',
        'cudnbgprouting/cudn1 is gone',
      ],
    );
  });

  it('reports the deletion of a CUDNBgpConfig, not an edit of its spec', () => {
    const one = withBothApis().observe(listed(CONFIGS, [configObject()]));
    // The API server counts it as another generation.
    const dying = { generation: 4, deletionTimestamp: BORN };
    one.observe(put(CONFIGS, configObject({}, dying)));
    assert.equal(one.sentences.at(-1), 'cudnbgpconfig/cluster is being deleted');
  });
});

describe('the watcher, for objects of BGP routing,', () => {
  it('reports an FRRConfiguration with its spec as canonical JSON', () => {
    const labels = { b: '2', a: '1' };
    const spec = { nodeSelector: {}, bgp: { routers: [{ asn: 1 }] } };
    const one = object('az-a', { spec }, { labels, annotations: { note: 'x' }, finalizers: ['f'] });
    const fact = factOn(
      watched().observe(listed(FRR_CONFIGURATIONS, [one])),
      'frrconfiguration/az-a',
    );
    assert.deepEqual(fact, {
      kind: 'ObjectObserved',
      observed: {
        object: 'FRRConfiguration',
        name: 'az-a',
        uid: 'uid-az-a',
        generation: 3,
        labels,
        annotations: {},
        finalizers: ['f'],
        deleting: false,
        conditions: [],
        spec: '{"bgp":{"routers":[{"asn":1}]},"nodeSelector":{}}',
      },
    });
  });

  it('reports the source and the prefixes of copies by OVN-Kubernetes, but not their spec', () => {
    const annotations = { 'k8s.ovn.org/route-advertisements': 'ra/az-a/worker-1' };
    const neighbors = [['10.2.0.0/16', '10.1.0.0/16'], ['10.2.0.0/16']].map((prefixes) => {
      return { toAdvertise: { allowed: { prefixes } } };
    });
    const bgp = { routers: [{ prefixes: ['fd00::/64'], neighbors }] };
    const copy = object('ovnk-generated-x1', { spec: { bgp } }, { annotations });
    const one = watched().observe(listed(FRR_CONFIGURATIONS, [copy]));
    const fact = factOn(one, 'frrconfiguration/ovnk-generated-x1');
    assert.ok(fact?.kind === 'ObjectObserved');
    assert.deepEqual([fact.observed.spec, fact.observed.annotations], ['', annotations]);
    assert.deepEqual(fact.observed.advertised, { prefixes: ['10.1.0.0/16', '10.2.0.0/16'] });
  });

  it('writes no password of a neighbor to the log', () => {
    const neighbors = [{ address: '10.0.0.1', password: 'secret' }];
    const theirs = object('theirs', { spec: { bgp: { routers: [{ neighbors }] } } });
    const one = watched().observe(listed(FRR_CONFIGURATIONS, [theirs]));
    assert.doesNotMatch(JSON.stringify([...one.log]), /secret/);
  });

  it('reports the conditions of networks and of RouteAdvertisements', () => {
    for (const [collection, topic] of [
      [CUDNS, 'clusteruserdefinednetwork/x'],
      [ADVERTISEMENTS, 'routeadvertisements/x'],
    ] as const) {
      const one = watched().observe(listed(collection, [object('x', { status: { conditions } })]));
      const fact = factOn(one, topic);
      assert.deepEqual(fact?.kind === 'ObjectObserved' && fact.observed.conditions, seenConditions);
    }
  });

  it('reports two fields of the Network named cluster, and no other Network', () => {
    const spec = {
      additionalRoutingCapabilities: { providers: ['FRR'] },
      defaultNetwork: {
        type: 'X',
        ovnKubernetesConfig: { mtu: 1, routeAdvertisements: 'Enabled' },
      },
    };
    const one = watched().observe(
      listed(NETWORKS, [object('cluster', { spec, status: { conditions } }), object('other')]),
    );
    const fact = factOn(one, 'network/cluster');
    assert.deepEqual(
      fact?.kind === 'ObjectObserved' && [JSON.parse(fact.observed.spec), fact.observed.conditions],
      [
        {
          additionalRoutingCapabilities: { providers: ['FRR'] },
          defaultNetwork: { ovnKubernetesConfig: { routeAdvertisements: 'Enabled' } },
        },
        [],
      ],
    );
    assert.equal(factOn(one, 'network/other'), undefined);
    const before = one.written.length;
    const changed = { ...spec, managementState: 'Managed' };
    one.observe(put(NETWORKS, object('cluster', { spec: changed })));
    assert.equal(one.written.length, before, 'an irrelevant change writes no fact');
  });

  it('reports the daemons of frr-k8s, and no other pod', () => {
    const others = [
      podObject('cleaner', { labels: { app: 'frr-k8s', component: 'frr-k8s-statuscleaner' } }),
      podObject('named', { labels: { 'app.kubernetes.io/component': 'webhook' } }),
      podObject('owned', { ownerReferences: [{ kind: 'ReplicaSet', name: 'r' }] }),
    ];
    const own = podObject('frr-1', { ownerReferences: [{ kind: 'DaemonSet', name: 'frr' }] });
    const one = watched().observe(
      listed(FRR_PODS, [own, podObject('bare', { labels: {} }), ...others]),
    );
    const pods = [...one.log.keys()].filter((topic) => topic.startsWith('frrpod/'));
    assert.deepEqual(pods, ['frrpod/frr-1', 'frrpod/bare']);
    one.observe(put(FRR_PODS, podObject('frr-1', {}, 'False')));
    one.observe(put(FRR_PODS, podObject('bare', { labels: {}, deletionTimestamp: BORN })));
    const ready = ['frr-1', 'bare'].map((name) => {
      const fact = factOn(one, `frrpod/${name}`);
      return fact?.kind === 'FrrPodObserved' && fact.pod.ready;
    });
    assert.deepEqual(ready, [false, false]);
    one.observe(put(FRR_PODS, podObject('bare', { labels: { component: 'webhook' } })));
    assert.equal(factOn(one, 'frrpod/bare')?.kind, 'FrrPodDeleted', 'it is no longer a daemon');
  });

  it('reports an FRR that takes no new configuration, without the text of its error', () => {
    const state = (lastConversionResult: string, lastReloadResult: string) =>
      object('n1', { status: { lastConversionResult, lastReloadResult } });
    const one = watched().observe(listed(FRR_NODE_STATES, [state('', '')]));
    const fieldAfter = (conversion: string, reload: string): string | undefined => {
      const fact = factOn(
        one.observe(put(FRR_NODE_STATES, state(conversion, reload))),
        'frrfailure/n1',
      );
      return fact?.kind === 'FrrFailureObserved' ? fact.frrFailure.field : fact?.kind;
    };
    const syntaxError = 'vtysh failed to process new configuration: pasword hunter2';
    assert.equal(fieldAfter('success', 'success'), undefined);
    assert.equal(fieldAfter('success', 'Lines To Add: neighbor 10.9.9.9 shutdown'), undefined);
    assert.equal(fieldAfter('failed: secret hunter2 not found', 'success'), 'lastConversionResult');
    assert.equal(fieldAfter('success', syntaxError), 'lastReloadResult');
    const before = one.written.length;
    fieldAfter('success', `12:00:30 ${syntaxError}`);
    assert.equal(one.written.length, before, 'another attempt writes no fact');
    assert.equal(fieldAfter('success', 'success'), 'FrrFailureDeleted');
    assert.doesNotMatch(JSON.stringify(one.written), /hunter2/);
  });

  it('reports namespaces with their network', () => {
    const primary = { 'k8s.ovn.org/primary-user-defined-network': 'true' };
    const one = watched().observe(
      listed(NAMESPACES, [
        object('app', {}, { labels: { 'cluster-udn': 'prod', ...primary } }),
        object('late', { status: { phase: 'Terminating' } }, { labels: { 'cluster-udn': 'prod' } }),
      ]),
    );
    const facts = ['app', 'late'].map((name) => factOn(one, `namespace/${name}`));
    assert.deepEqual(
      facts.map((fact) => fact?.kind === 'NamespaceObserved' && fact.namespace),
      [
        { name: 'app', uid: 'uid-app', network: 'prod', primary: true, deleting: false },
        { name: 'late', uid: 'uid-late', network: 'prod', primary: false, deleting: true },
      ],
    );
  });

  it('reports a session with the canonical address of its peer', () => {
    const labels = {
      'frrk8s.metallb.io/node': 'worker-1',
      'frrk8s.metallb.io/peer': '2a00-8a00-4000-0780-0000-0000-0000-0004',
    };
    const status = { node: 'worker-1', peer: '2A00:8a00:4000:780::4', bgpStatus: 'Established' };
    const one = watched().observe(listed(SESSIONS, [object('s', {}, { labels })]));
    const born = factOn(one, 'bgpsession/s');
    one.observe(put(SESSIONS, object('s', { status: { ...status, bfdStatus: 'Up' } }, { labels })));
    const session = { name: 's', uid: 'uid-s', node: 'worker-1', vrf: '' };
    const peer = '2a00:8a00:4000:780::4';
    assert.deepEqual(born?.kind === 'SessionObserved' && born.session, {
      ...session,
      peer,
      bgpStatus: '',
      bfdStatus: '',
    });
    const up = factOn(one, 'bgpsession/s');
    assert.deepEqual(up?.kind === 'SessionObserved' && up.session, {
      ...session,
      peer,
      bgpStatus: 'Established',
      bfdStatus: 'Up',
    });
    assert.match(one.sentences.at(-1) ?? '', /worker-1 to 2a00:.*: Established, BFD Up$/);
  });
});

describe('the watcher, for kinds that may be missing,', () => {
  const served = (one: Watched, plural: string): boolean | undefined => {
    const fact = factOn(one, `kind/${plural}`);
    return fact?.kind === 'KindObserved' ? fact.served : undefined;
  };

  it('reports a kind as listed after all of its objects', () => {
    const many = Array.from({ length: 1_200 }, (_, n) => object(`s${n}`));
    const one = watched().observe(notServed(SESSIONS), listed(SESSIONS, many));
    const topics = one.written.map(([topic]) => topic);
    assert.equal(topics.indexOf('kind/bgpsessionstates'), topics.length - 1);
    assert.equal(topics.length, 1_202, 'the platform, the sessions and the kind');
  });

  it('reports at once that a kind was never served', () => {
    const one = watched().observe(notServed(CUDNS));
    assert.equal(served(one, 'clusteruserdefinednetworks'), false);
    assert.equal(served(one.observe(listed(CUDNS, [])), 'clusteruserdefinednetworks'), true);
  });

  it('reports that a kind is no longer served only after a second 404', () => {
    const one = watched().observe(listed(CUDNS, [object('x')]));
    one.observe(notServed(CUDNS));
    assert.equal(served(one, 'clusteruserdefinednetworks'), true);
    one.observe(listed(CUDNS, [object('x')]), notServed(CUDNS));
    assert.equal(served(one, 'clusteruserdefinednetworks'), true, 'it starts again');
    one.restart().observe(notServed(CUDNS));
    assert.equal(served(one, 'clusteruserdefinednetworks'), true);
    assert.equal(factOn(one, 'clusteruserdefinednetwork/x')?.kind, 'ObjectObserved');
    one.observe(notServed(CUDNS));
    assert.equal(served(one, 'clusteruserdefinednetworks'), false);
    assert.equal(factOn(one, 'clusteruserdefinednetwork/x')?.kind, 'ObjectDeleted');
    assert.match(one.sentences.at(-1) ?? '', /is no longer served$/, 'at last');
  });

  it('repeats nothing after a restart', () => {
    const one = watched().observe(
      listed(CUDNS, [object('x')]),
      listed(FRR_PODS, [podObject('p')]),
      notServed(SESSIONS),
    );
    const before = one.written.length;
    one
      .restart()
      .observe(
        listed(CUDNS, [object('x')]),
        listed(FRR_PODS, [podObject('p')]),
        notServed(SESSIONS),
      );
    assert.equal(one.written.length, before);
  });

  it('does not wait for BGP routing to synchronize egress IPs', () => {
    const one = watched().observe(listed('/api/v1/nodes', []));
    one.observe(listed('/apis/k8s.ovn.org/v1/egressips', []));
    assert.equal(factOn(one, 'sync/cluster')?.kind, 'Synced');
  });
});
