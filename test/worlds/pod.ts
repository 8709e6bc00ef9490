/** A pod on a node of its own, and the egress IPs that its traffic leaves with. */
import type { Labels } from '../../core/annotations.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { labelSelectorOf } from '../../core/kube-object.ts';
import { compile } from '../../core/selector.ts';
import { PodOwners } from '../../dev/emulators/built-in/pod-owners.ts';

export class Pod {
  readonly #owners: PodOwners;
  readonly #namespace: Labels;

  constructor(namespace: string, egressNodes: readonly string[]) {
    this.#owners = new PodOwners('node-of-the-pod', egressNodes);
    this.#namespace = { 'kubernetes.io/metadata.name': namespace };
  }

  /** It is empty while the pod leaves with the address of a node. */
  get sources(): readonly string[] {
    return this.#owners.workingItems.map(({ egressIP }) => egressIP).sort();
  }

  /** Undefined = the EgressIP is deleted. */
  observe(name: string, egressIP: object | undefined): void {
    const matches = (field: string, labels: Labels): boolean =>
      compile(labelSelectorOf(property(egressIP, 'spec', field))).matches(labels);
    const selectsPod = matches('namespaceSelector', this.#namespace) && matches('podSelector', {});
    const items = listOf(property(egressIP, 'status', 'items')).map((item) => ({
      egressIP: textOf(property(item, 'egressIP')),
      node: textOf(property(item, 'node')),
    }));
    this.#owners.observe(name, egressIP && { items, selectsPod });
  }
}
