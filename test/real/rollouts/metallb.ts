/** A stand-in for MetalLB: one BGPPeer becomes an FRRConfiguration for each node. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from '../../../dev/controlplane/api.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { frrConfiguration } from '../../../dev/emulators/frrk8s/objects.ts';
import { selectorOf } from '../../../dev/emulators/frrk8s/rules.ts';

export const SERVICE = '198.51.100.7/32';
const PEERS = '/apis/metallb.io/v1beta2/namespaces/metallb-system/bgppeers';
const profile = { name: 'fabric', receiveInterval: 1_000, transmitInterval: 1_000 };

const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const crd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'bgppeers.metallb.io' },
  spec: {
    group: 'metallb.io',
    scope: 'Namespaced',
    names: { kind: 'BGPPeer', plural: 'bgppeers' },
    versions: [{ name: 'v1beta2', served: true, storage: true, schema: { openAPIV3Schema } }],
  },
};

/** Returns the function that ends it. It repeats a write that the webhook has refused. */
export async function playMetalLb(api: Api, peerAddress: string): Promise<() => Promise<void>> {
  await api.apply(crd);
  await api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'metallb-system' } });
  const spec = { myASN: 65_001, peerASN: 64_512, peerAddress };
  const peer = { apiVersion: 'metallb.io/v1beta2', kind: 'BGPPeer', metadata: { name: 'uplink' } };
  await eventually('BGPPeers are served', { everyMs: 200 }, async () => {
    return (await api.call('POST', PEERS, { ...peer, spec })).status === 201;
  });
  const stop = new AbortController();
  const speaking = (async () => {
    for (; !stop.signal.aborted; await sleep(2_000)) await speak(api);
  })();
  return () => {
    stop.abort();
    return speaking;
  };
}

async function speak(api: Api): Promise<void> {
  const { spec } = await api.get(`${PEERS}/uplink`);
  const neighbor = {
    address: spec.peerAddress,
    asn: spec.peerASN,
    port: 179,
    passwordSecret: {},
    holdTime: spec.holdTime,
    keepaliveTime: spec.keepaliveTime,
    bfdProfile: profile.name,
    toAdvertise: { allowed: { prefixes: [SERVICE] } },
  };
  const router = { asn: spec.myASN, prefixes: [SERVICE], neighbors: [neighbor] };
  for (const { metadata } of (await api.get('/api/v1/nodes')).items) {
    const isSelected = selectorOf(spec.nodeSelectors?.[0]).matches(metadata.labels);
    const object = frrConfiguration(`metallb-${metadata.name}`, {
      nodeSelector: { matchLabels: { 'kubernetes.io/hostname': metadata.name } },
      bgp: { bfdProfiles: [profile], routers: isSelected ? [router] : [] },
    });
    await api.apply({ ...object }).catch(() => {});
  }
}
