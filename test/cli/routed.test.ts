/** What `why` says about routed networks from the log of an installation. */
import assert from 'node:assert/strict';
import { podIn } from '../../cli/why/pod.ts';
import { why } from '../../cli/why/why.ts';
import { CLUSTER_UDN, PRIMARY_UDN } from '../../core/annotations.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenRouting } from '../services/bgp/givens.ts';
import { logOf, screenAt } from './stage.ts';

const ADDRESS = '10.100.0.7';
const networks = { 'app/cluster-udn-prod': { role: 'primary', ip_addresses: [`${ADDRESS}/16`] } };
const cart = podIn('app', 'cart', {
  metadata: { annotations: { 'k8s.ovn.org/pod-networks': JSON.stringify(networks) } },
  spec: { nodeName: 'plain' },
});

async function routed(): Promise<BgpBench> {
  const cluster = await BgpBench.ready('ab');
  await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
  const labels = { [CLUSTER_UDN]: 'prod', [PRIMARY_UDN]: '' };
  return cluster
    .observe({ kind: 'NamespaceListObserved', listed: true, tooComplex: false })
    .observe({ kind: 'NamespaceLabelsObserved', namespace: { name: 'app', uid: 'app', labels } });
}

/** The exit code, then the text. */
async function answer(cluster: BgpBench, target: string, given = cart): Promise<string> {
  const screen = screenAt(cluster.nowMs);
  const pod = target.startsWith('pod/') ? given : undefined;
  const settings = { excluded: undefined };
  const ask = { target, pod, settings, address: undefined, output: 'text', all: false } as const;
  return `${await why(logOf(cluster.log), ask, screen)} ${screen.text()}`;
}

function endSessions(cluster: BgpBench, node: string): void {
  for (const { event } of cluster.log.slice())
    if (event.kind === 'SessionObserved' && event.session.node === node)
      cluster.observe({ ...event, session: { ...event.session, bgpStatus: 'Idle' } });
}

describe('a network that Sluice routes', () => {
  for (const target of ['pod/app/cart', 'namespace/app', ADDRESS])
    it(`is in the answer about ${target}`, async () => {
      const text = await answer(await routed(), target);
      assert.match(text, /routed by cudnbgprouting\/prod\.\n.*keeps its own address/);
      assert.match(text, /is reached through worker-a, worker-b\.\n/);
      assert.match(text, /^Next: .*the neighbors' route tables/m);
      assert.doesNotMatch(text, /Forwarding|Problem|Warning/);
    });

  it('names the binding for the pod of a virtual machine, and for no other', async () => {
    const cluster = await routed();
    const machine = { ...cart, labels: { 'kubevirt.io': 'virt-launcher' } };
    const text = await answer(cluster, 'pod/app/cart', machine);
    const other = await answer(cluster, 'pod/app/cart');
    assert.match(text, /^Next: .*l2bridge/m);
    assert.doesNotMatch(other, /l2bridge/);
    assert.equal(parseInt(text), parseInt(other));
  });

  it('is reached only through nodes with a session', async () => {
    const cluster = await routed();
    endSessions(cluster, 'worker-a');
    assert.match(
      await answer(cluster, ADDRESS),
      /^0 [^]*through worker-b\.\n +Warning: .*worker-a/,
    );
    endSessions(cluster, 'worker-b');
    assert.match(await answer(cluster, ADDRESS), /^1 [^]*has no route\.\n +Problem: .*\n$/);
  });

  it("depends in a cloud on the forwarding of the pod's node", async () => {
    const cluster = await routed();
    cluster.observe({ kind: 'PlatformObserved', platform: 'AWS', infrastructureName: 'a' });
    for (const [sourceDestCheck, expected] of [
      ['', /Forwarding of plain, worker-a, worker-b is unknown/],
      ['off', /Forwarding of plain is on\.[^]*the cloud's route tables/],
      ['on', /Forwarding of plain is off\.[^]*Problem: the cloud drops .* at plain/],
    ] as const) {
      const instance = { region: 'us-east-1', instance: 'i-1', state: 'running', uid: 'plain' };
      const nic = { interface: 'eni-1', subnet: 's-1', address: '10.0.1.9', sourceDestCheck };
      cluster.observeAws({ kind: 'InterfaceObserved', node: 'plain', ...instance, ...nic });
      assert.match(await answer(cluster, 'pod/app/cart'), expected);
    }
  });

  it('does not explain an address outside it', async () => {
    await assert.rejects(answer(await routed(), '10.101.0.7'), /no EgressIP lists/);
  });
});
