/** The namespace of a release in pools is deleted before its uninstall. */
import assert from 'node:assert/strict';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import type { Values } from '../../dev/controlplane/helm.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { ask } from '../cli/direct/ask.ts';
import { steps } from '../hooks.ts';
import { type Installed, openInstalled } from './installed.ts';
import { assignBuiltIn, inPools } from './pools-cases.ts';
import { commandsWith, shell } from './runbook.ts';

const WEB = `${egressIPs}/web`;
const inAssist: Values = { way: 'assist', 'bgp.enabled': false };

for (const guard of ['policy', 'webhook'])
  describe(`the ${guard} of pools`, function () {
    steps();
    let system: Installed;

    before(async () => {
      system = await openInstalled({ platform: 'all', mutatingPolicy: guard === 'policy' });
      const annotations = { 'k8s.ovn.org/egressip-mark': '50000' };
      const web = {
        ...egressIPObject('web', ['10.0.9.1']),
        metadata: { name: 'web', annotations },
      };
      await system.plane.api.apply(web);
    });
    after(() => system?.stop());

    async function run(commands: string) {
      const { status, out, err } = await shell(system, commands);
      assert.equal(status, 0, err);
      return out;
    }

    async function install(values: Values) {
      const { status, err } = await system.upgrade(values, '--no-hooks');
      assert.equal(status, 0, err);
    }

    /** This does the work of the namespace controller, which does not run here. */
    const emptyNamespace = () =>
      run('kubectl -n sluice delete deployments,statefulsets,secrets,configmaps,pods --all');

    /** A Deployment controller would create such a pod. */
    async function createPublisherPod() {
      const { api } = system.plane;
      const { spec } = await api.get(
        '/apis/apps/v1/namespaces/sluice/deployments/sluice-publisher',
      );
      const metadata = { ...spec.template.metadata, name: 'publisher', namespace: 'sluice' };
      await api.apply({ apiVersion: 'v1', kind: 'Pod', ...spec.template, metadata });
    }

    async function findings(...flags: readonly string[]) {
      const words = ['check', '-o', 'json', '--kubeconfig', system.plane.kubeconfig, ...flags];
      const { out, err } = await ask(words);
      return JSON.parse(out || assert.fail(err)) as { check: string; state: string }[];
    }

    const verdict = async (...flags: readonly string[]) =>
      (await findings(...flags)).find(({ check }) => check === 'policy for pools')?.state;

    const untilBuiltIn = (assigns: boolean) =>
      eventually(`the built-in controller assigns: ${assigns}`, async () => {
        const { body } = await assignBuiltIn(system.plane, `${WEB}?dryRun=All`);
        return (body.status?.items?.[0]?.node === 'outside') === assigns;
      });

    it('is no problem while its release exists, wherever check looks', async () => {
      await install(inPools);
      assert.equal(await verdict(), undefined);
      await createPublisherPod();
      assert.equal(await verdict(), undefined);
      assert.equal(await verdict('-n', 'default'), undefined);
    });

    it('is a problem without it, and check offers no installation', async () => {
      await emptyNamespace();
      await untilBuiltIn(false);
      assert.equal(await verdict(), 'problem');
      assert.ok((await findings()).every(({ check }) => check !== 'installation'));
    });

    it('is taken over by a new installation in pools', async () => {
      await install(inPools);
      assert.equal(await verdict(), undefined);
    });

    it("stays a problem beside a tenant's copy of the publisher", async () => {
      await run(
        'kubectl -n sluice get deployment/sluice-publisher configmap/sluice-config -o yaml | ' +
          "sed 's/^    namespace: sluice$/    namespace: default/' | kubectl create -f -",
      );
      await emptyNamespace();
      assert.equal(await verdict(), 'problem');
    });

    it('stays a problem beside a later installation in assist', async () => {
      await install(inAssist);
      await createPublisherPod();
      await untilBuiltIn(false);
      assert.equal(await verdict(), 'problem');
    });

    it('goes with the commands of the manual, which spare that installation', async () => {
      await run(commandsWith('sluice-leaves-room'));
      await untilBuiltIn(true);
      assert.equal(await verdict(), undefined);
      await run('helm get manifest sluice -n sluice | kubectl get -f -');
    });

    it('leaves no policy and no role after the last command', async () => {
      await emptyNamespace();
      await run(commandsWith('validatingadmissionpolicybindings,'));
      const kinds = 'validatingadmissionpolicies,clusterroles,clusterrolebindings,rolebindings -A';
      assert.doesNotMatch(await run(`kubectl get ${kinds} -o name`), /sluice/);
    });
  });
