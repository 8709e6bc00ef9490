/** The faults with which assist did harm on the network of the real OVN-Kubernetes. */
import assert from 'node:assert/strict';
import type { Fault, TwinFault } from './faults.ts';
import { judgeTwins } from './judge.ts';
import type { Layout } from './layout.ts';
import { CONTROL_PLANE, machinesOf, twinPlan } from './scenario.ts';
import { playTwins } from './twins.ts';

type Setup = Omit<Layout, 'machines'> & { readonly egressNodes: readonly string[] };

const usual: Setup = {
  egressNodes: ['n1', 'n2', 'n3'],
  sluiceNodes: ['n7'],
  managerNode: 'n9',
  egressIPs: [['10.0.0.101'], ['10.0.0.102', '10.0.0.103']],
};

const at = (seconds: number, kind: TwinFault, node: string): Fault => ({
  kind,
  node,
  fromMs: seconds * 1_000,
  toMs: Infinity,
});

async function assertHarmless(differences: Partial<Setup>, ...faults: Fault[]): Promise<void> {
  const { egressNodes, ...rest } = { ...usual, ...differences };
  const layout = { ...rest, machines: machinesOf(egressNodes) };
  const plan = { ...twinPlan(1, layout), chaosMs: 90_000 };
  const { failure } = await playTwins({ plan, layout, faults }, judgeTwins);
  assert.equal(failure?.sentence, undefined);
}

describe('assist is no worse than no Sluice', () => {
  for (const egressNodes of [['n1', 'n2'], usual.egressNodes])
    it(`when the small size loses its tunnels on one of ${egressNodes.length} egress nodes`, () =>
      assertHarmless(
        { egressNodes, sluiceNodes: ['n2'] },
        at(20, 'all tunnels of a node break', 'n2'),
      ));

  it('when firewalls hide two nodes from Sluice, and the third one dies', () =>
    assertHarmless(
      { sluiceNodes: CONTROL_PLANE },
      at(20, 'firewall hides a node from Sluice', 'n1'),
      at(20, 'firewall hides a node from Sluice', 'n3'),
      at(40, 'node dies', 'n2'),
    ));

  it('when the tunnel from Sluice to one node breaks, and the other node dies', () =>
    assertHarmless(
      { egressNodes: ['n1', 'n2'] },
      { ...at(20, 'one tunnel breaks', 'n1'), peer: 'n7' },
      at(40, 'node dies', 'n2'),
    ));

  it('when Sluice and the manager each see only the node that the other one does not', () =>
    assertHarmless(
      { egressNodes: ['n1', 'n2'] },
      at(20, 'firewall hides a node from the manager', 'n2'),
      at(40, 'firewall hides a node from Sluice', 'n1'),
    ));

  for (const pauseMs of [3_000, 4_900])
    it(`when a node on a cloud pauses for ${pauseMs} ms`, () =>
      assertHarmless(
        { cloudCallMs: 10_000 },
        { ...at(22, 'node loses its network but stays Ready', 'n1'), toMs: 22_000 + pauseMs },
      ));

  it('when one of five nodes is hidden, and the small size is cut off on another', async () => {
    const egressNodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const layout = { ...usual, sluiceNodes: ['n1'], machines: machinesOf(egressNodes) };
    const faults = [
      at(20, 'firewall hides a node from Sluice', 'n5'),
      at(40, 'node loses its network but stays Ready', 'n1'),
    ];
    const plan = { ...twinPlan(1, layout), chaosMs: 60_000 };
    let unlabelled: readonly string[] = [];
    const { failure } = await playTwins({ plan, layout, faults }, (twins) => {
      unlabelled = twins.assisted.removals.map(({ node }) => node);
      judgeTwins(twins);
    });
    assert.deepEqual([failure?.sentence, unlabelled], [undefined, ['n5']]);
  });

  it('when the small size is cut off on one of two egress nodes of a cloud', () =>
    assertHarmless(
      { egressNodes: ['n1', 'n2'], sluiceNodes: ['n1'], cloudCallMs: 3_000 },
      at(27, 'node loses its network but stays Ready', 'n1'),
    ));
});
