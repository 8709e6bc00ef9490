/** Beside policies and controllers that keep, strip or revert a field, no write loops unseen. */
import assert from 'node:assert/strict';
import { ROUTINGS } from '../../core/kinds.ts';
import { seeds, TIMEOUT_MS } from '../seeds.ts';
import { draw } from './draw.ts';
import { type Field, fields } from './other-writers/fields.ts';
import { openSite, type Site } from './other-writers/site.ts';

const MOST_CALLS = 130;
/** Without another writer it takes 2 s at most, and 7 s where a cloud moves the address. */
const FAILOVER_MS = 2_500;
const CLOUD_FAILOVER_MS = 7_500;
/** A controller that reverts less often than this is not reported: it may be a person. */
const SLOWEST_REVERT_MS = 15_000;

/** `revertsAfterMs` is undefined for a policy. Returns how `status` calls the object. */
async function addWriter(site: Site, field: Field, revertsAfterMs?: number): Promise<string> {
  const { collection, object, spoil } = field;
  const key = typeof object === 'string' ? object : object(site);
  const revert = (): void => site.edit(collection, key, spoil);
  await field.before?.(site);
  if (revertsAfterMs !== undefined) site.addController(collection, revertsAfterMs, revert);
  else site.addPolicy(collection, (one) => key.endsWith(one.metadata?.name) && spoil(one));
  revert();
  return field.title ?? key;
}

/** It stops as soon as the limit is exceeded, because a loop takes long to simulate. */
async function assertBounded(site: Site, seconds: number): Promise<void> {
  for (let passed = 0; passed < seconds; passed++) {
    await site.run(1_000);
    const { path, calls } = site.busiest;
    assert.ok(calls <= MOST_CALLS, `${path} got ${calls} calls within a minute`);
  }
}

async function assertHolds(field: Field, revertsAfterMs?: number): Promise<void> {
  const site = await openSite(field.setup);
  const title = await addWriter(site, field, revertsAfterMs);
  await assertBounded(site, 150);
  const problems = (await site.problems()).filter(({ reason }) => reason !== 'NoMatchingNamespace');
  const texts = problems.map(({ object, cause }) => `${object}: ${cause}`);
  const isNamed = problems.some(({ cause }) => cause.includes(title) && /keeps|store/.test(cause));
  assert.ok(isNamed || texts.some((text) => text.includes('puts it back')), texts.join('\n'));
  const tookMs = await site.failoverMs('n2');
  assert.ok(tookMs <= (field.setup === 'cloud' ? CLOUD_FAILOVER_MS : FAILOVER_MS), `${tookMs} ms`);
  assert.equal(site.simulation.failure, undefined);
}

describe('the publisher makes few calls, delays no other failover, and names the object', () => {
  const rounds = seeds(10);

  for (const [title, field] of Object.entries(fields)) {
    it(`beside a policy on ${title}`, () => assertHolds(field));

    it(`beside a controller that reverts ${title}`, async function () {
      this.timeout(TIMEOUT_MS * rounds);
      for (let seed = 0; seed < rounds; seed++) {
        // Each order of magnitude is equally likely.
        const share = draw(seed, title).between(0, 1_000) / 1_000;
        const afterMs = Math.round(SLOWEST_REVERT_MS ** share);
        await assertHolds(field, afterMs).catch((cause: Error) => {
          throw new Error(`seed ${seed}, after ${afterMs} ms: ${cause.message}`, { cause });
        });
      }
    });
  }

  it('when a CRD prunes the statuses of more routings than it has slots', async () => {
    const site = await openSite('routed');
    site.addPolicy(ROUTINGS, ({ status }) => delete status?.observedGeneration);
    for (let index = 0; index < 20; index++) {
      const network = { name: `net${index}`, subnets: [`10.${150 + index}.0.0/16`] };
      site.simulation.server.set(ROUTINGS, network.name, { spec: { network } });
    }
    await assertBounded(site, 30);
    assert.ok((await site.failoverMs('n2')) <= FAILOVER_MS);
    const problems = await site.problems();
    const named = problems.filter(({ reason }) => reason === 'StatusNotWritten');
    assert.ok(named.length >= 20, JSON.stringify(problems));
    site.removePolicy();
    await site.run(31_000);
    assert.ok((await site.problems()).every(({ reason }) => reason !== 'StatusNotWritten'));
  });
});
