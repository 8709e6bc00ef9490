/** Sessions that MetalLB or a hand-written object has too: what `plan` says, and what nodes get. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { status } from '../../../cli/status/status.ts';
import { readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { ACCEPT_PREFIXES, BFD_PROFILE, PASSWORD_SECRET, ZONE } from '../../../core/annotations.ts';
import { managedOf } from '../../../core/routing/managed-object.ts';
import { why } from '../../../cli/why/why.ts';
import { configOf } from '../../../services/watcher/objects/project-bgp.ts';
import { configSpecProblem } from '../../../services/bgp/state/spec.ts';
import { configObject, planned } from '../../cli/planned.ts';
import { logOf, screenAt } from '../../cli/stage.ts';
import { BgpBench } from './bench.ts';
import { givenAws, givenConfig, givenRouting, zone } from './givens.ts';
import { allSessions } from './ovnk.ts';
import { APPLIED, changeNode, edit, goOn, MINUTE, nextHops } from './routed.ts';

const PEER = '10.0.1.47';
const HOME = 'cudn-bgp-us-east-1a';
const NONE = { [ACCEPT_PREFIXES]: 'none' };
const fast = { name: 'fast', receiveInterval: 100 };

function manifest(bgp: object = {}, annotations: object = NONE) {
  const object = configObject({ connectTime: '60s', availabilityZones: [zone('a', PEER)], ...bgp });
  const metadata = { name: 'cluster', uid: 'uid-config', resourceVersion: '1', annotations };
  return { ...object, metadata };
}
type Manifest = ReturnType<typeof manifest>;

function twoNodes(): BgpBench {
  const cluster = BgpBench.withNodes('a').addNode('worker-b', 'a');
  for (const node of cluster.nodes.values()) {
    const annotations = {
      ...node.annotations,
      'k8s.ovn.org/host-cidrs': '["127.65.0.1/32"]',
      'k8s.ovn.org/node-subnets': '{"default":["10.244.1.0/24"]}',
    };
    changeNode(cluster, node.name, { annotations }).label(
      node.name,
      'kubernetes.io/hostname',
      node.name,
    );
  }
  return cluster;
}

/** The object also has another ASN in another VRF, which conflicts with nothing. */
function share(cluster: BgpBench, letters: string, more: object = {}, prefix = 'lb'): BgpBench {
  for (const letter of letters) {
    const neighbors = [{ address: PEER, asn: 64_512, port: 179, passwordSecret: {}, ...more }];
    const routers = [
      { asn: 65_001, neighbors },
      { asn: 65_077, vrf: 'storage' },
    ];
    const nodeSelector = { matchLabels: { 'kubernetes.io/hostname': `worker-${letter}` } };
    const metadata = { name: `${prefix}-${letter}`, uid: `lb-${letter}`, resourceVersion: '1' };
    const spec = { nodeSelector, bgp: { routers, bfdProfiles: [fast] } };
    cluster.put(
      'FRRConfiguration',
      metadata.name,
      managedOf('FRRConfiguration', { metadata, spec }),
    );
  }
  return cluster;
}

async function apply(cluster: BgpBench, object: Manifest, minutes = 10): Promise<BgpBench> {
  const { status: _, finalizers: __, ...config } = configOf(object);
  if (cluster.configs.size > 0) await edit(cluster, config);
  else
    await cluster
      .config(givenConfig(config))
      .namespace('app', 'prod')
      .routing(givenRouting())
      .rest();
  await cluster.pass(minutes * MINUTE);
  assert.deepEqual(cluster.denied, []);
  return cluster;
}

async function verdictOn({ log, nowMs }: BgpBench, object: Manifest): Promise<string> {
  const { code, problems } = await planned(log, nowMs, [object]);
  return [
    code,
    ...problems.map((one) => `${one.reason}: ${one.cause}; ${String(one.remedy)}`),
  ].join('\n');
}

async function statusOf({ log, nowMs }: BgpBench) {
  const screen = screenAt(nowMs);
  const ask = { output: 'json', watch: false, headers: true, place: 'here' } as const;
  await status(logOf(log), { ...ask, settings: { excluded: undefined } }, screen);
  return JSON.parse(screen.text());
}

