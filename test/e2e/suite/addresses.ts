/** The suite's two EgressIPs: where their statuses have them, and what the echo server sees. */
import type { Report } from '../../../cli/reach/report.ts';
import { canonicalAddress } from '../../../core/address.ts';
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR } from '../../../core/annotations.ts';
import { parseJson, property, textOf } from '../../../core/json.ts';
import { EGRESSIPS, NAMESPACES } from '../../../core/kinds.ts';
import { assignedItems } from '../../../core/kube-object.ts';
import { changeNode, undrain } from './changes.ts';
import { deleteEgressIPs } from './clean-up.ts';
import { cloudPathOf, type Cluster } from './cluster.ts';
import { echoFor, type Egress } from './profile.ts';
import { needs, type Site } from './scenario.ts';
import { type Command, sluice } from './sluice.ts';

export const NAMESPACE: string = 'sluice-e2e-egress';
export const POOL: string = 'e2e.sluice.dev/pool';

/** Each selects the pods with its colour in the label `app`. */
export type Colour = 'blue' | 'green';

export const egressIPOf = (colour: Colour): string => `sluice-e2e-${colour}`;

export const nodesIn = (egressIP: unknown): readonly string[] =>
  assignedItems(egressIP).map((item) => textOf(property(item, 'node')));

export class Addresses {
  readonly #site: Site;
  readonly #cluster: Cluster;
  readonly #egress: Egress;
  /** The CRD has `egressNodeSelector`. Otherwise an annotation carries the selector. */
  readonly #hasField: boolean;
  readonly #given = new Map<Colour, string>();
  /** It is part of each pool's name, so that a label of an earlier scenario never matches. */
  #scenario = 0;

  constructor(site: Site, egress: Egress, hasField: boolean) {
    this.#site = site;
    this.#cluster = site.cluster;
    this.#egress = egress;
    this.#hasField = hasField;
  }

  get #isAssist(): boolean {
    return this.#site.sluice.way.chooses === 'built-in';
  }

  /** Begins a scenario without EgressIPs. `pools` has the nodes that are in a pool. */
  async begin(pools: Readonly<Record<string, string>>): Promise<void> {
    const cluster = this.#cluster;
    this.#scenario++;
    await deleteEgressIPs(cluster);
    if ((await cluster.get(`${NAMESPACES}/${NAMESPACE}`)) === undefined)
      await cluster.create({ kind: 'Namespace', metadata: { name: NAMESPACE } });
    for (const node of this.#egress.nodes) {
      await undrain(cluster, node);
      await this.label(node, pools[node]);
    }
  }

  /** Makes all nodes of the profile eligible, and returns the one that gets the address. */
  async place(address: string): Promise<string> {
    const { nodes } = this.#egress;
    await this.begin(Object.fromEntries(nodes.map((node) => [node, 'a'])));
    await this.create('blue', address, 'a');
    return this.untilOn('blue', nodes);
  }

  /** In assist, there is only one pool. */
  label(node: string, pool: string | undefined): Promise<void> {
    const value = pool === undefined ? null : `${pool}${this.#scenario}`;
    const labels = this.#isAssist ? { [EGRESS_ASSIGNABLE]: value && '' } : { [POOL]: value };
    return changeNode(this.#cluster, node, { labels });
  }

  create(colour: Colour, address: string, pool: string): Promise<void> {
    this.#given.set(colour, canonicalAddress(address));
    const { metadata, spec } = this.#selecting(pool);
    return this.#cluster.create({
      kind: 'EgressIP',
      metadata: { name: egressIPOf(colour), ...metadata },
      spec: {
        egressIPs: [address],
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': NAMESPACE } },
        podSelector: { matchLabels: { app: colour } },
        ...spec,
      },
    });
  }

  select(colour: Colour, pool: string): Promise<void> {
    return this.#cluster.patch(`${EGRESSIPS}/${egressIPOf(colour)}`, this.#selecting(pool));
  }

  #selecting(pool: string): { readonly metadata?: object; readonly spec?: object } {
    const value = `${pool}${this.#scenario}`;
    if (this.#isAssist) return {};
    if (this.#hasField) return { spec: { egressNodeSelector: { matchLabels: { [POOL]: value } } } };
    return { metadata: { annotations: { [EGRESS_NODE_SELECTOR]: `${POOL}=${value}` } } };
  }

  /** Waits until its status has it on exactly one of these nodes, and returns that node. */
  async untilOn(colour: Colour, nodes: readonly string[]): Promise<string> {
    let hosts: readonly string[] = [];
    await this.#cluster.until(`${this.#given.get(colour)} on ${nodes.join(' or ')}`, async () => {
      hosts = await this.#hostsOf(colour);
      return differenceOf(hosts, nodes);
    });
    return hosts[0] ?? '';
  }

  /** On a cloud, the request for a move comes long before the status shows it. */
  async hasBegunToLeave(colour: Colour, node: string): Promise<boolean> {
    const request = await this.#cluster.get(cloudPathOf(this.#given.get(colour) ?? ''));
    if (request !== undefined && property(request.spec, 'node') !== node) return true;
    return !(await this.#hostsOf(colour)).includes(node);
  }

  staysOn(colour: Colour, node: string, ms: number): Promise<void> {
    const look = async (): Promise<string> => differenceOf(await this.#hostsOf(colour), [node]);
    return this.#cluster.stays(`${this.#given.get(colour)} to stay on ${node}`, look, ms);
  }

  async #hostsOf(colour: Colour): Promise<readonly string[]> {
    return nodesIn(await this.#cluster.get(`${EGRESSIPS}/${egressIPOf(colour)}`));
  }

  requireEcho(address: string): void {
    needs(echoFor(this.#egress, address), `the profile has no echo server for ${address}`);
  }

  /** Starts a pod that asks the echo server ten times a second. */
  ask(colour: Colour, ...more: readonly string[]): Command {
    const { image } = this.#egress;
    const words = [
      ...['reach', `egressip/${egressIPOf(colour)}`, `--namespace=${NAMESPACE}`, '--output=json'],
      `--echo=${echoFor(this.#egress, this.#given.get(colour) ?? '')}`,
      `--context=${this.#site.context}`,
      ...(image === undefined ? [] : [`--image=${image}`]),
    ];
    return sluice([...words, ...more], this.#cluster.signal);
  }

  /** Fails unless the echo server sees the address in each request of a new pod. */
  async assertSeen(colour: Colour): Promise<void> {
    const { code, out, err } = await this.ask(colour).ended;
    if (code === 0) return;
    const report = parseJson(out) as Report | undefined;
    const found = report === undefined ? err.trim() : [report.verdict, ...report.causes].join(' ');
    throw new Error(`Expected the echo server to see ${this.#given.get(colour)}, but: ${found}`);
  }
}

const differenceOf = (hosts: readonly string[], allowed: readonly string[]): string =>
  hosts.length === 1 && allowed.includes(hosts[0] ?? '')
    ? ''
    : `it on ${hosts.join(' and ') || 'no node'}`;
