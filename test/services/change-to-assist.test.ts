/** The change from pools to assist and back, in virtual time and judged by the statuses. */
import assert from 'node:assert/strict';
import { AVOID_LINE } from '../../core/avoid.ts';
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, NODES, RANGES } from '../../core/kinds.ts';
import { type Beside, wayOf } from '../../core/ways.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { crdOf } from '../../dev/emulators/built-in/simulated.ts';
import { evidence } from '../../services/publisher/report/objections.ts';
import { ask } from '../cli/direct/ask.ts';
import { logOf } from '../cli/stage.ts';
import { assistWorld, playRelease, select, startBoth } from '../worlds/assist.ts';
import { addClaim, claimsWorld, egressIPOf } from '../worlds/claims.ts';
import { begin, keepStatus, wayWorld } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';
import { answer } from './publisher/harness.ts';

const dmz = { pool: 'dmz' };
let world: World;

async function run(...words: readonly string[]) {
  const { code, out } = await ask(words, { log: logOf(world.events), nowMs: world.nowMs });
  return { code, text: out.replaceAll(/\s+/g, ' ') };
}

describe('a node that fails between the hand-back and assist', () => {
  afterEach(() => world.end());

  const faults = {
    'is NotReady': () => world.patch(`${NODES}/a/status`, { status: readiness(false) }),
    'is deleted': () => world.delete(`${NODES}/a`),
  };

  for (const [what, fail] of Object.entries(faults))
    it(`loses its address once assist runs, if it ${what}`, async () => {
      world = wayWorld(wayOf('pools'));
      for (const node of ['a', 'b']) world.node(node, { labels: dmz });
      world.placed('web', 1, 'a');
      world.placed('other', 2, 'b');
      const egressNodeSelector = { matchLabels: dmz, matchExpressions: [AVOID_LINE] };
      for (const name of ['web', 'other'])
        world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector } });
      world.builtIn.start();
      await begin(world);
      await world.advance(10_000);
      await world.stop(['publisher']);
      await world.builtIn.resign();
      world.builtIn.start();
      await world.advance(10_000);
      fail();
      await world.advance(10_000);
      assert.equal(world.nodesOf('web'), 'a');

      await world.stop();
      keepStatus(world, false);
      Object.assign(world.settings, { beside: 'assist' });
      const writes = await world.writesOf(() => begin(world, wayOf('assist')), 5_000);
      assert.deepEqual([world.nodesOf('web'), world.nodesOf('other')], ['b', 'b']);
      assert.equal(writes.filter(({ path }) => path.startsWith(EGRESSIPS)).length, 1);
    });
});

describe('the EgressIP of a claim whose CRD had no selector', () => {
  afterEach(() => world.end());

  for (const way of ['pools', 'assist'] satisfies Beside[])
    it(`gets the field with the new CRD, in ${way}, also in a pool of one node`, async () => {
      world = wayWorld(wayOf(way), {}, claimsWorld);
      world.builtIn.release = '1.4';
      world.answers.set(evidence.crd, answer(200, crdOf('1.4')));
      world.patch(`${NODES}/b`, { metadata: { labels: dmz } });
      world.patch(`${RANGES}/dmz`, { spec: { egressNodeSelector: { matchLabels: dmz } } });
      await startBoth(world);
      addClaim(world, 'shop');
      await world.advance(10_000);
      // The simulated API server prunes nothing.
      const annotations = { [EGRESS_NODE_SELECTOR]: 'pool=dmz' };
      const pruned = { metadata: { annotations }, spec: { egressNodeSelector: null } };
      const prune = () => world.patch(`${EGRESSIPS}/claim.shop.web`, pruned);
      assert.deepEqual(await world.writesOf(prune), []);

      world.answers.set(evidence.crd, answer(200, crdOf('1.5')));
      await playRelease(world, '1.5');
      await world.advance(20_000);
      const field = property(egressIPOf(world, 'shop'), 'spec', 'egressNodeSelector');
      assert.deepEqual([field, world.nodesOf('claim.shop.web')], [{ matchLabels: dmz }, 'b']);
      assert.deepEqual(await world.writesOf(() => world.restart()), []);
    });
});

describe('an address in assist', () => {
  beforeEach(async () => {
    world = assistWorld();
    for (const node of ['a', 'b']) world.node(node, { labels: dmz });
    world.node('c');
    world.placed('web', 1, 'a');
    select(world, 'web', 'dmz', false);
    await startBoth(world);
  });
  afterEach(() => world.end());

  it('is a problem outside its selector after a downgrade, also if the CRD hides it', async () => {
    assert.equal((await run('status')).code, 0);
    await playRelease(world, '1.4');
    await world.advance(10_000);
    // The simulated API server hides no field, so this is what the watcher would then recall.
    const hidden = world.events.map((stored) => {
      const { event } = stored;
      if (event.kind !== 'EgressIPObserved') return stored;
      const egressIP = { ...event.egressIP, selectorSource: 'hidden' as const };
      return { ...stored, event: { ...event, egressIP } };
    });
    for (const events of [world.events, hidden]) {
      const { code, out } = await ask(['status'], { log: logOf(events), nowMs: world.nowMs });
      const text = out.replaceAll(/\s+/g, ' ');
      assert.deepEqual([world.nodesOf('web'), code], ['c', 1], text);
      assert.match(text, /of web is outside its pool: c does not match pool=dmz.*#the-way-back/);
    }
  });

  it('is no problem during the first seconds in which it is to leave its node', async () => {
    await world.advance(10_000);
    await world.builtIn.stop();
    world.patch(`${NODES}/a`, { metadata: { labels: { pool: 'other' } } });
    await world.advance(1_500);
    assert.doesNotMatch((await run('status')).text, /outside its pool/);
    await world.advance(10_000);
    assert.match((await run('status')).text, /outside its pool/);
  });

  it('gets the default term named that a merge has left in its selector', async () => {
    select(world, 'web', 'dmz', true);
    await world.advance(10_000);
    const { text } = await run('why', 'web');
    assert.equal(world.nodesOf('web'), '');
    assert.match(text, new RegExp(`the term ${EGRESS_ASSIGNABLE} is the default of the CRD`));
    assert.doesNotMatch(text, /kubectl label/);
  });
});
