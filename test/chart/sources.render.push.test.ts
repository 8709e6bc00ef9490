/** The chart as Argo CD, Flux and Git for Windows hand it to Helm. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import { asArgs, chart, helm3, objectsIn, type Values } from '../../dev/controlplane/helm.ts';
import { removeIgnoredCrds } from '../../tools/chart/crds.ts';

const values: Values = {
  way: 'assist',
  'nats.createCredentials': false,
  'nats.tls.existingSecret': 'tls',
};

/** Renders a copy of the chart in which `edit` has changed each file. */
async function rendered(more: Values, edit = (text: string): string => text): Promise<ApiObject[]> {
  const copy = mkdtempSync(join(tmpdir(), 'sluice-chart-'));
  try {
    cpSync(chart, copy, { recursive: true });
    for (const entry of readdirSync(copy, { recursive: true, withFileTypes: true })) {
      const file = join(entry.parentPath, entry.name);
      if (entry.isFile()) writeFileSync(file, edit(readFileSync(file, 'utf8')));
    }
    const helm = await helm3();
    const { status, out, err } = await helm.run([
      'template',
      'sluice',
      copy,
      ...asArgs({ ...values, ...more }),
    ]);
    assert.equal(status, 0, err);
    return objectsIn(out);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

describe('the chart under GitOps', () => {
  for (const way of ['assist', 'takeover'])
    it(`renders the same objects from a checkout with CRLF, in the way ${way}`, async () => {
      const more = { way, 'claims.enabled': true, 'dashboard.enabled': true };
      assert.deepEqual(
        await rendered(more, (text) => text.replaceAll('\n', '\r\n')),
        await rendered(more),
      );
    });

  it("offers only Sluice's own CRDs, as a folder and as the archive of a release", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'sluice-chart-'));
    try {
      cpSync(chart, join(folder, 'sluice'), { recursive: true });
      removeIgnoredCrds(join(folder, 'sluice'));
      execFileSync('tar', ['-czf', 'sluice.tgz', 'sluice'], { cwd: folder });
      const helm = await helm3();
      for (const from of [chart, join(folder, 'sluice.tgz')]) {
        const { out } = await helm.run(['template', from, '--include-crds', ...asArgs(values)]);
        const crds = objectsIn(out).filter(({ kind }) => kind === 'CustomResourceDefinition');
        const names = crds.map(({ metadata }) => metadata.name).sort();
        assert.deepEqual(names, ['egressipclaims.sluice.dev', 'egressipranges.sluice.dev']);
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('has a valid label when Flux appends a digest to the version', async () => {
    const objects = await rendered({}, (text) =>
      text.replace(/^version: .*/m, 'version: 1.2.3+0f61a86'),
    );
    const labels = objects.flatMap(({ metadata }) => metadata.labels?.['helm.sh/chart'] ?? []);
    assert.deepEqual([...new Set(labels)], ['sluice-1.2.3_0f61a86']);
  });

  it('gives Argo CD no hook for a deletion, and no namespace to prune', async () => {
    const objects = await rendered({ way: 'takeover', 'uninstallHooks.enabled': false });
    const hooks = objects.map(({ metadata }) => metadata.annotations?.['helm.sh/hook']);
    assert.doesNotMatch(hooks.join(), /delete/);
    const namespace = objects.find(({ kind }) => kind === 'Namespace');
    assert.equal(
      namespace?.metadata.annotations?.['argocd.argoproj.io/sync-options'],
      'Prune=false,Delete=false',
    );
  });
});
