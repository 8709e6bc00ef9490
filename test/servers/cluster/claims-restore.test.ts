/** The guide's two restores, on real API servers with the chart's rights. */
import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { property } from '../../../core/json.ts';
import { CLAIMS, NAMESPACES } from '../../../core/kinds.ts';
import {
  claimObject,
  claimsIn,
  rangeObject,
  ranges,
  untilClaim,
} from '../../../dev/cluster/claim-objects.ts';
import type { ApiObject } from '../../../dev/controlplane/api.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { parseRecord } from '../../../services/assigner/claims/record.ts';
import { steps } from '../../hooks.ts';
import { assignable, Site } from './beside-site.ts';
import { patientProbes } from './beside-steps.ts';
import { addLongHolds } from './tenants.ts';

const guide = readFileSync(
  new URL('../../../docs/operate/claims-backup.md', import.meta.url),
  'utf8',
);

describe('a restore by the guide', function () {
  this.timeout(180_000);
  steps();
  const folder = temporaryFolder();
  let site: Site;

  async function open(): Promise<void> {
    const values = { ...patientProbes, 'claims.enabled': true };
    site = await Site.open({
      way: 'assist',
      nodes: { a: assignable },
      builtInProbes: false,
      values,
    });
    await site.install();
  }

  async function follow(pattern: RegExp): Promise<void> {
    const command = guide.split('\n').find((line) => pattern.test(line));
    assert.ok(command);
    const PATH = dirname((await findTools(['kubectl'])).get('kubectl') ?? '');
    await promisify(exec)(command, {
      cwd: folder,
      env: { PATH, HOME: folder, KUBECONFIG: site.plane.kubeconfig },
    });
  }

  const waiting = { withinMs: 600_000, everyMs: 2_000 };
  const dmz = () => site.api.get(`${ranges}/dmz`);
  const claims = async (): Promise<ApiObject[]> => (await site.api.get(CLAIMS)).items;
  const web = (namespace: string) => claimObject(namespace, 'web', { range: 'dmz' });
  const addressOf = async (namespace: string) =>
    (await untilClaim(site.api, web(namespace))).join();
  const add = (name: string) =>
    site.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

  async function claim(namespace: string): Promise<void> {
    await add(namespace);
    await site.post(claimsIn(namespace), web(namespace));
  }

  /** As the namespace controller does. */
  async function remove(name: string): Promise<void> {
    const path = `${NAMESPACES}/${name}`;
    await site.api.delete(path);
    await site.api.delete(`${claimsIn(name)}/web`);
    await site.api.call('PUT', `${path}/finalize`, { ...(await site.api.get(path)), spec: {} });
    assert.equal((await site.api.call('GET', path)).status, 404);
    await site.until(
      'its EgressIP is gone',
      () => !site.egressIPs.objects.has(`claim.${name}.web`),
    );
  }

  before(async () => {
    await open();
    await site.post(ranges, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
    for (const name of ['old', 'shop', 'lab']) {
      await claim(name);
      await addressOf(name);
    }
    await remove('old');
    await site.untilAtRest();
  });

  after(async () => {
    await site?.stop();
    removeFolder(folder);
  });

  it('gives a namespace its address, and a later one of that name another', async () => {
    await follow(/> shop-claims/);
    await remove('shop');
    await add('shop');
    await follow(/create -f shop-claims/);
    assert.equal(await addressOf('shop'), '10.0.1.11');
    await claim('old');
    assert.equal(await addressOf('old'), '10.0.1.13');
  });

  it('keeps all addresses and holds in a new cluster, beside a waiting claim', async () => {
    await eventually('the record has the last claim', { withinMs: 60_000 }, async () => {
      const record = (await dmz()).metadata.annotations?.['sluice.dev/record'] ?? '';
      return [...parseRecord('dmz', record, true)].some(({ address }) => address === '10.0.1.13');
    });
    await site.untilAtRest();
    const holds = async () => (await site.api.get(`${ranges}/dmz`)).status.holds;
    const [before] = await holds();
    await follow(/> all-claims/);
    await site.stop();
    await open();
    await claim('early');
    for (const name of ['old', 'shop', 'lab']) await add(name);
    await follow(/--local/);
    await follow(/create -f restore/);
    await untilClaim(site.api, web('early'), 'RangeFull');
    await eventually('all is held', waiting, async () => (await dmz()).status?.allHeldSince);
    await follow(/end-all-held=/);
    const addresses = await Promise.all(['shop', 'lab', 'old', 'early'].map(addressOf));
    assert.deepEqual(addresses, ['10.0.1.11', '10.0.1.12', '10.0.1.13', '10.0.1.14']);
    assert.deepEqual((await holds())[0], before);
  });

  it('leaves no field to kubectl, whose fields Flux removes', async () => {
    for (const object of [await dmz(), ...(await claims())]) {
      const fields = JSON.stringify(property(object, 'metadata', 'managedFields'));
      assert.doesNotMatch(fields, /"manager":"(kubectl|before-first-apply)/);
    }
  });

  it('replaces all keys', async () => {
    const keys = async () =>
      (await claims()).map(({ metadata }) => metadata.annotations?.['sluice.dev/restore-key']);
    const old = await keys();
    await follow(/restore-key-$/);
    await eventually('each key is new', waiting, async () =>
      (await keys()).every((key) => key && !old.includes(key)),
    );
  });

  it('keeps 1,500 claims and 700 holds of a range that kubectl has applied', async () => {
    const addressesAtRest = () =>
      eventually('each claim has its address', waiting, async () => {
        const { status } = await dmz();
        if (status?.used !== 1_500 || status.held < 700) return false;
        const addresses = (await claims()).flatMap(
          (object) => property(object, 'status', 'addresses') ?? [],
        );
        if (addresses.length < 1_500) return false;
        await site.untilAtRest(5_000);
        const holds: Record<string, string>[] = (await dmz()).status.holds;
        return { addresses, holds: holds.map(({ address, since }) => [address, since]) };
      });
    await site.api.patch(`${ranges}/dmz`, {
      metadata: { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{}' } },
      spec: { groups: [{ name: 'main', addresses: ['10.0.1.10-10.0.40.255'] }] },
    });
    await addLongHolds(site.api, `${ranges}/dmz`, 700);
    const names = Array.from({ length: 1_496 }, (_, at) => `tenant-${at}`);
    for (const name of names) await claim(name);
    const before = await addressesAtRest();
    await follow(/> all-claims/);
    await site.stop();
    await open();
    for (const name of ['old', 'shop', 'lab', 'early', ...names]) await add(name);
    await follow(/--local/);
    await follow(/create -f restore/);
    assert.deepEqual(await addressesAtRest(), before);
  }).timeout(1_200_000);
});
