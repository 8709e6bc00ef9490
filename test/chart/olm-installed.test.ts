/**
 * The page on OLM, on a real API server and with the bundle's rights. The test plays OLM: it
 * creates what the ClusterServiceVersion lists, and starts the pods as processes.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseYaml } from '../../adapters/yaml.ts';
import { EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../core/annotations.ts';
import { NODES } from '../../core/kinds.ts';
import { nodeObject } from '../../dev/cluster/objects.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { run } from '../../dev/controlplane/helm.ts';
import { temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { projectPath } from '../../dev/controlplane/services.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { ClusterManager } from '../../dev/emulators/built-in-controller.ts';
import { documented, documentedBlock } from '../e2e/documented.ts';
import { steps } from '../hooks.ts';
import { combinations } from '../seeds.ts';
import { bundle, type Installed, namespace, openInstalled } from './installed.ts';
import { runningPods } from './kubelet.ts';
import { clusterManager, createAll } from './platforms.ts';
import { startService } from './pods.ts';
import {
  HELMS,
  IN_A_SCRIPT,
  IN_A_TERMINAL,
  natsPods,
  type NewCluster,
  newCluster,
  serveManagedOpenShift,
} from './recipes.ts';

// oxlint-disable-next-line no-explicit-any -- objects of any kind are read here
type Any = any;

const PAGE = 'docs/install/olm.md';
const CSV = 'olm/bundle/manifests/sluice.clusterserviceversion.yaml';
const RBAC = 'rbac.authorization.k8s.io';
const CONFIG_MAPS = `/api/v1/namespaces/${namespace}/configmaps`;

describe('the page on OLM', function () {
  steps();
  const install: Any = (parseYaml(readFileSync(join(repository, CSV), 'utf8')) as Any).spec.install;
  const valuesFile = join(temporaryFolder(), 'sluice-values.yaml');
  let system: Installed;
  let builtIn: ClusterManager;
  let programs: string;
  let env: NodeJS.ProcessEnv;

  async function shell(commands: string) {
    const script = commands.replaceAll('sluice-values.yaml', `'${valuesFile}'`);
    const { status, out, err } = await run('bash', [...IN_A_SCRIPT, '-c', script], {
      cwd: repository,
      env,
    });
    assert.equal(status, 0, `${script}\n${out}${err}`);
    return out;
  }

  before(async () => {
    system = await openInstalled({ platform: 'all' });
    programs = await bundle(temporaryFolder());
    const tools = [...(await findTools(['kubectl', 'helm'])).values()].map(dirname);
    const { kubeconfig, folder, api } = system.plane;
    const PATH = [...tools, projectPath()].join(':');
    env = { PATH, KUBECONFIG: kubeconfig, HOME: folder, IMAGES: 'registry.example' };
    // Assist leaves the label on the last node that has it.
    for (const n of [1, 2])
      await api.apply(nodeObject(`worker-${n}`, n, { labels: { [EGRESS_ASSIGNABLE]: '' } }));
    await createAll(api, [clusterManager('ovn-kubernetes')]);
    builtIn = new ClusterManager(kubeconfig, { probing: 'off' });
    await builtIn.restart();
  });

  after(async () => {
    await builtIn?.stop();
    await system?.stop();
  });

  async function grant(kind: string, { serviceAccountName: name, rules }: Any) {
    const place = kind === 'Role' ? { namespace } : {};
    const metadata = { name: `olm-${name}`, ...place, labels: { 'olm.owner': 'sluice' } };
    const subjects = [{ kind: 'ServiceAccount', name, namespace }];
    const roleRef = { apiGroup: RBAC, kind, name: metadata.name };
    const common = { apiVersion: `${RBAC}/v1`, metadata };
    await system.plane.api.apply({ ...common, kind, rules });
    await system.plane.api.apply({ ...common, kind: `${kind}Binding`, subjects, roleRef });
  }

  /** `subscribed` is `spec.config.env` of the Subscription. The pods are new afterwards. */
  async function playOlm(subscribed: Readonly<Record<string, string>> = {}) {
    const { api } = system.plane;
    for (const permission of install.spec.permissions) {
      const metadata = { name: permission.serviceAccountName, namespace };
      await api.apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });
      await grant('Role', permission);
    }
    for (const permission of install.spec.clusterPermissions)
      await grant('ClusterRole', permission);
    // The kubelet would put the namespace into these two.
    const own = { SLUICE_LOG_RECORD: 'sluice/sluice-log', SLUICE_PODS: 'sluice/sluice' };
    const variables = { ...own, SLUICE_LOG_REPLICAS: '1', ...subscribed };
    for (const { name, spec } of structuredClone(install.spec.deployments)) {
      const [container] = spec.template.spec.containers;
      container.env = [
        ...container.env.filter((one: Any) => !(one.name in variables)),
        ...Object.entries(variables).map(([key, value]) => ({ name: key, value })),
      ];
      const metadata = { name, namespace };
      await api.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
    }
    await shell('kubectl -n sluice delete pods --all --force');
    await runningPods(system.place, 1);
    await system.stopComponents();
    const here = { '/sluice/bin/': `${programs}/bin/`, 'tls://sluice-nats:4222': system.nats.url };
    await system.startPods(here, startService);
    await system.ready();
  }

  /** Returns what is not ok. */
  async function check(): Promise<Any[]> {
    const login = {
      NATS_URL: system.nats.url,
      NATS_CA: join(system.nats.folder, 'etc/nats-certs/ca.crt'),
      NATS_USER: 'sre',
      NATS_PASSWORD: await system.password('sre'),
    };
    const args = [join(programs, 'bin/sluice.mjs'), 'check', '--wait', '20s', '-o', 'json'];
    const { out } = await run(process.execPath, args, { env: { ...env, ...login } });
    return JSON.parse(out).filter(({ state }: Any) => state !== 'ok');
  }

  const problems = async () => (await check()).filter(({ state }) => state === 'problem');
  const aboutConfigMaps = async () => (await check()).find((one) => one.check === 'ConfigMaps');

  it('gives all that the pods mount or read', async () => {
    await shell(documentedBlock(PAGE, 'cat > sluice-values.yaml'));
    const trial = 'nats: {replicas: 1}\nconfig: {SLUICE_PROBES: "off"}';
    await shell(`echo '${trial}' >> sluice-values.yaml`);
    await shell(documentedBlock(PAGE, 'helm template'));
    await system.startNats();
    await playOlm();
    assert.deepEqual(await problems(), []);
    assert.equal(await aboutConfigMaps(), undefined);
  });

  it('has a command that keeps the ConfigMaps of 0.9.0, which check also names', async () => {
    const owner = { apiVersion: 'operators.coreos.com/v1alpha1', kind: 'ClusterServiceVersion' };
    const ownerReferences = [{ ...owner, name: 'sluice.v0.9.0', uid: 'old' }];
    const names = ['sluice-config', 'sluice-probes', 'sluice-log'];
    for (const name of names)
      await system.plane.api.patch(`${CONFIG_MAPS}/${name}`, { metadata: { ownerReferences } });
    const command = documented(PAGE, 'ownerReferences');
    assert.ok((await aboutConfigMaps()).advice.endsWith(command));
    await shell(command);
    assert.equal(await aboutConfigMaps(), undefined);
  });

  it('keeps the way of the Subscription without the ConfigMaps, also for check', async () => {
    await shell('kubectl -n sluice delete configmap sluice-config sluice-probes sluice-log');
    await playOlm({ SLUICE_TAKE_OVER: 'assist', SLUICE_PROBES: 'off' });
    assert.deepEqual(await problems(), []);
    assert.match((await aboutConfigMaps()).detail, /missing: sluice-config, sluice-probes, sluice/);
    await shell(documentedBlock(PAGE, 'create configmap'));
    assert.equal(await aboutConfigMaps(), undefined);
  });

  it('returns the label of a drained node in the uninstall, and leaves no rights', async () => {
    const metadata = async () => (await system.plane.api.get(`${NODES}/worker-1`)).metadata;
    await shell('kubectl annotate node worker-1 sluice.dev/drain=true');
    await eventually('the node has lost its label', async () => {
      return REMOVED_LABEL in (await metadata()).annotations;
    });
    await shell(documented(PAGE, '"SLUICE_TAKE_OVER": "never"'));
    await playOlm({ SLUICE_PROBES: 'off' });
    await shell(`timeout 30 sh <<'EOF'\n${documented(PAGE, 'until nodes=')}\nEOF`);
    assert.ok(EGRESS_ASSIGNABLE in (await metadata()).labels);

    await system.stopComponents();
    const commands = documentedBlock(PAGE, 'delete subscriptions').split('\n');
    await shell(commands.filter((line) => !line.includes('operators.coreos.com')).join('\n'));
    const rights = 'clusterroles,clusterrolebindings';
    await shell(`kubectl delete ${rights} -l olm.owner=sluice`);
    const policies = 'validatingadmissionpolicies,validatingadmissionpolicybindings';
    assert.doesNotMatch(await shell(`kubectl get ${rights},${policies} -o name`), /sluice/);
  });
});

