/**
 * A law for each release of OVN-Kubernetes and each way: there is no all-clear while a node lists
 * and answers for the address of another, and a healthy cluster is green. More: SEEDS=20.
 */
import assert from 'node:assert/strict';
import { type Way, wayOf } from '../../../core/ways.ts';
import { seeded } from '../../../dev/every.ts';
import {
  RELEASE_NAMES,
  type ReleaseName,
  releaseOf,
} from '../../../dev/emulators/built-in/releases.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { World } from '../../worlds/world.ts';
import { askAll } from '../all-commands.ts';
import { logOf } from '../stage.ts';
import { Agent } from './agents.ts';

const SEEDS = seeds(2, 1);
const evidence = { record: '', platform: 'None', requiresPolicy: false };

class AgentsWorld extends World {
  readonly agents: readonly Agent[];
  readonly seen = new Set<string>();

  constructor(way: Way, release: ReleaseName) {
    super({ way, evidence });
    this.agents = ['a', 'b', 'c'].map((name) => new Agent(this, name, releaseOf(release)));
    for (const { name } of this.agents) this.node(name);
    this.builtIn.release = release;
    if (!way.writes.includes('statuses')) this.builtIn.start();
    this.start();
  }

  async pass(seconds: number): Promise<void> {
    for (let left = seconds; left > 0; left -= 2) {
      await this.advance(2_000);
      for (const agent of this.agents) agent.step();
    }
  }

  /** After a minute, it compares the answers with what the nodes really do. */
  async judge(when: string): Promise<void> {
    await this.pass(60);
    const { events } = this;
    const doubles = this.agents.flatMap((agent) =>
      [...agent.held]
        .map((address) => ({ agent, address, egressIP: `e${address.at(-1)}` }))
        .filter(({ egressIP }) => this.nodesOf(egressIP) !== agent.name),
    );
    const shown = doubles.find(({ agent, address }) => agent.listed.has(address));
    // Without an entry, nothing in the cluster shows it.
    if (shown === undefined && doubles.length > 0) return;
    const [egressIP, node] = [shown?.egressIP ?? 'e1', shown?.agent.name ?? 'a'];
    const asked = await askAll(logOf(events), events, this.nowMs, egressIP, node);
    const { status, json, why, whyNode, headline } = asked;
    const text = `${when}: ${headline.sentence}\n${status.text}`;
    const codes = [status.code, json.code, why.code, Number(!headline.isWell)];
    assert.deepEqual(codes, Array(4).fill(Number(shown !== undefined)), text);
    if (shown === undefined)
      assert.doesNotMatch(text, /still holds|not taken up|sluice drain|delete/);
    else assert.match(`${whyNode.code} ${whyNode.text}`, /^1 [^]*still holds/);
    const reasons = json.text.match(/StillHeld|StaleEntry|MissingEntry/g) ?? [];
    if (reasons.length > 0) assert.doesNotMatch(text, /on their nodes/);
    for (const reason of reasons) this.seen.add(reason);
  }
}

async function play(world: AgentsWorld, seed: number): Promise<void> {
  const draw = seeded(seed);
  const host = () => draw.one(world.agents.filter(({ held }) => held.size > 1));
  for (let number = 1; number <= 9; number++) {
    world.egressIP(`e${number}`, [`10.0.1.${number}`]);
    await world.pass(4);
  }
  await world.judge(`seed ${seed}, at rest`);
  const later = draw.one([['powerOff'], ['freeze', 'powerOff']] as const);
  for (const faults of [['freeze'], later] as const) {
    const agent = host();
    for (const fault of [...faults, 'resume'] as const) {
      agent[fault]();
      await world.judge(`seed ${seed}, ${fault} of ${agent.name}`);
      if (draw.next() > 0.3) continue;
      await world.stop();
      await world.startAnew();
      await world.judge(`seed ${seed}, a restart after ${fault} of ${agent.name}`);
    }
  }
}

const ways = [wayOf('assist'), wayOf('never'), wayOf('ask', 'shadow'), wayOf('confirmed')];

describe('the all-clear, judged by the nodes,', () => {
  for (const [row, way] of ways.entries())
    for (const [column, release] of RELEASE_NAMES.entries())
      it(`is right on ${release}, in ${way.isShadow ? 'shadow mode' : way.name}`, async () => {
        const { hasBridgeLists, losesEntries } = releaseOf(release);
        const expected = [
          ...(losesEntries ? ['MissingEntry', 'StaleEntry'] : []),
          ...(hasBridgeLists ? ['StillHeld'] : []),
        ];
        for (let round = 1; round <= SEEDS; round++) {
          const world = new AgentsWorld(way, release);
          await play(world, 100 * round + 10 * row + column);
          await world.end();
          assert.deepEqual([...world.seen].toSorted(), expected);
        }
      }).timeout(TIMEOUT_MS + 30_000 * SEEDS);
});

describe('an address that moves to a node', () => {
  let world: AgentsWorld;
  let next: Agent;
  afterEach(() => world.end());

  /** Both other nodes have a list, because each hosts an address. */
  async function move(isHung: boolean): Promise<void> {
    world = new AgentsWorld(wayOf('confirmed'), RELEASE_NAMES.at(-1)!);
    for (const number of [1, 2, 3]) world.egressIP(`e${number}`, [`10.0.1.${number}`]);
    await world.pass(60);
    const old = world.nodesOf('e1');
    const others = world.agents.filter(({ name }) => name !== old);
    if (isHung) for (const agent of others) agent.step = () => undefined;
    world.drain(old);
    await world.advance(100);
    next = others.find(({ name }) => name === world.nodesOf('e1'))!;
  }

  async function codes(): Promise<readonly number[]> {
    const { events, nowMs } = world;
    const asked = await askAll(logOf(events), events, nowMs, 'e1', next.name);
    const { status, json, why, whyNode, headline } = asked;
    return [status.code, json.code, why.code, whyNode.code, Number(!headline.isWell)];
  }

  it('is a problem while that node does not take it up', async () => {
    await move(true);
    await world.pass(60);
    assert.ok(!next.held.has('10.0.1.1'));
    assert.deepEqual(await codes(), [1, 1, 1, 1, 1]);
  });

  it('is no problem at any time of an ordinary move', async () => {
    await move(false);
    for (let seconds = 0; seconds < 60; seconds += 4) {
      assert.deepEqual(await codes(), [0, 0, 0, 0, 0]);
      await world.pass(4);
    }
    assert.ok(next.held.has('10.0.1.1'));
  });
});