describe('the manifests of a shared session', () => {
  const assertShared = (cluster: BgpBench): void => {
    assert.equal(nextHops(cluster), 'ab');
    assert.deepEqual([...new Set(allSessions(cluster).map((one) => one.holdSeconds))], [180]);
    assert.equal(cluster.configState().phase, 'Ready');
  };

  it('work if the other object comes second', async () => {
    const cluster = await apply(twoNodes(), manifest());
    await share(cluster, 'ab').pass(10 * MINUTE);
    assertShared(cluster);
  });

  it('work if the nodes become routers last', async () => {
    const cluster = share(twoNodes(), 'ab');
    for (const node of ['worker-a', 'worker-b']) cluster.label(node, 'bgp_router');
    await apply(cluster, manifest());
    for (const node of ['worker-a', 'worker-b']) cluster.label(node, 'bgp_router', 'true');
    await cluster.pass(10 * MINUTE);
    assertShared(cluster);
  });

  it('work if only a later peer group shares a session', async () => {
    const cluster = share(twoNodes().label('worker-b', ZONE, 'us-east-1b'), 'b');
    const first = zone('a', '10.0.1.48');
    await apply(cluster, manifest({ availabilityZones: [first] }));
    await apply(cluster, manifest({ availabilityZones: [first, zone('b', PEER)] }));
    assertShared(cluster);
  });

  it("work if the other object is first, and has Sluice's own connect time", async () => {
    const cluster = share(twoNodes(), 'ab', { connectTime: '10s' });
    assertShared(await apply(cluster, manifest({ connectTime: undefined })));
  });
});

describe('a first config beside the object of someone else', () => {
  const withSecret = manifest({}, { ...NONE, [PASSWORD_SECRET]: 'bgp-1' });
  const withProfile = (profile: object) =>
    manifest({ livenessDetection: 'bfd' }, { ...NONE, [BFD_PROFILE]: JSON.stringify(profile) });
  const conflicts = [
    ['a connect time', {}, manifest({ connectTime: undefined }), /connectTime 60s .*to 60s/],
    ['an ASN', {}, manifest({ localASN: 65_002 }), /asn 65001 .*localASN to 65001/],
    ['a password in the spec', { password: 'first' }, withSecret, /use passwordSecret in lb-a/],
    ['a Secret that the webhook ignores', {}, withSecret, /passwordSecret none .*to ""/],
    ['a profile', { bfdProfile: 'fast' }, withProfile({ name: 'fast' }), /receiveInterval 100/],
  ] as const;
  for (const [what, theirs, object, words] of conflicts)
    it(`is refused for ${what}, and leaves the sessions of that node alone`, async () => {
      const cluster = share(twoNodes(), 'a', theirs);
      const before = allSessions(cluster);
      const verdict = await verdictOn(cluster, object);
      assert.match(verdict, /^2\nFRRConfigurationConflict: FRRConfiguration lb-a .*worker-a/);
      assert.match(verdict, words);
      assert.doesNotMatch(verdict, /Degraded: FRR and route/);
      await apply(cluster, object);
      assert.deepEqual(
        allSessions(cluster).filter(({ node }) => node === 'worker-a'),
        before,
      );
      const screen = screenAt(cluster.nowMs);
      const ask = {
        settings: { excluded: undefined },
        address: undefined,
        output: 'text',
        all: false,
      } as const;
      await why(logOf(cluster.log), { ...ask, target: 'cudnbgpconfig/cluster' }, screen);
      assert.match(screen.text().replace(/\s+/g, ' '), words);
    });

  it('names the other object if this release of frr-k8s refuses it without BFD', async () => {
    const cluster = share(twoNodes(), 'a', { bfdProfile: 'fast' });
    await cluster.config(givenConfig(configOf(manifest()))).rest();
    await cluster.pass(MINUTE);
    assert.match(cluster.message(APPLIED), /lb-a .*bfdProfile fast.*sluice.dev\/bfd-profile/);
  });

  it('shares the session if only the spelling differs', async () => {
    const theirs = { holdTime: '3m0s', keepaliveTime: '1m0s', bfdProfile: 'fast' };
    const cluster = share(twoNodes(), 'ab', theirs);
    assert.equal(await verdictOn(cluster, withProfile(fast)), '0');
    assert.equal(nextHops(await apply(cluster, withProfile(fast))), 'ab');
  });

  it('gets a warning if it opens their filter', async () => {
    const toReceive = { allowed: { prefixes: [{ prefix: '172.20.0.0/16', le: 24 }] } };
    const cluster = share(twoNodes(), 'ab', { toReceive });
    assert.match(
      await verdictOn(cluster, manifest({}, {})),
      /^0\nFilterOpened: .*lb-a.* 172.20.0.0\/16 le 24$/,
    );
    const same = manifest({}, { [ACCEPT_PREFIXES]: '172.20.0.0/16 le 24' });
    assert.equal(await verdictOn(cluster, same), '0');
  });

  it('gets a warning if it accepts less than they do, but a later plan does not', async () => {
    const toReceive = { allowed: { prefixes: [{ prefix: '172.20.0.0/16', le: 24 }] } };
    const cluster = share(twoNodes(), 'ab', { toReceive });
    const narrow = (text: string) => manifest({}, { [ACCEPT_PREFIXES]: text });
    assert.match(
      await verdictOn(cluster, narrow('172.20.4.0/22')),
      /^0\nFilterIncomplete: without FRRConfiguration lb-a.* to 172.20.0.0\/16 le 24$/,
    );
    await apply(cluster, narrow('172.20.4.0/22'));
    assert.equal(await verdictOn(cluster, narrow('172.20.4.0/22, 172.20.8.0/22')), '0');
  });

  it("is not told to give MetalLB's object a Secret", async () => {
    const cluster = share(twoNodes(), 'a', { password: 'first' }, 'metallb');
    const verdict = await verdictOn(cluster, withSecret);
    assert.match(verdict, /--frrk8s-secret-passthrough.*leave this neighbor out/);
  });
});

