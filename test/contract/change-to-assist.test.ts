/** Follows the page from pools to assist and back, with its own commands and its own selectors. */
import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { claimObject, claimsIn, rangeObject, ranges } from '../../dev/cluster/claim-objects.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { helms } from '../../dev/controlplane/helm.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { BUILT_IN_NAMESPACE } from '../../dev/emulators/built-in/requests.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { runHook, runJob, shell } from '../chart/runbook.ts';
import { documented, documentedBlock } from '../e2e/documented.ts';
import { steps } from '../hooks.ts';
import { type Apply, appliersOn } from '../servers/cluster/appliers.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { assertNoMove, patientProbes } from '../servers/cluster/beside-steps.ts';

const PAGE = 'docs/install/change-to-assist.md';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/sluice/deployments';
const PODS = '/api/v1/namespaces/sluice/pods';
const [bank, solo] = [{ 'egress-pool': 'bank' }, { 'egress-pool': 'solo' }];

describe(`the change from pools to assist, with ${whichManager}`, function () {
  if (!tested.obeysSelectors) return;
  steps();
  let site: Site;
  let tools: Apply[];

  /** Each tool owns an EgressIP in each pool. `fields` says where their selectors are. */
  async function applyAll(fields: (pool: string) => { metadata?: object; spec?: object }) {
    for (const [at, apply] of tools.entries()) {
      const objects = ['bank', 'solo'].map((pool, subnet) => {
        const name = `${pool}-${at}`;
        const { spec, ...object } = egressIPObject(name, [`10.0.${subnet + 1}.${at + 1}`]);
        const own = fields(pool);
        const metadata = { name, ...own.metadata };
        return { ...object, metadata, spec: { ...(spec as object), ...own.spec } };
      });
      await apply(objects, `tenant-${at}`);
    }
  }

  const annotated = (pool: string) => ({
    metadata: { annotations: { [EGRESS_NODE_SELECTOR]: `egress-pool=${pool}` } },
  });
  const selected = (pool: string) => ({
    spec: parse(documentedBlock(PAGE, `egress-pool: ${pool}`)),
  });

  /** No controller makes pods here. */
  async function createPod(component: string) {
    const { template } = (await site.api.get(`${DEPLOYMENTS}/sluice-${component}`)).spec;
    const metadata = { ...template.metadata, name: component, namespace: 'sluice' };
    await site.api.apply({ apiVersion: 'v1', kind: 'Pod', ...template, metadata });
  }

  async function untilCheckSays(text: RegExp) {
    let said = '';
    await eventually(`check says ${text}`, { everyMs: 500, detail: () => said }, async () => {
      said = (await site.sluice('check --no-events')).out.replaceAll(/\s+/g, ' ');
      return text.test(said);
    });
  }

  const run = (commands: string) => shell(site.chart, `cd '${repository}'\n${commands}`);
  const upgradeTo = (way: string) => run(documented(PAGE, `--set way=${way}`));
  const publisher = () => site.chart.components.get('publisher')?.child ?? assert.fail();

  async function stopPublisher() {
    assert.equal((await run(documented(PAGE, '--replicas=0'))).status, 0);
    await publisher().stop();
    await site.api.delete(`${PODS}/publisher?gracePeriodSeconds=0`);
  }

  /** This does the work of the Deployment controller. */
  async function restartManager() {
    const rollout = (verb: string) =>
      run(documented(PAGE, `rollout ${verb}`).replace('ovn-kubernetes', BUILT_IN_NAMESPACE));
    assert.equal((await rollout('restart')).status, 0);
    await site.manager.restart();
    const path = `/apis/apps/v1/namespaces/${BUILT_IN_NAMESPACE}/deployments/ovnkube-control-plane`;
    const { generation } = (await site.api.get(path)).metadata;
    await site.api.patch(`${path}/status`, { status: { observedGeneration: generation } });
    assert.equal((await rollout('status')).status, 0);
  }

  async function replacePods() {
    await site.chart.stopComponents();
    await site.chart.startComponents(site.programs);
    await site.chart.ready();
  }

  async function changeCrd(release: '1.4' | '1.5') {
    site.operator.crd = release;
    await site.operator.upgrade();
    await site.manager.restart();
  }

  before(async () => {
    const way = { 'config.SLUICE_TAKE_OVER': 'ask', way: 'pools' };
    site = await Site.open({
      way: 'pools',
      crd: '1.4',
      nodes: { b1: bank, b2: bank, b3: bank, s1: solo, e1: assignable, e2: assignable },
      builtInProbes: false,
      values: { ...patientProbes, ...way, 'claims.enabled': true },
    });
    await site.install();
    for (const component of ['watcher', 'publisher']) await createPod(component);
    const { withKubectl, withHelm } = appliersOn(() => site.plane);
    tools = [withKubectl(), ...(await helms()).map(({ name }) => withHelm(name))];
    await applyAll(annotated);
    await site.request('plain', ['10.0.3.1']);
    const pool = { egressNodeSelector: { matchLabels: bank } };
    await site.post(ranges, rangeObject('dmz', ['10.0.1.16/28'], pool));
    const podSelector = { matchLabels: { egress: 'claimed' } };
    await site.post(
      claimsIn('default'),
      claimObject('default', 'web', { range: 'dmz', podSelector }),
    );
    await site.until('the claim is served', () => site.egressIPs.objects.has('claim.default.web'));
    await site.untilPlaced();
  });
  after(() => site?.stop());

  it('1: upgrades the platform, and gives the claim its selector', async () => {
    await untilCheckSays(/step 1 of/);
    await assertNoMove(site, async () => {
      await changeCrd('1.5');
      await eventually('the claim has the field', async () => {
        const { spec } = await site.api.get(`${egressIPs}/claim.default.web`);
        return spec.egressNodeSelector?.matchLabels !== undefined;
      });
    });
    await untilCheckSays(/the pool of bank-0.* is only in an annotation.*step 2 of/);
  });

  it('refuses the upgrade without step 2', async () => {
    await assertNoMove(site, async () => {
      await stopPublisher();
      await restartManager();
      const helm = upgradeTo('assist');
      const { err } = await runJob(site.chart, site.programs, 'hand-back-first');
      assert.match(err, /would not accept the present nodes of bank-0/);
      assert.equal((await helm).status, 1);
      await untilCheckSays(/scale the publisher up again, and move it .*step 2 of/);
      await site.api.patch(`${DEPLOYMENTS}/sluice-publisher`, { spec: { replicas: 2 } });
      await Promise.all([publisher().start(), createPod('publisher')]);
      await site.chart.ready();
    });
  });

  it('2: moves each pool into the field, with each tool', async () => {
    await assertNoMove(site, () => applyAll(selected));
    await untilCheckSays(/would keep each address on its node. To do: stop the publisher/);
  });

  it('refuses the upgrade without step 3, and names its second half', async () => {
    assert.match((await upgradeTo('assist')).err, /first follow steps 1 to 3/);
    await stopPublisher();
    await untilCheckSays(/To do: restart the cluster manager \(step 3 of/);
  });

  it('3: hands the addresses back', async () => {
    await assertNoMove(site, restartManager);
    await untilCheckSays(/nothing fails over yet.*step 4 of/);
  });

  it('4: changes the way, and moves only the addresses of a node that has died since', async () => {
    const dead = site.placements.get('10.0.1.1') ?? '';
    const displaced = site.addressesOn(dead);
    await assertNoMove(site, () => site.setReady(dead, false));
    const { length } = site.moves;
    await runHook(site.chart, site.programs, 'hand-back-first', upgradeTo('assist'));
    await replacePods();
    await site.untilPlaced(dead);
    await site.untilAtRest(6_000);
    const moves = site.moves.slice(length);
    assert.deepEqual(moves.map(({ address }) => address).sort(), displaced.toSorted());
    const { code, out } = await site.sluice('status');
    assert.equal(code, 0, out);
    await assertNoMove(site, () => site.setReady(dead, true));
  });

  it('goes back to pools and to the old CRD without a move, and still fails over', async () => {
    await assertNoMove(site, async () => {
      await applyAll((pool) => ({ ...selected(pool), ...annotated(pool) }));
      await runHook(site.chart, site.programs, 'restore-labels', upgradeTo('pools'));
      await replacePods();
      await createPod('publisher');
      await untilCheckSays(/each pool has its annotation/);
      await changeCrd('1.4');
    });
    const dead = site.placements.get('10.0.1.1') ?? '';
    await site.setReady(dead, false);
    await site.untilPlaced(dead);
  });

  it('has never let an address leave its pool', () => {
    const pools: Record<string, string> = { 1: 'b', 2: 's', 3: 'e' };
    const isInside = (address: string, node: string) =>
      node.startsWith(pools[address.split('.')[2] ?? ''] ?? '?');
    assert.deepEqual(
      site.moves.filter(({ address, to }) => !isInside(address, to)),
      [],
    );
  });
});
