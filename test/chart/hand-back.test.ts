/** An uninstall in pools or a takeover, with Helm and a real API server. */
import assert from 'node:assert/strict';
import { assignable, egressIPObject, egressIPs, nodeObject } from '../../dev/cluster/objects.ts';
import type { Values } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { steps } from '../hooks.ts';
import { bundle, type Installed, openInstalled } from './installed.ts';
import { clusterManager, createAll } from './platforms.ts';
import { commandsWith, runHook, runJob, shell, uninstall } from './runbook.ts';

describe('an uninstall where Sluice assigns', function () {
  steps();
  let system: Installed;
  let programs = '';
  let refusal = '';

  before(async () => {
    programs = temporaryFolder();
    [system] = await Promise.all([openInstalled(), bundle(programs)]);
    await system.plane.api.apply(nodeObject('worker-1', 1));
  });

  after(async () => {
    await system?.stop();
    removeFolder(programs);
  });

  async function install(values: Values): Promise<void> {
    const { status, err } = await system.upgrade({ 'bgp.enabled': false, ...values });
    assert.equal(status, 0, err);
  }

  async function run(commands: string): Promise<string> {
    const { status, out, err } = await shell(system, commands);
    assert.equal(status, 0, err);
    return out;
  }

  /** Returns the log of the Job. */
  async function refused(): Promise<string> {
    const helm = shell(system, commandsWith('helm uninstall'));
    const job = await runJob(system, programs, 'hand-back-first');
    assert.equal(job.status, 1);
    const { status, err } = await helm;
    assert.equal(status, 1);
    assert.match(err, /sluice-hand-back-first/);
    await run('kubectl -n sluice get deploy/sluice-publisher statefulset/sluice-nats');
    return job.err;
  }

  const advised = (program: string): string =>
    new RegExp(`^ {2}(${program} .*)$`, 'm').exec(refusal)?.[1] ?? 'false';

  it('succeeds while no address has a node', async () => {
    await install({ way: 'takeover' });
    await uninstall(system, programs, true);
  });

  it('is refused after a takeover, with each reason', async () => {
    await system.plane.api.apply(egressIPObject('web', ['10.0.9.1']));
    const items = [{ egressIP: '10.0.9.1', node: 'worker-1' }];
    await system.plane.builtIn.patch(`${egressIPs}/web`, { status: { items } });
    await install({ way: 'takeover' });
    refusal = await refused();
    assert.match(
      refusal,
      /built-in controller is absent[\s\S]*would not accept the present nodes of web/,
    );
  });

  it('refuses the change to assist for the same node', async () => {
    await run(advised('helm'));
    const helm = system.upgrade({ 'bgp.enabled': false, way: 'assist' });
    const { err } = await runJob(system, programs, 'hand-back-first');
    assert.deepEqual(err.match(/(?<=\* ).*/g), [
      'the built-in controller would not accept the present nodes of web',
    ]);
    assert.equal((await helm).status, 1);
  });

  it('can be upgraded after both refusals', async () => {
    await install({ way: 'pools' });
  });

  it('is refused in pools while the publisher runs', async () => {
    await createAll(system.plane.api, [clusterManager('ovn-kubernetes')]);
    await run(`kubectl label node worker-1 ${assignable}=`);
    refusal = await refused();
    assert.deepEqual(refusal.match(/(?<=\* ).*/g), [
      'sluice-publisher is not scaled to 0, so addresses would move',
    ]);
    await run(advised('helm'));
  });

  for (const values of [{}, { way: 'assist' }, { way: 'pools', 'config.SLUICE_MODE': 'shadow' }])
    it(`keeps pools in an upgrade with the values ${JSON.stringify(values)}`, async () => {
      const { status, err } = await system.upgrade({ 'bgp.enabled': false, ...values });
      assert.equal(status, 1);
      assert.match(err, /would end the way pools .* add --reset-then-reuse-values/);
      await run('kubectl get mutatingadmissionpolicy sluice-keeps-status');
    });

  it('keeps pools and the event log in an upgrade that would rename the objects', async () => {
    const { status, err } = await system.upgrade({ 'bgp.enabled': false, fullnameOverride: 'new' });
    assert.equal(status, 1);
    assert.match(err, /would rename all objects.* fullnameOverride=sluice\./);
    await run('kubectl get mutatingadmissionpolicy sluice-keeps-status');
    await run('kubectl -n sluice get statefulset/sluice-nats');
  });

  it('leaves pools in an upgrade once the publisher is stopped', async () => {
    await run('kubectl -n sluice scale deploy/sluice-publisher --replicas=0');
    await runHook(system, programs, 'hand-back-first', system.upgrade({ 'bgp.enabled': false }));
    await run('! kubectl get mutatingadmissionpolicy sluice-keeps-status');
    await install({ way: 'pools' });
  });

  it('succeeds with the override that the refusal names', async () => {
    await run(advised('kubectl'));
    await uninstall(system, programs, true);
  });

  it('succeeds after a takeover once the built-in controller runs again', async () => {
    await install({ way: 'takeover' });
    await uninstall(system, programs, true);
  });

  it('leaves no drain, namespace or CRD of BGP after the commands of the manual', async () => {
    await run('kubectl annotate node worker-1 sluice.dev/drain=yes');
    // No controller finishes the deletion of a namespace here.
    await run(commandsWith('sluice.dev/drain-').replace(/delete namespace \w+/, '$& --wait=false'));
    assert.doesNotMatch(
      await run('kubectl get nodes,crds -o yaml'),
      /sluice\.dev\/drain:|name: \w*bgp\w+\.networking/m,
    );
    assert.match(await run('kubectl get namespace sluice'), /Terminating/);
    assert.equal((await system.plane.api.get(`${egressIPs}/web`)).status.items.length, 1);
  });
});