describe('graceful restart in the object of someone else', () => {
  const graceful = { enableGracefulRestart: true };

  it('is reported for a shared session, and keeps no router from its routes', async () => {
    const cluster = share(twoNodes(), 'a', graceful);
    const warning = /SharedGracefulRestart.*lb-a has enableGracefulRestart for 10\.0\.1\.47/;
    assert.match(await verdictOn(cluster, manifest()), warning);
    await apply(cluster, manifest());
    assert.equal(nextHops(cluster), 'ab');
    const { problems } = await statusOf(cluster);
    assert.match(JSON.stringify(problems), warning);
  });

  it('is ignored for another neighbor, another VRF, and a node that is no router', async () => {
    const cluster = share(twoNodes(), 'a', { ...graceful, address: '10.0.1.48' });
    share(cluster.label('worker-b', 'bgp_router', 'false'), 'b', graceful);
    const neighbors = [{ address: PEER, asn: 64_512, ...graceful }];
    const spec = { bgp: { routers: [{ asn: 65_077, vrf: 'storage', neighbors }] } };
    const metadata = { name: 'storage', uid: 'storage', resourceVersion: '1' };
    cluster.put('FRRConfiguration', 'storage', managedOf('FRRConfiguration', { metadata, spec }));
    assert.equal(await verdictOn(cluster, manifest()), '0');
  });

  it('is the only field of a neighbor that frr-k8s takes from any one object', () => {
    const crd = parse(
      readFileSync(`${repository}/dev/controlplane/crds/frrconfigurations.yaml`, 'utf8'),
    );
    const { bgp } = crd.spec.versions[0].schema.openAPIV3Schema.properties.spec.properties;
    const fields = bgp.properties.routers.items.properties.neighbors.items.properties;
    const [neighbor] = readFrrSpec({ bgp: { routers: [{ neighbors: [{}] }] } }).neighbors;
    const compared = [...Object.keys(neighbor?.session ?? {}), 'dynamicASN'];
    const identifying = ['address', 'interface'];
    // frr-k8s takes the union of these, so another object takes nothing from a session of Sluice.
    const merged = ['toAdvertise', 'toReceive', 'addressFamilies', 'allowAsIn'];
    const ignored = ['disableMP'];
    const known = new Set([...compared, ...identifying, ...merged, ...ignored]);
    const others = Object.keys(fields).filter((field) => !known.has(field));
    assert.deepEqual(others, ['enableGracefulRestart']);
  });
});

describe('an edit of a shared session', () => {
  const running = () => apply(share(twoNodes(), 'ab'), manifest());
  const shorter = manifest({ holdTime: '9s' });
  const holdTimes = (cluster: BgpBench) => allSessions(cluster).map((one) => one.holdSeconds);

  it('takes no router out until the other object has let it go', async () => {
    const cluster = await running();
    assert.match(await verdictOn(cluster, shorter), /^2\n.*lb-a .*holdTime 180s/);
    await apply(cluster, shorter);
    assert.deepEqual([nextHops(cluster), holdTimes(cluster)], ['ab', [180, 180]]);
    await cluster.remove('FRRConfiguration', 'lb-b').rest();
    assert.equal(cluster.condition(APPLIED), 'False ReplacingSessions');
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([nextHops(cluster), holdTimes(cluster)], ['ab', [180, 9]]);
    assert.equal(cluster.condition(APPLIED), 'False RolloutBlocked');
  });

  it('gives a router its routes back if the other object comes during its turn', async () => {
    const cluster = await apply(twoNodes(), manifest());
    cluster.reportsDelayed = true;
    assert.equal(nextHops(await apply(cluster, shorter, 0)), 'b');
    await share(cluster, 'ab').rest();
    assert.equal(nextHops(cluster), 'ab');
  });

  it('adds no neighbor that would stop all updates on a node', async () => {
    const cluster = await apply(twoNodes(), manifest());
    share(cluster, 'a', { address: '10.0.1.48', passwordSecret: { name: 'theirs' } });
    await apply(cluster, manifest({ availabilityZones: [zone('a', PEER, '10.0.1.48')] }));
    assert.deepEqual([nextHops(cluster), cluster.condition(APPLIED)], ['ab', 'False ApplyFailed']);
  });

  it('asks for consent where only a newer frr-k8s accepts it', async () => {
    const cluster = await apply(await running(), manifest({ livenessDetection: 'bfd' }));
    assert.equal(nextHops(cluster), 'ab');
    assert.match(cluster.message(APPLIED), /unless frr-k8s is 0.0.23 or later/);
    cluster.publisherStopped = true;
    await goOn(cluster);
    assert.match(cluster.message(APPLIED), /worker-a is Changing/);
  });
});

