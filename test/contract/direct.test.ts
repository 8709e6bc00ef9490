/** `--direct` on a real API server, beside the cluster manager, as a user who may only read. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HOST_CIDRS, PRIMARY_IFADDR } from '../../core/annotations.ts';
import { ADVERTISEMENTS, FRR_NAMESPACE } from '../../core/kinds.ts';
import { egressIPObject, egressIPs, nodeObject, nodes } from '../../dev/cluster/objects.ts';
import { auditLogIn } from '../../dev/controlplane/audit.ts';
import { applyPlatformCrds } from '../../dev/controlplane/crd.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';
import { kubeconfigText } from '../../dev/controlplane/server.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { finish, type Ran, start } from '../cli/process.ts';
import { steps } from '../hooks.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';

/** The RouteAdvertisements `out` is accepted, but nothing generates its FRRConfigurations. */
async function advertiseWithoutCopies({ api }: Site): Promise<void> {
  await api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: FRR_NAMESPACE } });
  const neighbors = [{ address: '192.0.2.254', asn: 65000 }];
  await api.apply({
    apiVersion: 'frrk8s.metallb.io/v1beta1',
    kind: 'FRRConfiguration',
    metadata: { name: 'tor', namespace: FRR_NAMESPACE },
    spec: { bgp: { routers: [{ asn: 65001, neighbors }] } },
  });
  await api.call('POST', ADVERTISEMENTS, {
    apiVersion: 'k8s.ovn.org/v1',
    kind: 'RouteAdvertisements',
    metadata: { name: 'out' },
    spec: {
      advertisements: ['PodNetwork'],
      networkSelectors: [{ networkSelectionType: 'DefaultNetwork' }],
      frrConfigurationSelector: {},
      nodeSelector: {},
    },
  });
  const accepted = {
    type: 'Accepted',
    status: 'True',
    reason: 'Accepted',
    message: '',
    observedGeneration: 1,
    lastTransitionTime: '2026-01-05T10:00:00Z',
  };
  await api.patch(`${ADVERTISEMENTS}/out/status`, { status: { conditions: [accepted] } });
}

