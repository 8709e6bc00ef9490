/** aws-sync tells bgp whether a new Route Server reaches the route tables of the old one. */
import assert from 'node:assert/strict';
import type { Event } from '../../../core/events/event.ts';
import type { RouteServer } from '../../../dev/emulators/aws/model.ts';
import { givenAws } from '../bgp/givens.ts';
import { calls, scene, seen, standing, synced } from './cluster.ts';
import { MINUTE } from './json-bench.ts';
import { playBgp } from './played-bgp.ts';

const ACTION = 'GetRouteServerPropagations';
const both = { 'rtb-a': 'available', 'rtb-b': 'available' } as const;

/** A router has sessions with a server that propagates to both tables, and a second one exists. */
async function beside(propagations: RouteServer['propagations']) {
  const site = scene({ size: { zones: 1, nodes: 1 } });
  const { bench, made } = site;
  bench.region.setPropagations(made.server.id, both);
  const { id: next } = bench.region.routeServer({ propagations });
  bench.region.endpoint(next, made.subnets[0]?.id ?? '');
  const bgp = playBgp(bench);
  await bench.run(MINUTE);
  bgp.isStopped = true;
  const moveTo = async (...routeServerIDs: string[]): Promise<void> => {
    site.edit({ aws: { ...givenAws, routeServerIDs } });
    await bench.run(MINUTE);
  };
  const move = () => bench.last('NeighborsObserved')?.move;
  return { site, bench, bgp, old: made.server.id, next, moveTo, move };
}

describe('a move to another Route Server', () => {
  it('is held until each route table of the old one has an available propagation', async () => {
    const { site, bench, bgp, old, next, moveTo, move } = await beside({
      ...both,
      'rtb-b': 'pending',
    });
    assert.deepEqual([move(), calls(site, ACTION)], [undefined, 0]);
    await moveTo(next);
    assert.deepEqual(move(), {
      origin: [old],
      oldNeighbors: site.made.endpoints.map(({ address }) => address).toSorted(),
      heldBecause: `Route Server ${next} does not propagate to rtb-b`,
    });
    bench.region.setPropagations(next, both);
    await bench.run(MINUTE);
    assert.equal(move()?.heldBecause, '');
    bgp.isStopped = false;
    await bench.run(2 * MINUTE);
    assert.deepEqual([move(), standing(bench)], [undefined, 'True Reconciled']);
  });

  for (const [propagations, isHeld] of [
    [{}, true],
    [both, false],
  ] as const)
    it(`is ${isHeld ? 'held' : 'free'} in each report, also after a lost log`, async () => {
      const { site, bench, bgp, next, moveTo } = await beside(propagations);
      const { length } = bench.events;
      await moveTo(next);
      bench.restart();
      await bench.run(MINUTE);
      // The watcher lists the FRRConfigurations last.
      bench.forget(...synced.slice(0, -1), ...site.nodes, seen(site.config));
      await bench.run(MINUTE);
      const objects = bgp.objects
        .values()
        .map((observed): Event => ({ kind: 'ObjectObserved', observed }));
      bench.observe(...objects, ...synced);
      await bench.run(MINUTE);
      const reports = bench.events
        .slice(length)
        .flatMap(({ event }) => (event.kind === 'NeighborsObserved' ? event : []));
      assert.deepEqual(
        reports.map(({ move }) => Boolean(move?.heldBecause)),
        [isHeld, isHeld],
      );
    });

  for (const lack of ['the right', 'an answer'])
    it(`is held without ${lack}, but gets its peers, and its undo is free`, async () => {
      const { site, bench, bgp, old, next, moveTo, move } = await beside(both);
      if (lack === 'the right') bench.aws.deny(ACTION);
      else bench.aws.fault({ action: ACTION, kind: 'cut', times: 1_000 });
      await moveTo(next);
      assert.match(move()?.heldBecause ?? '', /cannot be compared: .*GetRouteServerPropagations/);
      assert.equal(bench.region.livePeers().length, 3);
      // bgp adds the new neighbor to the old ones.
      const { address = '' } = bench.region.endpoints.find((one) => one.serverId === next) ?? {};
      const known = bgp.objects.get('worker-0') ?? assert.fail();
      const spec = known.spec.replace('"neighbors":[', `$&{"address":"${address}"},`);
      bench.observe({ kind: 'ObjectObserved', observed: { ...known, spec } });
      bench.restart();
      await moveTo(old);
      assert.deepEqual(move(), { origin: [old], oldNeighbors: [address], heldBecause: '' });
      await moveTo(next);
      assert.match(move()?.heldBecause ?? '', /cannot be compared/);
      assert.equal(calls(site, 'DeleteRouteServerPeer'), 0);
    });

  it('begins only when the old server leaves the config', async () => {
    const { site, old, next, moveTo, move } = await beside({});
    await moveTo(old, next);
    assert.deepEqual([move(), calls(site, ACTION)], [undefined, 0]);
    await moveTo(next);
    assert.match(move()?.heldBecause ?? '', /does not propagate to rtb-a.*rtb-b/);
  });
});
