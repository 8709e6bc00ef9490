/** Claims during a pause and without the cluster manager, and what people are told. */
import assert from 'node:assert/strict';
import { Snapshot } from '../../analysis/snapshot.ts';
import { builtInProblems } from '../../analysis/why/built-in.ts';
import { claimViews } from '../../analysis/why/claims.ts';
import { status } from '../../cli/status/status.ts';
import { EGRESSIP_MARK } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, RANGES } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import { type WayName, wayOf } from '../../core/ways.ts';
import { claimObject, rangeObject } from '../../dev/cluster/claim-objects.ts';
import { answer, MANAGER, managerObject, managersIn, WayScene } from '../services/way-scene.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

describe('claims in each way', function () {
  this.timeout(60_000);
  let scene: WayScene;
  afterEach(() => scene.end());

  function create(path: string, body: object) {
    const request = { method: 'POST', path, contentType: 'application/json', body } as const;
    assert.equal(scene.cluster.action(request).message, '');
  }

  async function claim(name: string) {
    create(NAMESPACES, { metadata: { name, labels: { 'kubernetes.io/metadata.name': name } } });
    create(claimsIn(name), claimObject(name, 'web', { range: 'dmz' }));
    await scene.advance(1_000);
  }

  function ready(namespace: string) {
    const all = conditionsOf(property(scene.cluster.get(CLAIMS, `${namespace}/web`), 'status'));
    const condition = all.find(({ type }) => type === 'Ready');
    return `${condition?.status}: ${condition?.message}`;
  }

  async function open(way: WayName) {
    scene = new WayScene(wayOf(way), {}, true);
    for (const name of ['a', 'b']) scene.node(name);
    create(RANGES, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
    if (way !== 'ask') scene.builtIn.start();
    await scene.begin();
    await claim('old');
    assert.match(ready('old'), /^True/);
  }

  async function showManager(isOn: boolean, readyReplicas = 1) {
    const path = `${managersIn('openshift-ovn-kubernetes')}/${MANAGER}`;
    scene.answers.set(path, answer(200, managerObject(isOn, { readyReplicas })));
    await scene.advance(11_000);
  }

  const snapshot = () => new Snapshot(settings, scene.events);
  const problems = () => builtInProblems(snapshot(), scene.clock.nowMs());

  async function assertTold(namespace: string, cause: string) {
    assert.match(ready(namespace), new RegExp(`^False: .*${cause}`));
    const view = claimViews(snapshot()).find((one) => one.namespace === namespace);
    assert.match(view?.message ?? '', new RegExp(cause));
    const screen = screenAt(scene.clock.nowMs());
    const ask = { output: 'table', watch: false, headers: true, settings, place: 'here' } as const;
    await status(logOf(scene.events), ask, screen);
    assert.match(screen.text().replaceAll(/\s+/g, ' '), new RegExp(`${namespace}/web.*${cause}`));
  }

  async function assertManagerSurvives() {
    await scene.builtIn.restart();
    await scene.advance(70_000);
    const marks = ['old', 'new'].map((one) => scene.markOf(`claim.${one}.web`));
    assert.deepEqual([scene.builtIn.exit, marks, problems()], ['', ['50000', '50001'], []]);
    assert.match(ready('new'), /^True/);
  }

  for (const way of ['ask', 'pools'] as const)
    it(`${way}: a pause stops each write of their EgressIPs, and says so`, async () => {
      const pause = async (is: boolean) => {
        if (way === 'pools') scene.keepsStatus(!is);
        await showManager(is || way === 'pools');
      };
      await open(way);
      for (const name of ['edited', 'deleted']) await claim(name);
      await pause(true);
      const { length } = scene.writesTo(EGRESSIPS);
      const podSelector = { matchLabels: { app: 'web' } };
      scene.patch(`${claimsIn('edited')}/web`, { spec: { podSelector } });
      scene.delete(`${claimsIn('deleted')}/web`);
      await claim('new');
      await scene.advance(10_000);
      const statuses = scene.writesTo('/apis/sluice.dev/v1alpha1/namespaces').length;
      await scene.begin();
      await scene.advance(120_000);
      assert.deepEqual(scene.writesTo(EGRESSIPS).slice(length), []);
      assert.ok(statuses > 0);
      assert.equal(scene.writesTo('/apis/sluice.dev/v1alpha1/namespaces').length, statuses);
      for (const name of ['new', 'edited']) await assertTold(name, 'the publisher is paused');
      assert.match(ready('old'), /^True/);
      await pause(false);
      for (const name of ['new', 'edited']) assert.match(ready(name), /^True/);
      assert.equal(scene.cluster.get(EGRESSIPS, 'claim.deleted.web'), undefined);
    });

  for (const way of ['assist', 'never', 'pools'] as const) {
    it(`${way}: one made just after the manager has stopped does not end it`, async () => {
      await open(way);
      await scene.builtIn.stop();
      const { fault } = scene.cluster;
      // In pools, too, the manager starts before a first status is written.
      scene.cluster.fault = (request) =>
        request.method === 'PATCH' && request.path.startsWith(EGRESSIPS)
          ? answer(500)
          : fault?.(request);
      await claim('new');
      await scene.advance(11_000);
      assert.ok(scene.cluster.get(EGRESSIPS, 'claim.new.web'));
      assert.match(ready('new'), /^False/);
      scene.builtIn.start();
      await scene.advance(1_000);
      scene.cluster.fault = fault;
      await assertManagerSurvives();
    });

    it(`${way}: while the manager is down, one waits unless Sluice assigns`, async () => {
      await open(way);
      await scene.builtIn.stop();
      await showManager(true, 0);
      await claim('new');
      if (way === 'pools') assert.match(ready('new'), /^True/);
      else {
        assert.equal(scene.cluster.get(EGRESSIPS, 'claim.new.web'), undefined);
        await assertTold('new', 'OVN-Kubernetes is down');
      }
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
      await scene.builtIn.stop();
      const path = `${EGRESSIPS}/claim.new.web`;
      scene.patch(path, { metadata: { annotations: { [EGRESSIP_MARK]: '50000' } } });
      await scene.advance(1_000);
      assert.match(
        problems()[0]?.advice ?? '',
        /^delete the EgressIP claim.new.web, not its claim/,
      );
      scene.delete(path);
      await scene.advance(1_000);
      await assertManagerSurvives();
    });
  }
});
