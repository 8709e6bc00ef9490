/** The page about Argo CD and Flux: its commands, health checks and expressions work. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { parseYaml } from '../../adapters/yaml.ts';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { lacks } from '../lacks.ts';
import { type Helm, helm3, run } from '../../dev/controlplane/helm.ts';
import {
  HELMS,
  IN_A_SCRIPT,
  natsPods,
  type NewCluster,
  newCluster,
  serveManagedOpenShift,
} from './recipes.ts';

const page = readFileSync(join(repository, 'docs/install/gitops.md'), 'utf8');
const blocks = [...page.matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)];

/** The first block of a language that contains a text. */
function block(language: string, text: string): string {
  const found = blocks.find(([, kind, body = '']) => kind === language && body.includes(text));
  assert.ok(found?.[2], `docs/install/gitops.md has no ${language} with ${text}`);
  return found[2];
}

/** A value as Lua writes it. */
function lua(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(lua).join(', ')}}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).map(([key, inner]) => `[${lua(key)}] = ${lua(inner)}`);
  return `{${entries.join(', ')}}`;
}

describe('docs/install/gitops.md', function () {
  describe('for Argo CD', () => {
    const checksIn = (text: string) => (parseYaml(text) as { data: Record<string, string> }).data;
    const usual = block('yaml', 'resource.customizations');

    it('has no check of EgressIPs before a takeover, because they lack conditions', () => {
      assert.doesNotMatch(Object.keys(checksIn(usual)).join(' '), /k8s\.ovn\.org_EgressIP/);
    });

    it('keeps your objects when the application is removed', () => {
      const annotations = property(
        parseYaml(block('yaml', 'sync-wave')),
        'metadata',
        'annotations',
      );
      const options = String(property(annotations, 'argocd.argoproj.io/sync-options'));
      assert.ok(options.split(',').includes('Delete=false'), options);
    });

    it('ignores the label that assist removes, also in a sync', () => {
      const pointer = `/metadata/labels/${EGRESS_ASSIGNABLE.replace('/', '~1')}`;
      assert.deepEqual(property(parseYaml(block('yaml', 'ignoreDifferences')), 'spec'), {
        ignoreDifferences: [{ kind: 'Node', jsonPointers: [pointer] }],
        syncPolicy: { syncOptions: ['RespectIgnoreDifferences=true'] },
      });
    });

    const ready = (status: string, reason: string, generation = 1): object => ({
      metadata: { generation },
      status: {
        observedGeneration: 1,
        conditions: [
          { type: 'Other', status: 'True' },
          { type: 'Ready', status, reason },
        ],
      },
    });

    for (const [kind, object, expected] of [
      ['k8s.ovn.org_EgressIP', { status: { items: [] } }, 'Progressing'],
      ['k8s.ovn.org_EgressIP', ready('False', 'NoMatchingNode'), 'Progressing'],
      ['k8s.ovn.org_EgressIP', ready('True', 'Assigned'), 'Healthy'],
      ['networking.openshift.io_CUDNBgpConfig', ready('True', 'Ready'), 'Healthy'],
      ['networking.openshift.io_CUDNBgpConfig', {}, 'Progressing'],
      ['networking.openshift.io_CUDNBgpRouting', ready('False', 'Degraded'), 'Degraded'],
      ['sluice.dev_EgressIPClaim', { metadata: { generation: 1 } }, 'Progressing'],
      ['sluice.dev_EgressIPClaim', ready('False', 'Assigning'), 'Progressing'],
      ['sluice.dev_EgressIPClaim', ready('True', 'Assigned'), 'Healthy'],
      ['sluice.dev_EgressIPClaim', ready('True', 'Assigned', 2), 'Progressing'],
      ['sluice.dev_EgressIPClaim', ready('False', 'NotAllowed'), 'Degraded'],
      ['sluice.dev_EgressIPRange', ready('True', 'Available'), 'Healthy'],
      ['sluice.dev_EgressIPRange', ready('False', 'Overlaps'), 'Degraded'],
    ] as const)
      it(`calls ${kind} ${expected} with ${JSON.stringify(object)}`, function () {
        const afterTakeover = checksIn(usual + block('yaml', 'k8s.ovn.org_EgressIP'));
        const check = afterTakeover[`resource.customizations.health.${kind}`];
        const call = `print(health(${lua(object)}).status)`;
        const script = `local function health(obj) ${check} end ${call}`;
        const { error, stdout, stderr } = spawnSync('lua5.4', ['-e', script], { encoding: 'utf8' });
        if (error !== undefined) return lacks(this, 'lua5.4 is not installed');
        assert.equal(stdout.trim(), expected, stderr);
      });
  });

  describe('for Flux', () => {
    const usual = () => property(parseYaml(block('yaml', 'healthCheckExprs')), 'spec');

    it('has no expression for EgressIPs before a takeover, because they lack conditions', () => {
      const expressions = property(usual(), 'healthCheckExprs') as { kind: string }[];
      assert.ok(expressions.every(({ kind }) => kind !== 'EgressIP'));
    });

    it('keeps the namespace for the uninstall, and follows each commit of its source', () => {
      const [namespace, source] = block('yaml', 'kind: GitRepository\n').split('---\n');
      const annotations = property(parseYaml(namespace ?? ''), 'metadata', 'annotations');
      assert.deepEqual(annotations, { 'kustomize.toolkit.fluxcd.io/prune': 'disabled' });
      const name = property(parseYaml(source ?? ''), 'metadata', 'name');
      assert.partialDeepStrictEqual(
        property(parseYaml(block('yaml', 'kind: HelmRelease')), 'spec', 'chart', 'spec'),
        { reconcileStrategy: 'Revision', sourceRef: { kind: 'GitRepository', name } },
      );
    });

    it('keeps your objects when the Kustomization is removed', () => {
      assert.equal(property(usual(), 'deletionPolicy'), 'Orphan');
    });
  });

  describe('for helm template and kubectl', () => {
    let cluster: NewCluster | undefined;
    afterEach(() => cluster?.plane.stop());

    for (const helm of HELMS)
      it(`recognises OpenShift's APIs with ${helm}`, async function () {
        cluster = await newCluster(this, helm);
        const { api } = cluster.plane;
        await serveManagedOpenShift(api);
        await cluster.shell(block('sh', 'kubectl create') + block('sh', '--no-hooks'), IN_A_SCRIPT);
        assert.deepEqual(await natsPods(api), { user: undefined, toleratesControlPlane: false });
      });
  });

  describe('on a real API server', () => {
    let plane: ControlPlane;
    let helm: Helm;

    before(async () => {
      [plane, helm] = await Promise.all([startControlPlane({ nats: false }), helm3()]);
    });
    after(() => plane?.stop());

    it('creates the Secrets once, for each sync of an Application of any name', async () => {
      const { kubeconfig: KUBECONFIG } = plane;
      const tools = await findTools(['helm', 'kubectl']);
      const folders = [...tools.values()].map((tool) => dirname(tool));
      const env = { KUBECONFIG, PATH: [...folders, process.env['PATH']].join(delimiter) };
      const create = ['-e', '-c', block('sh', 'kubectl create')];
      const { status, err } = await run('sh', create, { env, cwd: repository });
      assert.equal(status, 0, err);
      const again = create.map((text) => text.replace('kubectl create namespace sluice', ''));
      assert.notEqual((await run('sh', again, { env, cwd: repository })).status, 0);
      const { spec } = parseYaml(block('yaml', 'kind: Application')) as {
        spec: { source: { helm: { releaseName?: string; valuesObject: Record<string, unknown> } } };
      };
      // Argo CD names the release after the Application, unless that has `releaseName`.
      const { releaseName = 'prod-sluice', valuesObject } = spec.source.helm;
      const { nats, image } = valuesObject;
      const render = () => helm.template({ nats, image }, releaseName);
      const [first, second] = [await render(), await render()];
      assert.equal(first.status, 0, first.err);
      assert.equal(first.out, second.out);
      assert.doesNotMatch(first.out, /^kind: Secret$/m);
      const { items } = await plane.api.get('/api/v1/namespaces/sluice/secrets');
      const names = new Set(
        (items as { metadata: { name: string } }[]).map((s) => s.metadata.name),
      );
      const used = [...first.out.matchAll(/secretKeyRef: \{ name: ([\w-]+)|secretName: ([\w-]+)/g)];
      assert.ok(used.length > 5);
      for (const [, key, volume] of used) assert.ok(names.has(key ?? volume ?? ''), key ?? volume);
    });

    it("has recipes that bring Sluice's CRDs, and leave the platform's alone", async () => {
      const argo = property(
        parseYaml(block('yaml', 'kind: Application')),
        'spec',
        'source',
        'helm',
      );
      const flux = property(parseYaml(block('yaml', 'kind: HelmRelease')), 'spec');
      assert.partialDeepStrictEqual(argo, { skipCrds: true });
      assert.partialDeepStrictEqual(flux, { install: { crds: 'Skip' }, upgrade: { crds: 'Skip' } });
      for (const values of [property(argo, 'valuesObject'), property(flux, 'values')]) {
        const { out, err } = await helm.template(values as Record<string, unknown>);
        assert.match(out, /^ {2}name: egressipclaims.sluice.dev$/m, err);
        assert.doesNotMatch(out, /^ {2}name: egressips.k8s.ovn.org$/m);
      }
    });

    it('names the kind of its volume claims, without which Argo CD stays OutOfSync', async () => {
      const { spec } = (await helm.objects()).one('StatefulSet', 'sluice-nats');
      assert.partialDeepStrictEqual(spec, {
        volumeClaimTemplates: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim' }],
      });
    });

    it('has expressions for Flux that the API server can read', async () => {
      const afterTakeover = block('yaml', 'healthCheckExprs') + block('yaml', 'kind: EgressIP\n');
      const { spec } = parseYaml(afterTakeover) as {
        spec: { healthCheckExprs: readonly Readonly<Record<string, string>>[] };
      };
      // In an admission policy the same CEL reads the fields of `object`.
      const validations = spec.healthCheckExprs
        .flatMap(({ current, failed }) => [current, failed])
        .filter((text) => text !== undefined)
        .map((text) => ({ expression: text.replaceAll(/\b(status|spec)\./g, 'object.$1.') }));
      assert.equal(validations.length, 6);
      const apiVersion = 'admissionregistration.k8s.io/v1';
      const rule = {
        apiGroups: ['*'],
        apiVersions: ['*'],
        resources: ['*'],
        operations: ['CREATE'],
      };
      const { status, body } = await plane.api.call(
        'POST',
        `/apis/${apiVersion}/validatingadmissionpolicies?dryRun=All`,
        {
          apiVersion,
          kind: 'ValidatingAdmissionPolicy',
          metadata: { name: 'expressions' },
          spec: { matchConstraints: { resourceRules: [rule] }, validations },
        },
      );
      assert.equal(status, 201, JSON.stringify(body));
    });
  });
});
