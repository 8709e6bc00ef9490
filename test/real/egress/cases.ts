/** What happens to the node of an egress IP: `prepare` puts everything in order before each. */
import { setTimeout as sleep } from 'node:timers/promises';
import { assignable, nodes } from '../../../dev/cluster/objects.ts';
import { type NodeName, workers } from '../../../dev/labs/egress/addresses.ts';
import type { LabSystem, Outcome } from '../../../dev/labs/egress/lab-system.ts';

export interface Case {
  /** Completes `moves when …`, or `stays when …`. */
  readonly name: string;
  /** Whether the egress IP has to move. */
  readonly moves: boolean;
  readonly run: (sluice: LabSystem) => Promise<Outcome>;
}

const poolA = { pool: 'a' };
const poolB = { pool: 'b' };
const poolOf = { 'worker-1': 'a', 'worker-2': 'a', 'worker-3': 'b', 'worker-4': 'b' } as const;
const blue = { pod: 'blue', egressIP: '172.18.0.200' } as const;
const drain = 'sluice.dev/drain';
const restartMs = 8_000;

/**
 * Puts everything in order before a case: all nodes work, in two pools of two, and the pods blue
 * and green have an egress IP in one each.
 */
export async function prepare(sluice: LabSystem): Promise<void> {
  const { lab, system } = sluice;
  await lab.repair(...workers);
  for (const node of workers) {
    await system.setReady(node, true);
    const labels = { pool: poolOf[node], [assignable]: null };
    await system.api.patch(`${nodes}/${node}`, {
      metadata: { labels, annotations: { [drain]: null } },
    });
  }
  await sluice.untilReachable();
  await sluice.give({ ...blue, selector: poolA });
  await sluice.give({ pod: 'green', egressIP: '172.18.0.201', selector: poolB });
}

/** The node of a pod's egress IP loses the label that the EgressIP selects. */
const loseLabel = (sluice: LabSystem, pod: 'blue' | 'violet'): Promise<Outcome> =>
  sluice.moves(pod, (host) => sluice.system.label(host, { pool: null }));

export const cutCable = (sluice: LabSystem): Promise<Outcome> =>
  sluice.moves('blue', (host) => sluice.lab.cut(host));

export const cases: readonly Case[] = [
  { name: 'the node loses its label', moves: true, run: (sluice) => loseLabel(sluice, 'blue') },
  {
    name: 'the node is drained',
    moves: true,
    run: (sluice) =>
      sluice.moves('blue', (host) =>
        sluice.system.api.patch(`${nodes}/${host}`, {
          metadata: { annotations: { [drain]: 'true' } },
        }),
      ),
  },
  {
    name: 'the node is NotReady',
    moves: true,
    run: (sluice) => sluice.moves('blue', (host) => sluice.system.setReady(host, false)),
  },
  {
    name: 'the selector changes',
    moves: true,
    run: (sluice) => sluice.moves('blue', () => sluice.give({ ...blue, selector: poolB })),
  },
  { name: 'the cable of the node is cut', moves: true, run: cutCable },
  { name: 'two cables are cut at once', moves: true, run: cutTwo },
  {
    name: 'the agent of the node restarts for 8 s',
    moves: false,
    run: (sluice) =>
      sluice.watched('blue', async (host) => {
        await sluice.lab.stopAgent(host);
        await sleep(restartMs);
        await sluice.lab.startAgent(host);
      }),
  },
  {
    name: 'Open vSwitch restarts on the node',
    moves: false,
    run: (sluice) => sluice.watched('blue', (host) => sluice.lab.restartOpenVSwitch(host)),
  },
  {
    name: 'the node loses its label, with IPv6',
    moves: true,
    run: async (sluice) => {
      await sluice.give({ pod: 'violet', egressIP: 'fd00:18::200', selector: poolA });
      return loseLabel(sluice, 'violet');
    },
  },
  {
    name: 'the node loses its label, on a second host network',
    moves: true,
    run: async (sluice) => {
      await sluice.give({ ...blue, egressIP: '192.0.2.200', selector: poolA });
      return loseLabel(sluice, 'blue');
    },
  },
];

/** The second one is the node that the address would move to. */
async function cutTwo(sluice: LabSystem): Promise<Outcome> {
  const selector = { [assignable]: '' };
  for (const node of workers) await sluice.system.label(node, selector);
  await sluice.give({ ...blue, selector });
  const host = sluice.hostOf('blue');
  const isFree = (node: NodeName): boolean => ![host, sluice.hostOf('green')].includes(node);
  const next = workers.find(isFree) ?? host;
  return sluice.moves('blue', () => sluice.lab.cut(host, next));
}
