/** The manual's loop runs with exactly the manual's role, and no neighbor loses its route. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { parse } from 'yaml';
import { HOST_CIDRS, NODE_SUBNETS, PRIMARY_IFADDR } from '../../../core/annotations.ts';
import { config, namespace, node, routing } from '../../../dev/cluster/bgp-objects.ts';
import { type BgpSystem, openBgpSystem } from '../../../dev/cluster/bgp-system.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { kubeconfigOf } from '../../../dev/controlplane/rights.ts';
import { sluiceProgram } from '../../../dev/controlplane/services.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { frrDaemonSet } from '../../../dev/emulators/frrk8s/objects.ts';
import { documentedBlock } from '../../e2e/documented.ts';
import { afterEachTest, steps } from '../../hooks.ts';

const PAGE = 'docs/operate/maintenance.md';
const PODS = '10.100.0.0/16';
const NEIGHBORS = ['10.0.1.47', '10.0.1.183', '10.0.2.91', '10.0.2.204'];
const ROUTERS = ['a1', 'a2', 'b1', 'b2'];

function router(name: string) {
  const { metadata, ...rest } = node(name.slice(0, 1));
  const labels = { ...(metadata as { labels?: object }).labels, 'kubernetes.io/hostname': name };
  const number = ROUTERS.indexOf(name) + 2;
  const cidr = `127.65.0.${number}/32`;
  const annotations = {
    [PRIMARY_IFADDR]: JSON.stringify({ ipv4: cidr }),
    [HOST_CIDRS]: JSON.stringify([cidr]),
    [NODE_SUBNETS]: JSON.stringify({ default: [`127.66.${number}.0/24`] }),
  };
  return { ...rest, metadata: { ...metadata, name, labels, annotations } };
}

describe('a patch night without a person', function () {
  steps();
  let system: BgpSystem;
  let folder = '';
  let env: NodeJS.ProcessEnv;
  let sampler: NodeJS.Timeout;
  /** FRR has not come back on these nodes yet. */
  const booting = new Set<string>();
  const cutOff = new Set<string>();
  /** These neighbors answer no router. */
  const down = new Set<string>();

  const hopsAt = (neighbor: string) =>
    system.frr
      .established()
      .filter(({ peer, prefixes }) => peer === neighbor && prefixes.includes(PODS))
      .map((session) => session.node);
  const untilAllRoute = () =>
    eventually('each neighbor has two routes', {}, () =>
      NEIGHBORS.every((neighbor) => hopsAt(neighbor).length === 2),
    );
  const sh = (script: string, more = {}) => run('sh', ['-c', script], { env: { ...env, ...more } });

  /** The node has booted when the command returns, but gets its sessions only ten seconds later. */
  async function night(nodes: string) {
    const script = documentedBlock(PAGE, 'patch-and-reboot');
    const { status, out, err } = await sh(script, { NODES: nodes });
    return { status, rebooted: out.match(/(?<=^rebooted )\S+/gm) ?? [], text: out + err };
  }

  function followReboots() {
    for (const name of ROUTERS) {
      const isBooting = existsSync(join(folder, `booting-${name}`));
      booting[isBooting ? 'add' : 'delete'](name);
    }
    for (const neighbor of NEIGHBORS)
      if (hopsAt(neighbor).length === 0 && !down.has(neighbor)) cutOff.add(neighbor);
  }

  async function grantRole(): Promise<string> {
    const role = parse(documentedBlock(PAGE, 'name: sluice-drain'));
    const metadata = { name: 'sluice-drain', namespace: 'sluice' };
    await system.create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });
    await system.create(role);
    await system.create({
      apiVersion: role.apiVersion,
      kind: 'ClusterRoleBinding',
      metadata: role.metadata,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'sluice-drain' },
      subjects: [{ kind: 'ServiceAccount', ...metadata }],
    });
    return kubeconfigOf(system.plane, 'drain', folder);
  }

  function writeCommand(name: string, script: string) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  before(async () => {
    folder = temporaryFolder();
    const answers = (session: { node: string; peer: string }) =>
      !booting.has(session.node) && !down.has(session.peer);
    system = await openBgpSystem({ nodes: false, frr: { answers, daemonSetUid: randomUUID() } });
    // kubectl drain spares the pods of frr-k8s if a DaemonSet has the name of their owner.
    await system.create(frrDaemonSet);
    for (const name of ROUTERS) {
      await system.create(router(name));
      await system.frr.pod(name);
    }
    await system.create(config(['a', 'b']));
    await system.create(namespace('app', 'prod'));
    await system.create(routing('prod', 'prod', PODS));
    await system.untilPhase('cudnbgproutings', 'prod', 'Ready');
    await untilAllRoute();
    const kubeconfig = await grantRole();
    writeCommand(
      'sluice',
      `KUBECONFIG=${kubeconfig} exec ${process.execPath} ${sluiceProgram} "$@"`,
    );
    // A node that never returns fails the test before mocha gives up.
    writeCommand('timeout', 'shift; exec /usr/bin/timeout 60s "$@"');
    const mark = `${folder}/booting-$1`;
    const boot = `touch ${mark}; (sleep 12; rm ${mark}) >/dev/null 2>&1 & sleep 2`;
    writeCommand('patch-and-reboot', `${boot}; echo "rebooted $1"`);
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const PATH = [folder, dirname(kubectl), process.env['PATH']].join(delimiter);
    env = { PATH, KUBECONFIG: system.plane.kubeconfig, NATS_URL: system.plane.natsUrl };
    sampler = setInterval(followReboots, 20);
  });
  after(async () => {
    clearInterval(sampler);
    await system?.stop();
    removeFolder(folder);
  });
  afterEachTest(async () => {
    await untilAllRoute();
    assert.deepEqual([...cutOff], [], 'the neighbors that were without a route');
  });

  it('patches the routers of a rack one after the other', async () => {
    const { status, rebooted, text } = await night('a1 a2');
    assert.deepEqual([status, rebooted, booting.size], [0, ['a1', 'a2'], 0], text);
    assert.doesNotMatch(text, /forbidden/i);
  });

  it('runs to its end beside a neighbor that is down for all', async () => {
    const [neighbor = ''] = NEIGHBORS;
    down.add(neighbor);
    await eventually('Sluice knows of it', {}, async () => {
      const { out } = await sh('sluice nodes a1 a2');
      return out.match(/1 of 2/g)?.length === 2;
    });
    const { status, rebooted, text } = await night('a1 a2');
    down.clear();
    await untilAllRoute();
    cutOff.delete(neighbor);
    await eventually(
      'Sluice knows',
      {},
      async () => !/1 of 2/.test((await sh('sluice nodes')).out),
    );
    assert.deepEqual([status, rebooted], [0, ['a1', 'a2']], text);
  });

  it('reboots nothing if it could not tell when one of its nodes is back', async () => {
    await system.create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'plain' } });
    const { status, rebooted, text } = await night('a1 plain');
    assert.deepEqual([status, rebooted], [1, []], text);
  });

  it('reboots at most one router of a rack when two loops take both at once', async () => {
    const nights = await Promise.all(['b1', 'b2'].map(night));
    const text = nights.map((one) => one.text).join('\n');
    assert.ok(nights.flatMap(({ rebooted }) => rebooted).length < 2, text);
    assert.match(text, /is not drained: .* BGP routes stay on b\d/);
  });

  it('stops at the partner of a router whose drain was never undone', async () => {
    assert.equal((await sh('sluice drain a1')).status, 0);
    const { status, rebooted, text } = await night('a2');
    assert.deepEqual([status, rebooted, hopsAt(NEIGHBORS[0] ?? '')], [1, [], ['a2']], text);
    await sh('sluice drain a1 --undo');
  });

  it('fails for lack of any right of that role to read the routers', async () => {
    const role = parse(documentedBlock(PAGE, 'name: sluice-drain'));
    system.plane.expectRefusal(/:sluice-drain /);
    for (const resource of ['bgpsessionstates', 'frrnodestates']) {
      const rules = role.rules.filter(
        ({ resources }: { resources: string[] }) => !resources.includes(resource),
      );
      await system.create({ ...role, rules });
      const { status, err } = await sh('sluice drain b1');
      assert.equal(status, 1, err);
      assert.match(err, /forbidden.*the-rights-of-a-drain/);
      await sh('sluice drain b1 --undo');
    }
  });
});
