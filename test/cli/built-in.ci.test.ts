/** Marks beside the cluster manager, and what the commands say of it in each way. */
import assert from 'node:assert/strict';
import { markFindings } from '../../analysis/check.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { plan } from '../../cli/plan/plan.ts';
import { StatusReader } from '../../cli/status/report.ts';
import { status } from '../../cli/status/status.ts';
import { summaryText } from '../../cli/status/summary.ts';
import { noneAnswers } from '../../cli/shared/components.ts';
import { why } from '../../cli/why/why.ts';
import { EGRESS_NODE_SELECTOR, EGRESSIP_MARK } from '../../core/annotations.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import type { ReleaseName } from '../../dev/emulators/built-in/releases.ts';
import {
  begin,
  MANAGER,
  managerObject,
  managersIn,
  shadowDifferences,
  wayWorld,
} from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

describe('beside the cluster manager', () => {
  let world: World;
  afterEach(() => world.end());

  async function statusNow(output: 'table' | 'json' = 'table') {
    const screen = screenAt(world.nowMs);
    const ask = { output, watch: false, headers: true, settings, place: 'here' };
    return { code: await status(logOf(world.events), ask, screen), text: screen.text() };
  }

  const reasons = async (): Promise<readonly string[]> =>
    (JSON.parse((await statusNow('json')).text).builtInProblems ?? []).map(
      ({ reason }: { reason: string }) => reason,
    );

  const checked = (): string =>
    markFindings(new Snapshot(settings, world.events), world.nowMs)
      .map(({ state, detail }) => `${state}: ${detail}`)
      .join('\n');

  const annotate = (name: string, annotations: object): void =>
    world.patch(`${EGRESSIPS}/${name}`, { metadata: { annotations } });

  /** One node of a pool, without the label. */
  async function inPools(): Promise<void> {
    world = wayWorld(wayOf('pools'));
    world.node('a', { labels: { pool: 'dmz' } });
    world.node('b');
    world.egressIP('old', ['10.0.1.1']);
    world.builtIn.start();
    await begin(world);
    await world.advance(10_500);
  }

  function inPool(name: string, addresses: readonly string[]): void {
    world.egressIP(name, addresses);
    annotate(name, { [EGRESS_NODE_SELECTOR]: 'pool=dmz' });
  }

  describe('in pools', () => {
    beforeEach(inPools);

    it('says that a new EgressIP awaits its mark', async () => {
      await world.builtIn.stop();
      inPool('new', ['10.0.1.2']);
      await world.advance(2_000);
      const screen = screenAt(world.nowMs);
      const ask = { target: 'new', address: undefined, output: 'text', all: false } as const;
      await why(logOf(world.events), { ...ask, settings }, screen);
      for (const text of [(await statusNow()).text, screen.text()]) {
        assert.match(text, /awaits its mark/);
        assert.doesNotMatch(text, /is behind|hosts it/);
      }
    });

    it('shows a manager that is down, and the marks that are missing', async () => {
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      await world.builtIn.stop();
      inPool('new', ['10.0.1.2']);
      await world.advance(150_000);
      const { code, text } = await statusNow();
      assert.deepEqual([code, await reasons()], [1, ['ManagerDown', 'MissingMark']]);
      assert.match(text, /BUILT-IN +the cluster manager of OVN-Kubernetes is down\. To do: look/);
      assert.match(checked(), /^problem: no mark on new/);
      world.builtIn.start();
      await world.advance(11_000);
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      assert.match(checked(), /^ok/);
    });

    it('does not deny that a mark is missing while it is not late yet', async () => {
      assert.equal(checked(), 'ok: none is missing or used twice');
      await world.builtIn.stop();
      inPool('part', ['10.0.1.2', '10.0.1.3']);
      await world.advance(1_000);
      assert.equal(checked(), 'ok: none is used twice; no valid mark yet on part');
    });

    it('shows a duplicate mark, and which EgressIP to delete', async () => {
      world.egressIP('copy', ['10.0.1.2']);
      annotate('copy', { [EGRESSIP_MARK]: '50000' });
      await world.advance(1_000);
      const { code, text } = await statusNow();
      assert.deepEqual([code, await reasons()], [1, ['DuplicateMark']]);
      assert.match(text, /old, copy share the mark 50000[^]*delete copy/);
      assert.match(checked(), /^problem: old, copy share/);
    });

    it('warns that an invalid address prevents the mark, and places the valid one', async () => {
      inPool('typo', ['10.0.1.2', '10.0.1']);
      await world.advance(1_000);
      assert.deepEqual([world.nodesOf('typo'), await reasons()], ['a', ['InvalidAddress']]);
      assert.match(checked(), /^warning: no mark on typo/);
    });
  });

  it('shows an EgressIP without a mark at once while handing back', async () => {
    world = wayWorld(wayOf('confirmed', 'shadow'));
    world.cluster.set(managersIn('ovn-kubernetes'), MANAGER, managerObject(false));
    world.node('a');
    world.egressIP('old', ['10.0.1.2']);
    annotate('old', { [EGRESSIP_MARK]: '50000' });
    world.egressIP('new', ['10.0.1.1']);
    await begin(world);
    assert.match(checked(), /^problem: no mark on new/);
  });

  const ways: readonly (readonly [Way, string])[] = [
    [wayOf('ask'), 'built-in'],
    [wayOf('never'), 'built-in'],
    [wayOf('confirmed', 'shadow'), 'built-in'],
    [wayOf('pools', 'shadow'), 'built-in'],
    [wayOf('assist', 'shadow'), 'built-in'],
    [wayOf('assist'), 'assisted'],
    [wayOf('pools'), 'sluice'],
    [wayOf('confirmed'), 'sluice'],
  ];

  async function beside(way: Way, release: ReleaseName) {
    world = wayWorld(way);
    world.node('a');
    world.egressIP('web', ['10.0.1.1']);
    world.builtIn.release = release;
    world.builtIn.start();
    await begin(world);
    await world.advance(120_000);
  }

  for (const [way] of ways.slice(1, -1)) {
    const title = `${way.name}${way.isShadow ? ' in shadow mode' : ''}`;

    it(`${title}: a release without marks is healthy, and so is its upgrade`, async () => {
      await beside(way, '1.0');
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      assert.match(checked(), /^ok: no EgressIP has one/);
      assert.equal(shadowDifferences(world), 0);
      world.builtIn.release = '1.1';
      await world.builtIn.restart();
      await world.advance(70_000);
      assert.deepEqual([(await statusNow()).code, world.markOf('web')], [0, '50000']);
    });

    it(`${title}: a hand-over is no outage, unless nobody takes the Lease`, async () => {
      await beside(way, '1.5');
      await world.builtIn.resign();
      await world.advance(58_000);
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      await world.advance(30_000);
      assert.deepEqual([(await statusNow()).code, await reasons()], [1, ['ManagerDown']]);
    });
  }

  it('pools: without marks, a partial status neither waits nor is emptied', async () => {
    await beside(wayOf('pools'), '1.0');
    world.egressIP('part', ['10.0.1.2', '10.0.1.3']);
    await world.advance(1_000);
    assert.equal(world.nodesOf('part'), 'a');
    await world.builtIn.stop();
    await world.advance(200_000);
    assert.deepEqual([world.nodesOf('part'), await reasons()], ['a', ['ManagerDown']]);
    world.builtIn.release = '1.1';
    world.builtIn.start();
    await world.advance(70_000);
    assert.deepEqual([world.builtIn.exit, await reasons()], ['', []]);
  });

  for (const [way, failover] of ways)
    it(`says who fails over with ${way.name}${way.isShadow ? ' in shadow mode' : ''}`, async () => {
      world = wayWorld(way);
      const isOn = way.name !== 'confirmed' || way.isShadow;
      world.cluster.set(managersIn('ovn-kubernetes'), MANAGER, managerObject(isOn));
      for (const node of ['a', 'b']) world.node(node);
      world.egressIP('web', ['10.0.1.1']);
      if (isOn) world.builtIn.start();
      await begin(world);
      const nowMs = world.nowMs;
      const reader = new StatusReader(new Snapshot(settings, world.events), {});
      const report = reader.report(noneAnswers(nowMs), nowMs);
      const text = summaryText(report, 'here', nowMs, { colours: false, columns: 200 });
      assert.equal(report.failover, failover);
      assert.equal(/no address can move/.test(text), failover === 'sluice', text);
      assert.equal(/Sluice takes the label/.test(text), failover === 'assisted', text);

      const pod = { name: 'p', component: 'publisher', node: 'a', ready: true };
      const pods = [{ ...pod, hostsAddresses: true }];
      const event = { kind: 'InstallationObserved', pods } as const;
      const about = { sequence: 1_000, atMs: nowMs, causes: [], summary: '' };
      const log = logOf([...world.events, { stream: 'watcher', event, ...about }]);
      const screen = screenAt(nowMs);
      const changes = { lose: ['node/a'], delete: [], label: [], unlabel: [], files: [] };
      await plan(log, { ...changes, output: 'table', settings }, screen);
      const then = failover === 'sluice' ? 'No address moves until' : 'OVN-Kubernetes fails over';
      assert.match(screen.text(), new RegExp(`would also stop Sluice.* ${then}`));
    });
});
