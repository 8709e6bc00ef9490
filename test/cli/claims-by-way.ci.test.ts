/** Claims during a pause and without the cluster manager, and what people are told. */
import assert from 'node:assert/strict';
import { Snapshot } from '../../analysis/snapshot.ts';
import { builtInProblems } from '../../analysis/built-in/built-in.ts';
import { claimViews } from '../../analysis/why/claims.ts';
import { status } from '../../cli/status/status.ts';
import { EGRESSIP_MARK } from '../../core/annotations.ts';
import { claimsIn, EGRESSIPS } from '../../core/kinds.ts';
import { type WayName, wayOf } from '../../core/ways.ts';
import { answer } from '../services/publisher/harness.ts';
import { addClaim, claimsWorld, readyOf } from '../worlds/claims.ts';
import { begin, keepStatus, MANAGER, managerObject, managersIn, wayWorld } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

describe('claims in each way', () => {
  let world: World;
  afterEach(() => world.end());

  async function claim(name: string) {
    addClaim(world, name);
    await world.advance(1_000);
  }

  function ready(namespace: string) {
    const condition = readyOf(world, namespace);
    return `${condition?.status}: ${condition?.message}`;
  }

  async function open(way: WayName) {
    world = wayWorld(wayOf(way), {}, claimsWorld);
    if (way !== 'ask') world.builtIn.start();
    await begin(world);
    await claim('old');
    // The built-in controller probes the nodes of a new selector in its next round.
    await world.advance(5_000);
    assert.match(ready('old'), /^True/);
  }

  async function showManager(isOn: boolean, readyReplicas = 1) {
    const path = `${managersIn('openshift-ovn-kubernetes')}/${MANAGER}`;
    world.answers.set(path, answer(200, managerObject(isOn, { readyReplicas })));
    await world.advance(11_000);
  }

  const snapshot = () => new Snapshot(settings, world.events);
  const problems = () => builtInProblems(snapshot(), world.nowMs);

  async function assertTold(namespace: string, cause: string) {
    assert.match(ready(namespace), new RegExp(`^False: .*${cause}`));
    const view = claimViews(snapshot()).find((one) => one.namespace === namespace);
    assert.match(view?.message ?? '', new RegExp(cause));
    const screen = screenAt(world.nowMs);
    const ask = { output: 'table', watch: false, headers: true, settings, place: 'here' } as const;
    await status(logOf(world.events), ask, screen);
    assert.match(screen.text().replaceAll(/\s+/g, ' '), new RegExp(`${namespace}/web.*${cause}`));
  }

  async function assertManagerSurvives() {
    await world.builtIn.restart();
    await world.advance(70_000);
    const marks = ['old', 'new'].map((one) => world.markOf(`claim.${one}.web`));
    assert.deepEqual([world.builtIn.exit, marks, problems()], ['', ['50000', '50001'], []]);
    assert.match(ready('new'), /^True/);
  }

  for (const way of ['ask', 'pools'] as const)
    it(`${way}: a pause stops each write of their EgressIPs, and says so`, async () => {
      const pause = async (is: boolean) => {
        if (way === 'pools') keepStatus(world, !is);
        await showManager(is || way === 'pools');
      };
      await open(way);
      for (const name of ['edited', 'deleted']) await claim(name);
      await pause(true);
      const { length } = world.writesTo(EGRESSIPS);
      const podSelector = { matchLabels: { app: 'web' } };
      world.patch(`${claimsIn('edited')}/web`, { spec: { podSelector } });
      world.delete(`${claimsIn('deleted')}/web`);
      await claim('new');
      await world.advance(10_000);
      const statuses = world.writesTo('/apis/sluice.dev/v1alpha1/namespaces').length;
      await begin(world);
      await world.advance(120_000);
      assert.deepEqual(world.writesTo(EGRESSIPS).slice(length), []);
      assert.ok(statuses > 0);
      assert.equal(world.writesTo('/apis/sluice.dev/v1alpha1/namespaces').length, statuses);
      for (const name of ['new', 'edited']) await assertTold(name, 'the publisher is paused');
      assert.match(ready('old'), /^True/);
      await pause(false);
      for (const name of ['new', 'edited']) assert.match(ready(name), /^True/);
      await world.advance(2_000);
      assert.equal(world.cluster.get(EGRESSIPS, 'claim.deleted.web'), undefined);
    });

  for (const way of ['assist', 'never', 'pools'] as const) {
    it(`${way}: one made just after the manager has stopped does not end it`, async () => {
      await open(way);
      await world.builtIn.stop();
      const { fault } = world.cluster;
      // In pools, too, the manager starts before a first status is written.
      world.cluster.fault = (request) =>
        request.method === 'PATCH' && request.path.startsWith(EGRESSIPS)
          ? answer(500)
          : fault?.(request);
      await claim('new');
      await world.advance(11_000);
      assert.ok(world.cluster.get(EGRESSIPS, 'claim.new.web'));
      assert.match(ready('new'), /^False/);
      world.builtIn.start();
      await world.advance(1_000);
      world.cluster.fault = fault;
      await assertManagerSurvives();
    });

    it(`${way}: while the manager is down, one waits`, async () => {
      await open(way);
      await world.builtIn.stop();
      await showManager(true, 0);
      await claim('new');
      assert.equal(world.cluster.get(EGRESSIPS, 'claim.new.web'), undefined);
      await assertTold('new', 'OVN-Kubernetes is down');
      assert.deepEqual(
        problems().map(({ reason }) => reason),
        ['ManagerDown'],
      );
      await showManager(true);
      await assertManagerSurvives();
    });

    it(`${way}: the remedy for a duplicate mark works`, async () => {
      await open(way);
      await claim('new');
      await world.builtIn.stop();
      const path = `${EGRESSIPS}/claim.new.web`;
      world.patch(path, { metadata: { annotations: { [EGRESSIP_MARK]: '50000' } } });
      await world.advance(1_000);
      assert.match(
        problems()[0]?.advice ?? '',
        /^delete the EgressIP claim.new.web, not its claim/,
      );
      world.delete(path);
      await world.advance(1_000);
      await assertManagerSurvives();
    });
  }
});
