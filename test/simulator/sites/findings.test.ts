/** The uneven networks in which Sluice did nothing, or harm, beside the same cluster without it. */
import assert from 'node:assert/strict';
import type { Fault, TwinFault } from '../twins/faults.ts';
import type { Layout, Machine } from '../twins/layout.ts';
import { type Difference, differencesIn, EQUAL_MS } from './compare.ts';
import { sitesPlan } from './histories.ts';

const roles = { e: 'egress', c: 'control', w: 'windows' } as const;

/** `ea1` is an egress node in site a, and `ecb2` is also in the control plane, in site b. */
const machineOf = (name: string): Machine => ({
  name,
  roles: Array.from(name.slice(0, -2), (letter) => roles[letter as keyof typeof roles]),
  site: 'abc'.indexOf(name.slice(-2, -1)),
  host: Number(name.slice(-1)),
});

/** The control plane is in site a. */
const machinesOf = (...names: readonly string[]) => [...names, 'ca7', 'ca8', 'ca9'].map(machineOf);

const during = (kind: TwinFault, node: string, from: number, to: number): Fault => ({
  kind,
  node,
  fromMs: from * 1_000,
  toMs: to * 1_000,
});

const usual: Layout = {
  machines: machinesOf('ea1', 'ea2', 'eb3', 'eb4'),
  isRouted: true,
  egressIPs: [['10.0.0.100'], ['10.0.0.110']],
  isBalanced: true,
  sluiceNodes: ['ca7'],
  managerNode: 'ca9',
};

const differences = (layout: Partial<Layout>, ...faults: readonly Fault[]) =>
  differencesIn(sitesPlan(1, { ...usual, ...layout }, faults));

function assertHarmless(all: readonly Difference[]): void {
  assert.ok(all.length > 0);
  assert.deepEqual(
    all.filter(({ downMs, moves }) => downMs > EQUAL_MS || moves > 0),
    [],
  );
}

function assertFaster(all: readonly Difference[]): void {
  assert.ok(
    all.some(({ downMs }) => downMs < -3_000),
    JSON.stringify(all),
  );
}

const death = during('node dies', 'ea1', 25, 55);

describe('assist beside a node without host-cidrs', () => {
  it('fails over faster if that is a Windows worker', async () => {
    assertFaster(await differences({ machines: machinesOf('ea1', 'ea2', 'wa3') }, death));
  });

  it('leaves the addresses on a node that pauses if that is a joining Linux node', async () => {
    const joining = [
      during('node does not exist', 'eb4', 0, 22),
      during('node joins', 'eb4', 22, 50),
    ];
    assertHarmless(await differences({}, ...joining, during('link is down', 'ea1', 25, 28)));
  });
});

describe('a node that crashes, is NotReady, and boots while an address waits for it', () => {
  it('gets that address only when it works', async () => {
    const layout = {
      machines: machinesOf('ea1', 'ea2'),
      egressIPs: [['10.0.0.100', '10.0.0.101']],
    };
    const crash = [during('node dies', 'ea1', 25, 85), during('node boots', 'ea1', 85, 100)];
    const all = await differences(layout, ...crash);
    assertFaster(all);
    assert.deepEqual(
      all.map(({ lostMs }) => [...lostMs]),
      [[]],
    );
  });
});

describe('a site that returns', () => {
  const machines = usual.machines.map((one) => ({ ...one, hasSecondary: true }));
  const egressIPs = [['10.10.0.100'], [1, 2, 3, 4].map((host) => `10.1.0.10${host}`)];

  for (const [first, second] of [
    ['eb3', 'eb4'],
    ['eb4', 'eb3'],
  ] as const) {
    const cuts = (to: number) => [
      during('uplink is down', first, 25, 28),
      during('uplink is down', second, 25, to),
    ];

    it(`keeps its addresses if ${first} answers first`, async () => {
      assertHarmless(await differences({ machines, egressIPs }, ...cuts(29.2)));
    });

    it(`is no worse off if only ${first} returns`, async () => {
      const all = await differences({ machines, egressIPs }, ...cuts(80));
      assert.ok(all.every(({ downMs }) => downMs <= EQUAL_MS));
    });
  }
});

