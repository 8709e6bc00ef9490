/** Tenants that claim addresses, and an administrator who replaces ranges and restores backups. */
import { type JsonObject, listOf, property, textOf } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, NODES, RANGES } from '../../core/kinds.ts';
import type { KubeObject } from '../../core/ports.ts';
import { backupOf } from '../../dev/cluster/backup.ts';
import { claimCollections } from '../../simulation/kinds.ts';
import { mergePatch } from '../../simulation/patch.ts';
import { draw, type Draw } from './draw.ts';
import { MARK, nodeNames, nodeObject, nodeTraits } from './objects.ts';
import { servicesOf } from './services.ts';
import type { Simulation } from './simulation.ts';

export const HOLD_MS = 900_000;
/** On a cloud, a load balancer has it. */
export const TAKEN = '10.0.0.101';

const block = (first: number, length: number): string[] =>
  Array.from({ length }, (_, at) => `10.0.0.${first + at}`);
const groups = { one: [block(100, 5)], two: [block(110, 3), block(120, 3)] };
const namespaces = ['a', 'b', 'c'];

export const addressesOf = (claim: unknown): string[] =>
  listOf(property(claim, 'status', 'addresses')).map(String);
export const namespaceOf = (claim: unknown): string =>
  textOf(property(claim, 'metadata', 'namespace'));

type Saved = readonly [collection: string, object: KubeObject];

export class Tenants {
  /** Namespace → who is behind it. A restore keeps that, and another tenant does not. */
  readonly people = new Map<string, number>();
  /** What the administrator has said about addresses; `claim` '' = anybody may have it. */
  readonly words: { address: string; claim: string; untilMs: number }[] = [];
  /** The uid of a restored claim → the addresses that it had. */
  readonly restored = new Map<string, readonly string[]>();
  readonly #state: Simulation;
  readonly #random: Draw;
  readonly #names = { one: 'one', two: 'two' };
  #serial = 0;
  /** One large change ends before the next begins. */
  #busyMs = 0;

  constructor(state: Simulation) {
    this.#state = state;
    this.#random = draw(state.plan.seed, 'tenants');
  }

  fill(): void {
    const { server, shape, cloud, plan } = this.#state;
    for (const one of claimCollections) server.setServed(one, true);
    const working = {
      assignable: true,
      drained: false,
      broken: false,
      ready: 'True',
      capacity: 20,
    } as const;
    for (const name of nodeNames.slice(0, 3))
      server.set(
        NODES,
        name,
        nodeObject(name, { ...nodeTraits(this.#random), ...working }, shape.cloud),
      );
    cloud.addresses.set(TAKEN, 'a load balancer');
    // Sluice keeps trying an address that a claim insists on.
    this.#after(plan.chaosMs, () => cloud.addresses.delete(TAKEN));
    for (const name of namespaces) this.#newTenant(name);
    for (const range of ['one', 'two'] as const) this.#range(range);
    for (
      let ms = 0;
      ms < plan.chaosMs - 120_000;
      ms += this.#random.one([300, 5_000, 40_000, 90_000])
    )
      this.#after(ms, () => this.#act());
  }

  #after(ms: number, deed: () => void): void {
    this.#state.scheduler.after(ms, undefined, 'tenants', deed);
  }

  #act(): void {
    const { server, plan, scheduler } = this.#state;
    const random = this.#random;
    const [namespace, range] = [random.one(namespaces), random.one(['one', 'two'] as const)];
    // The history of this API server knows an object by its name alone.
    const name = `${namespace}${random.one(['x', 'y'])}`;
    const address = random.one(groups[range].flat());
    const claim = (): void => {
      const addresses = random.chance(0.2) ? [address] : [];
      const spec = {
        range: this.#names[range],
        addresses,
        podSelector: { matchLabels: { app: name } },
      };
      this.#create(CLAIMS, { metadata: { name, namespace }, spec });
    };
    if (scheduler.nowMs < this.#busyMs) return;
    // Holds whose range is gone are only on the log (docs/guide/claims.md).
    const keepsLog = !plan.steps.some(({ kind }) => /(tail|streams?) lost/.test(kind));
    const deeds: Record<string, () => unknown> = {
      'a claim was made': claim,
      'another claim was made': claim,
      'a third claim was made': claim,
      'a claim was deleted': () => this.#delete(`${claimsIn(namespace)}/${name}`),
      'another tenant took a namespace': () => [this.#newTenant(namespace), claim()],
      'a hold was ended': () => this.#say(range, address, '', { endHolds: [address] }),
      'an address was handed over': () =>
        this.#say(range, address, name, { handOver: [{ address, claim: `${namespace}/${name}` }] }),
      'a namespace was restored': () => this.#restore(namespace),
      ...(keepsLog && {
        'the cluster was restored': () => random.chance(0.5) && this.#restore(undefined),
        'a range was replaced': () =>
          this.#replace(range, server.get(CLAIMS, `${namespace}/${name}`)),
      }),
    };
    const deed = random.one(Object.keys(deeds));
    if (deeds[deed]?.() === false) return;
    this.#state.note('STEP', deed);
    this.#state.sometimes(deed);
  }

  #newTenant(name: string): void {
    this.#delete(`${NAMESPACES}/${name}`);
    this.people.set(name, ++this.#serial);
    this.#create(NAMESPACES, {
      metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
    });
  }

  #range(range: 'one' | 'two'): void {
    const own = groups[range].map((addresses, at) => ({ name: `g${at}`, addresses }));
    const spec = { groups: own, namespaceSelector: {}, maxPerNamespace: 2, holdFor: '15m' };
    this.#create(RANGES, { metadata: { name: this.#names[range] }, spec });
  }

