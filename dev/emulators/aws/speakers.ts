/** Simulates the BGP sessions from the nodes to AWS, as the FRRConfigurations define them. */
import type { Aws } from './open.ts';
import { type KubeObject, Watched } from '../../cluster/watched.ts';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import { type FrrConfiguration, frrConfigurations, type Labels } from '../frrk8s/objects.ts';
import { selects, sessionsOf } from '../frrk8s/rules.ts';

interface Node extends KubeObject {
  readonly metadata: KubeObject['metadata'] & { readonly labels?: Labels };
  readonly status?: { readonly addresses?: readonly { readonly address: string }[] };
}

/** Follows nodes and FRRConfigurations. Returns a function that stops it. */
export async function followSpeakers(
  plane: ControlPlane,
  aws: Aws,
  region: string,
): Promise<() => void> {
  const nodes = new Watched<Node>(plane, '/api/v1/nodes');
  const configs = new Watched<FrrConfiguration & KubeObject>(plane, frrConfigurations);
  const speak = (): void => {
    const all = [...configs.objects.values()];
    for (const { metadata, status } of nodes.objects.values()) {
      const sessions = sessionsOf(metadata.name, metadata.labels ?? {}, all) ?? [];
      const asn =
        all.find((one) => selects(one, metadata.labels ?? {}))?.spec?.bgp?.routers?.[0]?.asn ?? 0;
      const service = { asn, neighbors: sessions.map(({ peer }) => peer) };
      for (const { address } of status?.addresses ?? [])
        aws.cloud.region(region).setSpeaker(address, service);
    }
  };
  await Promise.all([nodes.start(), configs.start()]);
  for (const one of [nodes, configs]) one.onChange(speak);
  speak();
  return () => {
    nodes.stop();
    configs.stop();
  };
}
