/**
 * Advice that is followed word for word ends its problem. Each row causes a problem, takes the
 * command or the value from Sluice's output, and then judges by the sessions or by the cluster.
 */
import assert from 'node:assert/strict';
import { bgpFinding } from '../../../analysis/check.ts';
import { EMPTY_LIST_ADVICE, DUMP_ADVICE } from '../../../cli/shared/direct/advice.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { rulesBeyond } from '../../../core/routing/prefix-filter.ts';
import { namespace } from '../../../dev/cluster/bgp-objects.ts';
import { ask } from '../../cli/direct/ask.ts';
import { fixture } from '../../fixture.ts';
import { combinations } from '../../seeds.ts';
import { follow, type Manifests } from './follow.ts';
import {
  configWith,
  LEFT,
  LONG_NAME,
  type Manifest,
  RIGHT,
  SIXTH,
  Site,
  uplinkWith,
} from './site.ts';

type Row = (site: Site) => Promise<void>;

const ROUTERS = 3;
const TO_DO = /^(?:Not safe|Warning): (?!bgpcloudconfiguration\/cluster is ).* To do: .*$/m;

const both = (settings: object) => ({ [LEFT]: settings, [RIGHT]: settings });
const accepting = (...prefixes: object[]) => ({ toReceive: { allowed: { prefixes } } });
const subnets = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ prefix: `172.20.${index}.0/24` }));
const fast = { name: 'fast', receiveInterval: 100, transmitInterval: 200 };

function withBfd(profile: object): Manifest {
  const config = configWith(undefined, { 'sluice.dev/bfd-profile': JSON.stringify(profile) });
  config.spec.bgp.livenessDetection = 'bfd';
  return config;
}

/** Follows the plan's advice for a first config. With two ways, `way` chooses one. */
const planned =
  (way: 'first' | 'last', uplink: Manifest, config = configWith()): Row =>
  async (site) => {
    const manifests: Manifests = structuredClone({ config, uplink });
    const followed: string[] = [];
    for (;;) {
      await site.apply(manifests.uplink);
      const { code, text } = await site.plan(manifests.config);
      if (code === 0) break;
      const line = TO_DO.exec(text)?.[0] ?? assert.fail(text);
      assert.ok(!followed.includes(line) && followed.length < 4, `a circle: ${line}`);
      followed.push(line);
      follow(line.split('; or ').at(way === 'first' ? 0 : -1) ?? '', manifests);
    }
    assert.notDeepEqual(followed, [], 'the plan names no problem');
    await assertReplaces(site, manifests);
  };

/** The config shares the sessions, and keeps them and their routes when the other object goes. */
async function assertReplaces(site: Site, { config, uplink }: Manifests) {
  const { system } = site;
  const { neighbors } = parseFrrSpec(JSON.stringify(uplink.spec));
  await site.apply(config);
  await site.untilSaid('status', /^BGP +Ready/m);
  await system.delete('frrconfigurations', 'uplink');
  await site.untilSessions(ROUTERS * neighbors.length);
  const [name = ''] = system.names('frrconfigurations').filter((one) => one !== 'uplink');
  const own = parseFrrSpec(JSON.stringify(system.get('frrconfigurations', name).spec));
  for (const { peer, accepted } of neighbors) {
    const filters = own.neighbors.filter((one) => one.peer === peer).map((one) => one.accepted);
    assert.deepEqual(rulesBeyond(accepted, filters, peer === SIXTH ? 6 : 4), [], peer);
  }
}

/** These conflicts can end on either side. */
const conflicts: Record<string, [uplink: Manifest, config?: Manifest]> = {
  'a connect time': [uplinkWith(both({ connectTime: '30s' }))],
  'a hold time': [uplinkWith(both({ holdTime: '1m30s', keepaliveTime: '30s' }))],
  'the ASNs of the neighbors': [uplinkWith({ [LEFT]: { asn: 64_513 }, [RIGHT]: { asn: 64_514 } })],
  'the local ASN': [
    uplinkWith({}, { routers: [{ ...uplinkWith(both({})).spec.bgp.routers[0], asn: 65_002 }] }),
  ],
  'multi-hop': [uplinkWith(both({ ebgpMultiHop: true }))],
  'a Secret with a long name': [uplinkWith(both({ passwordSecret: { name: LONG_NAME } }))],
  'a Secret that only the config has': [
    uplinkWith(both({})),
    configWith(undefined, { 'sluice.dev/password-secret': 'bgp' }),
  ],
  'BFD that only the other object has': [
    uplinkWith(both({ bfdProfile: 'fast' }), { bfdProfiles: [fast] }),
  ],
  'BFD that only the config has': [uplinkWith(both({})), withBfd(fast)],
  'a field of a BFD profile': [
    uplinkWith(both({ bfdProfile: 'fast' }), { bfdProfiles: [fast] }),
    withBfd({ ...fast, receiveInterval: 300 }),
  ],
};