describe('the annotations for sessions that exist', () => {
  const accepting = (text: string) => manifest({}, { [ACCEPT_PREFIXES]: text });
  const homeIn = (cluster: BgpBench) => cluster.object('FRRConfiguration', HOME)?.spec ?? '';

  it('change a filter at once, and plan exits with 2 if it accepts less', async () => {
    const cluster = await apply(twoNodes(), accepting('10.8.0.0/16 le 24, fd08::/48'));
    assert.match(homeIn(cluster), /"prefixes":\[\{"le":24,"prefix":"10.8.0.0\/16"\}\]/);
    for (const text of [
      'all',
      '10.0.0.0/8 le 24 ge 16',
      '10.0.0.0/8 ge 16',
      '10.8.0.0/16,10.8.0.0/16 ge 17 le 24',
    ])
      assert.equal(await verdictOn(cluster, accepting(text)), '0', text);
    for (const text of ['none', '10.8.0.0/16', '10.8.0.0/17 le 32'])
      assert.match(await verdictOn(cluster, accepting(text)), /^2\nFewerRoutesAccepted/, text);
    await apply(cluster, accepting('none'), 0);
    assert.match(homeIn(cluster), /"toReceive":\{"allowed":\{"mode":"filtered"\}\}/);
    assert.deepEqual([nextHops(cluster), cluster.condition(APPLIED)], ['ab', 'True Applied']);
  });

  it('change a profile router by router, also if it only loses a default', async () => {
    const having = (profile: string) =>
      manifest({ livenessDetection: 'bfd' }, { [BFD_PROFILE]: profile });
    const cluster = await apply(twoNodes(), having('{"name":"p","detectMultiplier":3}'));
    await apply(cluster, having('{"name":"p"}'), 0);
    assert.match(cluster.message(APPLIED), /worker-b is Queued/);
    await cluster.pass(10 * MINUTE);
    assert.match(homeIn(cluster), /"bfdProfiles":\[\{"name":"p"\}\]/);
    assert.deepEqual([nextHops(cluster), cluster.denied], ['ab', []]);
  });

  const invalid = {
    [ACCEPT_PREFIXES]: [
      '',
      '10.8.0.1/16',
      '10.8.0.0/16 le 8',
      '10.8.0.0/16 le 33',
      '10.8.0.0/16 le 20 ge 24',
      '10.8.0.0/16 le 24 le 20',
      'none, 10.8.0.0/16',
      '10.8.0.0/16,'.repeat(65),
      `none${' '.repeat(5_000)}x`,
    ],
    [BFD_PROFILE]: [
      'fast',
      '{}',
      '{"name":"a\\nexit"}',
      '{"name":"a","rx":1}',
      '{"name":"a","detectMultiplier":1}',
      '{"name":"a","echoMode":"no"}',
    ],
  };
  for (const [key, values] of Object.entries(invalid))
    it(`change nothing while ${key} is invalid, or is set in a cloud`, async () => {
      const cluster = await apply(twoNodes(), manifest({ livenessDetection: 'bfd' }));
      const before = homeIn(cluster);
      for (const value of values) {
        await apply(cluster, manifest({ livenessDetection: 'bfd' }, { [key]: value }), 1);
        assert.ok(cluster.message(APPLIED).startsWith(`the annotation ${key}: `), value);
        assert.equal(homeIn(cluster), before);
      }
      const inCloud = givenConfig({ zones: [], aws: givenAws, annotations: { [key]: 'none' } });
      assert.match(configSpecProblem(inCloud) ?? '', /only outside clouds/);
    });

  it('take no router out for a connect time that the CRD of frr-k8s refuses', async () => {
    const cluster = await apply(twoNodes(), manifest());
    await apply(cluster, manifest({ connectTime: '0s' }));
    assert.match(homeIn(cluster), /"connectTime":"60s"/);
  });
});
