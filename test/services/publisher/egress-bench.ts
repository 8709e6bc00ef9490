/** The publisher with EgressIPs, and decisions of the assigner about them. */
import type { Decision, Refusal, Transition } from '../../../core/events/decision.ts';
import type { Fact, Item } from '../../../core/events/fact.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { summarize, transitionEvent } from '../../../core/events/transitions.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { wayOf } from '../../../core/ways.ts';
import { bareNode, seen } from '../../facts.ts';
import { ClusterModel } from './cluster-model.ts';
import { PublisherHarness } from './harness.ts';

export const item = (egressIP: string, node: string): Item => ({ egressIP, node });

export const nodeSeen = (name: string): Fact => seen(bareNode(name));

interface Recorded {
  readonly reason: string;
  readonly note: string;
}

export class EgressBench extends PublisherHarness {
  readonly #cloud: boolean;

  /** Nodes n1 to n3, and the EgressIPs of these names. */
  constructor(
    names: readonly string[],
    { cloud = false, way = wayOf('ask'), crdConditions = false } = {},
  ) {
    const model = new ClusterModel();
    model.keepsConditions = crdConditions;
    for (const name of ['n1', 'n2', 'n3']) model.facts.push(nodeSeen(name));
    for (const name of names) model.ask(name);
    super(model, { way });
    this.#cloud = cloud;
  }

  /** The assigner decides where the addresses of an EgressIP are. */
  place(name: string, items: readonly Item[], kubeEvents: readonly KubeEvent[] = []): void {
    const uid = this.model.egressIP(name)?.uid ?? '';
    this.receive('assigner', decided(name, uid, items, this.#cloud, kubeEvents));
  }

  /** A decision that has its moves as data, as the assigner writes it; the publisher reacts. */
  async move(
    name: string,
    transitions: readonly Transition[],
    fault?: (request: KubeRequest) => number,
    staying: readonly Item[] = [],
  ): Promise<void> {
    const placed = transitions.filter(({ to }) => to !== '');
    const items = [...staying, ...placed.map(({ address, to }) => item(address, to))];
    const uid = this.model.egressIP(name)?.uid ?? '';
    const kubeEvents = summarize(transitions.map(transitionEvent));
    const decision = decided(name, uid, items, this.#cloud, kubeEvents);
    if (decision.kind === 'EgressIPDecided') this.receive('assigner', { ...decision, transitions });
    await this.rest(fault);
  }

  /** Like `place`, with addresses that get no node. */
  async refuse(name: string, items: readonly Item[], ...refusals: Refusal[]): Promise<void> {
    const uid = this.model.egressIP(name)?.uid ?? '';
    const decision = decided(name, uid, items, this.#cloud);
    if (decision.kind === 'EgressIPDecided') this.receive('assigner', { ...decision, refusals });
    await this.rest();
  }

  /** Like `place`, and the publisher reacts; `fault` = the status of a refused request. */
  async assign(
    name: string,
    items: readonly Item[],
    kubeEvents: readonly KubeEvent[] = [],
    fault?: (request: KubeRequest) => number,
  ): Promise<void> {
    this.place(name, items, kubeEvents);
    await this.rest(fault);
  }

  /** The items in the status of the EgressIP. */
  items(name = 'web'): readonly Item[] | undefined {
    return this.model.egressIP(name)?.items;
  }

  /** `METHOD name` for each write since the last call. */
  override writes(): readonly string[] {
    return super.writes().map((write) => write.replace(/ \w+\//, ' '));
  }

  /** The Kubernetes Events that were created, in order. */
  recorded(): readonly Recorded[] {
    const created = this.model.events.filter(({ method }) => method === 'POST');
    return created.map(({ body }) => {
      const { reason, note } = body as Recorded;
      return { reason, note };
    });
  }

  /** The summaries on the log that contain a text. */
  summaries(text: string): readonly string[] {
    return this.events.map(({ summary }) => summary).filter((summary) => summary.includes(text));
  }
}

export async function openBench(
  ...given: ConstructorParameters<typeof EgressBench>
): Promise<EgressBench> {
  const bench = new EgressBench(...given);
  await bench.rest();
  return bench;
}

export function decided(
  name: string,
  uid: string,
  items: readonly Item[],
  cloud: boolean,
  kubeEvents: readonly KubeEvent[] = [],
): Decision {
  const placements = items.map(({ egressIP, node }) => ({ address: egressIP, node, previous: '' }));
  const level = { name, uid, placements, refusals: [], mark: 50_000, markSerial: 0 };
  return { kind: 'EgressIPDecided', ...level, cloud, cooldowns: [], kubeEvents };
}
