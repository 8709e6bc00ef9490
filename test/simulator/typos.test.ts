/** What a wrong edit costs, and which correct ones must end without a person. */
import assert from 'node:assert/strict';
import {
  cutLinks,
  itTakesAtMost,
  PAIR,
  pair,
  secondsToFinish,
  secondsUntil,
} from './rollouts/limits.ts';
import { FIRST, type Racks, routedRacks, SECOND } from './rollouts/racks.ts';
import { isCurrent, nextHopsOf } from './rollouts/truth.ts';
import { BIRD } from './routing/damping.ts';
import { neighborsOf, passwords } from './routing/objects.ts';

const TYPO = { localASN: 65_100 };

function setNeighbors({ external }: Racks, areDown: boolean) {
  external.silentPeers.clear();
  if (areDown) external.silentPeers.add(FIRST).add(SECOND);
  external.stir();
}

describe('the time that a typo costs', () => {
  itTakesAtMost(667, 'its first router', async () => {
    const racks = await pair();
    racks.edit(TYPO);
    return racks.outageSeconds(20, [FIRST], 2);
  });

  itTakesAtMost(667, 'the neighbors of an only router', async () => {
    const racks = await routedRacks(['n1']);
    racks.edit(TYPO);
    return racks.outageSeconds(20);
  });

  itTakesAtMost(0, 'a rack with one router, if another has two', async () => {
    const racks = await routedRacks(['n1', 'n2', 'n5']);
    racks.edit(TYPO);
    return racks.outageSeconds(7, [FIRST, ...neighborsOf('b')]);
  });

  for (const [when, minutes] of [
    ['just before the edit', 0.1],
    ['a minute before the edit', 1],
  ] as const)
    itTakesAtMost(0, `such racks, if one of the two begins a reboot ${when}`, async () => {
      const racks = await routedRacks(['n1', 'n2', 'n5']);
      racks.fleet.reboot('n5', 180_000);
      await racks.pass(minutes);
      racks.edit(TYPO);
      return racks.outageSeconds(16, [FIRST, ...neighborsOf('b')]);
    });

  itTakesAtMost(0, 'such racks beside a router without sessions', async () => {
    const racks = await routedRacks(['n1', 'n2', 'n3', 'n6']);
    for (const neighbor of neighborsOf('b')) cutLinks(racks, `n2 ${neighbor}`);
    await racks.pass(4);
    racks.edit(TYPO);
    return racks.outageSeconds(7, [FIRST, ...neighborsOf('c')]);
  });

  itTakesAtMost(0, 'a rack whose second router is down', async () => {
    const racks = await routedRacks([...PAIR, 'n2']);
    racks.fleet.powerOff('n4');
    await racks.pass(2);
    racks.edit(TYPO);
    return racks.outageSeconds(7);
  });

  itTakesAtMost(0, 'the neighbors beside a missing link', async () => {
    const racks = await routedRacks(PAIR);
    cutLinks(racks, `n4 ${SECOND}`);
    await racks.pass(40);
    racks.edit(TYPO);
    return racks.outageSeconds(14);
  });

  itTakesAtMost(0, 'the network, if each router has a link to one neighbor', async () => {
    const racks = await routedRacks(PAIR);
    cutLinks(racks, `n4 ${FIRST}`, `n1 ${SECOND}`);
    await racks.pass(40);
    racks.edit(TYPO);
    await racks.pass(1);
    assert.equal(racks.applied().reason, 'ReplacingSessions', 'nobody is asked for a consent');
    const isLost = () => nextHopsOf(racks.state).size === 0;
    return (await secondsUntil(racks, isLost)) === Infinity ? 0 : Infinity;
  });

  itTakesAtMost(0, "the neighbors, if the first router's frr-k8s is silent", async () => {
    const racks = await pair();
    racks.external.frr.silent.add('n1');
    racks.edit(TYPO);
    return racks.outageSeconds(10);
  });

  itTakesAtMost(0, 'the neighbors, if the first router reloads 80 s late', async () => {
    const racks = await pair();
    const speaker = racks.external.frr.speakers.get('n1') ?? assert.fail();
    speaker.configure = () => {};
    racks.edit(TYPO);
    const early = await racks.outageSeconds(80 / 60);
    Reflect.deleteProperty(speaker, 'configure');
    racks.external.stir();
    return early + (await racks.outageSeconds(14));
  });

  itTakesAtMost(0, 'a neighbor that accepts the rebooted second router late', async () => {
    const racks = await pair();
    racks.edit({ zones: racks.zones.map((zone) => ({ ...zone, secondASN: 64_521 })) });
    await racks.state.run(30_000);
    racks.fleet.reboot('n4', 60_000);
    cutLinks(racks, `n4 ${SECOND}`);
    await racks.state.run(150_000);
    racks.external.cutLinks.clear();
    racks.external.stir();
    await racks.state.run(10_000);
    return racks.outageSeconds(4, [SECOND]);
  });

  itTakesAtMost(8, 'the neighbors after they all were down during the edit', async () => {
    const racks = await pair();
    setNeighbors(racks, true);
    await racks.pass(4);
    racks.edit(TYPO);
    await racks.pass(4);
    setNeighbors(racks, false);
    return racks.outageSeconds(7);
  });
});

describe('a router that has returned from a typo', () => {
  it('comes to rest, and needs only the undo', async () => {
    const racks = await pair();
    racks.edit(TYPO);
    await racks.pass(30);
    const { length } = racks.state.writes;
    racks.state.processes.kill('bgp');
    await racks.pass(20);
    assert.deepEqual([racks.state.writes.length, racks.hops(FIRST)], [length, 'n1,n4']);
    assert.equal(racks.applied().reason, 'RolloutStopped');
    racks.edit();
    assert.equal(await racks.outageSeconds(4, [FIRST, SECOND], 2), 0);
    racks.assertFinished();
  });
});

