/**
 * OVN-Kubernetes may miss that a network has lost a label: it takes the change for its own if it
 * was the last to add something to the NetworkAttachmentDefinition. This imitates the worst case,
 * in which that is always so. The network then stays advertised until the next pass.
 */
import { NODE_SUBNETS, PRIMARY_IFADDR } from '../../../core/annotations.ts';
import type { Labels } from '../frrk8s/objects.ts';
import { GENERATED, type Network } from './objects.ts';
import type { Cluster } from './reconcile.ts';

const labelsOf = ({ networks }: Cluster): ReadonlyMap<string, Labels> =>
  new Map(networks.map(({ metadata }) => [metadata.uid, metadata.labels ?? {}]));

/** A change of any of these causes a pass. */
const triggersOf = ({ networks, namespaces, nodes, advertisements, configs }: Cluster): string =>
  JSON.stringify([
    networks.map(({ metadata }) => metadata.uid),
    namespaces.map(({ metadata }) => [metadata.name, metadata.labels]),
    nodes.map(({ metadata: { name, labels, annotations = {} } }) => {
      return [name, labels, annotations[PRIMARY_IFADDR], annotations[NODE_SUBNETS]];
    }),
    advertisements.map(({ metadata, spec }) => [metadata.uid, spec]),
    configs
      .filter(({ metadata }) => !metadata.name.startsWith(GENERATED))
      .map(({ metadata, spec }) => [metadata.name, metadata.labels, spec]),
  ]);

export class MissedLabels {
  #triggers = '';
  #latest: ReadonlyMap<string, Labels> = new Map();
  #atLastPass: ReadonlyMap<string, Labels> = new Map();

  /** The cluster with the labels that its networks had at the last pass. */
  seenIn(cluster: Cluster): Cluster {
    const [triggers, labels] = [triggersOf(cluster), labelsOf(cluster)];
    const hasGained = [...labels].some(([uid, own]) =>
      Object.entries(own).some(([key, value]) => this.#latest.get(uid)?.[key] !== value),
    );
    if (hasGained || triggers !== this.#triggers) this.#atLastPass = labels;
    this.#triggers = triggers;
    this.#latest = labels;
    const networks = cluster.networks.map((network): Network => {
      const seen = this.#atLastPass.get(network.metadata.uid) ?? {};
      return { ...network, metadata: { ...network.metadata, labels: seen } };
    });
    return { ...cluster, networks };
  }
}
