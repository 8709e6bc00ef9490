/** What the programs and the chart of 758a263 have stored survives an upgrade and a rollback. */
import assert from 'node:assert/strict';
import { globSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { claimObject, rangeObject, ranges, untilClaim } from '../../dev/cluster/claim-objects.ts';
import { egressIPs } from '../../dev/cluster/objects.ts';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { asArgs, chart, objectsIn, run } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { namespace, trial } from '../chart/installed.ts';
import { openSite, Site } from '../chart/site.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';

const RELEASE = '758a263';

const claimIn = (tenant: string, more = {}): ApiObject =>
  claimObject(tenant, 'pay', {
    range: 'dmz',
    podSelector: { matchLabels: { app: 'pay' } },
    ...more,
  });

describe(`the claims, holds and EgressIPs of ${RELEASE}`, function () {
  this.timeout(180_000);
  steps();
  let folder = '';
  let today: Site;
  let old: Site;
  const granted = new Map<ApiObject, readonly string[]>();
  const refused: ApiObject[] = [];

  before(async function () {
    const { status } = await run('git', ['show', '-s', RELEASE], { cwd: repository });
    if (status !== 0) lacks(this, 'this clone lacks the released commits');
    folder = temporaryFolder();
    const cwd = join(folder, RELEASE);
    mkdirSync(cwd);
    symlinkSync(join(repository, 'node_modules'), join(cwd, 'node_modules'));
    const script = `git -C "$0" archive ${RELEASE} | tar -x
      sh proto/generate.sh; sh tools/page.sh; sh tools/bundle.sh`;
    const building = run('sh', ['-ec', script, repository], { cwd, env: process.env });
    today = await openSite(join(folder, 'today'));
    const built = await building;
    assert.equal(built.status, 0, built.err);
    old = new Site(today.installed, join(cwd, 'dist'));
  });

  after(async () => {
    await today?.stop();
    if (folder !== '') removeFolder(folder);
  });

  async function applyCrds(from: string): Promise<void> {
    for (const file of globSync(join(from, 'crds/sluice.dev_*.yaml')))
      for (const crd of objectsIn(readFileSync(file, 'utf8'))) await today.api.apply(crd);
  }

  async function helm(site: Site, ...args: string[]): Promise<void> {
    const { installed } = site;
    await installed.stopComponents();
    const env = { KUBECONFIG: installed.plane.kubeconfig };
    const { status, err } = await installed.helm.run([...args, '-n', namespace, '--no-hooks'], env);
    assert.equal(status, 0, err);
    await site.start();
  }

  async function create(claim: ApiObject, reason?: string): Promise<readonly string[]> {
    const metadata = { name: claim.metadata.namespace ?? '' };
    await today.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata });
    await today.api.apply(claim);
    return untilClaim(today.api, claim, reason);
  }

  async function stored() {
    const { items } = await today.api.get(egressIPs);
    const { status } = await today.api.get(`${ranges}/dmz`);
    const objects = [];
    for (const { metadata, spec, status: own } of items)
      objects.push([metadata.uid, metadata.annotations, spec, own?.items]);
    return { objects, holds: status.holds ?? [] };
  }

  /** Each version leaves a claim, a hold, and a stranger who asks for the held address. */
  async function work(): Promise<void> {
    const round = granted.size;
    const [stays, leaves] = [claimIn(`stays-${round}`), claimIn(`leaves-${round}`)];
    granted.set(stays, await create(stays));
    const addresses = await create(leaves);
    await today.api.delete(pathOf(leaves));
    await eventually('the address is held', { withinMs: 30_000 }, async () => {
      const { objects, holds } = await stored();
      return objects.length === granted.size && holds.length === granted.size;
    });
    const stranger = claimIn(`stranger-${round}`, { addresses });
    await create(stranger, 'AddressUnavailable');
    refused.push(stranger);
  }

  async function assertSurvives(site: Site, ...args: string[]): Promise<void> {
    const before = await stored();
    await helm(site, ...args);
    await site.assertHealthyAndQuiet();
    assert.deepEqual(await stored(), before);
    await work();
    for (const [claim, addresses] of granted)
      assert.deepEqual(await untilClaim(site.api, claim), addresses);
    for (const claim of refused)
      assert.deepEqual(await untilClaim(site.api, claim, 'AddressUnavailable'), []);
  }

  async function upgrade(): Promise<void> {
    await applyCrds(chart);
    await assertSurvives(today, 'upgrade', 'sluice', chart, '--reset-then-reuse-values');
    const { status, out, err } = await today.sluice('verify');
    assert.equal(status, 0, out + err);
  }

  it('are stored by that release', async () => {
    const from = join(folder, RELEASE, 'helm/sluice');
    await applyCrds(from);
    await helm(
      old,
      'install',
      'sluice',
      from,
      '--create-namespace',
      ...asArgs({ ...trial, 'claims.enabled': true }),
    );
    assert.match((await old.sluice('--version')).out, /0\.3\.0/);
    await old.api.apply(rangeObject('dmz', ['10.0.8.1-10.0.8.20']));
    await work();
  });

  it('survive the upgrade', upgrade);

  it('survive a rollback', () => assertSurvives(old, 'rollback', 'sluice'));

  it('survive a second upgrade, with what has changed since the rollback', upgrade);

  it('stay with their tenants', async () => {
    for (const [round, stranger] of refused.entries()) {
      const { addresses } = (await today.api.get(pathOf(stranger))).spec;
      assert.deepEqual(await create(claimIn(`leaves-${round}`)), addresses);
    }
  });
});
