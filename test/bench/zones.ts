/** Assist: the CPU of the assigner while one node of each pool dies or is drained. */
import { AVOID } from '../../core/annotations.ts';
import { AVOID_LINE } from '../../core/avoid.ts';
import type { Fact, Node } from '../../core/events/fact.ts';
import { apply } from '../../services/assigner/apply.ts';
import { decide } from '../../services/assigner/decide.ts';
import { State } from '../../services/assigner/state/state.ts';
import { egressIP, probe } from '../facts.ts';
import { nodeAt, nodeName, sees, ZONES } from './cluster.ts';
import { range } from './measure.ts';
import type { Row } from './row.ts';

const USUAL_POOLS: number = 10;
const EGRESSIPS_PER_POOL: number = 20;
const NODES_PER_POOL: number = 10;
const ROUNDS: number = 5;

type Loss = 'dead' | 'drained';

/** All nodes are in the first network, and only the first three for each pool belong to one. */
function nodeOf(index: number, pools: number): Node {
  const labels = index < ZONES * pools ? { pool: `p${Math.floor(index / ZONES)}` } : {};
  return { ...nodeAt(4 * index), name: nodeName(index), uid: `uid-${nodeName(index)}`, labels };
}

function egressIPOn(index: number, pool: number, zone: number): Fact {
  const address = `10.8.${index >> 8}.${index & 255}`;
  const matchExpressions = [{ ...AVOID_LINE, values: [] }];
  const nodeSelector = { matchLabels: { pool: `p${pool}` }, matchExpressions };
  const items = [{ egressIP: address, node: nodeName(ZONES * pool + zone) }];
  return egressIP(`e${index}`, [address], { nodeSelector, items });
}

class Assigner {
  readonly state: State = new State({ excluded: undefined });
  nowMs: number = 1_000_000;
  #sequence: number = 0;

  /** The facts come together, and then it decides all that follows from them. */
  feed(afterMs: number, facts: readonly Fact[]): void {
    this.nowMs += afterMs;
    this.state.advanceTime(this.nowMs);
    for (const event of facts) {
      const stored = { sequence: ++this.#sequence, atMs: this.nowMs, causes: [], summary: '' };
      apply(this.state, { ...stored, stream: 'watcher', event });
    }
    while (decide(this.state).more);
  }
}

/** The nodes change together. The statuses follow one by one, as the manager writes them. */
function timeOf(loss: Loss, pools: number): number {
  const assigner = new Assigner();
  const nodes = range(NODES_PER_POOL * pools).map((index) => nodeOf(index, pools));
  const all = range(EGRESSIPS_PER_POOL * pools);
  const zoneOf = (index: number): number => Math.floor(index / pools) % ZONES;
  const observed = (index: number, zone: number): Fact => egressIPOn(index, index % pools, zone);
  assigner.feed(0, [
    {
      kind: 'PlatformObserved',
      platform: 'None',
      infrastructureName: '',
      beside: 'assist',
      selectors: 'obeyed',
    },
    ...nodes.map(sees),
    ...nodes.slice(0, ZONES * pools).map(({ name }) => probe(name, true)),
    ...all.map((index) => observed(index, zoneOf(index))),
    { kind: 'Synced', kinds: ['nodes', 'egressips'], probing: 'grpc' },
  ]);
  const zone = range(pools)
    .flatMap((pool) => nodes[ZONES * pool] ?? [])
    .map((node): Node => (loss === 'drained' ? { ...node, drainReason: 'cordon' } : node));
  const before = process.threadCpuUsage();
  assigner.feed(
    60_000,
    loss === 'dead' ? zone.map(({ name }) => probe(name, false)) : zone.map(sees),
  );
  const isDecided = zone.every(({ name }) => assigner.state.node(name).label.next?.avoids);
  assigner.feed(
    20,
    zone.map((node) => sees({ ...node, labels: { ...node.labels, [AVOID]: 'true' } })),
  );
  for (const index of all) if (zoneOf(index) === 0) assigner.feed(20, [observed(index, 1)]);
  const { user, system } = process.threadCpuUsage(before);
  return isDecided ? (user + system) / 1000 : NaN;
}

export async function benchZones(): Promise<readonly Row[]> {
  return (['dead', 'drained'] as const).flatMap((loss): readonly Row[] => {
    const best = (pools: number): number =>
      Math.min(...range(ROUNDS).map(() => timeOf(loss, pools)));
    const large = best(10 * USUAL_POOLS);
    const usual = best(USUAL_POOLS);
    return [
      { name: `a ${loss} zone, 10 pools`, value: usual, unit: 'ms' },
      { name: `a ${loss} zone, 100 pools`, value: large, unit: 'ms', limit: 200 },
      { name: `a ${loss} zone, growth`, value: large / usual, unit: 'times', limit: 30 },
    ];
  });
}
