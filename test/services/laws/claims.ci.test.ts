/**
 * Laws of claims, with real services on a simulated cluster: no address is given twice, changed,
 * reused during its hold, or leaked. Components are killed between any two writes, answers and the
 * log are lost, watches lag, and namespaces are deleted. More runs: SEEDS=1000 FIRST=1.
 */
import assert from 'node:assert/strict';
import type { ServiceName } from '../../../core/events/event.ts';
import { CLAIMS, EGRESSIPS, NAMESPACES, RANGES } from '../../../core/kinds.ts';
import { seeded } from '../../../dev/every.ts';
import { START_MS } from '../../cli/scene.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { addWorkers } from '../../worlds/tenants.ts';
import { labelled, World } from '../../worlds/world.ts';

const SEEDS = seeds(100, 10);
const FIRST = Number(process.env['FIRST'] ?? 1);
const HOLD_MS = 600_000;
const namespaces = ['a', 'b', 'c'];
const services: readonly ServiceName[] = ['watcher', 'assigner', 'publisher'];
const pool = [100, 101, 102, 103, 104].map((last) => `203.0.113.${last}`);

interface Seen {
  readonly metadata: {
    name: string;
    namespace: string;
    uid: string;
    labels?: Record<string, string>;
  };
  readonly spec: { egressIPs: string[]; addresses: string[] };
  readonly status?: {
    addresses?: string[];
    used?: number;
    held?: number;
    conditions: { reason: string }[];
  };
}

class FaultyWorld extends World {
  readonly broken: string[] = [];
  readonly seen = { given: 0, returned: 0, reused: 0, kills: 0 };
  /** The process dies before this many further writes have been answered. */
  #writesLeft = Infinity;
  readonly #draw: ReturnType<typeof seeded>;
  readonly #granted = new Map<string, string>();
  /** Address → who had it last, and when that owner was last seen to want it. */
  readonly #owners = new Map<string, { owner: string; wantedMs: number }>();