describe(`sluice --direct beside ${whichManager}`, function () {
  steps();
  let site: Site;
  let [reader, limited] = ['', ''];

  /** The audit log has all requests of an account in the namespace `sluice`. */
  async function userWith(namespace: string, name: string, resources: readonly string[]) {
    const metadata = { name };
    await site.api.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    await site.api.call('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata });
    const rules = [{ apiGroups: ['*'], resources, verbs: ['get', 'list'] }];
    await site.api.call('POST', `${RBAC}/clusterroles`, { metadata, rules });
    await site.api.call('POST', `${RBAC}/clusterrolebindings`, {
      metadata,
      roleRef: { kind: 'ClusterRole', name },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    });
    const file = join(site.plane.folder, `kubeconfig-${name}`);
    const token = await tokenOf(site.api, namespace, name);
    writeFileSync(file, kubeconfigText({ ...site.plane, token }));
    return file;
  }

  const run = (KUBECONFIG: string, line: string): Promise<Ran> =>
    finish(start(line.split(' '), { KUBECONFIG }));

  before(async () => {
    site = await Site.open({
      way: 'never',
      nodes: { n1: assignable, n2: assignable },
      builtInProbes: false,
    });
    reader = await userWith('sluice', 'viewer', ['*']);
    limited = await userWith('default', 'limited', ['nodes', 'egressips']);
    await site.request('web', ['10.0.1.1']);
    await site.untilPlaced();
  });
  after(() => site?.stop());

  it('is named by the error of a command that finds no Sluice', async () => {
    for (const user of [reader, limited]) {
      const { code, err } = await run(user, 'status');
      assert.match(err, /--direct/);
      assert.equal(code, 69);
    }
  });

  it('answers each command, and gives no all-clear', async () => {
    const node = site.placements.get('10.0.1.1');
    const expected = {
      status: new RegExp(`web +10\\.0\\.1\\.1 +${node} `),
      nodes: new RegExp(`${node} +yes +unknown +– +1`),
      'why web': new RegExp(`of web is on ${node}\\. OVN-Kubernetes chose`),
      [`plan --lose ${node}`]: /1 address moves/,
    };
    for (const [line, pattern] of Object.entries(expected)) {
      const { code, out, err } = await run(reader, `${line} --direct`);
      assert.match(out, pattern, err);
      assert.doesNotMatch(out + err, /forbidden/);
      assert.equal(code, 3, out);
    }
  });

  it('serves the page', async () => {
    const child = start(['ui', '--direct', '--port', '0'], { KUBECONFIG: reader });
    let said = '';
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (part) => (said += part));
    try {
      await eventually('the page has an address', { detail: () => said }, async () =>
        /http:\S+/.test(said),
      );
      const url = new URL(/http:\S+/.exec(said)?.[0] ?? '');
      const cookie = (await fetch(url, { redirect: 'manual' })).headers.get('set-cookie') ?? '';
      const { body } = await fetch(new URL('/api/live', url), { headers: { cookie } });
      let page = '';
      for await (const part of body ?? [])
        if ((page += Buffer.from(part)).includes('headline')) break;
      assert.match(page, /"fine":false,"headline":"no problem found/);
    } finally {
      child.kill('SIGINT');
    }
    assert.deepEqual(await once(child, 'exit'), [0, null]);
  });

  it('names what a user may not read', async () => {
    const { code, out, err } = await run(limited, 'why web --direct');
    assert.match(err + out, /unknown \(forbidden\): .*namespaces/);
    assert.deepEqual([code, /of web is on/.test(out)], [3, true]);
  });

  it('warns of a setting of the hosts, which is unknown without the right to list it', async () => {
    await applyPlatformCrds(site.api, ['networks']);
    await site.api.apply({
      apiVersion: 'operator.openshift.io/v1',
      kind: 'Network',
      metadata: { name: 'cluster' },
      spec: { additionalRoutingCapabilities: { providers: ['FRR'] } },
    });
    const warning = /10\.0\.1\.1 is in a secondary host network .* needs IP forwarding/;
    assert.match((await run(reader, 'why web --direct')).out, warning);
    const { code, out, err } = await run(limited, 'why web --direct');
    assert.match(err + out, /unknown \(forbidden\): .*\bnetworks, nodenetworkstates/);
    assert.doesNotMatch(out, warning);
    assert.equal(code, 3, out);
  });

  it('names the broken link of hand-written BGP, or that it may not list it', async () => {
    await applyPlatformCrds(site.api, ['frrconfigurations', 'routeadvertisements']);
    const user = await userWith('default', 'no-frr', ['nodes', 'egressips', 'routeadvertisements']);
    await advertiseWithoutCopies(site);
    const [status, why, unknown] = await Promise.all([
      run(reader, 'status -o json --direct'),
      run(reader, 'why routeadvertisements/out --direct'),
      run(user, 'why routeadvertisements/out --direct'),
    ]);
    assert.match(status.out, /"reason": "CopyMissing"/);
    assert.match(why.out, /accepted +ok.*\ncopied .*missing for n1, n2/);
    assert.match(unknown.out, /accepted +ok.*\ncopied +unknown/);
    assert.match(unknown.err + unknown.out, /unknown \(forbidden\): .*frrconfigurations/);
    assert.deepEqual([status.code, why.code, unknown.code], [1, 1, 3]);
    await site.api.call('DELETE', `${ADVERTISEMENTS}/out`);
  });

  it('names an incomplete node only where the cluster manager then assigns nothing', async () => {
    await site.post(nodes, nodeObject('orphan', 9, { annotations: { [HOST_CIDRS]: 'garbage' } }));
    await site.untilAtRest();
    await site.request('new', ['10.0.1.2']);
    await site.untilAtRest();
    const { code, out } = await run(reader, 'why new --direct');
    if (tested.stopsAtIncompleteNode) {
      assert.match(out, /may assign no address while node orphan has no valid/);
      assert.equal(code, 1);
    } else assert.match(out, new RegExp(`of new is on ${site.placements.get('10.0.1.2')}\\.`));
  });

  it('reads the settings of hosts ahead only for a plan, and only if a node needs it', async () => {
    for (const path of [egressIPs, `${nodes}/orphan`]) await site.api.call('DELETE', path);
    const file = join(site.plane.folder, 'first.json');
    writeFileSync(file, JSON.stringify(egressIPObject('first', ['10.0.1.3'])));
    const line = `plan --fail-on warning -f ${file} --direct`;
    const { code, out } = await run(reader, line);
    assert.match(out, /10\.0\.1\.3 is in a secondary host network .* needs IP forwarding/);
    assert.equal(code, 2);
    const asksForThem = async (words: string) =>
      /nodenetworkstates/.test(JSON.stringify(await run(limited, words)));
    assert.deepEqual(
      [await asksForThem(line), await asksForThem('status --direct')],
      [true, false],
    );
    for (const { metadata } of (await site.api.get(nodes)).items) {
      const primary = Object.values(JSON.parse(metadata.annotations[PRIMARY_IFADDR]));
      const annotations = { [HOST_CIDRS]: JSON.stringify(primary) };
      await site.api.patch(`${nodes}/${metadata.name}`, { metadata: { annotations } });
    }
    assert.equal(await asksForThem(line), false);
  });

  it('has only got and listed', () => {
    const verbs = readFileSync(auditLogIn(site.plane.folder), 'utf8')
      .split('\n')
      .filter((line) => line.includes('system:serviceaccount:sluice:viewer"'))
      .map((line) => JSON.parse(line).verb);
    assert.deepEqual(new Set(verbs), new Set(['get', 'list']));
  });
});
