/** A site with a range, on which a test follows the guide for backups of claims. */
import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { CLAIMS } from '../../../core/kinds.ts';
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
import { assignable, Site } from './beside-site.ts';
import { patientProbes } from './beside-steps.ts';

const guide = readFileSync(
  new URL('../../../docs/operate/claims-backup.md', import.meta.url),
  'utf8',
);

let folder = '';
export let site: Site;

export async function open(): Promise<void> {
  const values = { ...patientProbes, 'claims.enabled': true };
  site = await Site.open({
    way: 'assist',
    nodes: { a: assignable },
    builtInProbes: false,
    values,
  });
  await site.install();
}

export async function follow(pattern: RegExp): Promise<void> {
  const command = guide.split('\n').find((line) => pattern.test(line));
  assert.ok(command);
  const PATH = dirname((await findTools(['kubectl'])).get('kubectl') ?? '');
  await promisify(exec)(command, {
    cwd: folder,
    env: { PATH, HOME: folder, KUBECONFIG: site.plane.kubeconfig },
  });
}

export const waiting = { withinMs: 600_000, everyMs: 2_000 };
export const dmz = () => site.api.get(`${ranges}/dmz`);
export const claims = async (): Promise<ApiObject[]> => (await site.api.get(CLAIMS)).items;
export const web = (namespace: string) => claimObject(namespace, 'web', { range: 'dmz' });
export const addressOf = async (namespace: string) =>
  (await untilClaim(site.api, web(namespace))).join();
export const add = (name: string) =>
  site.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

export async function claim(namespace: string): Promise<void> {
  await add(namespace);
  await site.post(claimsIn(namespace), web(namespace));
}

/** Opens `site` before the tests of the suite, and stops it after them. */
export function withRestoreSite() {
  before(async () => {
    folder = temporaryFolder();
    await open();
    await site.post(ranges, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
  });

  after(async () => {
    await site?.stop();
    removeFolder(folder);
  });
}