const unfiltered = (...peers: string[]) =>
  configWith(peers, { 'sluice.dev/accept-prefixes': 'all' });

const values: Record<string, Row> = {
  ...Object.fromEntries(
    Object.entries(conflicts).flatMap(([title, manifests]) => [
      [`${title}, in the config`, planned('first', ...manifests)],
      [`${title}, in the other object`, planned('last', ...manifests)],
    ]),
  ),
  'two BFD profiles': planned(
    'first',
    uplinkWith(
      { [LEFT]: { bfdProfile: 'left' }, [RIGHT]: { bfdProfile: 'right' } },
      { bfdProfiles: [{ name: 'left' }, { name: 'right' }] },
    ),
    withBfd({ name: 'left' }),
  ),
  'two connect times': planned(
    'first',
    uplinkWith({ [LEFT]: { connectTime: '30s' }, [RIGHT]: {} }),
  ),
  'timers of zero': planned('first', uplinkWith(both({ holdTime: '0s', keepaliveTime: '0s' }))),
  'an unusual keepalive time': planned(
    'first',
    uplinkWith(both({ holdTime: '30s', keepaliveTime: '5s' })),
  ),
  'a source address': planned('first', uplinkWith(both({ sourceaddress: '10.0.1.10' }))),
  'a password in the spec': planned('first', uplinkWith(both({ password: 'secret' }))),
  'graceful restart': planned('first', uplinkWith(both({ enableGracefulRestart: true }))),
  'a filter that was copied in part': planned(
    'first',
    uplinkWith(both(accepting({ prefix: '172.20.0.0/16', le: 24 }))),
    configWith(undefined, { 'sluice.dev/accept-prefixes': '172.20.0.0/16' }),
  ),
  'the filters of two families': planned(
    'first',
    uplinkWith({
      [LEFT]: accepting(...subnets(5)),
      [SIXTH]: accepting({ prefix: '2001:db8:5::/48', ge: 56, le: 64 }),
    }),
    unfiltered(LEFT, SIXTH),
  ),
  'the filters of two neighbors': planned(
    'first',
    uplinkWith({ [LEFT]: accepting(...subnets(1)), [RIGHT]: accepting({ prefix: '10.7.0.0/16' }) }),
    unfiltered(LEFT, RIGHT),
  ),
  'a neighbor that the config lacks': planned(
    'first',
    uplinkWith({ [LEFT]: {}, [SIXTH]: accepting({ prefix: '2001:db8:5::/48' }) }),
    configWith([LEFT]),
  ),
  'a misspelt key': planned(
    'first',
    uplinkWith(both({})),
    configWith(undefined, { 'sluice.dev/hold-tme': '180s' }),
  ),
};

/** No node has these labels. */
function inTwoRacks(): Manifest {
  const config = configWith();
  const [group] = config.spec.bgp.peerGroups;
  config.spec.routerNodeSelector = { role: 'router', bgp_router: 'true' };
  config.spec.bgp.peerGroups = ['1', '2'].map((rack) => ({ ...group, nodeSelector: { rack } }));
  return config;
}

const labelledAfter =
  (question: string): Row =>
  async (site) => {
    await site.apply(inTwoRacks());
    const [command = ''] = await site.untilSaid(question, /: (kubectl label .*)$/m);
    const nodes = ['a1', 'b1'];
    await site.sh(command.replaceAll(/NODE\d?/g, () => nodes.shift() ?? assert.fail(command)));
    await site.untilSessions(4);
    await site.untilSaid('status', /^BGP +Ready.* 4 of 4/m);
  };

async function running(site: Site) {
  await site.apply(configWith());
  await site.untilSessions(2 * ROUTERS);
  await site.untilSaid('status', /^BGP +Ready.* 6 of 6/m);
}

const consentedAfter =
  (question: string): Row =>
  async (site) => {
    await running(site);
    const config = configWith();
    config.spec.routerNodeSelector = { role: 'router' };
    await site.apply(config);
    const [command = ''] = await site.untilSaid(question, /run: (kubectl annotate .*)$/m);
    await site.sh(command);
    // The sessions end ten minutes later. `test/cli/bgp.test.ts` follows that in virtual time.
    await site.untilSaid(question, /6 sessions of a1, b1, c1 will be closed at/);
  };

const optedInAfter =
  (question: string): Row =>
  async (site) => {
    await running(site);
    const layer2 = { role: 'Primary', subnets: ['10.100.0.0/16'] };
    const network = {
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'ClusterUserDefinedNetwork',
      metadata: { name: 'blue' },
      spec: {
        namespaceSelector: { matchLabels: { 'cluster-udn': 'blue' } },
        network: { topology: 'Layer2', layer2 },
      },
    };
    const reference = {
      apiVersion: 'networking.openshift.io/v1beta1',
      kind: 'BGPRouting',
      metadata: { name: 'blue' },
      spec: { networkRef: { kind: network.kind, name: 'blue' } },
    };
    await site.apply(namespace('blue', 'blue'), network, reference);
    const [command = ''] = await site.untilSaid(question, /agree: (kubectl label .*)$/m);
    await site.sh(command);
    await site.untilSession('has the route', ({ prefixes }) => prefixes.includes('10.100.0.0/16'));
    await site.sh(
      'kubectl label clusteruserdefinednetwork blue networking.openshift.io/bgp-network-ref-',
    );
  };

