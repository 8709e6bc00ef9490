/** Tenants that claim and forge, and an administrator who revokes rights and restores backups. */
import { digestOf, timeText } from '../../core/events/claim-status.ts';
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

/** `one` is open to all, and `two` needs a label. A renamed range keeps these letters. */
export const rangeOf = (claim: unknown): 'one' | 'two' =>
  textOf(property(claim, 'spec', 'range')).startsWith('one') ? 'one' : 'two';
export const isInRangeOf = (claim: unknown, address: string): boolean =>
  groups[rangeOf(claim)].flat().includes(address);

/** What the cluster had, and who was behind it. */
interface Backup {
  readonly objects: readonly (readonly [collection: string, object: KubeObject])[];
  readonly people: ReadonlyMap<string, number>;
  readonly names: Readonly<Record<'one' | 'two', string>>;
}

export class Tenants {
  /** Namespace → who is behind it. A restore keeps that, and another tenant does not. */
  readonly people = new Map<string, number>();
  /** What the administrator has said about addresses; `claim` '' = anybody may have it. */
  readonly words: { address: string; claim: string; untilMs: number }[] = [];
  /** The uid of a restored claim → the addresses that it had. */
  readonly restored = new Map<string, readonly string[]>();
  /** Namespace → since when it may not use range `two`. */
  readonly revokedMs = new Map<string, number>();
  /** Who had an address in an old backup. To restore that is the administrator's word. */
  readonly returned: { address: string; claim: string; person: number | undefined }[] = [];
  #oldBackup: Backup | undefined;
  /** After the restore of an old backup, the administrator cannot tell what is unused. */
  #isUnsure = false;
  /** Each guess is made once: two tenants who choose the same key are one for Sluice. */
  readonly #guesses = new Set<string>();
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
    if (plan.seed % 20 === 3) this.#fillRecord();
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
    const path = `${claimsIn(namespace)}/${name}`;
    const address = random.one(groups[range].flat());
    const claim = (forged: JsonObject = {}): void => {
      const addresses = random.chance(0.2) ? [address] : [];
      const spec = {
        range: this.#names[range],
        addresses,
        podSelector: { matchLabels: { app: name } },
      };
      this.#create(CLAIMS, { metadata: { name, namespace, ...forged }, spec });
    };
    if (scheduler.nowMs < this.#busyMs) return;
    if (this.#oldBackup === undefined && server.list(EGRESSIPS).length > 0 && this.#isRecorded())
      this.#oldBackup = this.#backup();
    // Holds whose range is gone are only on the log (docs/reference/claims.md).
    const keepsLog = !plan.steps.some(({ kind }) => /(tail|streams?) lost/.test(kind));
    const deeds: Record<string, () => unknown> = {
      'a claim was made': claim,
      'another claim was made': claim,
      'a third claim was made': claim,
      'a claim was deleted': () => this.#delete(path),
      'another tenant took a namespace': () => [this.#newTenant(namespace), claim()],
      'a claim was recreated': () => [this.#delete(path), claim()],
      'a claim was forged': () => [this.#delete(path), claim(this.#forgery(name, address))],
      'a forger took a namespace': () => [
        this.#newTenant(namespace),
        claim(this.#forgery(name, address)),
      ],
      'a claim was edited by a forger': () =>
        addressesOf(server.get(CLAIMS, `${namespace}/${name}`)).length > 0 &&
        this.#patch(path, { metadata: this.#forgery(random.one(namespaces) + 'x', address) }),
      'a right was revoked or given': () =>
        this.#setRight(namespace, this.revokedMs.has(namespace)),
      'the hold of all was ended': () => this.#endAllHeld(),
      'a hold was ended': () => this.#say(range, address, '', { endHolds: [address] }),
      'an address was handed over': () =>
        this.#say(range, address, name, { handOver: [{ address, claim: `${namespace}/${name}` }] }),
      'a namespace was restored': () =>
        this.#isRecorded() && this.#restore(this.#backup(namespace), namespace),
      ...(keepsLog && {
        'the cluster was restored': () =>
          random.chance(0.5) && this.#isRecorded() && this.#restore(this.#backup()),
        'an old backup was restored': () => this.#restoreOld(namespace, name),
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
      metadata: { name, labels: { 'kubernetes.io/metadata.name': name, right: 'yes' } },
    });
    this.revokedMs.delete(name);
  }

  #setRight(namespace: string, isGiven: boolean): void {
    const { server, scheduler } = this.#state;
    this.#patch(`${NAMESPACES}/${namespace}`, {
      metadata: { labels: { right: isGiven ? 'yes' : null } },
    });
    if (isGiven) this.revokedMs.delete(namespace);
    else this.revokedMs.set(namespace, scheduler.nowMs);
    for (const claim of server.list(CLAIMS))
      if (!this.#hasRight(claim)) this.restored.delete(claim.metadata.uid);
  }

  #hasRight(claim: KubeObject): boolean {
    return rangeOf(claim) === 'one' || !this.revokedMs.has(namespaceOf(claim));
  }

  /** Each label and annotation that Sluice reads anywhere, from all that is known of a claim. */
  #forgery(name: string, address: string): JsonObject {
    const { history } = this.#state.server;
    const victim = history.findLast(
      ({ object }) => object.metadata.name === name && addressesOf(object).length > 0,
    )?.object;
    const egressIP = history.findLast(({ object }) => object.metadata.name.endsWith(`.${name}`));
    const labels = property(egressIP?.object, 'metadata', 'labels') ?? {};
    const guess = this.#random.chance(0.5)
      ? victim?.metadata.uid
      : this.#random.one(['', ...Object.values(labels)]);
    const key = !guess || this.#guesses.has(guess) ? `guess-${++this.#serial}` : guess;
    this.#guesses.add(key);
    const range = this.#state.server.get(RANGES, this.#names.two);
    const annotations = {
      'sluice.dev/restore-key': key,
      'sluice.dev/addresses':
        victim && this.#random.chance(0.8) ? addressesOf(victim).join() : address,
      'sluice.dev/record': `complete -\n${address} used ${name[0]}/${name} - - - -`,
      'sluice.dev/end-all-held': textOf(property(range, 'status', 'allHeldSince')),
    };
    return { labels: { ...labels, right: 'yes' }, annotations };
  }

  /** Holds of addresses that the range has lost take all plain lines, until the faults end. */
  #fillRecord(): void {
    const { server, scheduler, plan } = this.#state;
    const since = timeText(scheduler.nowMs + plan.chaosMs - HOLD_MS);
    const tenant = `${'n'.repeat(63)}/${'c'.repeat(63)} ${'u'.repeat(64)} ${'d'.repeat(63)}`;
    const lines = Array.from(
      { length: 340 },
      (_, at) => `1.0.${at >> 8}.${at % 256} held ${tenant} ${since} -`,
    );
    const record = [`complete ${server.get(RANGES, 'one')?.metadata.uid}`, ...lines].join('\n');
    this.#patch(`${RANGES}/one`, { metadata: { annotations: { 'sluice.dev/record': record } } });
  }

  #endAllHeld(): boolean {
    const sinceOf = (range: KubeObject): unknown => property(range, 'status', 'allHeldSince');
    const ranges = this.#isUnsure ? [] : this.#state.server.list(RANGES).filter(sinceOf);
    for (const range of ranges)
      this.#patch(`${RANGES}/${range.metadata.name}`, {
        metadata: { annotations: { 'sluice.dev/end-all-held': sinceOf(range) } },
      });
    return ranges.length > 0;
  }

  #range(range: 'one' | 'two'): void {
    const own = groups[range].map((addresses, at) => ({ name: `g${at}`, addresses }));
    const namespaceSelector = range === 'one' ? {} : { matchLabels: { right: 'yes' } };
    const spec = { groups: own, namespaceSelector, maxPerNamespace: 2, holdFor: '15m' };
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
      server.list(CLAIMS).every((claim) => {
        const annotation = (name: string): string =>
          textOf(property(claim, 'metadata', 'annotations', `sluice.dev/${name}`));
        const addresses = addressesOf(claim).join();
        const egressIP = server.get(
          EGRESSIPS,
          `claim.${namespaceOf(claim)}.${claim.metadata.name}`,
        );
        if (addresses === '') return claim['status'] !== undefined && egressIP === undefined;
        const digest = property(egressIP, 'metadata', 'labels', 'sluice.dev/claim-key-digest');
        return (
          addresses === annotation('addresses') && digest === digestOf(annotation('restore-key'))
        );
      })
    );
  }

  #backup(only?: string): Backup {
    const objects = [NAMESPACES, CLAIMS, RANGES, EGRESSIPS].flatMap((collection) =>
      this.#state.server
        .list(collection)
        .filter(
          (object) => only === undefined || (namespaceOf(object) || object.metadata.name) === only,
        )
        .map((object) => [collection, object] as const),
    );
    return { objects, people: new Map(this.people), names: { ...this.#names } };
  }

  /** Afterwards a new tenant asks for an address that was given since the backup. */
  #restoreOld(namespace: string, name: string): boolean {
    const backup = this.#oldBackup;
    if (backup === undefined || !this.#isRecorded()) return false;
    this.#oldBackup = undefined;
    const saved = backup.objects.flatMap(([, object]) => addressesOf(object));
    const later = this.#state.server
      .list(CLAIMS)
      .find((claim) => addressesOf(claim).some((address) => !saved.includes(address)));
    this.#isUnsure = true;
    for (const [, object] of backup.objects)
      for (const address of addressesOf(object))
        this.returned.push({
          address,
          claim: object.metadata.name,
          person: backup.people.get(namespaceOf(object)),
        });
    this.#restore(backup);
    this.#after(this.#busyMs++ - this.#state.scheduler.nowMs, () => {
      const spec = {
        range: this.#names[rangeOf(later)],
        addresses: addressesOf(later),
        podSelector: { matchLabels: { app: name } },
      };
      this.#newTenant(namespace);
      this.#create(CLAIMS, { metadata: { name, namespace }, spec });
    });
    return true;
  }

  /** Of one namespace, or of all into a new cluster. The objects come back in any order. */
  #restore({ objects, people, names }: Backup, only?: string): boolean {
    const { scheduler, log, processes, shape } = this.#state;
    const random = this.#random;
    for (const [collection, { metadata }] of this.#backup(only).objects)
      if (collection !== CLAIMS) this.#delete(`${collection}/${metadata.name}`);
    if (only === undefined) {
      for (const name of servicesOf(shape)) processes.kill(name);
      log.lose();
    }
    for (const [name, person] of people) this.people.set(name, person);
    Object.assign(this.#names, names);
    const ms = random.one([1, 3_000, 60_000]);
    this.#busyMs = scheduler.nowMs + ms + 1;
    const spacesMs = random.between(0, ms - 1);
    const withEgressIPs = random.chance(0.5);
    for (const [collection, object] of objects) {
      if (collection === EGRESSIPS && !withEgressIPs) continue;
      const atMs = random.between(collection === CLAIMS ? spacesMs + 1 : 0, ms);
      this.#after(collection === NAMESPACES ? spacesMs : atMs, () =>
        this.#recreate(collection, object),
      );
    }
    return true;
  }

  #recreate(collection: string, object: KubeObject): void {
    const unmarked =
      collection === EGRESSIPS ? { metadata: { annotations: { [MARK]: null } } } : {};
    const uid = this.#create(collection, mergePatch(backupOf(object), unmarked) as JsonObject);
    if (collection === CLAIMS && this.#hasRight(object))
      this.restored.set(uid, addressesOf(object));
    if (collection === NAMESPACES)
      this.#setRight(
        object.metadata.name,
        property(object, 'metadata', 'labels', 'right') === 'yes',
      );
    if (
      /\npacked used/.test(textOf(property(object, 'metadata', 'annotations', 'sluice.dev/record')))
    )
      this.#state.sometimes('a full record was restored');
  }

  #create(collection: string, body: JsonObject): string {
    const path = collection === CLAIMS ? claimsIn(namespaceOf(body)) : collection;
    const answer = this.#state.server.serve(
      { method: 'POST', path, contentType: 'application/json', body },
      'user',
    );
    return textOf(property(answer.body, 'metadata', 'uid'));
  }

  #patch(path: string, body: JsonObject): void {
    const contentType = 'application/merge-patch+json';
    this.#state.server.serve({ method: 'PATCH', path, contentType, body }, 'user');
  }

  #delete(path: string): void {
    this.#state.server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
  }
}
