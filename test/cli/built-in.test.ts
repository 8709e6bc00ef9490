/** Marks beside the cluster manager, and what the commands say of it in each way. */
import assert from 'node:assert/strict';
import { markFindings } from '../../analysis/check.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { plan } from '../../cli/plan/plan.ts';
import { StatusReader } from '../../cli/status/report.ts';
import { status } from '../../cli/status/status.ts';
import { summaryText } from '../../cli/status/summary.ts';
import { noneAnswers } from '../../cli/shared/components.ts';
import { EGRESS_NODE_SELECTOR, EGRESSIP_MARK } from '../../core/annotations.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import type { ReleaseName } from '../../dev/emulators/built-in/releases.ts';
import { MANAGER, managerObject, managersIn, WayScene } from '../services/way-scene.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

describe('beside the cluster manager', function () {
  this.timeout(60_000);
  let scene: WayScene;
  afterEach(() => scene.end());

  async function statusNow(output: 'table' | 'json' = 'table') {
    const screen = screenAt(scene.clock.nowMs());
    const ask = { output, watch: false, headers: true, settings, place: 'here' };
    return { code: await status(logOf(scene.events), ask, screen), text: screen.text() };
  }

  const reasons = async (): Promise<readonly string[]> =>
    (JSON.parse((await statusNow('json')).text).builtInProblems ?? []).map(
      ({ reason }: { reason: string }) => reason,
    );

  const checked = (): string =>
    markFindings(new Snapshot(settings, scene.events), scene.clock.nowMs())
      .map(({ state, detail }) => `${state}: ${detail}`)
      .join('\n');

  const annotate = (name: string, annotations: object): void =>
    scene.patch(`${EGRESSIPS}/${name}`, { metadata: { annotations } });

  /** One node of a pool, without the label: the mark follows the first status. */
  async function inPools(): Promise<void> {
    scene = new WayScene(wayOf('pools'));
    scene.node('a', { labels: { pool: 'dmz' } });
    scene.node('b');
    scene.egressIP('old', ['10.0.1.1']);
    scene.builtIn.start();
    await scene.begin();
    await scene.advance(10_500);
  }

  function inPool(name: string, addresses: readonly string[]): void {
    scene.egressIP(name, addresses);
    annotate(name, { [EGRESS_NODE_SELECTOR]: 'pool=dmz' });
  }

  describe('in pools', () => {
    beforeEach(inPools);

    for (const downMs of [5_000, 60_000, 300_000])
      it(`causes no duplicate mark while the manager is down for ${downMs} ms`, async () => {
        scene.label('b', false);
        await scene.builtIn.stop();
        inPool('new', ['10.0.1.2', '10.0.1.3']);
        await scene.advance(downMs);
        assert.equal(scene.nodesOf('new'), '');
        scene.builtIn.start();
        await scene.advance(70_000);
        assert.deepEqual([scene.builtIn.exit, scene.nodesOf('new')], ['', 'a']);
        assert.deepEqual([scene.markOf('old'), scene.markOf('new')], ['50000', '50001']);
      });

    it('does not take the two writes of a hand-over for renewals', async () => {
      scene.label('b', false);
      inPool('new', ['10.0.1.2', '10.0.1.3']);
      await scene.advance(20_000);
      await scene.builtIn.resign();
      await scene.advance(30_000);
      assert.equal(scene.nodesOf('new'), '');
      scene.builtIn.start();
      await scene.advance(70_000);
      assert.deepEqual([scene.builtIn.exit, scene.markOf('new')], ['', '50001']);
    });

    it('does not wait for a mark that only a status brings', async () => {
      scene.label('b', false);
      inPool('whole', ['10.0.1.4']);
      inPool('part', ['10.0.1.2', '10.0.1.3']);
      await scene.advance(1_000);
      assert.deepEqual([scene.nodesOf('whole'), scene.nodesOf('part')], ['a', '']);
      await scene.advance(60_000);
      assert.deepEqual([scene.nodesOf('part'), scene.markOf('part')], ['a', '50002']);
    });

    it('empties a status without a mark that loses a node while the manager is down', async () => {
      await scene.builtIn.stop();
      scene.node('c', { labels: { pool: 'dmz' } });
      inPool('new', ['10.0.1.2', '10.0.1.3']);
      await scene.advance(11_000);
      assert.equal(scene.nodesOf('new'), 'a c');
      scene.prober.setReachable('c', false);
      await scene.advance(15_000);
      assert.equal(scene.nodesOf('new'), '');
    });

    it('shows a manager that is down, and the marks that are missing', async () => {
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      await scene.builtIn.stop();
      inPool('new', ['10.0.1.2']);
      await scene.advance(150_000);
      const { code, text } = await statusNow();
      assert.deepEqual([code, await reasons()], [1, ['ManagerDown', 'MissingMark']]);
      assert.match(text, /BUILT-IN +the cluster manager of OVN-Kubernetes is down\. To do: look/);
      assert.match(checked(), /^problem: no mark on new/);
      scene.builtIn.start();
      await scene.advance(11_000);
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      assert.match(checked(), /^ok/);
    });

    it('does not deny that a mark is missing while it is not late yet', async () => {
      assert.equal(checked(), 'ok: none is missing or used twice');
      scene.label('b', false);
      inPool('part', ['10.0.1.2', '10.0.1.3']);
      await scene.advance(1_000);
      assert.equal(checked(), 'ok: none is used twice; no valid mark yet on part');
    });

    it('shows a duplicate mark, and which EgressIP to delete', async () => {
      scene.egressIP('copy', ['10.0.1.2']);
      annotate('copy', { [EGRESSIP_MARK]: '50000' });
      await scene.advance(1_000);
      const { code, text } = await statusNow();
      assert.deepEqual([code, await reasons()], [1, ['DuplicateMark']]);
      assert.match(text, /old, copy share the mark 50000[^]*delete copy/);
      assert.match(checked(), /^problem: old, copy share/);
    });

    it('warns that an invalid address prevents the mark, and places the valid one', async () => {
      inPool('typo', ['10.0.1.2', '10.0.1']);
      await scene.advance(1_000);
      assert.deepEqual([scene.nodesOf('typo'), await reasons()], ['a', ['InvalidAddress']]);
      assert.match(checked(), /^warning: no mark on typo/);
    });
  });

  it('shows an EgressIP without a mark at once while handing back', async () => {
    scene = new WayScene(wayOf('confirmed', 'shadow'));
    scene.cluster.set(managersIn('ovn-kubernetes'), MANAGER, managerObject(false));
    scene.node('a');
    scene.egressIP('old', ['10.0.1.2']);
    annotate('old', { [EGRESSIP_MARK]: '50000' });
    scene.egressIP('new', ['10.0.1.1']);
    await scene.begin();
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
    scene = new WayScene(way);
    scene.node('a');
    scene.egressIP('web', ['10.0.1.1']);
    scene.builtIn.release = release;
    scene.builtIn.start();
    await scene.begin();
    await scene.advance(120_000);
  }

  for (const [way] of ways.slice(1, -1)) {
    const title = `${way.name}${way.isShadow ? ' in shadow mode' : ''}`;

    it(`${title}: a release without marks is healthy, and so is its upgrade`, async () => {
      await beside(way, '1.0');
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      assert.match(checked(), /^ok: no EgressIP has one/);
      assert.equal(scene.shadowDifferences, 0);
      scene.builtIn.release = '1.1';
      await scene.builtIn.restart();
      await scene.advance(70_000);
      assert.deepEqual([(await statusNow()).code, scene.markOf('web')], [0, '50000']);
    });

    it(`${title}: a hand-over is no outage, unless nobody takes the Lease`, async () => {
      await beside(way, 'newest');
      await scene.builtIn.resign();
      await scene.advance(58_000);
      assert.deepEqual([(await statusNow()).code, await reasons()], [0, []]);
      await scene.advance(30_000);
      assert.deepEqual([(await statusNow()).code, await reasons()], [1, ['ManagerDown']]);
    });
  }

  it('pools: without marks, a partial status neither waits nor is emptied', async () => {
    await beside(wayOf('pools'), '1.0');
    scene.egressIP('part', ['10.0.1.2', '10.0.1.3']);
    await scene.advance(1_000);
    assert.equal(scene.nodesOf('part'), 'a');
    await scene.builtIn.stop();
    await scene.advance(200_000);
    assert.deepEqual([scene.nodesOf('part'), await reasons()], ['a', ['ManagerDown']]);
    scene.builtIn.release = '1.1';
    scene.builtIn.start();
    await scene.advance(70_000);
    assert.deepEqual([scene.builtIn.exit, await reasons()], ['', []]);
  });

  for (const [way, failover] of ways)
    it(`says who fails over with ${way.name}${way.isShadow ? ' in shadow mode' : ''}`, async () => {
      scene = new WayScene(way);
      const isOn = way.name !== 'confirmed' || way.isShadow;
      scene.cluster.set(managersIn('ovn-kubernetes'), MANAGER, managerObject(isOn));
      for (const node of ['a', 'b']) scene.node(node);
      scene.egressIP('web', ['10.0.1.1']);
      if (isOn) scene.builtIn.start();
      await scene.begin();
      const nowMs = scene.clock.nowMs();
      const reader = new StatusReader(new Snapshot(settings, scene.events), {});
      const report = reader.report(noneAnswers(nowMs), nowMs);
      const text = summaryText(report, 'here', nowMs, { colours: false, columns: 200 });
      assert.equal(report.failover, failover);
      assert.equal(/no address can move/.test(text), failover === 'sluice', text);
      assert.equal(/Sluice takes the label/.test(text), failover === 'assisted', text);

      const pod = { name: 'p', component: 'publisher', node: 'a', ready: true };
      const pods = [{ ...pod, hostsAddresses: true }];
      const event = { kind: 'InstallationObserved', pods } as const;
      const about = { sequence: 1_000, atMs: nowMs, causes: [], summary: '' };
      const log = logOf([...scene.events, { stream: 'watcher', event, ...about }]);
      const screen = screenAt(nowMs);
      const changes = { lose: ['node/a'], delete: [], label: [], unlabel: [], files: [] };
      await plan(log, { ...changes, output: 'table', settings }, screen);
      const then = failover === 'sluice' ? 'No address moves until' : 'OVN-Kubernetes fails over';
      assert.match(screen.text(), new RegExp(`would also stop Sluice.* ${then}`));
    });
});