describe('a correct edit ends without a consent', () => {
  it('beside a neighbor that was never told of one router', async () => {
    const racks = await routedRacks(PAIR);
    cutLinks(racks, `n4 ${SECOND}`);
    await racks.pass(40);
    racks.edit({ holdSeconds: 30 });
    assert.ok((await secondsToFinish(racks)) <= 180);
  });

  it('beside a neighbor that fails in the first turn', async () => {
    const racks = await pair();
    racks.edit({ holdSeconds: 30 });
    await racks.state.run(10_000);
    racks.external.silentPeers.add(SECOND);
    racks.external.stir();
    assert.ok((await secondsToFinish(racks)) <= 180);
  });

  it('beside a rack that is switched off', async () => {
    const racks = await routedRacks([...PAIR, 'n2', 'n5']);
    for (const node of ['n2', 'n5']) racks.fleet.powerOff(node);
    await racks.pass(5);
    racks.edit({ holdSeconds: 30 });
    assert.ok((await secondsToFinish(racks)) < Infinity);
  });

  it('after a wrong selector that is corrected within 35 s', async () => {
    const racks = await routedRacks(['n1', 'n2']);
    racks.edit({ bfd: true, pool: 'firewalled' });
    await racks.state.run(35_000);
    racks.edit({ bfd: true });
    assert.ok((await secondsToFinish(racks, ['n1', 'n2'])) < Infinity);
  });

  it('after reboots beside BIRD', async () => {
    const waits = { [FIRST]: BIRD, [SECOND]: BIRD };
    const racks = await routedRacks(PAIR, 'named', { waits, bfd: true });
    for (let reboots = 0; reboots < 2; reboots++) {
      racks.fleet.reboot('n1', 30_000);
      await racks.pass(1);
      await secondsUntil(racks, () => racks.hops(FIRST) === 'n1,n4');
      await racks.state.run(20_000);
    }
    racks.edit({ holdSeconds: 30 });
    assert.ok((await secondsToFinish(racks, PAIR, 1_800)) < Infinity);
  });

  it('if its Secret comes five minutes late', async () => {
    const racks = await pair();
    racks.edit({ secret: 'late' });
    await racks.pass(5);
    try {
      passwords.set('late', 'third');
      racks.external.stir();
      assert.ok((await secondsToFinish(racks)) < Infinity);
    } finally {
      passwords.delete('late');
    }
  });

  it('in a rack with one router, beside a dead router in another rack', async () => {
    const racks = await routedRacks([...PAIR, 'n2']);
    racks.fleet.powerOff('n4');
    await racks.pass(2);
    racks.edit({ holdSeconds: 30 });
    await racks.pass(1);
    assert.match(racks.applied().message, /the edit also waits on n2, /);
    assert.ok((await secondsUntil(racks, () => isCurrent(racks.state, 'n2'))) <= 600);
  });

  it('in such a rack, beside a router in another rack that has long had no link', async () => {
    const racks = await routedRacks([...PAIR, 'n2']);
    cutLinks(racks, `n4 ${FIRST}`, `n4 ${SECOND}`);
    await racks.pass(15);
    racks.edit({ holdSeconds: 30 });
    assert.ok((await secondsUntil(racks, () => isCurrent(racks.state, 'n2'))) <= 660);
  });

  it('at once in such a rack, if a neighbor already refuses the old settings', async () => {
    const racks = await routedRacks([...PAIR, 'n2']);
    racks.fleet.powerOff('n4');
    await racks.pass(2);
    racks.edit({ holdSeconds: 30 });
    await racks.pass(1);
    cutLinks(racks, `n2 ${neighborsOf('b')[0]}`);
    assert.ok((await secondsUntil(racks, () => isCurrent(racks.state, 'n2'))) <= 45);
  });

  it('within a minute in such a rack, if it replaces a Secret that is gone', async () => {
    const racks = await routedRacks([...PAIR, 'n2']);
    try {
      for (const name of ['gone', 'next']) passwords.set(name, 'third');
      racks.edit({ secret: 'gone' });
      await racks.pass(8);
      racks.fleet.powerOff('n4');
      passwords.delete('gone');
      racks.external.stir();
      await racks.pass(3);
      racks.edit({ secret: 'next' });
      assert.ok((await secondsUntil(racks, () => isCurrent(racks.state, 'n2'))) <= 60);
    } finally {
      for (const name of ['gone', 'next']) passwords.delete(name);
    }
  });

  it('within a minute in such a rack, if frr-k8s is silent in another rack', async () => {
    const racks = await routedRacks([...PAIR, 'n2']);
    racks.external.frr.silent.add('n4');
    racks.edit({ holdSeconds: 30 });
    assert.ok((await secondsUntil(racks, () => isCurrent(racks.state, 'n2'))) <= 60);
  });

  it('in the other racks beside a dead router, and in its own when that returns', async () => {
    const racks = await routedRacks([...PAIR, 'n2', 'n5']);
    racks.fleet.powerOff('n4');
    await racks.pass(30);
    racks.edit({ holdSeconds: 30 });
    assert.equal(await racks.outageSeconds(6), 0);
    assert.ok(isCurrent(racks.state, 'n2') && isCurrent(racks.state, 'n5'));
    racks.fleet.powerOn('n4');
    assert.equal(await racks.outageSeconds(8), 0);
    racks.assertFinished();
  });
});