  constructor(seed: number) {
    super({ settings: { probing: 'off', claims: true }, startMs: START_MS });
    this.#draw = seeded(seed);
    const { cluster } = this;
    addWorkers(this, labelled);
    for (const name of namespaces) this.namespace(name);
    const groups = [{ name: 'one', addresses: pool }];
    const spec = { groups, namespaceSelector: {}, maxPerNamespace: 2, holdFor: '10m' };
    cluster.set(RANGES, 'dmz', { metadata: {}, spec });
    cluster.onServed = ({ request }) => {
      this.check();
      if (request.method !== 'GET' && --this.#writesLeft < 0) this.#kill();
    };
    this.start();
  }

  all(collection: string): readonly Seen[] {
    return this.cluster.list(collection) as unknown as readonly Seen[];
  }

  #kill(): void {
    this.#writesLeft = Infinity;
    this.seen.kills++;
    void this.stop(this.#draw.one([services, ['publisher'], ['assigner'], ['watcher']]));
  }

  check(): void {
    const { nowMs } = this;
    const taken = new Set<string>();
    for (const { metadata, spec } of this.all(EGRESSIPS))
      for (const address of spec.egressIPs) {
        if (taken.has(address)) this.broken.push(`${address} is given twice`);
        taken.add(address);
        const uid = metadata.labels?.['sluice.dev/claim-namespace-uid'] ?? '';
        const owner = `${metadata.name} ${uid}`;
        const last = this.#owners.get(address);
        if (last !== undefined && last.owner !== owner && metadata.name !== 'hand') {
          this.seen.reused++;
          if (nowMs - last.wantedMs < HOLD_MS)
            this.broken.push(`${owner} gets ${address} in its hold`);
        }
        const { 'sluice.dev/claim': name, 'sluice.dev/claim-namespace': namespace = '' } =
          metadata.labels ?? {};
        const isSame = owner.endsWith(this.cluster.get(NAMESPACES, namespace)?.metadata.uid ?? '?');
        const claim = this.cluster.get(CLAIMS, `${namespace}/${name}`) as unknown as Seen;
        // A new claim of the same name may ask for another address.
        const isWanted =
          name === undefined || (isSame && claim?.spec.addresses.every((one) => one === address));
        // An EgressIP may come to be after its claim has gone.
        if (isWanted) this.#owners.set(address, { owner, wantedMs: nowMs });
        else if (last?.owner !== owner) this.#owners.set(address, { owner, wantedMs: 0 });
      }
    for (const { metadata, status } of this.all(CLAIMS)) {
      const [before, now] = [this.#granted.get(metadata.uid), status?.addresses?.join() ?? ''];
      if (before !== undefined && before !== now) this.broken.push(`${before} has become "${now}"`);
      if (before === undefined && now !== '') this.seen.given++;
      if (now !== '') this.#granted.set(metadata.uid, now);
    }
  }

  async heal(ms: number): Promise<void> {
    this.#writesLeft = Infinity;
    this.cluster.fault = () => undefined;
    for (const collection of [CLAIMS, RANGES, EGRESSIPS, NAMESPACES])
      this.cluster.release(collection);
    await this.settle();
    this.start();
    await this.advance(ms);
    this.check();
  }

  async step(): Promise<string> {
    const { cluster } = this;
    const draw = this.#draw;
    const [namespace, name] = [draw.one(namespaces), draw.one(['x', 'y', 'z'])];
    const claim = (): void => {
      if (cluster.get(CLAIMS, `${namespace}/${name}`) !== undefined) return;
      const addresses = draw.next() < 0.15 ? [draw.one(pool)] : [];
      const spec = { range: 'dmz', addresses, podSelector: { matchLabels: { app: name } } };
      cluster.set(CLAIMS, `${namespace}/${name}`, { metadata: {}, spec });
    };
    const some = this.all(CLAIMS).map(({ metadata }) => metadata);
    const steps: Record<string, () => unknown> = {
      claim,
      'claim again': claim,
      'delete a claim': () => {
        const one = some.length === 0 ? { namespace, name } : draw.one(some);
        this.delete(
          `/apis/sluice.dev/v1alpha1/namespaces/${one.namespace}/egressipclaims/${one.name}`,
        );
      },
      'replace a namespace': () => {
        this.delete(`${NAMESPACES}/${namespace}`);
        this.namespace(namespace);
        claim();
      },
      'kill at a write': () => void (this.#writesLeft = draw.one([0, 0, 1, 2, 3])),
      'lose answers': () => {
        cluster.fault = (request) => {
          if (draw.next() < 0.7) return undefined;
          if (draw.next() < 0.5) cluster.action(request);
          return { status: 504, message: 'timeout', body: undefined } as never;
        };
      },
      'lose the log': () => this.log.lose(),
      lag: () => cluster.hold(draw.one([CLAIMS, RANGES, EGRESSIPS, NAMESPACES])),
      heal: () => this.heal(0),
      'let holds end': () => this.heal(HOLD_MS / 2),
      // What an administrator does needs a moment to become known.
      'delete an EgressIP': async () => {
        await this.heal(60_000);
        const own = `claim.${namespace}.${name}`;
        const had = this.all(EGRESSIPS).find(({ metadata }) => metadata.name === own);
        if (had === undefined) return;
        this.delete(`${EGRESSIPS}/${own}`);
        await this.heal(60_000);
        assert.deepEqual(cluster.get(EGRESSIPS, own)?.['spec'], had.spec);
        this.seen.returned++;
      },
      'by hand': async () => {
        if (cluster.get(EGRESSIPS, 'hand') !== undefined) return this.delete(`${EGRESSIPS}/hand`);
        await this.heal(60_000);
        const address = draw.one(pool);
        if (this.all(EGRESSIPS).some(({ spec }) => spec.egressIPs.includes(address)))
          return undefined;
        const spec = { egressIPs: [address], namespaceSelector: { matchLabels: { no: 'one' } } };
        cluster.set(EGRESSIPS, 'hand', { metadata: {}, spec });
        return this.heal(60_000);
      },
    };
    const what = draw.one(Object.keys(steps));
    this.check();
    await steps[what]?.();
    await this.advance(draw.one([0, 0, 500, 1_500, 20_000]));
    return `${what} (${namespace}/${name})`;
  }
}

async function assertAtRest(world: FaultyWorld): Promise<void> {
  await world.heal(3 * HOLD_MS);
  const claims = world.all(CLAIMS);
  const wanted = claims.flatMap(({ metadata: { namespace, name }, status }) =>
    (status?.addresses ?? []).map((address) => `claim.${namespace}.${name} ${address}`),
  );
  const egressIPs = world.all(EGRESSIPS);
  const made = egressIPs.filter(({ metadata }) => metadata.name !== 'hand');
  assert.deepEqual(
    made.map(({ metadata, spec }) => `${metadata.name} ${spec.egressIPs.join()}`),
    wanted,
  );
  const { used, held = 0 } = world.all(RANGES)[0]?.status ?? {};
  assert.deepEqual({ used, held }, { used: egressIPs.length, held: 0 });
  const final = [
    'Assigned',
    'TooManyClaims',
    'AddressUnavailable',
    ...(used === pool.length ? ['RangeFull'] : []),
  ];
  for (const { status } of claims)
    assert.ok(final.includes(status?.conditions[0]?.reason ?? ''), JSON.stringify(status));
  const { length } = world.cluster.requests;
  await world.restart();
  await world.advance(HOLD_MS);
  assert.deepEqual(world.writesTo('/', length), []);
}

describe('claims under faults', () => {
  it('get no address twice or during its hold, keep theirs, and leak none', async () => {
    const seen = new Set<string>();
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
      const world = new FaultyWorld(seed);
      const steps: string[] = [];
      try {
        for (let step = 0; step < 60 && world.broken.length === 0; step++)
          steps.push(await world.step());
        assert.deepEqual(world.broken, []);
        await assertAtRest(world);
        assert.deepEqual(world.broken, []);
      } catch (error) {
        throw new Error(`seed ${seed}: ${String(error)}\nafter ${steps.slice(-15).join(', ')}`, {
          cause: error,
        });
      } finally {
        await world.end();
      }
      for (const [what, times] of Object.entries(world.seen)) if (times > 0) seen.add(what);
    }
    assert.equal(seen.size, 4, [...seen].join());
  }).timeout(TIMEOUT_MS + 5_000 * SEEDS);
});