  /** As a GitOps tool does it: from the manifest, and perhaps with a claim or under a new name. */
  #replace(range: 'one' | 'two', claim: KubeObject | undefined): unknown {
    if (!this.#isRecorded()) return false;
    const ms = this.#random.one([0, 2_000, 60_000]);
    this.#busyMs = this.#state.scheduler.nowMs + ms + 1;
    this.#delete(`${RANGES}/${this.#names[range]}`);
    if (claim) this.#delete(`${claimsIn(namespaceOf(claim))}/${claim.metadata.name}`);
    if (this.#random.chance(0.3)) this.#names[range] = `${range}${++this.#serial}`;
    return this.#after(ms, () => this.#range(range));
  }

  #say(range: 'one' | 'two', address: string, claim: string, spec: JsonObject): void {
    const { server, scheduler } = this.#state;
    const name = this.#names[range];
    const edit = (changes: JsonObject): void =>
      server.set(
        RANGES,
        name,
        mergePatch(server.get(RANGES, name), { spec: changes }) as JsonObject,
      );
    this.#busyMs = scheduler.nowMs + 20_001;
    this.words.push({ address, claim, untilMs: this.#busyMs });
    edit(spec);
    this.#after(20_000, () => edit({ endHolds: null, handOver: null }));
  }

  /** A backup has only what Sluice had time to write. */
  #isRecorded(): boolean {
    const { server, scheduler, log } = this.#state;
    const isOwn = ({ collection }: { collection: string }): boolean =>
      [CLAIMS, RANGES].includes(collection);
    const record = (range: KubeObject): unknown =>
      property(range, 'metadata', 'annotations', 'sluice.dev/record') ?? '';
    const decided = log
      .latest('assigner')
      .flatMap(({ event }) => (event.kind === 'RangeDecided' ? event : []));
    return (
      scheduler.nowMs - (server.history.findLast(isOwn)?.atMs ?? 0) > 10_000 &&
      server
        .list(RANGES)
        .every((one) =>
          decided.some(({ uid, record: text }) => uid === one.metadata.uid && text === record(one)),
        ) &&
      server
        .list(CLAIMS)
        .every(
          (one) =>
            one['status'] !== undefined &&
            addressesOf(one).join() ===
              (property(one, 'metadata', 'annotations', 'sluice.dev/addresses') ?? ''),
        )
    );
  }

  /** Of one namespace, or of all into a new cluster. The objects come back in any order. */
  #restore(only: string | undefined): unknown {
    if (!this.#isRecorded()) return false;
    const { server, scheduler, log, processes, shape } = this.#state;
    const random = this.#random;
    const saved = (collection: string): Saved[] =>
      server
        .list(collection)
        .filter((one) => only === undefined || (namespaceOf(one) || one.metadata.name) === only)
        .map((one) => [collection, one]);
    const [spaces, claims, ranges, egressIPs] = [
      saved(NAMESPACES),
      saved(CLAIMS),
      saved(RANGES),
      saved(EGRESSIPS),
    ];
    for (const [collection, { metadata }] of [...spaces, ...ranges, ...egressIPs])
      this.#delete(`${collection}/${metadata.name}`);
    if (only === undefined) {
      for (const name of servicesOf(shape)) processes.kill(name);
      log.lose();
    }
    const ms = random.one([1, 3_000, 60_000]);
    this.#busyMs = scheduler.nowMs + ms + 1;
    const restore = ([collection, object]: Saved): void => {
      const unmarked =
        collection === EGRESSIPS ? { metadata: { annotations: { [MARK]: null } } } : {};
      const uid = this.#create(collection, mergePatch(backupOf(object), unmarked) as JsonObject);
      if (collection === CLAIMS) this.restored.set(uid, addressesOf(object));
    };
    const spacesMs = random.between(0, ms - 1);
    for (const one of spaces) this.#after(spacesMs, () => restore(one));
    for (const one of claims) this.#after(random.between(spacesMs + 1, ms), () => restore(one));
    for (const one of [...ranges, ...(random.chance(0.5) ? egressIPs : [])])
      this.#after(random.between(0, ms), () => restore(one));
    return true;
  }

  #create(collection: string, body: JsonObject): string {
    const path = collection === CLAIMS ? claimsIn(namespaceOf(body)) : collection;
    const answer = this.#state.server.serve(
      { method: 'POST', path, contentType: 'application/json', body },
      'user',
    );
    return textOf(property(answer.body, 'metadata', 'uid'));
  }

  #delete(path: string): void {
    this.#state.server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
  }
}
