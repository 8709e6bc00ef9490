/** A random past of one address, with its truth, and a log that forgets as NATS does. */
import type { StoredEvent } from '../../../core/events/event.ts';
import { expiredOf, expiryMs, isOfTenant } from '../../../core/events/expiry.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { SKIPPED_SEQUENCES } from '../../../core/ports.ts';
import type { seeded } from '../../../dev/every.ts';
import { egressIP, synced, where } from '../../facts.ts';
import { logOf } from '../stage.ts';
import { subjectOf } from '../../../core/events/subject.ts';
import type { Readable } from '../../../cli/shared/read.ts';

export const ADDRESS = '203.0.113.7';
export const DAY_MS = 24 * 3_600_000;
export const START_MS = Date.UTC(2026, 0, 1);

export interface TrueOwner {
  egressIP: string;
  node: string;
  namespaces: string[];
}

export class RandomPast {
  nowMs: number;
  readonly #draw;
  #sequence = 0;
  #stream: StoredEvent[] = [];
  #history: StoredEvent[] = [];
  readonly #egressIPs = new Map<string, { address: string; node: string; team: string }>();
  readonly #teams = new Map<string, string>();
  readonly #truths: { atMs: number; owners: TrueOwner[] }[] = [];

  constructor(draw: ReturnType<typeof seeded>, startMs = START_MS) {
    this.nowMs = startMs;
    this.#draw = draw;
    this.#listAll();
  }

  readonly log: Readable = {
    read: (options, signal) => {
      const events = options.streams.includes('history') ? this.#history : this.#stream;
      return logOf(events).read(options, signal);
    },
  };

  ownersAt(atMs: number) {
    return this.#truths.findLast((truth) => truth.atMs <= atMs)?.owners ?? [];
  }

  /** Now and then an object changes more often than its stream remembers. */
  change() {
    const draw = this.#draw;
    const isNamespace = draw.next() < 0.5;
    const name = draw.one(['a', 'b', 'c']);
    for (let left = draw.next() < 0.06 ? 70 : 1; left > 0; left--) {
      this.nowMs += 5_000;
      const team = draw.one(['red', 'blue']);
      const address = draw.one([ADDRESS, '203.0.113.8']);
      if (draw.next() < 0.2) (isNamespace ? this.#teams : this.#egressIPs).delete(name);
      else if (isNamespace) this.#teams.set(name, team);
      else this.#egressIPs.set(name, { address, team, node: draw.one(['n1', 'n2', '']) });
      this.#append(isNamespace ? this.#namespaceFact(name) : this.#egressIPFact(name));
    }
  }

  /** One EgressIP goes meanwhile. */
  lose(what: 'stream' | 'log') {
    this.nowMs += 5_000;
    if (what === 'log') this.#history = [];
    this.#sequence = this.#history.length === 0 ? 0 : this.#sequence + SKIPPED_SEQUENCES;
    this.#stream = [];
    this.#egressIPs.delete('a');
    this.#listAll();
  }

  /** `maxEvents` stands for the size of the history. */
  wait(ms: number, maxEvents: number) {
    this.nowMs += ms;
    const young = this.#history.filter(({ atMs }) => atMs > this.nowMs - 30 * DAY_MS);
    this.#history = young.slice(-maxEvents);
    const untilMs = expiryMs(this.nowMs, 30 * DAY_MS);
    const bySubject = Map.groupBy(this.#stream, ({ event }) => subjectOf('', 'watcher', event));
    const bySequence = (a: StoredEvent, b: StoredEvent) => a.sequence - b.sequence;
    const latest = [...bySubject.values()].flatMap((own) => own.slice(-1)).sort(bySequence);
    const expired = new Set(expiredOf(latest, untilMs));
    const isReplaced = ({ event }: StoredEvent, next?: StoredEvent) =>
      isOfTenant(event) && next !== undefined && next.atMs <= untilMs;
    this.#stream = [...bySubject.values()]
      .filter((own) => !own.some((stored) => expired.has(stored)))
      .flatMap((own) => own.filter((one, at) => !isReplaced(one, own[at + 1])).slice(-64))
      .sort(bySequence);
  }

  #listAll() {
    this.#append(synced());
    for (const name of this.#teams.keys()) this.#append(this.#namespaceFact(name));
    for (const name of this.#egressIPs.keys()) this.#append(this.#egressIPFact(name));
    this.#append({ kind: 'NamespaceListObserved', listed: true, tooComplex: false });
  }

  #namespaceFact(name: string): Fact {
    const team = this.#teams.get(name);
    if (team === undefined) return { kind: 'NamespaceLabelsDeleted', name, uid: name };
    return { kind: 'NamespaceLabelsObserved', namespace: { name, uid: name, labels: { team } } };
  }

  #egressIPFact(name: string): Fact {
    const own = this.#egressIPs.get(name);
    const former = { addresses: [ADDRESS], sinceMs: 0 };
    if (own === undefined) return { kind: 'EgressIPDeleted', name, uid: `uid-${name}`, former };
    const { address, node, team } = own;
    const items = node === '' ? [] : [{ egressIP: address, node }];
    const fact = egressIP(name, [address], { items, namespaceSelector: where({ team }) });
    return Object.assign(fact, { former });
  }

  #append(event: Fact) {
    const place = { stream: 'watcher', sequence: ++this.#sequence, atMs: this.nowMs } as const;
    const stored = { ...place, causes: [], summary: 'changed', event };
    this.#stream.push(stored);
    this.#history.push(stored);
    const owners = [...this.#egressIPs]
      .filter(([, { address }]) => address === ADDRESS)
      .map(([name, { node, team }]) => {
        const namespaces = [...this.#teams.keys()].filter((one) => this.#teams.get(one) === team);
        return { egressIP: name, node, namespaces: namespaces.sort() };
      });
    this.#truths.push({ atMs: this.nowMs, owners });
  }
}
