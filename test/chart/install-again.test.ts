/** Leaving and returning cost no egress IP. The steps are those of the manual, and of `check`. */
import assert from 'node:assert/strict';
import {
  claimObject,
  claimsIn,
  rangeObject,
  ranges,
  untilClaim,
} from '../../dev/cluster/claim-objects.ts';
import { chart } from '../../dev/controlplane/helm.ts';
import { ask } from '../cli/direct/ask.ts';
import { steps } from '../hooks.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { assertNoMove, patientProbes } from '../servers/cluster/beside-steps.ts';
import { commandsWith, shell, uninstall } from './runbook.ts';

const TEAMS = ['shop', 'bank', 'mail'];
const CRDS = ['claims', 'ranges']
  .map((kind) => `-f '${chart}/crds/sluice.dev_egressip${kind}.yaml'`)
  .join(' ');
const claimOf = (team: string) => claimObject(team, 'web', { range: 'dmz' });

describe('a second installation with claims', function () {
  steps();
  let site: Site;

  before(async () => {
    const values = { ...patientProbes, 'claims.enabled': true };
    const nodes = { a: assignable, b: assignable };
    site = await Site.open({ way: 'assist', nodes, builtInProbes: false, values });
    await site.install();
    await site.post(ranges, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
    for (const name of TEAMS) {
      await site.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
      await site.post(claimsIn(name), claimOf(name));
      await untilClaim(site.api, claimOf(name));
    }
    await site.untilPlaced();
  });
  after(() => site?.stop());

  async function run(commands: string): Promise<void> {
    const { status, err } = await shell(site.chart, commands);
    assert.equal(status, 0, err);
  }

  async function leave(): Promise<void> {
    await site.chart.removePods();
    await uninstall(site.chart, site.programs);
    // No controller finishes the deletion of a namespace here.
    await run(commandsWith('sluice.dev/drain-').replace(/delete namespace \w+/, '$& --wait=false'));
    await run('kubectl -n sluice delete secrets,configmaps,jobs --all');
    const namespace = await site.api.get('/api/v1/namespaces/sluice');
    await site.api.call('PUT', '/api/v1/namespaces/sluice/finalize', { ...namespace, spec: {} });
  }

  /** The pause before a deletion has ended when this returns. */
  async function assertInstallKeepsAll(): Promise<void> {
    await assertNoMove(site, async () => {
      await site.install();
      await site.untilAtRest(4_000);
    });
    assert.equal(site.placements.size, TEAMS.length);
    assert.doesNotMatch(JSON.stringify(site.egressIPs.history), /DELETED|no-pod/);
  }

  async function warning() {
    const { out, err } = await ask(['check', '-o', 'json', '--kubeconfig', site.plane.kubeconfig]);
    return JSON.parse(out || assert.fail(err)).find(
      ({ check }: { check: string }) => check === 'former claims',
    );
  }

  it('keeps each address after the commands of the manual', async () => {
    await assertNoMove(site, leave);
    assert.equal(await warning(), undefined);
    await assertInstallKeepsAll();
  });

  it('is preceded by a warning that names each EgressIP without its claim', async () => {
    await leave();
    await run('kubectl delete crd egressipclaims.sluice.dev egressipranges.sluice.dev');
    const { state, detail } = await warning();
    assert.equal(state, 'warning');
    assert.match(detail, /would delete.*claim\.bank\.web, claim\.mail\.web, claim\.shop\.web/);
  });

  it('keeps each address after both kinds of its advice', async () => {
    await run(`kubectl apply ${CRDS} && kubectl wait --for=condition=Established ${CRDS}`);
    await site.post(ranges, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
    await site.post(claimsIn('shop'), claimOf('shop'));
    const { detail, advice } = await warning();
    assert.doesNotMatch(detail, /shop/);
    await run(advice.slice(advice.indexOf('kubectl')));
    assert.equal(await warning(), undefined);
    await assertInstallKeepsAll();
    await untilClaim(site.api, claimOf('shop'));
  });
});