describe('the commands of the page on OLM', function () {
  let cluster: NewCluster | undefined;
  afterEach(() => cluster?.plane.stop());

  const platforms = [
    { name: 'Kubernetes', pods: { user: 65532, toleratesControlPlane: true } },
    {
      name: "OpenShift's APIs",
      prepare: serveManagedOpenShift,
      pods: { user: undefined, toleratesControlPlane: false },
    },
  ];

  for (const helm of combinations(HELMS))
    for (const { name, prepare, pods } of platforms)
      it(`install and change to pools with ${helm} on ${name}`, async function () {
        cluster = await newCluster(this, helm);
        const { api } = cluster.plane;
        await prepare?.(api);
        const values = `IMAGES=registry.example\n${documentedBlock(PAGE, 'cat > sluice-values')}`;
        const create = documentedBlock(PAGE, 'helm template');
        const secrets = async () => {
          const { items } = await api.get(`/api/v1/namespaces/${namespace}/secrets`);
          return new Map((items as Any[]).map(({ metadata, data }) => [metadata.name, data]));
        };

        await cluster.shell(values + create, IN_A_SCRIPT);
        assert.deepEqual(await natsPods(api), pods);
        const before = await secrets();
        assert.ok(before.has('sluice-nats-watcher') && before.has('sluice-nats-ca'));

        await cluster.shell(values.replace('way: assist', 'way: pools') + create, IN_A_TERMINAL);
        const { data } = await api.get(`${CONFIG_MAPS}/sluice-config`);
        assert.equal(data.SLUICE_TAKE_OVER, 'pools');
        await cluster.shell('kubectl get mutatingadmissionpolicy sluice-keeps-status', IN_A_SCRIPT);
        assert.deepEqual(await natsPods(api), pods);
        assert.deepEqual(await secrets(), before);
      });

  it('wait for a label in the uninstall, also with very large Nodes', async function () {
    cluster = await newCluster(this, 'Helm 3');
    const { api } = cluster.plane;
    const node = (name: string, annotations: Record<string, string>) =>
      api.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name, annotations } });
    await node('worker-2', { large: 'line\n'.repeat(40_000) });
    // The record goes only when the loop sleeps.
    const sleep = `sleep() { kubectl annotate node worker-1 ${REMOVED_LABEL}-; }`;
    for (const options of [IN_A_TERMINAL, IN_A_SCRIPT]) {
      await node('worker-1', { [REMOVED_LABEL]: '', other: 'stays' });
      await cluster.shell(`${sleep}\n${documented(PAGE, 'until nodes=')}`, options);
      const { metadata } = await api.get(`${NODES}/worker-1`);
      assert.deepEqual(metadata.annotations, { other: 'stays' }, `bash ${options.join(' ')}`);
    }
  });
});
