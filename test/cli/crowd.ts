/** A random cluster in which most EgressIPs are fine, and changes that make some unusual. */
import type { CopyStatus } from '../../adapters/nats/services.ts';
import { EGRESSIP_MARK } from '../../core/annotations.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { EgressIP, Fact, Node } from '../../core/events/fact.ts';
import { mismatchReasons } from '../../core/events/mismatch.ts';
import { noFailure } from '../../core/events/write-failure.ts';
import { seeded } from '../../dev/every.ts';
import { withHeadroom } from '../../services/assigner/headroom/metrics.ts';
import { assigner } from '../../services/assigner/service.ts';
import { Cluster, gone, ZONE } from '../analysis/random-clusters.ts';
import { range } from '../bench/measure.ts';
import { ASSIGNABLE, egressIP, itemsOf, node, seen, where } from '../facts.ts';
import { withCapacity } from '../services/assigner/capacity.ts';

const service = withHeadroom(assigner({ excluded: undefined }));
const addressAt = (index: number): string => `10.0.0.${100 + index}`;
const changed = (one: EgressIP): Fact => ({ kind: 'EgressIPObserved', egressIP: one });

export class Crowd {
  readonly draw: ReturnType<typeof seeded>;
  readonly names: readonly string[] = range(20).map((index) => `e${index}`);
  readonly #cluster: Cluster;
  readonly #outcomes: StoredEvent[] = [];
  readonly #troubled: string[] = [];

  constructor(seed: number) {
    const draw = (this.draw = seeded(seed));
    const cluster = (this.#cluster = new Cluster(draw.next() < 0.25, draw.one(['off', 'grpc'])));
    const nodes = range(draw.one([12, 24])).map((index) => {
      const labels = { [ASSIGNABLE]: '', tier: index % 2 ? 'p' : 'q', [ZONE]: `z${index % 3}` };
      return seen(withCapacity(node(`n${index}`, 1 + index, { labels }), { ipv4: 9 }));
    });
    const isMarked = draw.next() < 0.7;
    const egressIPs = this.names.map((name, index) => {
      const addresses = range(1 + (index % 2)).map((one) => addressAt(2 * index + one));
      const nodeSelector = draw.one([
        where({ tier: 'p' }),
        where({ tier: 'p' }),
        where({ tier: 'q' }),
      ]);
      const annotations = isMarked ? { [EGRESSIP_MARK]: `${50_000 + index}` } : {};
      return egressIP(name, addresses, { nodeSelector, annotations, createdMs: index });
    });
    const listed = { kind: 'NamespaceListObserved', listed: true, tooComplex: false } as const;
    cluster.change([...nodes, ...egressIPs, listed]);
    this.#publish(1);
    const beside = cluster.cloud ? undefined : draw.one([undefined, 'assist', 'pools'] as const);
    if (beside !== undefined)
      cluster.change([{ kind: 'PlatformObserved', platform: '', infrastructureName: '', beside }]);
    // Missing marks are overdue by then.
    cluster.bench.advance(100_000);
  }

  get events(): readonly StoredEvent[] {
    return [...this.#cluster.bench.past, ...this.#outcomes];
  }

  get nowMs(): number {
    return this.#cluster.bench.nowMs;
  }

  /** What the components would answer now. */
  answers(): Readonly<Record<string, Partial<CopyStatus>>> {
    const { state, past } = this.#cluster.bench;
    while (service.refreshMetrics?.(state));
    const assured = service.assures?.(state);
    const overview = assured?.overview?.();
    const processed = Object.fromEntries(past.map(({ stream, sequence }) => [stream, sequence]));
    return {
      assigner: { processed, assured: { ...assured, overview: () => overview } },
      publisher: {
        processed: { publisher: this.#outcomes.length },
        assured: { troubled: [...this.#troubled] },
      },
    };
  }

  /** One change. Mostly the statuses follow the decisions. */
  change(): void {
    const { draw } = this;
    const one = draw.one([...this.#cluster.egressIPs.values()]);
    const target = draw.one([...this.#cluster.nodes.values()]);
    if (draw.next() < 0.15) this.#fail(one);
    this.#cluster.change([draw.one([...this.#ofEgressIP(one), ...this.#ofNode(target, one)])]);
    this.#publish(0.7);
  }

  #ofEgressIP(one: EgressIP): readonly Fact[] {
    const { name, uid, addresses, items } = one;
    const mark = this.draw.one(['50003', '54000', 'x']);
    const selection = { name, uid, invalid: '', unmatched: 'a=b', overlaps: [] };
    const claim = { namespace: 'shop', name, uid, namespaceUid: 'u', range: 'lan' };
    return [
      { kind: 'EgressIPDeleted', name, uid },
      { kind: 'SelectionObserved', selection: { ...selection, hasMoreOverlaps: false } },
      changed({
        ...one,
        addresses: [...addresses, this.draw.one([addressAt(2), '10.0.0.200', 'x'])],
      }),
      changed({ ...one, addresses: addresses.slice(1) }),
      changed({ ...one, items: this.draw.one([[], [...items, ...items]]) }),
      changed({ ...one, annotations: { [EGRESSIP_MARK]: mark } }),
      changed({ ...one, annotations: {} }),
      changed({ ...one, nodeSelector: where({ [ZONE]: 'z1' }) }),
      changed({ ...one, claim }),
    ];
  }

  #ofNode(target: Node, { addresses: [address = '10.0.0.99'] }: EgressIP): readonly Fact[] {
    const { name, uid, labels } = target;
    const mismatches = [{ reason: this.draw.one(mismatchReasons), address }];
    const probe = { kind: 'ReachabilityObserved', name, uid, because: 'silent' } as const;
    return [
      gone(target),
      seen({ ...target, ready: !target.ready }),
      seen({ ...target, cordoned: true }),
      seen({
        ...target,
        annotations: { ...target.annotations, 'sluice.dev/drain': 'true' },
      }),
      seen({ ...target, labels: { ...labels, tier: 'r' } }),
      this.draw.one([
        { ...probe, reachable: false },
        { ...probe, reachable: true, suspect: true },
      ]),
      { kind: 'MismatchObserved', name, uid, mismatches, more: 0 },
      { kind: 'ProberObserved', isolated: this.draw.next() < 0.5, because: 'most probes fail' },
      { kind: 'NamespaceLabelsDeleted', name: 'shop', uid: 'u' },
    ];
  }

  #fail({ name, uid, items }: EgressIP): void {
    const usual = { ...noFailure, name, uid, items, recordedDecision: 0, wrote: 'status' } as const;
    const plain = { ...usual, shadow: false, conflictingWriter: '' };
    const trouble = this.draw.one([{ failure: 'denied' }, { conflictingWriter: 'other' }]);
    // The last outcome is sent in any case.
    for (const more of [trouble, { name: 'last' }]) {
      const event = { kind: 'EgressIPPublished', ...plain, ...more } as const;
      const place = { stream: 'publisher', sequence: this.#outcomes.length + 1 } as const;
      this.#outcomes.push({ event, ...place, atMs: this.nowMs, causes: [], summary: '' });
    }
    this.#troubled.push(name);
  }

  #publish(share: number): void {
    if (this.draw.next() >= share) return;
    const { egressIPs, bench } = this.#cluster;
    const { decided } = bench;
    const facts = [...egressIPs.values()].map((one) =>
      changed({ ...one, items: itemsOf(decided.get(one.name)?.placements) }),
    );
    this.#cluster.change(facts);
  }
}
