/** Drains and edits count on routers that have answered, and do not wait longer than that takes. */
import assert from 'node:assert/strict';
import { serviceNames } from '../../core/events/event.ts';
import { CUDNS } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import {
  cordon,
  cutLinks,
  itTakesAtMost,
  PAIR,
  pair,
  secondsToDrain,
  secondsToFinish,
  secondsUntil,
} from './rollouts/limits.ts';
import { FIRST, type Racks, routedRacks, SECOND } from './rollouts/racks.ts';
import { isCurrent, nextHopsOf } from './rollouts/truth.ts';
import { configOf } from './routing/truth.ts';

/** The pod stays Ready, and its last reports stay. */
function killBgpd({ external }: Racks, node: string) {
  external.frr.silent.add(node);
  external.silentPeers.add(node);
  external.stir();
}

function repairBgpd({ external }: Racks, node: string) {
  external.frr.silent.delete(node);
  external.silentPeers.delete(node);
  external.stir();
}

const warningOf = ({ state }: Racks) =>
  conditionsOf(configOf(state)?.['status']).find(({ reason }) => reason === 'NoAnswer')?.message;

async function assertAtRest(racks: Racks) {
  const { length } = racks.state.writes;
  await racks.pass(20);
  assert.equal(racks.state.writes.length, length);
}

describe('the wait of a drain', () => {
  const histories: Record<string, [limit: number, (racks: Racks) => unknown]> = {
    'at rest': [20, () => {}],
    'after 5 s of missed probes': [
      20,
      (racks) => {
        racks.fleet.dropOut('n4', 5_000);
        return racks.state.run(10_000);
      },
    ],
    'beside a newly hidden router': [
      20,
      (racks) => {
        racks.fleet.hide(['n4']);
        return racks.state.run(15_000);
      },
    ],
    'after a lost log': [
      15,
      (racks) => {
        racks.state.log.lose(serviceNames);
        return racks.state.run(20_000);
      },
    ],
    "after the partner's drain and a restart of bgp": [
      15,
      async (racks) => {
        await secondsToDrain(racks, 'n4');
        await racks.pass(4);
        cordon(racks, 'n4', false);
        await racks.state.run(20_000);
        racks.state.processes.kill('bgp');
        await racks.state.run(20_000);
      },
    ],
    'whose own frr-k8s is silent': [28, ({ external }) => external.frr.silent.add('n1')],
    'if no router answers': [28, ({ external }) => (external.frr.ignoresInquiries = true)],
  };
  for (const [history, [limit, prepare]] of Object.entries(histories))
    itTakesAtMost(limit, history, async () => {
      const racks = await pair();
      await prepare(racks);
      return secondsToDrain(racks);
    });

  itTakesAtMost(20, "after each of its partner's reboots", async () => {
    const racks = await pair();
    const waits = [];
    for (const node of [...PAIR, ...PAIR]) {
      waits.push(await secondsToDrain(racks, node));
      racks.fleet.reboot(node, 120_000);
      await racks.state.run(135_000);
      cordon(racks, node, false);
      await secondsUntil(racks, () => racks.hops(FIRST) === 'n1,n4');
      await racks.state.run(5_000);
    }
    return Math.max(...waits);
  });

  itTakesAtMost(16, 'beside a new router in AWS', async () => {
    const racks = await routedRacks(['n1'], 'aws');
    await racks.pass(6);
    const added = racks.fleet.boot('us-east-1a', 'true');
    cordon(racks, 'n1');
    while (!nextHopsOf(racks.state).has(added)) await racks.state.run(2_000);
    return secondsUntil(racks, () => !nextHopsOf(racks.state).has('n1'));
  });

  itTakesAtMost(20, 'beside 120 networks, which slow the inquiries down', async () => {
    const racks = await pair();
    for (let index = 0; index < 120; index++) {
      const layer2 = { role: 'Primary', subnets: [`10.201.${index}.0/24`] };
      const spec = { namespaceSelector: {}, network: { topology: 'Layer2', layer2 } };
      racks.state.server.set(CUDNS, `other-${index}`, { spec });
    }
    await racks.state.run(20_000);
    return secondsToDrain(racks);
  });
});

describe('the wait of an edit', () => {
  const edits = {
    'BFD is switched on': [251, { bfd: true }, false],
    'a new hold time': [163, { holdSeconds: 30 }, false],
    'a new hold time if no router answers': [338, { holdSeconds: 30 }, true],
  } as const;
  for (const [title, [limit, change, ignoresInquiries]] of Object.entries(edits))
    itTakesAtMost(limit, title, async () => {
      const racks = await pair();
      racks.external.frr.ignoresInquiries = ignoresInquiries;
      racks.edit(change);
      return secondsToFinish(racks);
    });
});

describe('the time without a route in a drain', () => {
  itTakesAtMost(0, 'beside a failed partner that answers late', async () => {
    const racks = await pair();
    killBgpd(racks, 'n4');
    cordon(racks, 'n1');
    const early = await racks.outageSeconds(0.2);
    racks.external.frr.silent.delete('n4');
    racks.external.stir();
    return early + (await racks.outageSeconds(3));
  });

  itTakesAtMost(0, 'after a death that no probe shows', async () => {
    const racks = await pair();
    racks.fleet.hide(['n4']);
    await racks.pass(7);
    racks.fleet.powerOff('n4');
    cordon(racks, 'n1');
    return racks.outageSeconds(3);
  });

  itTakesAtMost(25, "if the partner's bgpd dies after the withdrawal", async () => {
    const racks = await pair();
    await secondsToDrain(racks);
    await racks.pass(1);
    killBgpd(racks, 'n4');
    return racks.outageSeconds(20);
  });

  itTakesAtMost(0, 'beside a dead bgpd in a Ready pod', async () => {
    const racks = await pair();
    killBgpd(racks, 'n4');
    cordon(racks, 'n1');
    return racks.outageSeconds(5);
  });
});

