/** Networks that Sluice does not model are unknown, not broken. A route belongs to its VRF. */
import assert from 'node:assert/strict';
import { egressIP } from './aws-dump.ts';
import {
  advertisements,
  defaultNetwork,
  fabricNode,
  peering,
  podOf,
  router,
  sessionOf,
  tenant,
} from './fabric.ts';
import { objectOf, said, webNamespace } from './hand-written.ts';

const UP = 'Established';
const ownVrf = advertisements({ targetVRF: 'auto' });
const ofGold = {
  ...egressIP('gold', { '192.0.2.50': 'n1' }),
  metadata: { name: 'gold', uid: 'gold', annotations: { 'k8s.ovn.org/egressip-mark': '50001' } },
};

async function says(objects: readonly object[], line: string, code: number, text: RegExp) {
  const answer = await said(objects, line);
  assert.match(answer.out, text, answer.out + answer.err);
  assert.equal(answer.code, code, answer.out);
}

describe('two VRFs with the same subnet', () => {
  const cluster = (iron: string) => [
    fabricNode(1),
    ...tenant('gold'),
    ...tenant('iron'),
    ownVrf,
    peering(['gold', 'iron']),
    ...router(1, { gold: UP, iron }),
  ];

  it('have a route each, or none', async () => {
    await says(cluster('Active'), 'status', 1, /no route to 10.60.1.0\/24 in VRF iron;/);
    await says(cluster('Active'), 'why pod/iron/p1', 1, /10.60.1.9 has no route/);
    await says(cluster('Active'), 'why pod/gold/p1', 1, /10.60.1.9 is reached through n1/);
  });

  it('get no problem from a dump that lacks a kind', async () => {
    const objects = [...cluster(UP), ofGold] as {
      kind: string;
    }[];
    for (const kind of new Set(objects.map((one) => one.kind))) {
      const rest = objects.filter((one) => one.kind !== kind);
      const { code, out } = await said(rest, 'status');
      assert.equal(code, kind === 'Node' ? 69 : 3, `without ${kind}: ${out}`);
      const ofPod = await said(rest, 'why pod/gold/p1');
      assert.doesNotMatch(
        ofPod.out,
        /Problem|no route|by no EgressIP/,
        `without ${kind}: ${ofPod.out}`,
      );
    }
  });
});

describe('an EVPN network', () => {
  const cluster = (underlay: string) => [
    fabricNode(1),
    ...tenant('gold', { transport: 'EVPN' }),
    ownVrf,
    peering(),
    ...router(1, { '': underlay }, '100.90.0.1/32'),
  ];

  it('has unknown routes', () => says(cluster(UP), 'why 10.60.1.9', 3, /does not follow EVPN/));
  it('is broken without a session of the underlay', () =>
    says(cluster('Active'), 'why 10.60.1.9', 1, /underlay of EVPN has no BGP session/));
});

describe('a node without BGP on purpose', () => {
  const cluster = (key: string) => [
    fabricNode(1),
    fabricNode(2, { taints: [{ key, effect: 'NoSchedule' }] }),
    ...tenant('gold'),
    ownVrf,
    peering(['gold']),
    ...router(1, { gold: UP }),
    ...router(2, { gold: 'Active' }),
  ];
  const tainted = cluster('node-role.kubernetes.io/control-plane');

  it('is a warning', () => says(tainted, 'status', 3, /has a warning.*down: n2/));
  it('is a problem if it runs a pod of the network', () =>
    says([...tainted, podOf('gold', 2)], 'status', 1, /no route to 10.60.2.0/));
  it('is not one that is only cordoned', () =>
    says(cluster('node.kubernetes.io/unschedulable'), 'status', 1, /no route to 10.60.2.0/));

  it('may host an egress IP if the RouteAdvertisements omits it', async () => {
    const nodeSelector = { matchLabels: { 'kubernetes.io/hostname': 'n1' } };
    const objects = [
      fabricNode(1),
      fabricNode(2),
      webNamespace,
      egressIP('web', { '192.0.2.50': 'n1', '192.0.2.51': 'n2' }),
      advertisements({ ...defaultNetwork, advertisements: ['EgressIP'], nodeSelector }),
      peering(),
      ...router(1, { '': UP }, '192.0.2.50/32'),
    ];
    for (const line of ['status', 'why web', 'why namespace/web'])
      await says(objects, line, 3, /no BGP route: n2/);
  });
});

describe('a transport without tunnels', () => {
  const routed = [fabricNode(1), peering()];

  for (const transport of ['NoOverlay', 'EVPN'])
    it(`is named for an EgressIP: ${transport}`, async () => {
      const objects = [
        ...routed,
        ...tenant('gold', { transport }),
        advertisements(),
        ...router(1, { '': UP }),
        ofGold,
      ];
      for (const line of ['status', 'why gold', 'why pod/gold/p1'])
        await says(objects, line, 3, new RegExp(`has the transport ${transport}`));
    });

  it('may give the pods of the default network the address of their node', async () => {
    const ovnKubernetesConfig = {
      transport: 'NoOverlay',
      noOverlayConfig: { outboundSNAT: 'Enabled' },
    };
    const spec = { defaultNetwork: { type: 'OVNKubernetes', ovnKubernetesConfig } };
    const objects = [
      ...routed,
      objectOf('operator.openshift.io/v1', 'Network', 'cluster', { spec }),
      webNamespace,
      podOf('web', 1, 'default'),
      advertisements(defaultNetwork),
      ...router(1, { '': UP }, '10.128.1.0/24'),
    ];
    await says(objects, 'why pod/web/p1', 1, /leaves with the address of its node/);
    await says(objects, 'why 10.128.1.9', 3, /is reached through n1/);
  });
});

describe('BGP that only learns routes', () => {
  it('has a status, which names the session that is down', () =>
    says(
      [fabricNode(1), peering(), sessionOf(1, '', 'Active')],
      'status',
      3,
      /no RouteAdvertisements.*n1 with 192.0.2.254/,
    ));
});
