/** Keeps the leaders of components and of streams away from nodes with egress IPs (ADR 30). */
import type { Event } from '../../core/events/event.ts';
import type { Clock } from '../../core/ports.ts';
import type { Logger } from '../logger.ts';

type Pod = Extract<Event, { readonly kind: 'InstallationObserved' }>['pods'][number];

const CHECK_MS = 1_000;
/** Nothing moves before the pods and the health of their nodes were the same for so many checks. */
const STABLE_CHECKS = 8;
/** Only an election moves the leaders of streams while the pods stay, which is rare. */
const SETTLED_CHECKS = 64;
/** A replica gives its lease away at most once in so many checks. */
const HAND_OVER_CHECKS = 300;

export interface PlacementActions {
  /** Offers the lease to this pod. */
  readonly handOver: (pod: string) => void;
  /** Only the publisher's login may do that. */
  readonly gatherLeaders: ((server: string) => Promise<readonly string[]>) | undefined;
}

export class Placement {
  readonly #pod: string;
  readonly #component: string;
  readonly #clock: Pick<Clock, 'sleep'>;
  readonly #logger: Logger;
  readonly #failing = new Set<string>();
  #pods: readonly Pod[] = [];
  #stable = 0;
  #sinceHandOver = HAND_OVER_CHECKS;
  #refusal = '';

  /** `me` is this replica's pod. */
  constructor(me: Pick<Pod, 'name' | 'component'>, clock: Pick<Clock, 'sleep'>, logger: Logger) {
    this.#pod = me.name;
    this.#component = me.component;
    this.#clock = clock;
    this.#logger = logger;
  }

  apply(event: Event): void {
    if (event.kind === 'InstallationObserved') {
      this.#pods = event.pods;
      this.#stable = 0;
    }
    if (event.kind !== 'ReachabilityObserved' && event.kind !== 'ReachabilityForgotten') return;
    if ('reachable' in event && (!event.reachable || event.suspect === true))
      this.#failing.add(event.name);
    else this.#failing.delete(event.name);
    if (this.#pods.some(({ node }) => node === event.name)) this.#stable = 0;
  }

  /** Runs while this replica leads. */
  async run({ handOver, gatherLeaders }: PlacementActions, signal: AbortSignal): Promise<void> {
    for (this.#stable = 0; ; this.#sinceHandOver++) {
      await this.#clock.sleep(CHECK_MS, signal);
      if (signal.aborted) return;
      if (++this.#stable % STABLE_CHECKS !== 0) continue;
      const server = this.#safest('nats');
      const isDue = this.#stable <= SETTLED_CHECKS || this.#stable % SETTLED_CHECKS === 0;
      if (isDue && server !== undefined && gatherLeaders !== undefined)
        await this.#gather(gatherLeaders(server.name), server);
      const me = this.#pods.find(({ name }) => name === this.#pod);
      if (me === undefined) this.#leaveIfDeleted(handOver);
      const other = me?.hostsAddresses === true ? this.#safest(me.component) : undefined;
      if (other?.hostsAddresses !== false || this.#sinceHandOver < HAND_OVER_CHECKS) continue;
      this.#sinceHandOver = 0;
      this.#logger.info('handing over to a node without egress IPs', { node: other.node });
      handOver(other.name);
    }
  }

  /** A kubelet without the API server does not stop a pod that was deleted by force. */
  #leaveIfDeleted(handOver: PlacementActions['handOver']): void {
    const other = this.#safest(this.#component);
    if (other === undefined) return;
    this.#logger.info('this pod is not in the cluster: offering the lease', { to: other.name });
    handOver(other.name);
  }

  /** The pods of a dead node look ready for most of a minute, and it has no addresses left. */
  #safest(component: string): Pod | undefined {
    const working = this.#pods
      .filter((pod) => pod.component === component && pod.ready && !this.#failing.has(pod.node))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    return working.find(({ hostsAddresses }) => !hostsAddresses) ?? working[0];
  }

  async #gather(moving: Promise<readonly string[]>, { name: server, node }: Pod): Promise<void> {
    try {
      const streams = await moving;
      if (streams.length > 0) this.#logger.info('moved stream leaders', { streams, server, node });
      this.#refusal = '';
    } catch (error) {
      const because = String(error);
      if (because !== this.#refusal) this.#logger.warn('cannot move stream leaders', { because });
      this.#refusal = because;
    }
  }
}
