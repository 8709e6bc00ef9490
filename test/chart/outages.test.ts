/** With a real Prometheus and standbys, each outage pages once, and a healthy cluster never. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { serviceNames } from '../../core/events/event.ts';
import { same } from '../../core/json.ts';
import {
  collections,
  config,
  networkOperator,
  node as routerIn,
} from '../../dev/cluster/bgp-objects.ts';
import { egressIPs, nodes } from '../../dev/cluster/objects.ts';
import { applyPlatformCrds, platformKinds } from '../../dev/controlplane/crd.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { patientProbes } from '../servers/cluster/beside-steps.ts';
import { documented } from '../e2e/documented.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { trial } from './installed.ts';
import { PROMETHEUS, startPrometheus, WAIT_SECONDS } from './prometheus.ts';

const values = {
  ...patientProbes,
  'bgp.enabled': true,
  'awsSync.enabled': true,
  'config.SLUICE_PROBLEMS_INTERVAL': 3,
  // These count over real hours, or measure how busy the test's machine is.
  'prometheusRule.disabled': [
    'SluiceComponentRestarts',
    'SluiceEventLoopBlocked',
    'SluiceWritesSlow',
  ],
};

describe('the alerts of an installation', () => {
  steps();
  let site: Site;
  let prometheus: Awaited<ReturnType<typeof startPrometheus>>;

  before(async function () {
    if (!existsSync(PROMETHEUS)) return lacks(this, 'install the Debian package prometheus');
    const workers = { n1: assignable, n2: assignable, n3: assignable };
    site = await Site.open({
      way: 'assist',
      nodes: workers,
      builtInProbes: false,
      allReplicas: true,
      values,
    });
    await site.request('web', ['10.0.1.1']);
    await site.untilPlaced();
    await applyPlatformCrds(site.api, platformKinds);
    await site.install();
    prometheus = await startPrometheus(site.chart, { ...trial, ...site.valuesOf('assist') });
  });
  after(async () => {
    await prometheus?.stop();
    await site?.stop();
  });

  const replicasOf = (...names: string[]) =>
    [...site.chart.components]
      .filter(([pod]) => names.includes(pod.replace(/-2$/, '')))
      .map(([, { child }]) => child);

  async function assertFiring(expected: string[], { seconds = 5, only = /./ } = {}) {
    let found: string[] = [];
    const read = async () => (found = (await prometheus.firing()).filter((one) => only.test(one)));
    const waiting = { everyMs: 500, detail: () => `: ${found.join('; ')}` };
    await eventually(`[${expected.join()}] fire`, waiting, async () =>
      same(await read(), expected),
    );
    for (let left = seconds; left > 0; left--, await sleep(1_000))
      assert.deepEqual(await read(), expected);
  }

  it('are silent at rest and in a rollout', async () => {
    for (const { child } of site.chart.components.values()) {
      await child.stop();
      await child.start();
      await site.chart.ready();
    }
    await assertFiring([], { seconds: WAIT_SECONDS + 5 });
    assert.deepEqual(await prometheus.query('last_over_time(ALERTS{alertstate="firing"}[1h])'), []);
    assert.equal((await prometheus.query('sluice_problems_known == 1')).length, 1);
    assert.equal((await prometheus.query('ovnkube_clustermanager_num_egress_ips')).length, 1);
  });

  it('keep an address without a node firing while the leaders are killed', async () => {
    await site.request('lost', ['192.0.2.1']);
    const alert = 'SluiceAddressesUnassigned sluice NoNetwork warning';
    const expected = [`${alert}: Egress IPs have no node (1): NoNetwork`];
    await assertFiring(expected, { seconds: 0 });
    const leaders = (await prometheus.query('sluice_leader == 1')).flatMap(
      ({ metric }) => site.chart.components.get(metric['pod'] ?? '')?.child ?? [],
    );
    const watching = assertFiring(expected, { seconds: WAIT_SECONDS + 5 });
    await Promise.all([watching, ...leaders.map((child) => child.kill())]);
    for (const child of leaders) await child.start();
    await site.api.delete(`${egressIPs}/lost`);
  });

  it('page for a zone without a session, but not if nothing reports sessions', async () => {
    const only = /Session/;
    for (const object of [networkOperator, routerIn('a'), config(['a'])])
      await site.api.apply(object);
    const zone = 'us-east-1a bgp_router_subnet=1';
    const summary = `Peer group ${zone} has no BGP session`;
    const alert = `SluiceZoneWithoutSession sluice critical ${zone}: ${summary}`;
    await assertFiring([alert], { only, seconds: 0 });
    const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
    await site.api.delete(`${crds}/bgpsessionstates.frrk8s.metallb.io`);
    await assertFiring([], { only });
    assert.equal((await prometheus.query('sluice_bgp_sessions_desired > 0')).length, 1);
    await site.api.delete(`${collections.cudnbgpconfigs}/cluster`);
    await site.api.delete(`${nodes}/a1`);
  });

  it('name each component that is down', async () => {
    for (const child of replicasOf('aws-sync', 'bgp')) await child.stop();
    const jobs = ['sluice-aws-sync', 'sluice-bgp'];
    await assertFiring(
      jobs.map((job) => `SluiceComponentDown ${job} sluice ${job} critical: ${job} is down`),
    );
    for (const child of replicasOf('aws-sync', 'bgp')) await child.start();
    await site.chart.ready();
  });

  it('page once for an outage of NATS, by a route that was written for 0.5.0', async () => {
    await site.chart.nats.child.kill();
    const jobs = serviceNames.map((name) => `sluice-${name}`).sort();
    await assertFiring(
      jobs.map(
        (job) => `SluiceLogUnreachable ${job} sluice ${job} critical: ${job} cannot use NATS`,
      ),
    );
    // The matchers of a route are those of PromQL, and Alertmanager sends one page for each group.
    const route = 'job=~"sluice-.*",service="sluice-publisher",severity="critical"';
    assert.equal((await prometheus.query(`ALERTS{alertstate="firing",${route}}`)).length, 1);
    const [, group] = /\[(.*)\]/.exec(documented('docs/operate/alerts.md', 'group_by')) ?? [];
    const pages = await prometheus.query(`count by (${group}) (ALERTS{alertstate="firing"})`);
    assert.deepEqual(
      pages.map(({ metric }) => metric['alertname']),
      ['SluiceLogUnreachable'],
    );
    await site.chart.nats.child.start();
    await site.chart.ready();
  });

  it('page for an address that stays on a dead node', async () => {
    await site.manager.stop();
    const node = site.placements.get('10.0.1.1') ?? '';
    site.port(node).silence();
    const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
    await site.api.patch(`${nodes}/${node}/status`, { status });
    const summary = 'Egress IPs have a node, but do not work (1)';
    await assertFiring([`SluiceAddressesNotWorking sluice critical: ${summary}`], {
      only: /critical/,
    });
    await site.api.delete(`${egressIPs}/web`);
    await site.untilAtRest();
  });

  it('page for a watcher that runs without its permissions', async () => {
    site.plane.expectRefusal(/:sluice-watcher .* is forbidden/);
    await site.api.delete('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/sluice-watcher');
    await Promise.all(replicasOf('watcher').map((child) => child.restart()));
    const alert = 'SluiceNotCaughtUp sluice-watcher sluice sluice-watcher critical';
    await assertFiring([`${alert}: sluice-watcher runs, but cannot work`], { only: /critical/ });
  });
});
