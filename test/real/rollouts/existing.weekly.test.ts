/** The guide for clusters that have BGP, word for word, judged by the kernels' routes. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { namespace } from '../../../dev/cluster/bgp-objects.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { hasRoute } from '../../../dev/labs/bgp/kernel-routes.ts';
import { offered, type RigNode } from '../../../dev/labs/bgp/rig.ts';
import { assertPrints, FAILED, type Step, stepsOf } from '../../e2e/transcript.ts';
import { afterEachTest, steps } from '../../hooks.ts';
import { SHELL } from '../../servers/dev/up-session.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { patience, RoutedSite, slowPollMs } from '../bgp/routed-site.ts';
import { openSluiceOnFrr } from '../bgp/sluice-system.ts';
import { Tables } from '../bgp/tables.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { playMetalLb, SERVICE } from './metallb.ts';

const GUIDE = 'docs/guide/existing-bgp.md';
const NEIGHBOR = '203.0.113.1';
const CLIENTS = '192.0.2.0/24';
/** A wrong step has reached FRR and the neighbor by then. */
const EFFECT_MS = 15_000;

const labels = { 'kubernetes.io/os': 'linux' };
const upstreams = [{ name: 'switch', address: NEIGHBOR, holdSeconds: 180 }];
const nodes: readonly RigNode[] = [
  { name: 'worker-1', labels, address: '203.0.113.11', upstreams },
  { name: 'worker-2', labels, address: '203.0.113.12', upstreams: [], guestOf: 'worker-1' },
];

const blue = {
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'ClusterUserDefinedNetwork',
  metadata: { name: 'blue', labels: { advertise: 'true' } },
  spec: {
    namespaceSelector: { matchLabels: { 'cluster-udn': 'blue' } },
    network: { topology: 'Layer2', layer2: { role: 'Primary', subnets: ['10.100.0.0/16'] } },
  },
};

function stepsBetween(heading: string, next?: string): readonly Step[] {
  const all = stepsOf(GUIDE);
  const indexOf = (text: string): number => all.findIndex(({ prose }) => prose.includes(text));
  const found = all.slice(indexOf(heading), next === undefined ? undefined : indexOf(next));
  assert.ok(indexOf(heading) >= 0 && found.length > 0, `the guide has no steps for ${heading}`);
  return found;
}

describeRealBgp('the guide for a cluster that has BGP', function (ground) {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  let site: RoutedSite;
  let services: Tables;
  let stopMetalLb: () => Promise<void>;
  let sampler: NodeJS.Timeout;
  let hasLeaked = false;
  let hasLostClients = false;

  async function shell(commands: string): Promise<string> {
    const { kubeconfig, natsUrl, folder } = site.system.plane;
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const PATH = `${dirname(kubectl)}:${process.env['PATH']}`;
    const env = { KUBECONFIG: kubeconfig, NATS_URL: natsUrl, PATH };
    const script = `exec 2>&1; cd '${folder}'; ${SHELL}\n${commands}`;
    const { status, out } = await run('sh', ['-c', script], { env });
    return status === 0 ? out : `${out}${FAILED} ${status}`;
  }
  const untilServices = (hops: string) =>
    eventually(`the services lead to ${hops}`, patience, () => services.leadTo(hops));
  const reachClients = () => site.rig.nodes.every(({ box }) => hasRoute(box, CLIENTS));

  async function follow(chosen: readonly Step[]): Promise<void> {
    for (const step of chosen) {
      if (step.prose.includes('only through worker-2')) await untilServices('b');
      if (step.prose.includes('through worker-1 too')) await untilServices('ab');
      await assertPrints(step, shell);
    }
    await sleep(EFFECT_MS);
    await untilServices('ab');
    await site.untilRoutes('ab');
  }

  before(async () => {
    const sluice = await openSluiceOnFrr(ground(), undefined, { nodes, pollMs: slowPollMs });
    site = new RoutedSite(sluice, {}, nodes);
    services = new Tables(site.rig, SERVICE);
    const { api, plane } = site.system;
    const lines = ['configure', 'router bgp 64512', 'address-family ipv4', `network ${CLIENTS}`];
    await site.rig.upstream('switch').shell(`vtysh -c '${lines.join("' -c '")}'`);
    await api.apply(namespace('blue', 'blue'));
    await api.apply(blue);
    for (const { name, address } of nodes) {
      const annotations = {
        'k8s.ovn.org/host-cidrs': `["${address}/24"]`,
        'k8s.ovn.org/node-subnets': `{"default":["10.244.${name.at(-1)}.0/24"]}`,
      };
      await api.patch(`/api/v1/nodes/${name}`, { metadata: { annotations } });
    }
    const [, byHand = ''] = /```yaml\n([^]*?)```/.exec(readFileSync(GUIDE, 'utf8')) ?? [];
    writeFileSync(join(plane.folder, 'by-hand.yaml'), byHand);
    assert.match(await shell('kubectl apply -f by-hand.yaml'), /tenants created\n$/);
    stopMetalLb = await playMetalLb(api, NEIGHBOR);
    await follow([]);
    await eventually('the nodes have the route to the clients', patience, reachClients);
    for (const tables of [site.tables, services]) tables.takeOutageMs();
    sampler = setInterval(() => {
      hasLeaked ||= site.rig.nodes.some(({ box }) => hasRoute(box, offered));
      hasLostClients ||= !reachClients();
    }, 50);
  });
  after(async () => {
    clearInterval(sampler);
    services?.stop();
    await stopMetalLb?.();
    await site?.stop();
  });
  afterEachTest(() => {
    assert.equal(site.takeOutageMs(), 0, 'time without a route to the pods');
    assert.equal(services.takeOutageMs(), 0, 'time without a route to the service');
    assert.ok(!hasLeaked, 'a filtered prefix has reached a node');
  });

  it('leads to Sluice, back, and to Sluice again, on the same sessions', async () => {
    const before = await site.connections();
    await follow(stepsBetween('### 1.', '## Back'));
    await follow(stepsBetween('## Back', '## Share'));
    await follow([...stepsBetween('### 1.', '### 2.'), ...stepsBetween('### 3.', '## Back')]);
    assert.deepEqual([await site.connections(), hasLostClients], [before, false]);
    assert.deepEqual(await site.ofSessions('bfdState'), ['Up', 'Up']);
  });

  it('changes the hold time beside MetalLB', async () => {
    await follow(stepsBetween('## Share'));
    assert.deepEqual(await site.ofSessions('holdSeconds'), [30, 30]);
  });

  it('lets the filtered prefix in once the annotation is removed', async () => {
    clearInterval(sampler);
    await shell('kubectl annotate bgpcc cluster sluice.dev/accept-prefixes-');
    const isAccepted = () => site.rig.nodes.every(({ box }) => hasRoute(box, offered));
    await eventually('the nodes accept it', patience, isAccepted);
  });
});