const drainedAfter =
  (question: (node: string) => string): Row =>
  async (site) => {
    const spec = { egressIPs: ['192.0.2.100'], namespaceSelector: { matchLabels: { a: 'b' } } };
    await site.apply({
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'EgressIP',
      metadata: { name: 'web' },
      spec,
    });
    const hostOf = () => site.sh("kubectl get egressip web -o jsonpath='{.status.items[*].node}'");
    await site.untilSaid('status', /^web .* Placed$/m);
    const node = await hostOf();
    await site.sh(`kubectl cordon ${node}`);
    const [command = ''] = await site.untilSaid(question(node), /: (sluice drain .*)$/m);
    await site.sh(command);
    await site.untilGone('status', /still has 1 address/);
    assert.notEqual(await hostOf(), node);
    await site.sh(`kubectl delete egressip web; sluice drain ${node} --undo`);
  };

/** A command that only shows something must show it. */
async function assertShows(site: Site, question: string, shown: RegExp) {
  const [command = ''] = await site.untilSaid(question, /[Ss]ee:? (kubectl .*)$/m);
  assert.match(await site.sh(command), shown);
}

const commands: Record<string, Row> = {
  'the labels of two groups, in status': labelledAfter('status'),
  'the labels of two groups, in why': labelledAfter('why bgpcloudconfiguration/cluster'),
  'a consent, in status': consentedAfter('status'),
  'a consent, in why': consentedAfter('why bgpcloudconfiguration/cluster'),
  'the label of an existing network, in status': optedInAfter('status'),
  'the label of an existing network, in why': optedInAfter('why bgprouting/blue'),
  'the drain of a cordoned node, in status': drainedAfter(() => 'status'),
  'the drain of a cordoned node, in why': drainedAfter((node) => `why node/${node}`),
  'the pods of frr-k8s': async (site) => {
    for (const node of ['a1', 'b1', 'c1']) await site.system.frr.removePod(node);
    await site.system.frr.pod('a1', 'NotReady');
    await site.apply(configWith());
    await assertShows(site, 'why bgpcloudconfiguration/cluster', /frr-k8s-a1/);
  },
  'a dump': async (site) => {
    const files = [DUMP_ADVICE, EMPTY_LIST_ADVICE].map((advice, index) => ({
      command: advice.slice(advice.indexOf('kubectl')),
      path: `${site.system.plane.folder}/dump-${index}.yaml`,
    }));
    for (const { command, path } of files) await site.sh(`${command} > '${path}'`);
    const { out } = await ask(['status', ...files.flatMap(({ path }) => ['--from', path])]);
    assert.match(out, /there is no EgressIP/);
  },
  'the role for two readers': async (site) => {
    const { plane } = site.system;
    await site.sh(
      'kubectl -n sluice create role sluice-reader --verb=list --resource=pods || true',
    );
    for (const user of ['Ann Lee', "o'brien@example.com"]) {
      const words = ['status', '--kubeconfig', plane.kubeconfig, '-n', 'sluice', '--as', user];
      await site.sh(/: (kubectl .*)$/m.exec((await ask(words)).err)?.[1] ?? 'false');
      assert.doesNotMatch((await ask(words)).err, /forbidden/);
    }
  },
  // This row comes last, because the watcher needs time to find the kinds again.
  'the CRDs of BGP routing': async (site) => {
    const crd = () => site.sh('kubectl get crd egressips.k8s.ovn.org -o jsonpath={.spec}');
    const finding = async () => {
      const path = '/apis/networking.openshift.io/v1alpha1';
      const { status, body } = await site.system.api.call('GET', path);
      return bgpFinding(new Map([[path, { status, body, message: '', retryAfterMs: 0 }]]) as never);
    };
    const names = ['cudnbgpconfigs', 'cudnbgproutings'].map(
      (one) => `${one}.networking.openshift.io`,
    );
    await site.sh(`kubectl delete crd ${names.join(' ')}`);
    const before = await crd();
    await site.sh(/run: (kubectl .*)$/.exec((await finding()).advice)?.[1] ?? 'false');
    await site.sh(`kubectl wait crd ${names.join(' ')} --for=condition=Established`);
    assert.deepEqual([(await finding()).state, await crd()], ['ok', before]);
  },
};

describe("Sluice's advice ends the problem", () => {
  let site: Site;
  fixture(
    async () => (site = await Site.open()),
    () => site.system.stop(),
  );

  for (const [title, row] of [
    ...combinations(Object.entries(values), 4),
    ...Object.entries(commands),
  ])
    it(`for ${title}`, async () => {
      await site.reset();
      await row(site);
    });
});
