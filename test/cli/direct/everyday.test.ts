/** The commonest mistakes, asked of a dump: each answer names the cause, or leads to it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  EGRESS_ASSIGNABLE,
  type Labels,
  POD_NETWORKS,
  PRIMARY_UDN,
} from '../../../core/annotations.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { ask, type Said } from './ask.ts';
import { advertisements, tenant } from './fabric.ts';
import { objectOf } from './hand-written.ts';

const ADDRESS = '203.0.113.170';
const MASTER = { 'node-role.kubernetes.io/control-plane': '' };
const WORKER = { 'node-role.kubernetes.io/worker': '' };
const EGRESS = { ...WORKER, [EGRESS_ASSIGNABLE]: '' };

function node(name: string, index: number, labels: Labels, spec = {}) {
  const cidr = `203.0.113.${20 + index}/24`;
  const annotations = {
    'k8s.ovn.org/host-cidrs': JSON.stringify([cidr]),
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: cidr }),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`10.130.${index}.0/24`] }),
  };
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  return objectOf('v1', 'Node', name, { spec, status }, { labels, annotations });
}

const nodes = (first: Labels, second = first) => [
  node('master-0', 0, MASTER),
  node('worker-1', 1, first),
  node('worker-2', 2, second),
];

const namespace = (name: string, labels: Labels) =>
  objectOf('v1', 'Namespace', name, {}, { labels });

const billing = namespace('billing', { egress: 'finance' });

function ledger(items: readonly object[] = [], more = {}) {
  const spec = {
    egressIPs: [ADDRESS],
    namespaceSelector: { matchLabels: { egress: 'finance' } },
    podSelector: { matchLabels: { app: 'ledger' } },
    ...more,
  };
  const annotations = { 'k8s.ovn.org/egressip-mark': '50000' };
  const rest = { spec, status: { items } };
  return objectOf('k8s.ovn.org/v1', 'EgressIP', 'ledger', rest, { annotations });
}

const placed = ledger([{ egressIP: ADDRESS, node: 'worker-1' }]);
const cluster = [...nodes(EGRESS), billing, placed];

function pod(labels: Labels, further?: unknown, primary = {}) {
  const own = { ip_addresses: ['10.130.2.7/24'], role: 'primary', ...primary };
  const networks = typeof further === 'string' ? further : JSON.stringify(further);
  const annotations = {
    [POD_NETWORKS]: JSON.stringify({ default: own }),
    ...(further !== undefined && { 'k8s.v1.cni.cncf.io/networks': networks }),
  };
  const rest = { spec: { nodeName: 'worker-2' }, status: { phase: 'Running' } };
  return objectOf('v1', 'Pod', 'ledger-0', rest, { namespace: 'billing', labels, annotations });
}

/** The text has both outputs, without line breaks. */
async function answer(line: string, items: readonly object[]): Promise<Said & { text: string }> {
  const folder = temporaryFolder();
  const file = join(folder, 'dump.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const said = await ask([...line.split(' '), '--from', file]).finally(() => removeFolder(folder));
  return { ...said, text: `${said.out}${said.err}`.replaceAll(/\s+/g, ' ') };
}

describe("a server that sees the address of a pod's node", () => {
  const objects = [...cluster, pod({ 'app.kubernetes.io/name': 'ledger' })];

  for (const [question, expected] of [
    ['status', 'why pod/NAMESPACE/NAME'],
    ['why ledger', 'why pod/billing/NAME'],
    [`why ${ADDRESS}`, 'why pod/billing/NAME'],
    ['why namespace/billing', 'why pod/billing/NAME'],
    ['why node/worker-1', 'why pod/NAMESPACE/NAME'],
    ['why 203.0.113.22', 'why pod/NAMESPACE/NAME'],
  ] as const)
    it(`is explained by the first advice of sluice ${question}`, async () => {
      const { text } = await answer(question, objects);
      const [, advice = ''] = /(?:traffic fails, run|See:) sluice (\w+ [^\s,]+)/.exec(text) ?? [];
      assert.equal(advice, expected, text);
      const typed = advice.replace('NAMESPACE', 'billing').replace('NAME', 'ledger-0');
      const cause = await answer(typed, objects);
      assert.match(cause.text, /ledger needs app=ledger; the pod has no label app/);
      assert.equal(cause.code, 1);
    });

  it('learns which node has the address', async () => {
    const { code, text } = await answer('why 203.0.113.22', objects);
    assert.match(text, /no EgressIP lists 203\.0\.113\.22; it is an address of node worker-2\b/);
    assert.equal(code, 1);
  });

  it('is told of an EgressIP that waits for the label of a namespace', async () => {
    const unlabelled = [...nodes(EGRESS), namespace('billing', {}), placed, pod({ app: 'ledger' })];
    const { text } = await answer('why pod/billing/ledger-0', unlabelled);
    assert.match(text, /ledger needs egress=finance; the namespace has no label egress/);
  });
});

describe('a pod with a second network', () => {
  const whyPod = (further: unknown, primary = {}, objects = cluster) =>
    answer('why pod/billing/ledger-0', [...objects, pod({ app: 'ledger' }, further, primary)]);
  const routeTo = (gateway: string) => [{ name: 'vlan30', 'default-route': [gateway] }];
  const dualStack = { ip_addresses: ['10.130.2.7/24', 'fd01::7/64'] };

  for (const [title, primary] of [
    ['its only family', {}],
    ['the family of the address', dualStack],
  ] as const)
    it(`gets no all-clear if that has the default route of ${title}`, async () => {
      const { code, text } = await whyPod(routeTo('192.168.30.1'), primary);
      assert.match(text, /ledger, but its IPv4 default route leads through network vlan30\./);
      assert.doesNotMatch(text, /is on worker-1|IPv4 traffic of the pod/);
      assert.equal(code, 1);
    });

  for (const [title, further, primary] of [
    ['is only named', 'vlan30', {}],
    ['has the default route of another family', routeTo('fd30::1'), dualStack],
    ['came after its gateway', routeTo('192.168.30.1'), { gateway_ips: ['10.130.2.1'] }],
    ['has an invalid gateway', routeTo('router'), {}],
  ] as const)
    it(`gets a hint if that ${title}`, async () => {
      const { code, text } = await whyPod(further, primary);
      assert.match(text, /Next: if traffic fails, check that it does not leave by another network/);
      assert.equal(code, 3, 'a dump without a fault still lacks the probes');
    });

  it('is the only one that gets the hint', async () => {
    for (const further of [undefined, '', '[]'])
      assert.doesNotMatch((await whyPod(further)).text, /another network/);
  });
});

describe('the command that labels a node', () => {
  const adviceFor = async (all: readonly object[], egressNodeSelector?: object) =>
    (await answer('why ledger', [...all, billing, ledger([], { egressNodeSelector })])).text;
  const byDefault = { matchExpressions: [{ key: EGRESS_ASSIGNABLE, operator: 'Exists' }] };
  const commandFor = (name: string) =>
    new RegExp(`run: kubectl label node ${name} ${EGRESS_ASSIGNABLE}= `);

  it('names a worker, and no node of the control plane', async () => {
    const text = await adviceFor(nodes(WORKER));
    assert.match(text, commandFor('worker-1'));
    assert.doesNotMatch(text, /master-0 gets/);
  });

  it('names a node of the control plane that is also a worker, but last', async () => {
    const both = node('master-0', 0, { ...MASTER, ...WORKER });
    const text = await adviceFor([both, node('worker-1', 1, WORKER)]);
    assert.match(text, commandFor('worker-1'));
    assert.match(text, /; or master-0 gets/);
  });

  it('names a node of the control plane if there is no other', async () => {
    assert.match(await adviceFor([node('master-0', 0, MASTER)]), commandFor('master-0'));
  });

  it('names a cordoned node last', async () => {
    const cordoned = node('worker-1', 1, WORKER, { unschedulable: true });
    assert.match(await adviceFor([cordoned, node('worker-2', 2, WORKER)]), commandFor('worker-2'));
  });

  it('mends a misspelt label of a node, and leaves the selector', async () => {
    const misspelt = { ...WORKER, 'k8s.ovn.org/egress-assignble': '' };
    for (const selector of [byDefault, undefined]) {
      const text = await adviceFor(nodes(WORKER, misspelt), selector);
      assert.match(text, /worker-2 gets \S+ \(it has k8s\.ovn\.org\/egress-assignble\)/);
      assert.match(text, commandFor('worker-2'));
      assert.doesNotMatch(text, /Did you mean|kubectl edit/);
    }
  });
});

describe('a namespace of a hand-written routed network', () => {
  const routed = [...cluster, ...tenant('gold').slice(0, 2), advertisements()];

  it('is named if it lacks the label of a primary network', async () => {
    const objects = [...routed, namespace('reports', { team: 'gold' })];
    for (const question of ['status', 'why namespace/reports'])
      assert.match((await answer(question, objects)).text, /reports cannot join network gold/);
  });

  it('is not named if it has that label', async () => {
    const objects = [...routed, namespace('reports', { team: 'gold', [PRIMARY_UDN]: '' })];
    assert.doesNotMatch((await answer('status', objects)).text, /cannot join/);
  });
});
