/** How the built-in controller asks a cloud for its addresses. */
import { parseAddress } from '../../../core/address.ts';
import { CLOUD_OWNER } from '../../../core/annotations.ts';
import { cloudName } from '../../../core/cloud-private-ip.ts';
import type { Item } from '../../../core/events/fact.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, kinds } from '../../../core/kinds.ts';
import type { KubeAnswer, KubeObject } from '../../../core/ports.ts';
import { isAccepted, type Requests } from './requests.ts';

export const ownerIn = (config: KubeObject): string =>
  textOf(property(config.metadata, 'annotations', CLOUD_OWNER));

function nameOf({ egressIP }: Item): string {
  const address = parseAddress(egressIP);
  return address === undefined ? egressIP : cloudName(address);
}

export class CloudAddresses {
  /** The CloudPrivateIPConfigs, as watched. */
  readonly configs = new Map<string, KubeObject>();
  readonly #requests: Requests;

  constructor(requests: Requests) {
    this.#requests = requests;
  }

  isConfirmed(item: Item): boolean {
    const config = this.configs.get(nameOf(item));
    const [condition] = listOf(property(config, 'status', 'conditions'));
    return (
      property(config, 'spec', 'node') === item.node &&
      property(config, 'status', 'node') === item.node &&
      property(condition, 'status') === 'True'
    );
  }

  /** Makes the objects of an EgressIP match its items. False if a write failed. */
  async request(owner: string, items: readonly Item[]): Promise<boolean> {
    const answers: KubeAnswer[] = [];
    const wanted = new Map(items.map((item) => [nameOf(item), item.node]));
    for (const [name, config] of [...this.configs]) {
      const isLeaving = property(config.metadata, 'deletionTimestamp') !== undefined;
      if (ownerIn(config) === owner && !wanted.has(name) && !isLeaving)
        answers.push(await this.#requests.send('DELETE', `${CLOUD_PRIVATE_IP_CONFIGS}/${name}`));
    }
    for (const [name, node] of wanted) {
      const config = this.configs.get(name);
      if (config === undefined) answers.push(await this.#create(name, owner, node));
      else if (property(config, 'spec', 'node') !== node)
        answers.push(await this.#move(config, node));
    }
    return answers.every(isAccepted);
  }

  #create(name: string, owner: string, node: string): Promise<KubeAnswer> {
    return this.#requests.send('POST', CLOUD_PRIVATE_IP_CONFIGS, {
      apiVersion: kinds.CloudPrivateIPConfig.apiVersion,
      kind: 'CloudPrivateIPConfig',
      metadata: { name, annotations: { [CLOUD_OWNER]: owner } },
      spec: { node },
    });
  }

  /** The real one sends a PUT, which the port lacks: a patch with the version does the same. */
  #move({ metadata: { name, resourceVersion } }: KubeObject, node: string): Promise<KubeAnswer> {
    const body = { metadata: { resourceVersion }, spec: { node } };
    return this.#requests.send('PATCH', `${CLOUD_PRIVATE_IP_CONFIGS}/${name}`, body);
  }
}