describe('a router that does not answer', () => {
  const steps = {
    'a drain': [
      (racks: Racks) => cordon(racks, 'n1'),
      (racks: Racks) => racks.hops(FIRST) === 'n4',
    ],
    'an edit': [
      (racks: Racks) => racks.edit({ holdSeconds: 30 }),
      (racks: Racks) => PAIR.every((node) => isCurrent(racks.state, node)),
    ],
  } as const;
  for (const [name, [begin, isDone]] of Object.entries(steps)) {
    it(`holds up ${name}, which names it, rests, and goes on after the repair`, async () => {
      const racks = await pair();
      killBgpd(racks, 'n4');
      begin(racks);
      assert.equal(await racks.outageSeconds(1), 0);
      assert.match(warningOf(racks) ?? '', /waits until frr-k8s on n4 answers/);
      await racks.pass(25);
      await assertAtRest(racks);
      assert.equal(racks.hops(FIRST), 'n1');
      repairBgpd(racks, 'n4');
      assert.ok((await secondsUntil(racks, () => isDone(racks))) < 300);
      assert.equal(warningOf(racks), undefined);
    });

    for (const component of ['watcher', 'bgp', 'publisher'] as const)
      it(`lets ${name} go on if it is repaired in a long outage of the ${component}`, async () => {
        const racks = await pair();
        killBgpd(racks, 'n4');
        begin(racks);
        await racks.state.run(5_000);
        racks.state.processes.pause(component, 20 * 60_000);
        repairBgpd(racks, 'n4');
        await racks.pass(20);
        assert.ok((await secondsUntil(racks, () => isDone(racks))) < 600);
      });
  }

  it('holds up no drain for which a third router answers', async () => {
    const racks = await routedRacks([...PAIR, 'n7']);
    killBgpd(racks, 'n1');
    assert.ok((await secondsToDrain(racks, 'n4')) <= 20);
    assert.deepEqual([racks.hops(FIRST), warningOf(racks)], ['n7', undefined]);
  });

  it('holds up the edit of its own rack only', async () => {
    const racks = await routedRacks([...PAIR, 'n2', 'n5']);
    killBgpd(racks, 'n4');
    racks.edit({ holdSeconds: 30 });
    assert.equal(await racks.outageSeconds(12), 0);
    const current = [...PAIR, 'n2', 'n5'].filter((node) => isCurrent(racks.state, node));
    assert.deepEqual([current, racks.applied().reason], [['n2', 'n5'], 'RolloutBlocked']);
  });
});

describe('a peer group with more routers than are asked at a time', () => {
  itTakesAtMost(30, 'loses a neighbor', async () => {
    const routers = Array.from({ length: 9 }, (_, index) => `n${1 + 3 * index}`);
    const racks = await routedRacks(routers);
    racks.edit({ zones: racks.zones.map((zone) => ({ ...zone, neighbors: [FIRST] })) });
    return secondsUntil(racks, () => racks.hops(SECOND) === '', 60);
  });

  itTakesAtMost(20, 'drains 18 of them at once', async () => {
    const routers = Array.from({ length: 20 }, (_, index) => `n${1 + 3 * index}`);
    const racks = await routedRacks(routers);
    for (const node of routers.slice(2)) cordon(racks, node);
    return secondsUntil(racks, () => racks.hops(FIRST) === 'n1,n4', 30);
  });
});

describe('a drained router', () => {
  it('gets no route back if its partner answers late after a pause of the publisher', async () => {
    const racks = await pair();
    await secondsToDrain(racks);
    racks.state.processes.pause('publisher', 20_000);
    racks.external.frr.silent.add('n4');
    const isBack = () => racks.hops(FIRST).includes('n1');
    assert.equal(await secondsUntil(racks, isBack, 23), Infinity);
    repairBgpd(racks, 'n4');
    assert.equal(await secondsUntil(racks, isBack, 30), Infinity);
  });
});

describe('inquiries that frr-k8s begins to ignore', () => {
  it('delay an edit that is under way, but do not stop it', async () => {
    const racks = await pair();
    racks.edit({ holdSeconds: 30 });
    await racks.state.run(20_000);
    racks.external.frr.ignoresInquiries = true;
    assert.equal(await racks.outageSeconds(15), 0);
    racks.assertFinished();
  });
});

describe('a link that blinks in a turn', () => {
  for (const node of PAIR)
    for (const second of [55, 170])
      it(`stops no edit that has worked: ${node}, after ${second} s`, async () => {
        const racks = await pair();
        racks.edit({ bfd: true });
        await secondsUntil(racks, () => racks.applied().message.includes(`${node} is Verifying`));
        await racks.state.run(second * 1_000);
        cutLinks(racks, `${node} ${FIRST}`, `${node} ${SECOND}`);
        const isStopped = () => racks.applied().reason === 'RolloutStopped';
        assert.equal(await secondsUntil(racks, isStopped, 12), Infinity);
        racks.external.cutLinks.clear();
        racks.external.stir();
        assert.equal(await secondsUntil(racks, isStopped, 420), Infinity);
        racks.assertFinished();
      });
});