describe('a Sluice that is cut off with two egress nodes', () => {
  const machines = machinesOf('ea1', 'eb3', 'eb4');
  const egressIPs = [['10.0.0.100'], ['10.0.0.110'], ['10.0.0.120']];
  const sizes = { small: ['eb3'], default: ['eb3', 'eb4', 'ca7'] };

  for (const way of ['assist', 'pools', 'takeover'] as const)
    for (const [size, sluiceNodes] of Object.entries(sizes))
      it(`takes no address from a healthy node: ${way}, ${size} size`, async () => {
        const layout = { machines, isRouted: false, egressIPs, sluiceNodes, way };
        for (const to of [27.5, 28.5, 40]) {
          const cuts = ['eb3', 'eb4'].map((node) => during('uplink is down', node, 25, to));
          const all = await differences(layout, ...cuts);
          assert.deepEqual(
            all.map(({ groundlessMoves }) => groundlessMoves),
            [0, 0, 0],
          );
        }
      });
});

describe('a dead node in assist', () => {
  const zones = { machines: machinesOf('ea1', 'eb2') };
  const pause = during('link is down', 'ea1', 25, 28);

  for (const [platform, more] of Object.entries({
    'bare metal': {},
    cloud: { cloudCallMs: 3_000 },
  }))
    it(`loses its address sooner if the EgressIP works in another zone: ${platform}`, async () => {
      const layout = { ...zones, ...more, egressIPs: [['10.0.0.100', '10.10.0.100']] };
      // The manager's round has just passed, so even the wait on a cloud is shorter than its own.
      const [only] = await differences(layout, during('node dies', 'ea1', 25.5, 55));
      assert.ok(only !== undefined && only.downMs < -2_000, JSON.stringify(only));
    });

  it('keeps it if another EgressIP depends on the node', async () => {
    const egressIPs = [['10.0.0.100', '10.10.0.100'], ['10.0.0.110']];
    assertHarmless(await differences({ ...zones, egressIPs }, pause));
  });

  it('keeps it if the address in the other zone is of the other family', async () => {
    const layout = { ...zones, isDualStack: true, egressIPs: [['10.0.0.100', 'fd00:11::100']] };
    assertHarmless(await differences(layout, pause));
  });

  it('keeps it if both zones pause together', async () => {
    const layout = { ...zones, egressIPs: [['10.0.0.100', '10.10.0.100']] };
    assertHarmless(await differences(layout, pause, { ...pause, node: 'eb2' }));
  });

  it('keeps it with dual stack on two nodes', async () => {
    const layout = { isDualStack: true, egressIPs: [['10.0.0.100', 'fd00:1::101']] };
    assertHarmless(await differences(layout, pause));
  });

  it('keeps it with dual stack on two nodes if the others would only return to it', async () => {
    const egressIPs = [
      ['10.0.0.100', 'fd00:1::101'],
      ['10.0.0.110', '10.0.0.111'],
    ];
    assertHarmless(await differences({ isDualStack: true, egressIPs }, pause));
  });

  it('loses it with dual stack on two nodes if another EgressIP gains', async () => {
    const egressIPs = [['10.0.0.100', 'fd00:1::101'], ...usual.egressIPs.slice(1), ['10.0.0.120']];
    assertFaster(await differences({ isDualStack: true, egressIPs }, death));
  });

  it('loses it in a compact cluster', async () => {
    const sluiceNodes = ['eca1', 'ecb2', 'ecc3'];
    const layout = { machines: sluiceNodes.map(machineOf), isRouted: false, sluiceNodes };
    const egressIPs = [...usual.egressIPs, ['10.0.0.120']];
    const compact = { ...layout, egressIPs, managerNode: 'eca1' };
    assertFaster(await differences(compact, { ...death, node: 'ecc3' }));
  });
});
